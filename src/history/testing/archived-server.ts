import assert from 'node:assert/strict';
import { readdir, rm } from 'node:fs/promises';
import type { TestContext } from 'node:test';
import { AdminClient } from '../../client/admin-client.ts';
import { ZooKeeper } from '../../client/zookeeper.ts';
import type { ArchiveStatus } from '../../common/archive-status.ts';
import { CodedError } from '../../common/errors.ts';
import { freePorts } from '../../common/testing/free-ports.ts';
import { SILENT } from '../../common/testing/silent-logger.ts';
import { temporaryDirectory } from '../../common/testing/temporary-directory.ts';
import { until } from '../../common/testing/until.ts';
import { SUPER_USER } from '../../server/net/testing/secured-server.ts';
import { startServer } from '../../server/net/testing/start-server.ts';
import { ArchiveService, type ArchiveSettings } from '../archiver/archive-service.ts';
import { ArchiveHistory } from '../sources/archive-source.ts';
import { replayTo } from '../sources/replay-history.ts';
import { verifyArchive } from '../sources/verify-archive.ts';
import { DirectoryObjects } from '../stores/directory-objects.ts';
import type { ObjectStore } from '../stores/object-store.ts';
import { LATEST } from '../timeline/target.ts';

export const AUTH = `digest:${SUPER_USER.credentials}`;

/** A directory whose writes can be made to fail. */
class FailingObjects extends DirectoryObjects {
  isFailing = false;

  override async create(key: string, bytes: Uint8Array): Promise<boolean> {
    if (this.isFailing) throw new CodedError('ZK_ARCHIVE_FAILED', 'the bucket is away');
    return await super.create(key, bytes);
  }
}

/** A standalone server and an archive, with what it takes to start archivers. */
export async function setUp(t: TestContext, config = '') {
  const stops: (() => Promise<void>)[] = [];
  t.after(async () => {
    for (const stop of stops.toReversed()) await stop();
  });
  const directory = await temporaryDirectory(t);
  const [clientPort, adminPort] = await freePorts(2);
  const start = (): ReturnType<typeof startServer> =>
    startServer(`dataDir=${directory}/data
clientPort=${clientPort}
clientPortAddress=127.0.0.1
admin.serverAddress=127.0.0.1
admin.serverPort=${adminPort}
admin.rateLimiterIntervalInMS=0
${SUPER_USER.zooCfg}
${config}`);
  let server = await start();
  stops.push(() => server.stop());
  const objects = new FailingObjects(`${directory}/archive/`);
  const servers = `127.0.0.1:${adminPort}`;
  /** The children of the root in the latest state. */
  async function latestNames(timeline?: string, store: ObjectStore = objects): Promise<string[]> {
    const archive = await ArchiveHistory.open(store);
    const { tree } = await replayTo(archive, await archive.resolve(LATEST, timeline));
    return [...(tree.znode('/')?.children ?? [])].filter((name) => name !== 'zookeeper').sort();
  }
  return {
    latestNames,
    directory,
    servers,
    objects,
    /** The paths of the objects of one kind in the first timeline, sorted. */
    async files(kind: 'base' | 'mark' | 'segment'): Promise<string[]> {
      const timeline = `${objects.location}timelines/initial/`;
      return (await readdir(timeline))
        .filter((name) => name.startsWith(kind) && !name.includes('.partial'))
        .sort()
        .map((name) => timeline + name);
    },
    admin: (auth?: string) => new AdminClient(servers, { auth }),
    async restart(): Promise<void> {
      await server.stop();
      server = await start();
    },
    /** @param fill Gets the path of the data directory, which does not exist. */
    async bootstrapAgain(fill?: (dataDir: string) => Promise<void>): Promise<void> {
      await server.stop();
      await rm(`${directory}/data`, { recursive: true });
      await fill?.(`${directory}/data`);
      server = await start();
    },
    /** Creates znodes in a session of alice, and closes it. */
    async create(...paths: readonly string[]): Promise<void> {
      const client = new ZooKeeper(`127.0.0.1:${clientPort}`);
      client.addAuth('digest', 'alice:password');
      for (const path of paths) await client.create(path, Buffer.from(path));
      await client.close();
    },
    startArchiver(settings: Partial<ArchiveSettings> = {}, store: ObjectStore = objects) {
      const defaults = { servers, auth: AUTH, timeoutMs: 10_000, retentionMs: 1e9, baseIntervalMs: 1e9 };
      const service = new ArchiveService(store, { ...defaults, ensembleId: undefined, ...settings }, SILENT);
      const finish = new AbortController();
      const done = service.run(finish.signal, new AbortController().signal);
      const stop = async (): Promise<void> => {
        objects.isFailing = false;
        finish.abort();
        await done;
      };
      stops.push(stop);
      const untilStatus = (what: string, holds: (status: ArchiveStatus) => unknown): Promise<ArchiveStatus> =>
        until(what, () => (holds(service.status()) ? service.status() : undefined));
      const untilComplete = (sinceMs = Date.now()): Promise<ArchiveStatus> =>
        untilStatus('the archive is complete', ({ completeUntil = '' }) => Date.parse(completeUntil) > sinceMs);
      return { service, stop, untilStatus, untilComplete };
    },
    /** The same, after the whole archive was verified. */
    async archivedNames(timeline?: string, store: ObjectStore = objects): Promise<string[]> {
      assert.deepEqual((await verifyArchive(await ArchiveHistory.open(store))).problems, []);
      return await latestNames(timeline, store);
    },
  };
}
