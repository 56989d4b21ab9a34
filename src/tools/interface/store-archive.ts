import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ArchiveService } from '../../history/archiver/archive-service.ts';
import { DirectoryObjects } from '../../history/stores/directory-objects.ts';
import { ZooKeeper } from '../../client/zookeeper.ts';
import { ARCHIVE_FORMAT } from '../../history/archive/layout.ts';
import { freePorts } from '../../common/testing/free-ports.ts';
import { SUPER_USER } from '../../server/net/testing/secured-server.ts';
import { SILENT } from '../../common/testing/silent-logger.ts';
import { startServer } from '../../server/net/testing/start-server.ts';
import { until } from '../../common/testing/until.ts';
import { SAMPLE_SETTINGS, writeSampleData } from './sample-data.ts';

// Archives the sample data between two base snapshots, and stores that in archives/format-N.tar.gz.

const file = join(import.meta.dirname, `archives/format-${ARCHIVE_FORMAT}.tar.gz`);
if (existsSync(file)) throw new Error(`${file} exists, and must keep what an earlier release wrote`);

const directory = mkdtempSync(join(tmpdir(), 'zabkeeper-archive-'));
const [port, adminPort] = await freePorts(2);
const zooCfg = [`dataDir=${directory}/data`, `clientPort=${port}`, `admin.serverPort=${adminPort}`, SUPER_USER.zooCfg];
const server = await startServer([...zooCfg, 'admin.rateLimiterIntervalInMS=0', ...SAMPLE_SETTINGS].join('\n'));
const access = { servers: `127.0.0.1:${adminPort}`, auth: `digest:${SUPER_USER.credentials}`, timeoutMs: 10_000 };
const settings = { ...access, retentionMs: 3_600_000, baseIntervalMs: 4000, ensembleId: undefined };
const service = new ArchiveService(new DirectoryObjects(`${directory}/archive/`), settings, SILENT);
const finish = new AbortController();
const archiving = service.run(finish.signal, new AbortController().signal);
await until('the first base is stored', () => service.context.counts.bases === 1);

const zk = new ZooKeeper(`127.0.0.1:${port}`, { sessionTimeoutMs: 60_000 });
zk.addAuth('digest', 'alice:password');
await writeSampleData(zk);
await until('the second base is stored', () => service.context.counts.bases === 2);
finish.abort();
await archiving;
execFileSync('tar', ['--numeric-owner', '-czf', file, 'archive'], { cwd: directory });
await zk.close();
await server.stop();
rmSync(directory, { recursive: true });
