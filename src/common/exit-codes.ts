/**
 * Exit codes of the server. Kubernetes reports them, and the operator chooses by them what to do about a member: only damaged data are
 * replaced, a full disk is not.
 */
export const SERVER_EXIT_CODES = {
  failed: 1,
  configInvalid: 2,
  /** EX_DATAERR of sysexits.h. The operator replaces the volume, so another program in the image must not end with it by chance. */
  dataCorrupt: 65,
  resourceInUse: 4,
  storageFailed: 5,
  diskFull: 6,
} as const;

/** For the reference documentation. */
export const SERVER_EXIT_MEANINGS: Readonly<Record<keyof typeof SERVER_EXIT_CODES, string>> = {
  failed: 'Another failure. The log ends with the error.',
  configInvalid: 'The configuration or the command line is wrong.',
  dataCorrupt:
    'The log, a snapshot or an epoch file is damaged, missing or from an earlier timeline, so that the server cannot start from them.',
  resourceInUse: 'Another process uses a port or the data directory.',
  storageFailed: 'The disk rejected a write, a sync or a rename. What is on it is intact.',
  diskFull: 'The disk is full. What is on it is intact.',
};
