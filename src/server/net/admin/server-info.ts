import { arch, homedir, hostname, release, type } from 'node:os';
import { join } from 'node:path';
import { VERSION } from '../../../common/version.ts';
import { VERSION_DIRECTORY } from '../../../state/storage/formats/file-names.ts';
import { FULL_VERSION } from '../../version.ts';
import type { DataSizes } from '../monitoring/data-files.ts';
import type { ServerView } from '../server-view.ts';
import { userName } from '../user-name.ts';

// The answers that the four-letter words and the HTTP admin commands share, each in its own format.

/** The answer to `hash` if digests are disabled. */
export const DIGESTS_DISABLED =
  'this server keeps no digests of the tree: write digest.enabled=true into zoo.cfg and restart it';

/** The answer to `envi` and `/commands/environment`. */
export function environment(): Record<string, string> {
  return {
    'zookeeper.version': FULL_VERSION,
    'zabkeeper.version': VERSION,
    'host.name': hostname(),
    // Tools expect this key.
    'java.version': 'none',
    'node.version': process.version,
    'os.name': type(),
    'os.arch': arch(),
    'os.version': release(),
    'user.name': userName(),
    'user.home': homedir(),
    'user.dir': process.cwd(),
  };
}

/** The answer to `conf` and `/commands/configuration`, by the keys of zoo.cfg. */
export function configuration({ config, own }: ServerView, sizes?: DataSizes): Record<string, string | number> {
  return {
    clientPort: own.client.port,
    secureClientPort: config.clientPorts.listeners.find(({ tls }) => tls !== undefined)?.port ?? -1,
    dataDir: join(config.dataDir, VERSION_DIRECTORY),
    ...(sizes && { dataDirSize: sizes.dataDirBytes }),
    dataLogDir: join(config.dataLogDir, VERSION_DIRECTORY),
    ...(sizes && { dataLogSize: sizes.dataLogDirBytes }),
    tickTime: config.tickTimeMs,
    maxClientCnxns: config.connectionsPerAddressMax,
    minSessionTimeout: config.minSessionTimeoutMs,
    maxSessionTimeout: config.maxSessionTimeoutMs,
    clientPortListenBacklog: config.clientBacklog ?? -1,
    serverId: config.standalone ? 0 : own.id,
  };
}
