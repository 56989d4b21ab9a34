import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../common/testing/temporary-directory.ts';
import { parseZooCfg } from '../config/zoo-cfg.ts';
import {
  applyDynamicConfiguration,
  readDynamicConfiguration,
  writeDynamicConfiguration,
} from './dynamic-configuration.ts';

test('only the newest configuration is kept, in the format of ZooKeeper', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'zabkeeper-dynamic-'));
  t.after(() => rmSync(directory, { recursive: true }));
  assert.equal(readDynamicConfiguration(directory), undefined);
  writeDynamicConfiguration(directory, 'server.1=a:1:2:participant\nversion=fffffffff', 0xfffffffff);
  writeDynamicConfiguration(directory, 'server.2=b:1:2:participant;0.0.0.0:3\nversion=1000000000', 0x1000000000);
  assert.deepEqual(readdirSync(directory), ['zoo.cfg.dynamic.1000000000']);
  assert.equal(
    readFileSync(join(directory, 'zoo.cfg.dynamic.1000000000'), 'utf8'),
    'server.2=b:1:2:participant;0.0.0.0:3\n',
  );
  const ensemble = readDynamicConfiguration(directory);
  assert.equal(ensemble?.version, 0x1000000000);
  assert.deepEqual(
    ensemble.servers.map(({ id }) => id),
    [2],
  );
});

test('if the disk is too full for a new configuration, the write fails and the previous one is kept', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'zabkeeper-dynamic-'));
  t.after(() => rmSync(directory, { recursive: true }));
  writeDynamicConfiguration(directory, 'server.1=a:1:2:participant;0.0.0.0:3', 0x100000005);
  const names = Array.from({ length: 250 }, (_, id) => `server.${id}=zk-${id}.zk:2888:3888:participant;0.0.0.0:2181`);
  const module = new URL('dynamic-configuration.ts', import.meta.url).href;
  const write = `import { writeDynamicConfiguration } from '${module}';
    writeDynamicConfiguration(${JSON.stringify(directory)}, ${JSON.stringify(names.join('\n'))}, 0x200000005);`;
  // With a limit on the file size, a write succeeds in part, as it does on a full disk.
  const limited = `trap '' XFSZ; ulimit -f 8; exec "$0" --input-type=module --eval "$1"`;
  const { status, stderr } = spawnSync('sh', ['-c', limited, process.execPath, write], { encoding: 'utf8' });
  assert.notEqual(status, 0);
  assert.match(stderr, /cannot write .*zoo\.cfg\.dynamic\.200000005/);
  assert.equal(readDynamicConfiguration(directory)?.version, 0x100000005);
});

test('a client port that a reconfiguration has moved requires the same login after a restart', async (t) => {
  const dataDir = await temporaryDirectory(t);
  const servers = (port: number): string => `server.1=a:2888:3888;${port}\nserver.2=b:2888:3888;2181`;
  const listeners = 'listener.a.port=2181\nlistener.a.requireAuth=super\nlistener.b.port=2190';
  const text = `dataDir=${dataDir}\ninitLimit=10\nsyncLimit=5\n${servers(2181)}\n${listeners}`;
  const configured = parseZooCfg(text, 'zoo.cfg', () => '').config;
  const portsAfterMove = (port: number): string[] => {
    writeDynamicConfiguration(dataDir, servers(port), 0x100000000 + port);
    const { config, own } = applyDynamicConfiguration(configured, 1, 'zoo.cfg');
    assert.equal(own.client.port, port);
    return config.clientPorts.listeners.map((listener) => [listener.port, ...listener.requiredLogins].join(' '));
  };
  assert.deepEqual(portsAfterMove(2182), ['2182 super', '2190']);
  assert.deepEqual(portsAfterMove(2190), ['2181 super', '2190']);
});
