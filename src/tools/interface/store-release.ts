import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { ZooKeeper } from '../../client/zookeeper.ts';
import { freePorts } from '../../common/testing/free-ports.ts';
import { SUPER_USER } from '../../server/net/testing/secured-server.ts';
import { SAMPLE_SETTINGS, writeSampleData } from './sample-data.ts';

// Lets the programs of a checkout write a data directory, a backup and a restored directory, and stores them in releases/NAME.tar.gz.

const [checkout, name] = process.argv.slice(2);
if (checkout === undefined || name === undefined) throw new Error('usage: store-release.ts CHECKOUT NAME');

const directory = mkdtempSync(join(tmpdir(), 'zabkeeper-release-'));
const [port, adminPort] = await freePorts(2);
const zooCfg = ['dataDir=data', `clientPort=${port}`, `admin.serverPort=${adminPort}`, SUPER_USER.zooCfg];
writeFileSync(join(directory, 'zoo.cfg'), [...zooCfg, ...SAMPLE_SETTINGS].join('\n'));

const server = spawn(process.execPath, [resolve(checkout, 'src/server/main.ts'), 'zoo.cfg'], {
  cwd: directory,
  stdio: 'ignore',
});
const zk = new ZooKeeper(`127.0.0.1:${port}`, { sessionTimeoutMs: 60_000, requestTimeoutMs: 60_000 });
try {
  await writeSampleData(zk);
  const zabctl = [
    resolve(checkout, 'src/cli/zabctl/main.ts'),
    `--auth=digest:${SUPER_USER.credentials}`,
    `--server=127.0.0.1:${adminPort}`,
  ];
  for (const command of [
    ['backup', 'backup.gz'],
    ['restore', 'backup.gz', 'restored'],
  ]) {
    execFileSync(process.execPath, [...zabctl, ...command], { cwd: directory });
  }
  // The session stays open, and its ephemeral znode in the data.
  server.kill();
  await once(server, 'exit');
  const archive = join(import.meta.dirname, `releases/${name}.tar.gz`);
  execFileSync('tar', ['--numeric-owner', '-czf', archive, 'data', 'restored', 'backup.gz'], { cwd: directory });
} finally {
  server.kill();
  await zk.close();
  rmSync(directory, { recursive: true });
}
