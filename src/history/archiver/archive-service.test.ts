import assert from 'node:assert/strict';
import { truncate } from 'node:fs/promises';
import { basename } from 'node:path';
import { describe, it } from 'node:test';
import { AdminRejection } from '../../client/admin-client.ts';
import { counterOf } from '../../common/zxid.ts';
import { loadCatalog } from '../archive/catalog.ts';
import { parseSegmentName } from '../archive/layout.ts';
import { rangesOf } from '../archive/ranges.ts';
import { LATEST } from '../timeline/target.ts';
import { decodeLogEntry } from '../../protocol/transaction-codec.ts';
import { portOf } from '../../common/testing/free-ports.ts';
import { until } from '../../common/testing/until.ts';
import { openObjects } from '../stores/open-store.ts';
import { restore } from '../restore/restore.ts';
import { AUTH, setUp } from '../testing/archived-server.ts';
import { FakeS3 } from '../testing/fake-s3.ts';
import { ArchiveHistory } from '../sources/archive-source.ts';
import { ArchiveStore } from '../sources/archive-store.ts';
import { prune } from './prune.ts';
import { startStatusServer } from './status-server.ts';

void describe('an archiver', { concurrency: true }, () => {
  void it('stores what is committed until it is stopped, and who sent it', async (t) => {
    const world = await setUp(t);
    await world.create('/in-base');
    const archiver = world.startArchiver({ ensembleId: 'books', owner: 'library' });
    const { timeline, ranges, bytes } = await archiver.untilComplete(0);
    assert.deepEqual([timeline, ranges.length, bytes > 0], ['books', 1, true]);
    await world.create('/later');
    await archiver.stop();
    assert.deepEqual(await world.archivedNames(), ['in-base', 'later']);

    const archive = await ArchiveHistory.open(world.objects);
    assert.equal(archive.timelines[0]?.description?.owner, 'library');
    const point = await archive.resolve(LATEST);
    const entries = (await Array.fromAsync(archive.transactions(Number(ranges[0]?.toZxid), point))).flat();
    const [, create] = entries.map(({ bytes: entry }) => decodeLogEntry(entry).header);
    assert.ok(create !== undefined);
    const stranger = { ...create, zxid: create.zxid + 1, sessionId: 1n };
    const origins = await archive.origins(point, [create, stranger]);
    assert.deepEqual([...origins.keys()], [create.zxid]);
    assert.partialDeepStrictEqual(origins.get(create.zxid), { users: ['digest:alice'], address: '127.0.0.1' });
  });

  void it('collects the last origins although it is stopped while it stores earlier ones', async (t) => {
    const world = await setUp(t);
    const [reached, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const create = world.objects.create.bind(world.objects);
    t.mock.method(world.objects, 'create', async (key: string, bytes: Uint8Array) => {
      if (key.includes('/origins/')) {
        reached.resolve();
        await released.promise;
      }
      return await create(key, bytes);
    });
    await world.create('/in-base');
    const archiver = world.startArchiver();
    const [{ ranges }] = await Promise.all([archiver.untilComplete(0), reached.promise]);
    await world.create('/later');
    const stopped = archiver.stop();
    released.resolve();
    await stopped;

    const archive = await ArchiveHistory.open(world.objects);
    const point = await archive.resolve(LATEST);
    const entries = (await Array.fromAsync(archive.transactions(Number(ranges[0]?.toZxid), point))).flat();
    const { header } = decodeLogEntry(entries[1]?.bytes ?? assert.fail());
    assert.deepEqual((await archive.origins(point, [header])).get(header.zxid)?.users, ['digest:alice']);
  });

  void it('confirms an idle ensemble with one mark, and serves its status and metrics', async (t) => {
    const world = await setUp(t);
    const archiver = world.startArchiver();
    await archiver.untilComplete();
    await archiver.untilComplete();
    const server = await startStatusServer(archiver.service, 0, '127.0.0.1');
    t.after(() => server.close().closeAllConnections());
    const get = (path: string): Promise<Response> => fetch(`http://127.0.0.1:${portOf(server)}${path}`);
    assert.partialDeepStrictEqual(await (await get('/status')).json(), { timeline: 'initial', lagTransactions: 0 });
    assert.match(await (await get('/metrics')).text(), /^zabkeeper_archive_stored_bases_total 1$/m);
    assert.deepEqual([(await get('/livez')).status, (await get('/other')).status], [200, 404]);
    await archiver.stop();
    assert.deepEqual([(await world.files('mark')).length, (await world.files('segment')).length], [1, 1]);
  });

  void it('reports a store that fails, and catches up afterwards', async (t) => {
    const world = await setUp(t);
    const archiver = world.startArchiver();
    await archiver.untilComplete(0);
    world.objects.isFailing = true;
    await world.create('/during');
    // The store can fail at the start of the session, before the archiver has read the write and the session's end.
    const { failure, lagTransactions, lagMs } = await archiver.untilStatus(
      'it fails, and has read everything',
      (status) => status.failure && status.lagTransactions >= 3,
    );
    assert.deepEqual([failure?.code, lagTransactions, lagMs > 2000], ['ZK_ARCHIVE_FAILED', 3, true]);
    world.objects.isFailing = false;
    await archiver.untilStatus('it has recovered', (status) => !status.failure && status.lagTransactions === 0);
    assert.deepEqual(await world.archivedNames(), ['during']);
  });

  void it('stores each transaction once in a bucket that loses the responses to writes', async (t) => {
    const world = await setUp(t);
    const s3 = await FakeS3.start(t);
    s3.intercept = ({ method, key, body }, response) => {
      if (method !== 'PUT' || s3.objects.has(key)) return false;
      s3.objects.set(key, body);
      response.destroy();
      return true;
    };
    const options = { endpoint: s3.endpoint, region: undefined, pathStyle: true, caBundle: undefined };
    const bucket = await openObjects('s3://bucket/archive/', options);
    const archiver = world.startArchiver({}, bucket);
    await archiver.untilComplete(0);
    await world.create('/once');
    await archiver.stop();
    assert.deepEqual(await world.archivedNames(undefined, bucket), ['once']);
    // The session's start, its write and its end. How many segments they fill depends on when they happen.
    const segments = [...s3.objects.keys()].flatMap((key) => parseSegmentName(basename(key)) ?? []);
    const counts = segments.map(({ after, last }) => counterOf(last) - counterOf(after));
    assert.equal(
      counts.reduce((sum, count) => sum + count),
      3,
    );
    assert.deepEqual(
      counts.map((count) => count > 0),
      segments.map((_, number) => number > 0),
    );
  });

  void it('starts with a full store, so that retention can free it', async (t) => {
    const world = await setUp(t);
    const first = world.startArchiver({ baseIntervalMs: 500 });
    await until('there are two bases', () => first.service.context.counts.bases >= 2);
    await first.stop();
    world.objects.isFailing = true;
    world.startArchiver({ retentionMs: 100 });
    await until('one base is left', async () => (await world.files('base')).length === 1);
  });

  void it('reads the transactions of a damaged last segment again', async (t) => {
    const world = await setUp(t);
    const first = world.startArchiver();
    await first.untilComplete(0);
    await world.create('/again');
    await first.stop();
    await truncate((await world.files('segment')).at(-1) ?? '', 10);
    await world.startArchiver().untilComplete();
    assert.deepEqual(await world.archivedNames(), ['again']);
  });

  void it('records a gap if the log was purged while it did not run', async (t) => {
    const world = await setUp(t, 'snapCount=4');
    const first = world.startArchiver();
    const { lastZxid = '' } = await first.untilComplete(0);
    await first.stop();
    let znodes = 0;
    await until('the log is purged', async () => {
      await world.create(`/${znodes++}`);
      const answer = await world
        .admin(AUTH)
        .changes({ after: { zxid: Number(lastZxid) } })
        .catch((error: unknown) => {
          // The purge has removed the file during this request.
          if (!(error instanceof AdminRejection) || error.statusCode !== 503) throw error;
        });
      return answer?.type === 'tooOld';
    });
    const { gaps } = await world.startArchiver().untilStatus('there is a gap', (status) => status.gaps.length === 1);
    assert.equal(gaps[0]?.fromZxid, lastZxid);
    assert.equal((await world.archivedNames()).length, znodes);
  });

  void it('begins another timeline if the ensemble is bootstrapped again with the same zxids', async (t) => {
    const world = await setUp(t);
    await world.create('/old');
    const first = world.startArchiver();
    await first.untilComplete(0);
    await first.stop();
    await world.bootstrapAgain();
    await world.create('/new', '/newer');
    await world.startArchiver().untilStatus('the second timeline has a base', ({ ranges }) => ranges.length === 2);
    assert.deepEqual(await world.archivedNames('initial'), ['old']);
    assert.deepEqual(await world.archivedNames('initial-2'), ['new', 'newer']);
    assert.deepEqual(await world.archivedNames(), ['new', 'newer']);
  });

  void it('records which timeline a new one replaces, if it has seen that one end', async (t) => {
    const world = await setUp(t);
    await world.create('/old');
    const archiver = world.startArchiver();
    await archiver.untilComplete(0);
    await world.bootstrapAgain();
    await world.create('/new', '/newer');
    await archiver.untilStatus('the second timeline has a base', ({ ranges }) => ranges.length === 2);
    const { timelines } = await ArchiveHistory.open(world.objects);
    assert.deepEqual(
      timelines.map(({ description }) => description?.replaces),
      [undefined, 'initial'],
    );
  });

  void it('deletes the timeline before a restore that it has seen, and not that from which a drill began', async (t) => {
    const [production, drill] = await Promise.all([setUp(t), setUp(t)]);
    const restoreInto = (newTimeline: string) => async (dataDir: string) =>
      void (await restore(() => ArchiveHistory.open(production.objects), dataDir, { newTimeline }));
    await production.create('/production');
    const first = production.startArchiver();
    await first.untilComplete(0);
    await production.bootstrapAgain(restoreInto('restored'));
    await first.untilStatus('the second timeline has a base', ({ ranges }) => ranges.length === 2);
    await first.stop();
    await drill.bootstrapAgain(restoreInto('drill'));
    const second = drill.startArchiver({}, production.objects);
    await second.untilStatus('the third timeline has a base', ({ ranges }) => ranges.length === 3);
    await second.stop();

    const store = new ArchiveStore(production.objects);
    const remainingAfterWeek = async (id: string): Promise<string[]> => {
      const timelines = await loadCatalog(store);
      const current = timelines.find((each) => each.id === id) ?? assert.fail(id);
      await prune(store, { nowMs: Date.now() + 7 * 86_400_000, retentionMs: 1000, timelines, current }, t.signal);
      return (await loadCatalog(store)).flatMap(rangesOf).map(({ timeline }) => timeline);
    };
    assert.deepEqual(await remainingAfterWeek('drill'), ['initial', 'restored', 'drill']);
    assert.deepEqual(await remainingAfterWeek('restored'), ['restored', 'drill']);
  });

  void it('shares one timeline with a second archiver, and both apply the retention', async (t) => {
    const world = await setUp(t);
    const archivers = [1, 2].map(() => world.startArchiver({ baseIntervalMs: 1000, retentionMs: 1000 }));
    let znodes = 0;
    await until('the first segment has expired', async () => {
      await world.create(`/${znodes++}`);
      const [timeline] = (await ArchiveHistory.open(world.objects)).timelines;
      return timeline?.stretches[0]?.segments.every(({ gapAfter }) => gapAfter === undefined);
    });
    await Promise.all(archivers.map(({ stop }) => stop()));
    assert.equal((await world.archivedNames()).length, znodes);
    assert.equal((await ArchiveHistory.open(world.objects)).restorable.length, 1);
  });

  void it('needs the super user', async (t) => {
    const world = await setUp(t);
    await assert.rejects(world.admin().changes({}), { statusCode: 401 });
    await assert.rejects(world.admin('digest:alice:password').changes({}), { statusCode: 403 });
    await assert.rejects(world.admin().sessionOrigins(0), { statusCode: 401 });
    await assert.rejects(world.admin(AUTH).command('changes?after=5'), { statusCode: 400 });
    const { failure } = await world.startArchiver({ auth: undefined }).untilStatus('it fails', (each) => each.failure);
    assert.match(`${failure?.code}: ${failure?.message}`, /^ZK_CHANGES_UNAVAILABLE: .* answered 401 .*set --auth/);
  });
});
