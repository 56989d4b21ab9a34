import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test, type TestContext } from 'node:test';
import { promisify, stripVTControlCharacters } from 'node:util';
import { parse } from 'yaml';
import { waitFor } from '../support/wait-for.ts';
import { createBackupVolume } from './support/backups.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { kubectl, kubectlCommand, list, type KubernetesObject } from './support/kubectl.ts';

const MAIN = join(import.meta.dirname, '../../src/cli/kubectl-zab/main.ts');
const MEMBERS = ['zoo-0', 'zoo-1', 'zoo-2'];
const WAIT = { timeoutMs: 120_000, intervalMs: 300 };

const cluster = new ClusterUnderTest('e2e-kubectl-zab');
const directory = await mkdtemp(join(tmpdir(), 'kubectl-zab-'));
// On a terminal, the test runner sets FORCE_COLOR.
const env = { ...process.env, PATH: `${directory}:${process.env['PATH']}`, FORCE_COLOR: undefined };
const plugin = ['zab', ...kubectlCommand(['-n', cluster.namespace]).args];

/** Returns stdout alone, because progress goes to stderr. */
async function run(program: string, args: readonly string[], input = ''): Promise<string> {
  const result = promisify(execFile)(program, args, { env, cwd: directory, timeout: 300_000, maxBuffer: Infinity });
  result.child.stdin?.on('error', () => undefined).end(input);
  return (await result).stdout;
}

function zab(line: string, input?: string): Promise<string> {
  return run('kubectl', [...plugin, ...line.split(' ')], input);
}

/** Runs a command until the end of the test. Returns a function that waits for its output. */
function startZab(t: TestContext, line: string, input = ''): (expected: RegExp) => Promise<string> {
  const child = spawn('kubectl', [...plugin, ...line.split(' ')], { env });
  t.after(() => child.kill());
  child.stdin.end(input);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += String(chunk)));
  return (expected) =>
    waitFor(`${line} prints ${expected}`, () => expected.test(output) && output, { ...WAIT, explain: () => output });
}

interface EndpointSlice extends KubernetesObject {
  readonly endpoints: readonly { readonly targetRef: { readonly name: string } }[];
}

async function waitForEndpoints(expected: readonly string[]): Promise<void> {
  const areAsExpected = async (): Promise<boolean> => {
    const slices = await list<EndpointSlice>(
      cluster.namespace,
      'endpointslices',
      'kubernetes.io/service-name=zoo-client',
    );
    const names = slices.flatMap(({ endpoints }) => endpoints.map(({ targetRef }) => targetRef.name));
    return names.toSorted().join() === expected.join();
  };
  await waitFor(`the client Service forwards to ${expected.join()}`, areAsExpected, WAIT);
}

before(async () => {
  await writeFile(join(directory, 'kubectl-zab'), `#!/bin/sh\nexec '${process.execPath}' '${MAIN}' "$@"\n`, {
    mode: 0o755,
  });
  await cluster.createReady();
});

after(async () => {
  await rm(directory, { recursive: true });
  await cluster.remove();
});

test('status shows the only cluster of the namespace, without colours in a pipe', async () => {
  const text = await zab('status');
  assert.equal(text, stripVTControlCharacters(text));
  assert.match(text, /^zoo-\d +leader +ready +0x\w+ +0 +\d+ +\d+% of \S+ +\d+% of \S+ +\d+% of /m);
  assert.match(text, /^TLS: +Required, certificates of the operator valid until .*^CA: .*^Ready +True.*^EVENT /ms);
});

test('kubectl completes the names of members', async () => {
  await writeFile(join(directory, 'kubectl_complete-zab'), await zab('completion'), { mode: 0o755 });
  assert.equal(await run('kubectl', ['__complete', ...plugin, 'promote', '']), `${MEMBERS.join('\n')}\n:4\n`);
});

test('admin runs a command that needs the certificate and the super user', async () => {
  assert.match(await zab('admin zoo-1 initial_configuration'), /sslQuorum=true/);
});

test('connect runs commands on the tree', async () => {
  const output = await zab('connect --super-user --timeout 60', "create /app 'a b'\ncreate /app/x\ntree /app\n");
  assert.equal(output, '/app\n/app/x\n/app (3 B)\n└── x\n');
});

test('promote makes the member with the lowest id the leader, which an election would not', async () => {
  const { leader } = JSON.parse(await zab('promote zoo-0 -o json')) as { leader: string };
  assert.equal(leader, 'zoo-0');
  await waitFor('the status names the new leader', async () => (await cluster.leader()) === 'zoo-0', WAIT);
  await cluster.waitUntilReady();
});

test('fence takes the leadership and the clients from a member, and unfence returns it to the Service', async (t) => {
  const clientPrints = startZab(t, 'connect --member zoo-0 --timeout 60', 'watch -R /app');
  await clientPrints(/watching \/app/);
  await zab('fence zoo-0');
  await clientPrints(/the connection was lost/);
  await waitFor('the status names another leader', async () => (await cluster.leader()) !== 'zoo-0', WAIT);
  await cluster.waitUntilReady();
  await waitForEndpoints(['zoo-1', 'zoo-2']);
  const { members } = parse(await zab('status zoo -o yaml')) as { members: unknown[] };
  assert.partialDeepStrictEqual(members[0], { role: 'follower', ready: true, fenced: true, clients: 1 });
  await zab('fence zoo-0');
  await zab('unfence zoo-0');
  await waitForEndpoints(MEMBERS);
});

test('logs merges the members by time', async () => {
  const output = await zab('logs --since 1h -o json');
  const lines = output
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { member: string; time: string });
  const times = lines.map(({ time }) => time);
  assert.deepEqual(times, times.toSorted());
  assert.deepEqual(new Set(lines.map(({ member }) => member)), new Set(MEMBERS));
  assert.match(output, /"zoo-0".*transferring the leadership to server/);
  assert.match(output, /"zoo-0".*an administrator disconnects all clients/);
});

test('backup stores a snapshot, and the next one has the same destination', async () => {
  await createBackupVolume(cluster.namespace, 'backups', '64Mi');
  assert.match(await zab('backup --volume backups --name first'), /^Backup first is complete: volume:\/\/backups\//);
  assert.match(await zab('backup --no-wait -o yaml'), /claimName: backups/);
});

test('report has objects and logs, and neither the password nor its digest', async () => {
  const { file, errors } = JSON.parse(await zab('report -o json')) as { file: string; errors: string[] };
  // Other suites start and delete operators of their own meanwhile.
  assert.deepEqual(
    errors.filter((error) => !error.startsWith('operator/')),
    [],
  );
  assert.match(await run('tar', ['-tzf', file]), /cluster\.yaml.*members\/zoo-2\/server\.log.*operator\.log/s);
  const content = await run('tar', ['-xzOf', file]);
  const password = await kubectl([
    '-n',
    cluster.namespace,
    'get',
    'secret/zoo-operator',
    '-ojsonpath={.data.password}',
  ]);
  for (const secret of [password, atob(password), '=super:', 'PRIVATE KEY']) assert.ok(!content.includes(secret));
  assert.ok(content.includes('superDigest=REDACTED'));
});

test('restart replaces every pod, and logs --follow continues in the new ones', async (t) => {
  const waitForLog = startZab(t, 'logs --follow --tail 1');
  await waitForLog(/zoo-0/);
  const uids = async () => new Set((await cluster.pods()).map(({ metadata }) => metadata.uid));
  const previous = await uids();
  await zab('restart');
  assert.equal((await uids()).difference(previous).size, MEMBERS.length);
  for (const name of MEMBERS) await waitForLog(new RegExp(`${name} info +stopping.*${name} info +listening`, 's'));
});
