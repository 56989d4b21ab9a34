import assert from 'node:assert/strict';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { Perm } from '../../protocol/opcodes.ts';

/** The lines of zoo.cfg with which the data is written and read. With them, most of it is in a snapshot, and the rest only in the log. */
export const SAMPLE_SETTINGS = ['extendedTypesEnabled=true', 'digest.enabled=true', 'snapCount=100', 'preAllocSize=64'];

/** The first epoch of the timeline in the directory that was restored in place. */
export const REPLACED_AT_EPOCH = 1100;

const ACL = [{ perms: Perm.read, scheme: 'world', id: 'anyone' }];
const BINARY = Uint8Array.from({ length: 256 }, (_, index) => index);
const QUEUE_LENGTH = 120;

/** As long as a TTL can be, so that the znode does not expire for decades. */
const TTL_MS = 2 ** 40 - 1;

/** Writes znodes of every kind. Stored releases have exactly these, so {@link assertSampleData} must keep accepting them. */
export async function writeSampleData(zk: ZooKeeper): Promise<void> {
  await zk.create('/bücher', BINARY, { acl: ACL });
  await zk.create('/lease', null, { mode: 'persistentTtl', ttlMs: TTL_MS });
  await zk.create('/queue', null, { mode: 'container' });
  for (let i = 0; i < QUEUE_LENGTH; i++) await zk.create('/queue/n-', null, { mode: 'persistentSequential' });
  await zk.create('/lock', null, { mode: 'ephemeral' });
  await zk.delete('/queue/n-0000000000');
  await zk.set('/queue', Buffer.from('last'));
}

/** Asserts that a server has the data of {@link writeSampleData}, and continues its sequence. */
export async function assertSampleData(
  zk: ZooKeeper,
  { hasSessions }: { readonly hasSessions: boolean },
): Promise<void> {
  const { children } = await zk.children('/');
  assert.deepEqual(children.toSorted(), ['bücher', 'lease', ...(hasSessions ? ['lock'] : []), 'queue', 'zookeeper']);
  assert.deepEqual([...((await zk.get('/bücher')).data ?? [])], [...BINARY]);
  assert.deepEqual((await zk.getAcl('/bücher')).acl, ACL);
  const { data, stat } = await zk.get('/queue');
  assert.deepEqual([String(Buffer.from(data ?? [])), stat.version, stat.numChildren], ['last', 1, QUEUE_LENGTH - 1]);
  const { path } = await zk.create('/queue/n-', null, { mode: 'persistentSequential' });
  assert.equal(path, `/queue/n-0000000${QUEUE_LENGTH}`);
}
