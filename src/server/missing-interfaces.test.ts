import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { ZooKeeper } from '../client/zookeeper.ts';
import { issue, StoreFiles, testCa } from '../security/testing/certificates.ts';
import { freePorts } from '../common/testing/free-ports.ts';

const ca = await testCa();
const own = await issue(ca);

/** Takes the private interfaces away from the server, and leaves Node what it needs itself. */
const WITHOUT_PRIVATE_INTERFACES = `
  import tls from 'node:tls';
  import v8 from 'node:v8';
  Object.defineProperties(process.binding('tcp_wrap').TCP.prototype, { useUserBuffer: {}, fd: {} });
  const { setFlagsFromString } = v8;
  v8.setFlagsFromString = (flag) => setFlagsFromString(flag.replace('--', '--removed-'));
  const { createServer } = tls;
  tls.createServer = (options) => {
    const server = createServer(options).on('secureConnection', (socket) => (socket._parent = null));
    return new Proxy(server, { get: (_, name) => (name === '_sharedCreds' ? undefined : server[name].bind(server)) });
  };`;

/** Starts the program with a plaintext port and a TLS port. Resolves when it listens or has ended. */
async function start(t: TestContext, nodeFlags: readonly string[], zooCfg = '') {
  const [plain, secure] = await freePorts(2);
  const files = new StoreFiles(own, [ca]);
  const file = join(files.directory, 'zoo.cfg');
  const lines = [
    `dataDir=${files.directory}/data`,
    `clientPort=${plain}`,
    'clientPortAddress=127.0.0.1',
    `secureClientPort=${secure}`,
    'secureClientPortAddress=127.0.0.1',
    'admin.enableServer=false',
  ];
  writeFileSync(file, [...lines, files.zooCfg('ssl'), zooCfg].join('\n'));
  const child = spawn(process.execPath, [...nodeFlags, join(import.meta.dirname, 'main.ts'), file], { env: {} });
  t.after(() => child.kill('SIGKILL'));
  const output = { stdout: '', stderr: '' };
  const ended = once(child, 'close');
  const listening = new Promise<void>((resolve) => {
    child.stdout.on('data', (chunk) => (output.stdout += String(chunk)).includes('"listening"') && resolve());
  });
  child.stderr.on('data', (chunk) => (output.stderr += String(chunk)));
  await Promise.race([listening, ended]);
  return { child, ended, output, plain, secure };
}

/** Writes and reads through both ports, and returns the interfaces that the log reports as missing. */
async function missingAfterUse({ child, ended, output, plain, secure }: Awaited<ReturnType<typeof start>>) {
  assert.equal(child.exitCode, null, output.stderr);
  const tls = { ca: ca.certificate, cert: own.certificate, key: own.key };
  const data = new Uint8Array(300_000).map((_, index) => index % 251);
  for (const [index, port] of [plain, secure, plain, secure].entries()) {
    const client = new ZooKeeper(`127.0.0.1:${port}`, { tls: port === secure ? tls : undefined });
    try {
      await client.create(`/${index}`, data);
      assert.deepEqual(new Uint8Array((await client.get(`/${index}`)).data ?? []), data);
    } finally {
      await client.close();
    }
  }
  child.kill();
  await ended;
  const lines = output.stdout.trim().split('\n');
  return lines.flatMap((line) => (JSON.parse(line) as { interface?: string }).interface ?? []).toSorted();
}

test("the project's Node has every interface", async (t) => {
  const server = await start(t, []);
  assert.deepEqual(await missingAfterUse(server), []);
  assert.equal(server.output.stderr, '');
});

test('without the private and experimental interfaces, the server names each once and serves', async (t) => {
  const preload = `--import=data:text/javascript,${encodeURIComponent(WITHOUT_PRIVATE_INTERFACES)}`;
  const missing = await missingAfterUse(await start(t, [preload, '--no-experimental-ffi']));
  assert.deepEqual(
    // Those flags are set only after a rest, or under load.
    missing.filter((name) => !/^--memory-saver-mode$|^--.*invocation/.test(name)),
    [
      '--heap-growing-percent',
      '--memory-reducer-gc-count',
      '--retain-maps-for-n-gc',
      '--semi-space-growth-factor',
      ...(process.platform === 'linux' ? ['malloc_trim through node:ffi'] : []),
      'the TCP socket of a TLS socket',
      'the context of a TLS server',
      'the descriptor of a socket',
      'the read buffer of a socket',
    ],
  );
});

test('without node:ffi, a server with Kerberos does not start', async (t) => {
  const jaas = join(new StoreFiles(own, []).directory, 'jaas.conf');
  writeFileSync(
    jaas,
    `Server { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true keyTab="${jaas}" principal="zookeeper/localhost@EXAMPLE.COM"; };`,
  );
  const { child, output } = await start(t, ['--no-experimental-ffi'], `java.security.auth.login.config=${jaas}`);
  assert.match(output.stderr, /^ZK_KERBEROS_UNAVAILABLE: Kerberos needs node:ffi.*\n$/);
  assert.equal(child.exitCode, 2);
});

test('without node:sqlite, the server does not start', async (t) => {
  const { child, output } = await start(t, ['--no-experimental-sqlite']);
  assert.match(output.stderr, /^ZK_NODE_UNSUPPORTED: cannot lock .* lacks node:sqlite.*\n$/);
  assert.equal(child.exitCode, 1);
});
