import { VERSION } from '../common/version.ts';

/** The version of Apache ZooKeeper with which this server is compatible. Some clients read it from `srvr` to choose features. */
const ZOOKEEPER_VERSION = '3.9.7';

/** The version in the format of `srvr` and `mntr`, which clients parse with regular expressions. */
export const FULL_VERSION = `${ZOOKEEPER_VERSION}-zabkeeper-${VERSION}, built on 11/22/2025 00:00 UTC`;
