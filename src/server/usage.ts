import {
  BOOTSTRAPPED_VARIABLE,
  FORMED_VARIABLE,
  REBUILD_VARIABLE,
  REJECT_LINKS_VARIABLE,
  STOP_DELAY_VARIABLE,
  TIMELINE_EPOCH_VARIABLE,
  VOLUMES_VARIABLE,
} from '../common/environment-variables.ts';

const VARIABLES: Readonly<Record<string, string>> = {
  [BOOTSTRAPPED_VARIABLE]: 'true: the ensemble exists, ignore --initialize',
  [FORMED_VARIABLE]: 'the same, under its earlier name',
  [TIMELINE_EPOCH_VARIABLE]: 'first epoch of the timeline: older data is rejected',
  [STOP_DELAY_VARIABLE]: 'how long to serve after SIGTERM (default 0)',
  [REJECT_LINKS_VARIABLE]: 'true: no symbolic links in the data directories',
  [REBUILD_VARIABLE]: 'true: set unreadable files aside (needs db.autocreate=false)',
  [VOLUMES_VARIABLE]: 'DIR:DIR: if none has myid, find the id by the host name (needs db.autocreate=false)',
  JVMFLAGS: 'settings as -Dzookeeper.KEY=VALUE, as for Java',
  SERVER_JVMFLAGS: 'the same',
  'ZOO_*': "without <zoo.cfg>: as in ZooKeeper's images",
  LOG_LEVEL: 'debug, info (default), warn or error',
};

/** The command line of the server. The reference documentation contains it. */
export const USAGE = `usage: zabkeeper server [options] <zoo.cfg>

  --my-id-from-hostname  take the server id from the number at the end of
                         the host name, plus 1, instead of from dataDir/myid
                         (for the pods of a StatefulSet)
  --initialize           with db.autocreate=false: permit this server to
                         bootstrap an ensemble, unless it has or had data
  --move-log             move a transaction log that is still in dataDir
                         to dataLogDir; safe to interrupt and to repeat
  --as-zkserver          find <zoo.cfg> and Java's flags as zkServer.sh does:
                         also in java.env and JAVA_TOOL_OPTIONS
  --version              print the version and exit

Environment variables:

${Object.entries(VARIABLES)
  .map(([name, meaning]) => `  ${name.padEnd(26)}${meaning}\n`)
  .join('')}`;
