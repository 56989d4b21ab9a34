/** What the reference documentation says about one error. */
export interface ErrorDescription {
  /** What is wrong, and what the program does about it. */
  readonly meaning: string;
  /** What an administrator does next. The message of the error names the file, address or argument. */
  readonly remedy: string;
}

const RESYNC =
  'If other members have the data, move the files of this member to another place: it then synchronizes from the leader. If not, keep the files and restore a backup.';

/**
 * Every code that the server, the operator and `zabctl` log, print or throw. A code is stable: it keeps its name and its meaning, whatever
 * the message says. The reference documentation is generated from this table.
 */
export const ERROR_CODES = {
  // Servers and network.
  ZK_CONFIG_INVALID: {
    meaning:
      'A configuration key is unknown, contradicts another key or has an invalid value. The server does not start.',
    remedy: 'Correct the key that the message names, in zoo.cfg or in `spec.config` of the CoordinationCluster.',
  },
  ZK_KERBEROS_UNAVAILABLE: {
    meaning:
      "Kerberos is configured, but MIT's library `libgssapi_krb5.so.2` cannot be loaded, or Node lacks `node:ffi`.",
    remedy:
      'Use the image, which has both, or install the library: `libgssapi-krb5-2` on Debian, `krb5-libs` on Red Hat. It needs Linux.',
  },
  ZK_NODE_UNSUPPORTED: {
    meaning: 'Node lacks the module `node:sqlite`, without which a data directory cannot be locked.',
    remedy: 'Use the Node of the image, and remove `--no-experimental-sqlite` from its flags and from `NODE_OPTIONS`.',
  },
  ZK_LISTEN_FAILED: {
    meaning: 'A server or operator cannot listen on a port. The process stops.',
    remedy: 'Stop the process that uses the port, or configure another port.',
  },
  ZK_FRAME_MALFORMED: {
    meaning: 'A client or peer sent bytes that do not follow the protocol. The connection is closed.',
    remedy: 'Check that only ZooKeeper clients and servers connect to this port.',
  },
  ZK_FRAME_TOO_LONG: {
    meaning: 'A client or peer sent a frame that is longer than `jute.maxbuffer`. The connection is closed.',
    remedy: 'Store less data in one znode, or raise `jute.maxbuffer` on every member and client.',
  },
  ZK_WATCHES_FULL: {
    meaning: 'Watches use all the memory that is reserved for them. The client with the most watches cannot add any.',
    remedy: 'Find out why that client sets so many watches, or raise `watchMebibytesMax`.',
  },
  ZK_QUOTA_EXCEEDED: {
    meaning:
      'A write exceeds a limit of a quota. It is rejected if the limit is a hard one and `enforceQuota` is `true`. There is one log line every 10 seconds at most.',
    remedy: 'Delete znodes below the path of the quota, or raise the limit with `zabctl set-quota`.',
  },
  ZK_TENANT_BOUNDARY: {
    meaning:
      'A tenant sent a request for a path outside its root, or another client one for a path inside. The request fails with NoAuth. There is one log line a minute for each tenant at most.',
    remedy:
      'Check that the client logs in as the tenant, and that its connect string ends with the root of the tenant.',
  },
  ZK_TENANT_LIMIT: {
    meaning: 'A tenant has reached its limit for znodes, bytes or watches. Requests that would add more fail.',
    remedy: 'Delete znodes or remove watches of the tenant, or raise its limit.',
  },
  ZK_TENANT_CONFLICT: {
    meaning:
      'A tenant cannot be created or changed: its name or its root is taken, its root has data or would be pruned, or it does not exist. Nothing is changed.',
    remedy: 'Compare with `zabctl tenant list`, and do what the message says.',
  },
  ZK_TENANT_EXPOSED: {
    meaning: 'An undo, a copy or an import would write znodes of a tenant outside its boundary. Nothing is changed.',
    remedy: 'Create the tenant first. If only their ACLs are to protect the znodes, add `--release`.',
  },
  ZK_TENANTS_UNSUPPORTED: {
    meaning:
      'A member would not protect tenants: it is Apache ZooKeeper, an earlier release, or accepts session passwords without a secret. The first tenant also needs every voter to be connected.',
    remedy:
      'Complete the upgrade or the take-over. Set `sessionPassword.secretFile` on every member, without `sessionPassword.apache`.',
  },
  ZK_PEER_NOT_AUTHENTICATED: {
    meaning: 'TLS or the SASL login between two members failed. The connection is closed, and the members try again.',
    remedy:
      'Correct the certificate, trust store or JAAS file that the message names. The log of the other member can say more.',
  },
  ZK_PROTOCOL_VIOLATION: {
    meaning: 'A peer violated the ZAB protocol, for example by skipping a proposal. The connection is closed.',
    remedy:
      'The members reconnect by themselves. If it happens again, report the message and the versions of the members.',
  },
  ZK_RELEASE_FAILED: {
    meaning:
      '`make release` cannot build, audit, sign or publish a release, or `make audit` has failed. No tag names an incomplete artifact.',
    remedy: 'Do what the message says, and run the same command again.',
  },
  ZK_ASSERTION: {
    meaning: 'An internal check failed. The process stops, because continuing could damage data.',
    remedy: 'This is a defect in zabkeeper. Restart the process, and report the message with the log lines before it.',
  },

  // Data of a server.
  ZK_DATA_IN_USE: {
    meaning: 'Another process uses the data directory. Two servers on the same files would destroy them.',
    remedy:
      'Stop the other process, or use another `dataDir`. If there is no other process, the volume cannot lock files. ' +
      'Use a block volume, NFS 4, or an SMB share with the mount option `nobrl`. With `nobrl`, the lock does not keep out a process on another machine. ' +
      'In gVisor or Kata Containers, it does not keep out a process outside the sandbox.',
  },
  ZK_DISK_FULL: {
    meaning:
      'The volume is full, or the quota of the user is used up. The server stops; what it has written is intact.',
    remedy: 'Free space on the volume or enlarge it. Then start again.',
  },
  ZK_STORAGE_FAILED: {
    meaning:
      'A file could not be read, written or synced. Unless only an admin command needed it, a server stops, so that it does not acknowledge writes that are not durable.',
    remedy: 'Correct the permissions of the volume or replace the disk, as the message says. Then start again.',
  },
  ZK_STORAGE_MISSING: {
    meaning: 'The data directories lack files that this member has written before. The server does not start.',
    remedy: `Correct \`dataDir\` and \`dataLogDir\`, or move the files back. ${RESYNC}`,
  },
  ZK_LOG_CORRUPT: {
    meaning: 'The transaction log is damaged, or entries are missing from it. The server does not start.',
    remedy: `Check the disk. ${RESYNC}`,
  },
  ZK_SNAPSHOT_CORRUPT: {
    meaning:
      'A snapshot is damaged or incomplete. A server uses an older snapshot if the log reaches back to it, and otherwise does not start.',
    remedy: `If it is a backup, use another one. ${RESYNC}`,
  },
  ZK_EPOCH_CORRUPT: {
    meaning: 'The file `acceptedEpoch` or `currentEpoch` contains no epoch. The server does not start.',
    remedy: RESYNC,
  },
  ZK_TIMELINE_MISMATCH: {
    meaning:
      'The data of this member is from before a restore or recovery of its ensemble (`ZABKEEPER_TIMELINE_EPOCH`). The server does not start, and changes no file.',
    remedy: 'Move the files of this member to another place: it then synchronizes from the leader.',
  },
  ZK_TREE_DIVERGED: {
    meaning:
      'The tree of this member differs from the one that a quorum has at the same zxid. The server starts again, moves its files to the directory `diverged`, and synchronizes from the leader.',
    remedy:
      'Check the memory of the machine, and use TLS between members. The alert `ZabkeeperMemberDiverged` has a runbook.',
  },
  ZK_REPLACEMENT_UNFINISHED: {
    meaning:
      '`zabctl restore --replace`, `recover` or `reinstate` was interrupted while it moved files, and the moves cannot be completed. Nothing is lost. The server does not start.',
    remedy: 'Name the same `dataDir` and `dataLogDir` as in the interrupted command.',
  },

  // Operator.
  ZK_OPERATOR_ARGUMENTS: {
    meaning: 'An argument or environment variable of the operator is invalid. The operator does not start.',
    remedy: 'Correct the argument or variable that the message names, in the Deployment of the operator.',
  },
  ZK_API_REJECTED: {
    meaning: 'The Kubernetes API server rejected a request of the operator. The operator tries again.',
    remedy: 'Read the reason in the message. For a 403, install the RBAC rules of this version.',
  },
  ZK_API_UNREACHABLE: {
    meaning: 'The Kubernetes API server did not answer, or its answer broke off. The operator tries again.',
    remedy: 'If it continues, check the API server and the network between it and the operator.',
  },
  ZK_OPERATOR_KEY_INVALID: {
    meaning:
      "The Secret `zabkeeper-operator-key` in the operator's namespace has no usable key. No cluster is reconciled.",
    remedy: 'Delete the Secret. The operator creates a new one, and existing ensembles keep their passwords.',
  },
  ZK_API_STALE: {
    meaning: 'The Kubernetes API server returned an older state than before. The operator ignores it and reads again.',
    remedy: 'If it continues, check that all API servers and etcd members are in sync.',
  },
  ZK_NOT_LEADING: {
    meaning: 'This replica of the operator no longer holds the lease, so it must not write. Another replica continues.',
    remedy: 'Nothing. If it happens often, check how long requests to the Kubernetes API server take.',
  },

  // zabctl.
  ZK_CLI_ARGUMENTS: {
    meaning: 'An argument or option of `zabctl` is missing, unknown or invalid. The command did nothing.',
    remedy: 'Correct the argument. `zabctl COMMAND --help` shows examples.',
  },
  ZK_CONNECT_STRING_INVALID: {
    meaning: 'A connect string does not consist of servers and an optional path.',
    remedy: 'Write `host:2181,host:2181/path`.',
  },
  ZK_BACKUP_FAILED: {
    meaning:
      'No member returned a snapshot, or the snapshot could not be stored, read or removed. An incomplete backup is never visible under its name.',
    remedy:
      'Correct what the message names: the member, the identity, the file or the S3 server. Then run the command again.',
  },
  ZK_TARGET_UNAVAILABLE: {
    meaning:
      'A backup, data directory or archive does not contain the time, zxid or timeline. It is before the start, after the end or in a gap. The command did nothing.',
    remedy: 'Choose one of the points that the message names, or `latest`.',
  },
  ZK_ARCHIVE_FAILED: {
    meaning:
      'The bucket or directory of an archive cannot be read or written. The archiver keeps trying, and nothing that is stored is lost. Clients are not affected.',
    remedy:
      'Correct what the message names: the S3 server, the credentials or the free space. The archiver then catches up from the logs of the members, or records a gap.',
  },
  ZK_ARCHIVE_CORRUPT: {
    meaning:
      'A segment or base snapshot of an archive is missing, truncated or altered. Nothing is restored in part. A running archiver takes a new base snapshot if the newest state depends on the object.',
    remedy:
      'Put the object back, for example from an earlier version in the bucket, and delete its `.damaged` file if there is one. Or use one of the targets that the message names. `zabctl archive verify` checks the whole archive.',
  },
  ZK_ARCHIVE_CONFLICT: {
    meaning:
      'Two ensembles write to one archive location, or did so at the same time. Each has a timeline of its own, and no command guesses which one you mean.',
    remedy:
      'Give each ensemble an archive location of its own. To restore or look back meanwhile, name the timeline. You may delete the directory of the timeline that you do not need.',
  },
  ZK_CLOCKS_DIFFER: {
    meaning:
      'The clock of a member or of the archiver is wrong, or has jumped. Transactions are still archived. While no two clocks agree, the archiver confirms no times and deletes nothing.',
    remedy:
      'Synchronize the clocks of the machines, for example with NTP. Until then, restore to a zxid or to `latest`.',
  },
  ZK_ARCHIVE_UNSUPPORTED: {
    meaning: 'The location has an archive of a later release, or the files of another program.',
    remedy: 'Use the release that wrote the archive, or correct the location.',
  },
  ZK_CHANGES_UNAVAILABLE: {
    meaning:
      'No member returns committed transactions. `zabctl changes` and the archiver keep trying if that can help.',
    remedy:
      'Check that the ensemble has a quorum, that `--server` names its members, and that `--auth` is the super user.',
  },
  ZK_MEMBERS_UNAVAILABLE: {
    meaning: 'No member has answered a command of `zabctl` at its admin port. The message has the reason for each one.',
    remedy:
      'Check that `--server` names members that run, that this machine can reach their admin ports, and that `--auth` is the super user.',
  },
  ZK_CURSOR_TOO_OLD: {
    meaning:
      'No member has the transactions after a cursor any more. The archiver records a gap, and continues with a new base snapshot.',
    remedy:
      'Read them from an archive, or start again from now. To bridge longer interruptions, raise `autopurge.snapRetainCount` or `snapCount`.',
  },
  ZK_CURSOR_DIVERGED: {
    meaning:
      'A cursor is not part of the history of the ensemble, which was restored, recovered or bootstrapped again.',
    remedy: 'Discard what was derived from the transactions, read the tree again, and start from now.',
  },
  ZK_RESTORE_REJECTED: {
    meaning:
      'A restore, a recovery or `zabctl reinstate` does not fit the data directory, and has changed nothing. For example, the directory is not empty, or the member has served the timeline that is to be undone.',
    remedy: 'Follow the message. For a plain restore, stop the server, and use an empty data directory.',
  },
  ZK_TAKE_OVER_BLOCKED: {
    meaning: '`zabctl assess` found a reason why the ensemble cannot be taken over as it is.',
    remedy: 'Change what the message names, and run the command again.',
  },
  ZK_OUTPUT_FAILED: {
    meaning: '`zabctl` could not write its result to stdout, and stopped there. What it had changed by then stays.',
    remedy: 'If stdout is a file, free space on its disk. Do not repeat a write before you have checked the znode.',
  },
  ZK_NOT_CONFIRMED: {
    meaning: 'The plan of `undo` was not confirmed. The command did nothing.',
    remedy: 'Answer the question on a terminal with `yes`, or add `--yes`.',
  },
  ZK_WRITE_INCOMPLETE: {
    meaning: 'A command that writes a subtree stopped before its end. What it wrote stays.',
    remedy:
      'Remove the cause that the message names, and run the same command with the same login. It writes the rest.',
  },
  ZK_EXPORT_INVALID: {
    meaning: 'The file of `zabctl import` is incomplete, damaged, or of a later version. The command did nothing.',
    remedy: 'Correct the line that the message names, or export the subtree again.',
  },
  ZK_INTERRUPTED: {
    meaning: 'A signal stopped `zabctl`. It removed its incomplete files and uploads before it exited.',
    remedy: 'Run the command again. Add `--resume` to a backup, because it may already be stored.',
  },

  // kubectl zab.
  ZK_KUBECTL_FAILED: {
    meaning: '`kubectl zab` ran `kubectl`, which failed or is not installed. The message has its reason.',
    remedy: 'Check the context, the namespace and your permissions.',
  },
  ZK_OPERATION_REJECTED: {
    meaning: 'The state of the cluster or of a member does not permit the operation, or a member did not answer.',
    remedy: 'Correct what the message names. `kubectl zab status` shows the state.',
  },
  ZK_WAIT_TIMED_OUT: {
    meaning: 'An operation was requested, and was not complete within `--timeout`. It is not cancelled.',
    remedy: 'Follow its progress with `kubectl zab status`.',
  },
} as const satisfies Readonly<Record<string, ErrorDescription>>;

/** A code of {@link ERROR_CODES}. */
export type ErrorCode = keyof typeof ERROR_CODES;

/** The codes that an earlier release had for the same errors. Messages end with them, so that searches and log queries still match. */
export const FORMER_CODES: Readonly<Partial<Record<ErrorCode, string>>> = {
  ZK_API_REJECTED: 'ZK_API_REFUSED',
  ZK_RESTORE_REJECTED: 'ZK_RESTORE_REFUSED',
};
