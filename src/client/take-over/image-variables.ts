/** The variables of the official image of ZooKeeper and of Bitnami's whose value is that of a key of zoo.cfg. */
export const KEYS_BY_VARIABLE: Readonly<Record<string, string>> = {
  // Both.
  ZOO_4LW_COMMANDS_WHITELIST: '4lw.commands.whitelist',
  ZOO_DATA_DIR: 'dataDir',
  ZOO_DATA_LOG_DIR: 'dataLogDir',
  ZOO_TICK_TIME: 'tickTime',
  ZOO_INIT_LIMIT: 'initLimit',
  ZOO_SYNC_LIMIT: 'syncLimit',
  ZOO_MAX_CLIENT_CNXNS: 'maxClientCnxns',
  // The official image.
  ZOO_ADMINSERVER_ENABLED: 'admin.enableServer',
  ZOO_AUTOPURGE_PURGEINTERVAL: 'autopurge.purgeInterval',
  ZOO_AUTOPURGE_SNAPRETAINCOUNT: 'autopurge.snapRetainCount',
  ZOO_STANDALONE_ENABLED: 'standaloneEnabled',
  // Bitnami's.
  ZOO_ADMIN_SERVER_ADDRESS: 'admin.serverAddress',
  ZOO_ADMIN_SERVER_PORT_NUMBER: 'admin.serverPort',
  ZOO_AUTOPURGE_INTERVAL: 'autopurge.purgeInterval',
  ZOO_AUTOPURGE_RETAIN_COUNT: 'autopurge.snapRetainCount',
  ZOO_MAX_CNXNS: 'maxCnxns',
  ZOO_MAX_SESSION_TIMEOUT: 'maxSessionTimeout',
  ZOO_PEER_TYPE: 'peerType',
  ZOO_PORT_NUMBER: 'clientPort',
  ZOO_PRE_ALLOC_SIZE: 'preAllocSize',
  ZOO_SNAPCOUNT: 'snapCount',
};

/** Where Bitnami's image has its volume. */
export const BITNAMI_VOLUME = '/bitnami/zookeeper';

/** The key that a variable sets: one of the table, or Bitnami's `ZOO_CFG_admin_commandURL` for `admin.commandURL`. */
export function keyOfVariable(name: string): string | undefined {
  return KEYS_BY_VARIABLE[name] ?? /^ZOO_CFG_(?!EXTRA$)(.+)/.exec(name)?.[1]?.replaceAll('_', '.');
}
