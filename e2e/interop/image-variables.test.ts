import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test, type TestContext } from 'node:test';
import { Ensemble } from '../support/ensemble.ts';
import { serverMode } from '../support/four-letter.ts';
import { freePorts } from '../../src/common/testing/free-ports.ts';
import { killOnExit } from '../support/kill-on-exit.ts';
import { runProgram, type ProgramResult } from '../support/run-program.ts';
import { testJvmFlags } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import { zabctl } from '../support/zabctl.ts';
import { RawConnection } from './raw/connection.ts';
import { LIBRARIES } from './support/secure-clients.ts';

// The entry point of the image, as a process. e2e/suites/containers.test.ts runs the image itself.

const ENTRY_POINT = resolve(
  import.meta.dirname,
  '../..',
  process.env['BUNDLE'] ? 'dist/zabkeeper.mjs' : 'src/zabkeeper.ts',
);

type Variables = Readonly<Record<string, string>>;

function temporaryDirectory(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'zabkeeper-image-'));
  t.after(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
  return directory;
}

/** Starts a server without arguments. Returns all its variables, a function that kills it, and one for its log. */
function start(
  t: TestContext,
  variables: Variables,
): { environment: Variables; kill: () => Promise<unknown>; log: () => string } {
  const directory = mkdtempSync(join(tmpdir(), 'zabkeeper-image-'));
  const folders = { ZOO_CONF_DIR: directory, ZOO_DATA_DIR: `${directory}/data`, ZOO_DATA_LOG_DIR: `${directory}/log` };
  const environment = { ...folders, ...variables };
  const child = spawn(process.execPath, [ENTRY_POINT], { env: environment, stdio: ['ignore', 'pipe', 'inherit'] });
  killOnExit(child);
  let log = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (log += text));
  const exit = once(child, 'exit');
  const kill = (): Promise<unknown> => {
    child.kill('SIGKILL');
    return exit;
  };
  t.after(() => kill().then(() => rmSync(directory, { recursive: true })));
  return { environment, kill, log: () => log };
}

function health(environment: Variables, ...args: string[]): Promise<ProgramResult> {
  return runProgram({ program: process.execPath, args: [ENTRY_POINT, 'health', ...args], environment });
}

function readAs(port: number, path: string, user: string, passwordFile: string): Promise<ProgramResult> {
  const read = { SERVER: `127.0.0.1:${port}`, ZNODE: path, SASL_USER: user, SASL_PASSWORD_FILE: passwordFile };
  return runProgram(LIBRARIES['kazoo']?.program(read) ?? assert.fail());
}

test('the variables of the official image form an ensemble, which is healthy while it has a quorum', async (t) => {
  const ports = await freePorts(9);
  const lines = [0, 1, 2].map((i) => `server.${i + 1}=127.0.0.1:${ports[3 + i]}:${ports[6 + i]};127.0.0.1:${ports[i]}`);
  const startMember = (ZOO_MY_ID: string): ReturnType<typeof start> =>
    start(t, { ZOO_MY_ID, ZOO_SERVERS: lines.join(' '), ZOO_ADMINSERVER_ENABLED: 'false' });
  const first = startMember('1');
  await waitFor('it listens', async () => (await health(first.environment, '--live')).exitCode === 0);
  assert.deepEqual(await health(first.environment), {
    exitCode: 1,
    output: 'not healthy: the server has no quorum: check the other members\n',
  });
  const third = startMember('3');
  await waitFor('it serves', () => serverMode(ports[0] ?? 0));
  assert.deepEqual(await health(first.environment), { exitCode: 0, output: 'Mode: follower\n' });
  assert.equal(readFileSync(`${third.environment['ZOO_DATA_DIR']}/myid`, 'utf8'), '3\n');
  await third.kill();
  assert.equal((await health(third.environment, '--live')).exitCode, 1);
});

test("with Bitnami's ZOO_ENABLE_AUTH, only its users have the root of a new ensemble", async (t) => {
  const [port = 0] = await freePorts(1);
  const passwordFile = join(temporaryDirectory(t), 'password');
  writeFileSync(passwordFile, 'secret');
  const { environment } = start(t, {
    ZOO_PORT_NUMBER: String(port),
    ZOO_CFG_clientPortAddress: '127.0.0.1',
    ZOO_ENABLE_AUTH: 'yes',
    ZOO_SERVER_USERS: 'ann',
    ZOO_SERVER_PASSWORDS_FILE: passwordFile,
  });
  await waitFor('it serves', () => serverMode(port));
  await waitFor('the ACL is set', () => !existsSync(`${environment['ZOO_DATA_DIR']}/root-acl.pending`));
  assert.match((await zabctl('create', '/a', '--server', `127.0.0.1:${port}`)).output, /noAuth|permission/i);
  assert.equal((await readAs(port, '/', 'ann', passwordFile)).exitCode, 0);
});

test('with only a port for TLS, the log says that the root is not restricted', async (t) => {
  const [port = ''] = (await freePorts(1)).map(String);
  const store = join(temporaryDirectory(t), 'store.pem');
  const request = 'req -x509 -newkey ed25519 -nodes -subj /CN=localhost'.split(' ');
  await runProgram({ program: 'openssl', args: [...request, '-keyout', store, '-out', store] });
  const { log } = start(t, {
    ZOO_PORT_NUMBER: port,
    ZOO_TLS_PORT_NUMBER: port,
    ZOO_CFG_secureClientPortAddress: '127.0.0.1',
    ZOO_TLS_CLIENT_ENABLE: 'yes',
    ZOO_TLS_CLIENT_KEYSTORE_FILE: store,
    ZOO_TLS_CLIENT_AUTH: 'none',
    ZOO_ENABLE_AUTH: 'yes',
    ZOO_SERVER_USERS: 'ann',
    ZOO_SERVER_PASSWORDS: 'secret',
  });
  await waitFor('the error is logged', () => log().includes('cannot restrict the root znode without a plaintext port'));
});

test("the log has the line that Testcontainers waits for, also with another program's LOG_LEVEL", async (t) => {
  const [port = 0] = await freePorts(1);
  const { log } = start(t, {
    ZOO_SERVERS: `server.1=127.0.0.1:2888:3888;127.0.0.1:${port}`,
    ZOO_ADMINSERVER_ENABLED: 'false',
    LOG_LEVEL: 'WARNING',
  });
  await waitFor('the line is logged', () => log().includes(`binding to port 127.0.0.1/127.0.0.1:${port}`));
  assert.match(log(), /LOG_LEVEL is 'WARNING': using info/);
});

test('a command for a shell gets the remedy', async () => {
  const args = [ENTRY_POINT, 'bash', '-c', 'zkServer.sh start-foreground'];
  const { exitCode, output } = await runProgram({ program: process.execPath, args, environment: { ZOO_MY_ID: '1' } });
  assert.equal(exitCode, 2);
  assert.match(output, /'bash' is not a command of this image.*remove the command/);
});

for (const kind of ['apache', 'zabkeeper'] as const) {
  test(`flags require a login, whose password is a property (${kind})`, async (t) => {
    const directory = temporaryDirectory(t);
    const [jaas, passwordFile] = [join(directory, 'jaas.conf'), join(directory, 'password')];
    const module = 'org.apache.zookeeper.server.auth.DigestLoginModule';
    writeFileSync(jaas, `Server { ${module} required user_bob="\${zk.password}\\041"; };`);
    const flags = [
      `-Djava.security.auth.login.config=${jaas}`,
      '-Dzookeeper.authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
      '-Dzookeeper.sessionRequireClientSASLAuth=true',
      '-Dzookeeper.fips-mode=false',
      '-Dzk.password=secret',
    ];
    const ensemble = await Ensemble.prepare({ kind, size: 1, jvm: [...testJvmFlags, ...flags] });
    t.after(() => ensemble.stop());
    const member = ensemble.member(1);
    await member.start({ SERVER_JVMFLAGS: flags.join(' ') });
    await member.untilServing();
    const logsIn = async (password: string): Promise<boolean> => {
      writeFileSync(passwordFile, password);
      return (await readAs(member.clientPort, '/', 'bob', passwordFile)).exitCode === 0;
    };
    assert.ok(await logsIn('secret!'));
    assert.ok(!(await logsIn('${zk.password}!')));
    const anonymous = await RawConnection.open({ port: member.clientPort });
    assert.equal((await anonymous.request({ op: 'delete', path: '/a', version: -1 })).error, -124);
    await anonymous.drop();
  });
}
