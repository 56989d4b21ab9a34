import assert from 'node:assert/strict';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test, type TestContext } from 'node:test';
import { freePorts } from '../../src/common/testing/free-ports.ts';
import { runProgram, type ProgramRun } from '../support/run-program.ts';
import { waitFor } from '../support/wait-for.ts';
import { docker } from './support/faults.ts';

// The image in plain containers, in place of ZooKeeper's official image or Bitnami's. It needs Docker, but not the cluster.

const IMAGE = 'zabkeeper:dev';
const APACHE_IMAGE = 'zabkeeper-e2e-apache:dev';
const PREFIX = `zabkeeper-e2e-${process.pid}`;
const repository = (path: string): string => resolve(import.meta.dirname, '../..', path);

async function succeed(run: ProgramRun): Promise<string> {
  const { exitCode, output } = await runProgram({ timeoutMs: 600_000, ...run });
  assert.equal(exitCode, 0, output);
  return output;
}

/** Creates containers and a named volume, and removes them at the end of a test. */
function workspace(t: TestContext, name: string): { volume: string; start: (...args: string[]) => Promise<string> } {
  const volume = `${PREFIX}-${name}`;
  const containers: string[] = [];
  t.after(async () => {
    await docker('rm', '--force', '--volumes', ...containers);
    await docker('volume', 'rm', '--force', volume);
  });
  const start = async (...args: string[]): Promise<string> => {
    const container = `${volume}-${containers.length}`;
    containers.push(container);
    await docker('run', '--detach', '--name', container, ...args);
    return container;
  };
  return { volume, start };
}

async function untilHealthy(container: string): Promise<void> {
  const health = (): Promise<string> => docker('inspect', '--format', '{{.State.Health.Status}}', container);
  await waitFor(`${container} is healthy`, async () => (await health()).trim() === 'healthy', {
    timeoutMs: 90_000,
    intervalMs: 500,
    explain: async () =>
      (await docker('logs', container)) + (await docker('inspect', '--format', '{{json .State}}', container)),
  });
}

async function zabctl(container: string, ...args: string[]): Promise<string> {
  return (await docker('exec', container, 'zabctl', ...args)).trim();
}

test('without arguments, the image serves and keeps its data across a restart', async (t) => {
  const container = await workspace(t, 'single').start('--read-only', IMAGE);
  await untilHealthy(container);
  await zabctl(container, 'create', '/greeting', 'hello');
  await docker('restart', container);
  await untilHealthy(container);
  assert.equal(await zabctl(container, 'get', '/greeting'), 'hello');
  assert.match(await docker('exec', container, 'zkServer.sh', 'status'), /Mode: standalone/);
});

test('zkServer.sh with a named zoo.cfg applies the flags in java.env', async (t) => {
  const conf = await mkdtemp(join(tmpdir(), 'zabkeeper-conf-'));
  t.after(() => rm(conf, { recursive: true }));
  await chmod(conf, 0o755);
  await writeFile(join(conf, 'own.cfg'), 'dataDir=/data\nclientPort=2181\n');
  await writeFile(join(conf, 'jaas.conf'), 'Server { DigestLoginModule required user_ann="secret"; };\n');
  const flags = '-Djava.security.auth.login.config=/conf/jaas.conf -Dzookeeper.sessionRequireClientSASLAuth=true';
  await writeFile(join(conf, 'java.env'), `SERVER_JVMFLAGS="${flags}"\n`);
  const command = ['zkServer.sh', 'start-foreground', '/conf/own.cfg'];
  const container = await workspace(t, 'named').start(`--volume=${conf}:/conf:ro`, IMAGE, ...command);
  await waitFor('a user can write', () => zabctl(container, '--auth', 'sasl:ann:secret', 'create', '/greeting'));
  await assert.rejects(zabctl(container, 'create', '/anonymous'), /SASL|authenticat/i);
});

test("the data go to the volume of Bitnami's image, as any user", async (t) => {
  const { volume, start } = workspace(t, 'bitnami');
  const args = ['--user=1001', `--volume=${volume}:/bitnami/zookeeper`, '--env=ALLOW_ANONYMOUS_LOGIN=yes', IMAGE];
  const first = await start(...args);
  await untilHealthy(first);
  await zabctl(first, 'create', '/greeting', 'hello');
  await docker('stop', first);
  const second = await start(...args);
  await untilHealthy(second);
  assert.equal(await zabctl(second, 'get', '/greeting'), 'hello');
});

test('the compose file forms an ensemble that survives the loss of a member', async (t) => {
  const [PORT1 = '', PORT2 = '', PORT3 = ''] = (await freePorts(3)).map(String);
  const compose = (...args: string[]): Promise<string> =>
    succeed({
      program: repository('e2e/kind/compose.sh'),
      args: ['--project-name', PREFIX, '--file', repository('config/compose/compose.yaml'), ...args],
      environment: { IMAGE, PORT1, PORT2, PORT3 },
    });
  t.after(() => compose('down', '--volumes'));
  await compose('up', '--detach');
  const members = (await compose('ps', '--quiet')).match(/^[\da-f]{64}$/gm) ?? [];
  const [first = '', second = '', third = ''] = members;
  await Promise.all([first, second, third].map(untilHealthy));
  await zabctl(first, 'create', '/greeting', 'hello');
  await docker('kill', first);
  await waitFor('the others write', () => zabctl(second, 'set', '/greeting', 'again'));
  await docker('start', first);
  await untilHealthy(first);
  assert.equal(await zabctl(first, 'get', '/greeting'), 'again');
});

test('a volume of Apache ZooKeeper gets a message with the remedy, and then serves its data', async (t) => {
  await succeed({ program: repository('e2e/kind/build-apache-image.sh'), args: [] });
  const { volume, start } = workspace(t, 'apache');
  const mount = `--volume=${volume}:/data`;
  const asOwner = '--user=1000:1000';
  await docker(
    'run',
    '--rm',
    '--user=0',
    mount,
    '--entrypoint=sh',
    APACHE_IMAGE,
    '-c',
    'echo 1 >/data/myid; chown -R 1000:1000 /data',
  );
  const java = ['-cp', '/opt/zookeeper/lib/*', 'org.apache.zookeeper.server.ZooKeeperServerMain', '2181', '/data'];
  const apache = await start(
    asOwner,
    mount,
    '--entrypoint=java',
    APACHE_IMAGE,
    '-Dzookeeper.admin.enableServer=false',
    ...java,
  );
  await docker(
    'run',
    '--rm',
    `--network=container:${apache}`,
    '--entrypoint=zabctl',
    IMAGE,
    'create',
    '/greeting',
    'from Apache',
    '--timeout=60',
  );
  await docker('stop', apache);

  const args = [mount, '--env=ZOO_DATA_LOG_DIR=/data', IMAGE];
  await assert.rejects(docker('run', '--rm', ...args), /\/data belongs to user 1000.*--user 1000:1000/);
  const container = await start(asOwner, ...args);
  await untilHealthy(container);
  assert.equal(await zabctl(container, 'get', '/greeting'), 'from Apache');
});
