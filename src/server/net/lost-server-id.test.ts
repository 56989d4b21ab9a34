import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { temporaryDirectory } from '../../common/testing/temporary-directory.ts';
import { parseZooCfg } from '../config/zoo-cfg.ts';
import { restoreServerId } from './lost-server-id.ts';

/** A member with two empty volumes. The ids do not follow from the host names. */
async function emptyMember(t: TestContext, autocreate = false) {
  const volumes = [await temporaryDirectory(t), await temporaryDirectory(t)] as const;
  const dataDir = join(volumes[0], 'data');
  mkdirSync(dataDir);
  const lines = [
    `dataDir=${dataDir}`,
    `db.autocreate=${autocreate}`,
    'clientPort=2181\ninitLimit=10\nsyncLimit=5',
    'server.4=zk-10.zk-headless:2888:3888',
    'server.5=zk-1.zk-headless:2888:3888',
    'server.6=zk-2.east:2888:3888',
    'server.7=zk-2.west:2888:3888',
  ];
  const { config } = parseZooCfg(lines.join('\n'), 'zoo.cfg', () => '');
  return { config, volumes, file: join(dataDir, 'myid') };
}

test('a member with empty volumes gets the id of the line with its host name', async (t) => {
  const { config, volumes, file } = await emptyMember(t);
  mkdirSync(join(volumes[0], 'lost+found'), { mode: 0 });
  assert.equal(restoreServerId(config, volumes, 'zk-1'), 5);
  assert.equal(readFileSync(file, 'utf8'), '5\n');
});

test('a member whose id is in another directory of its volumes does not start', async (t) => {
  const { config, volumes, file } = await emptyMember(t);
  mkdirSync(join(volumes[1], 'zookeeper/data'), { recursive: true });
  writeFileSync(join(volumes[1], 'zookeeper/data/myid'), '5');
  assert.throws(() => restoreServerId(config, volumes, 'zk-1'), {
    code: 'ZK_CONFIG_INVALID',
    message: /myid is missing, but .*zookeeper\/data\/myid exists: correct dataDir/,
  });
  assert.ok(!existsSync(file));
});

test('a volume that cannot be searched is not taken for an empty one', async (t) => {
  const { config, volumes, file } = await emptyMember(t);
  assert.throws(() => restoreServerId(config, [join(volumes[1], 'missing')], 'zk-1'), { code: 'ZK_STORAGE_FAILED' });
  assert.ok(!existsSync(file));
});

test('no id is guessed, and none is given to a member that would vote with an empty disk', async (t) => {
  for (const [hostName, autocreate] of [
    ['zk-3', false],
    ['zk-2', false],
    ['zk-1', true],
  ] as const) {
    const { config, volumes, file } = await emptyMember(t, autocreate);
    assert.equal(restoreServerId(config, volumes, hostName), undefined, hostName);
    assert.ok(!existsSync(file));
  }
});
