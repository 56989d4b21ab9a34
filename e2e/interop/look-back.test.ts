import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { ZooKeeper, type TransactionOperation } from '../../src/client/zookeeper.ts';
import { digestIdentity } from '../../src/common/digest-hashes.ts';
import { formatZxid } from '../../src/common/zxid.ts';
import { Perm } from '../../src/protocol/opcodes.ts';
import { sequenceMarker } from '../../src/protocol/sequence-marker.ts';
import { archivedSettings, Archiver } from '../support/archiver.ts';
import { Ensemble, type EnsembleOptions } from '../support/ensemble.ts';
import { killOnExit } from '../support/kill-on-exit.ts';
import { nodeCommand } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import { zabctl } from '../support/zabctl.ts';

const ALICE = [{ perms: Perm.all, scheme: 'digest', id: digestIdentity('alice:a', 'SHA-1') }];
const SUPER_USER = ['--auth', 'digest:super:secret'];

async function start(t: TestContext, options: EnsembleOptions) {
  const ensemble = await Ensemble.start({ settings: { ...archivedSettings, extendedTypesEnabled: true }, ...options });
  const zk = new ZooKeeper(ensemble.connectString, { sessionTimeoutMs: 30_000 });
  zk.addAuth('digest', 'alice:a');
  t.after(async () => {
    await zk.close();
    await ensemble.stop();
  });
  return { ensemble, zk };
}

async function inBatches(zk: ZooKeeper, operations: readonly TransactionOperation[]): Promise<void> {
  for (let at = 0; at < operations.length; at += 1000) await zk.multi(operations.slice(at, at + 1000));
}

async function succeed(...args: readonly string[]): Promise<string> {
  const { exitCode, output } = await zabctl(...args);
  assert.equal(exitCode, 0, output);
  return output;
}

const lastZxid = async (zk: ZooKeeper): Promise<string> => formatZxid((await zk.set('/', null)).mzxid);
const nextNumber = async (zk: ZooKeeper, parent: string): Promise<number> =>
  Number((await zk.create(`${parent}/item-`, null, { mode: 'persistentSequential' })).path.slice(-10));

describe('undo', () => {
  it(
    'brings back 100,000 znodes from an archive, also through kills of itself and the leader',
    { timeout: 400_000 },
    async (t) => {
      const { ensemble, zk } = await start(t, { kind: 'zabkeeper' });
      const location = join(ensemble.directory, 'archive');
      const archiver = await Archiver.start(ensemble.members, location);
      t.after(() => archiver.stop('SIGKILL'));
      await archiver.untilComplete();
      const parents = Array.from({ length: 100 }, (_, index) => `/app/${String(index).padStart(2, '0')}`);
      const paths = [
        '/app',
        ...parents.flatMap((path) => Array.from({ length: 1000 }, (_, n) => (n === 0 ? path : `${path}/${n}`))),
      ];
      const options = { acl: ALICE };
      await inBatches(
        zk,
        paths.map((path) => ({ type: 'create', path, data: Buffer.from(path), options })),
      );
      const good = await lastZxid(zk);
      const deleteAll = () =>
        inBatches(
          zk,
          paths.toReversed().map((path) => ({ type: 'delete', path })),
        );
      await deleteAll();
      await archiver.untilComplete();
      const common = ['--server', ensemble.connectString, '--from', location];
      const undo = ['undo', '/app', '--to', good, '--yes', ...common];
      const assertRestored = async (): Promise<void> => {
        const output = await succeed('diff', '/app', '--since', good, ...common, ...SUPER_USER);
        const lines = output.trimEnd().split('\n').slice(1);
        assert.deepEqual(
          lines.filter((line) => !/^~ \S+ {2}deleted and created again$/.test(line)),
          [],
        );
        assert.equal(lines.length, paths.length);
      };

      const startedAtMs = performance.now();
      assert.match(await succeed(...undo, ...SUPER_USER), /Create: 100,001\n[^]*\nDone\n$/);
      t.diagnostic(`the undo took ${Math.round(performance.now() - startedAtMs)} ms`);
      await assertRestored();
      assert.match(
        await succeed('history', '/app', '--from', location),
        /delete {2}\/app .* user=digest:alice address=127/,
      );

      await deleteAll();
      const asBob = [...undo, '--auth', 'digest:bob:b'];
      const untilExists = (path: string) => waitFor(path, () => zk.exists(path), { timeoutMs: 90_000, intervalMs: 5 });
      const { program, args } = nodeCommand('zabctl', asBob);
      const killed = spawn(program, args, { stdio: 'ignore' });
      killOnExit(killed);
      await untilExists('/app/10');
      killed.kill('SIGKILL');
      await once(killed, 'exit');
      assert.equal(await zk.exists('/app/99'), undefined);
      const leader = await ensemble.leader();
      const resumed = succeed(...asBob);
      await untilExists('/app/50');
      await leader.kill();
      assert.doesNotMatch(await resumed, /another client/);
      await assertRestored();
    },
  );

  const ensembles: Record<string, EnsembleOptions> = {
    'Apache ZooKeeper': { kind: 'apache', size: 1 },
    'a leader of zabkeeper with a follower of Apache ZooKeeper': { kind: ['apache', 'zabkeeper'], size: 2 },
  };
  for (const [name, options] of Object.entries(ensembles)) {
    it(`restores counters, kinds and the largest data in ${name}`, { timeout: 180_000 }, async (t) => {
      const { ensemble } = await start(t, options);
      const { dataDir, dataLogDir, clientPort } = ensemble.member(1);
      const server = `127.0.0.1:${clientPort}`;
      const zk = new ZooKeeper(server);
      t.after(() => zk.close());
      zk.addAuth('digest', 'alice:a');
      await zk.create('/app');
      await zk.create('/app/queue', null, { mode: 'container', acl: ALICE });
      const first = (await zk.create('/app/queue/item-', null, { mode: 'persistentSequential' })).path;
      const marker = `/app/queue/${sequenceMarker(2_000_000_000)}`;
      const pair = [{ type: 'create', path: marker } as const, { type: 'delete', path: marker } as const];
      await inBatches(zk, Array.from({ length: 5000 }, () => pair).flat());
      const given = await nextNumber(zk, '/app/queue');
      assert.equal(given, options.kind === 'apache' ? 5001 : 2_000_004_999);
      await zk.delete(`/app/queue/item-${String(given).padStart(10, '0')}`);
      await zk.create('/app/lease', null, { mode: 'persistentTtl', ttlMs: 3_600_000 });
      await zk.create('/app/large', null, { acl: ALICE });
      // Apache ZooKeeper's own transaction needs the rest of jute.maxbuffer.
      const large = Buffer.alloc(0xfffff - 64, 'x');
      await zk.set('/app/large', large);
      const good = await lastZxid(zk);
      await inBatches(
        zk,
        [first, '/app/queue', '/app/lease', '/app/large', '/app'].map((path) => ({ type: 'delete', path })),
      );

      const source = [dataDir, '--data-log-dir', dataLogDir];
      const undo = ['undo', '/app', '--to', good, '--yes', '--server', server, '--from', ...source];
      assert.match(await succeed(...undo, '--auth', 'digest:bob:b'), /\nDone\n$/);
      assert.match(await succeed(...undo, ...SUPER_USER), /\nNothing to write\n$/);
      await zk.sync();
      assert.ok((await nextNumber(zk, '/app/queue')) > given);
      assert.deepEqual((await zk.getAcl('/app/queue')).acl, ALICE);
      assert.equal((await zk.get('/app/large')).stat.dataLength, large.length);
      const written = await succeed('changes', ...source, '--from', good);
      assert.match(written, /"path":"\/app\/queue"[^\n]*?"mode":"container"/);
      assert.match(written, /"mode":"ttl","ttlMs":3600000/);
    });
  }
});
