import type { ZooKeeperFailure } from '../../client/errors.ts';
import type { ErrorDescription } from '../../common/error-codes.ts';

/**
 * The errors that an operation on the ensemble ends with, under ZooKeeper's names. `zabctl` prints them, and the reference documentation is
 * generated from this table. Names that are missing here occur only if a client or server has a defect.
 */
export const CLIENT_ERRORS: Readonly<Partial<Record<ZooKeeperFailure, ErrorDescription>>> = {
  authFailed: {
    meaning: 'The server rejected the login.',
    remedy:
      'Check the scheme and the password in --auth or ZABCTL_AUTH. With Kerberos, read the reason in the log of the member.',
  },
  badArguments: {
    meaning: 'The server rejected an argument, for example an invalid path.',
    remedy:
      'Write an absolute path without a slash at its end, such as /config/app. A TTL must be below 2^40 milliseconds.',
  },
  badVersion: {
    meaning: 'Another client changed the znode or the configuration first.',
    remedy: 'Read it again, and repeat the change with the new version.',
  },
  connectionLoss: {
    meaning: 'The connection broke before the answer arrived. A write may or may not have happened.',
    remedy:
      'Read the znode before you repeat a write. If it fails each time, check that the data fits into jute.maxbuffer of the servers.',
  },
  invalidAcl: {
    meaning: 'The access control list is invalid.',
    remedy: 'Check its schemes and identities.',
  },
  newConfigNoQuorum: {
    meaning: 'Too few voters of the new configuration are in sync with the leader.',
    remedy: 'Start the new members, wait until they are in sync, and try again.',
  },
  noAuth: {
    meaning: 'The access control list does not permit this operation, or it crosses the boundary of a tenant.',
    remedy: 'Log in with --auth as a user who has the permission.',
  },
  noChildrenForEphemerals: {
    meaning: 'An ephemeral znode cannot have children.',
    remedy: 'Create the znode below a persistent one.',
  },
  nodeExists: {
    meaning: 'The znode exists already.',
    remedy: 'To change its data, use zabctl set.',
  },
  noNode: {
    meaning: 'The znode, or the parent of a new one, does not exist.',
    remedy: 'Check the path with zabctl ls. Create missing parents first.',
  },
  notEmpty: {
    meaning: 'The znode has children.',
    remedy: 'Delete the children first, or all with zabctl delete --recursive.',
  },
  notReadOnly: {
    meaning: 'The member has no quorum, and only answers reads.',
    remedy: 'Run the command without --read-only when the ensemble has a quorum again.',
  },
  noWatcher: {
    meaning: 'This session has no such watch on the znode.',
    remedy: 'Check the path and the kind. A watch of -w ends when it fires.',
  },
  operationTimeout: {
    meaning: 'No member accepted a connection in time.',
    remedy:
      'Check --server and the --tls options, and that a quorum of the members is running. Members without a quorum accept no clients, or only those with --read-only.',
  },
  quotaExceeded: {
    meaning: 'The write exceeds a quota, a limit of its tenant, or the limit for all data of the ensemble.',
    remedy: 'Delete znodes, or raise the limit that the log of the leader names.',
  },
  reconfigDisabled: {
    meaning: 'The ensemble does not accept changes of its members.',
    remedy: 'Set reconfigEnabled=true in zoo.cfg of every member, and restart them.',
  },
  reconfigInProgress: {
    meaning: 'Another change of the members is not complete yet.',
    remedy: 'Try again in a few seconds.',
  },
  sessionClosedRequireSaslAuth: {
    meaning: 'This port requires a login, and the client has no valid one.',
    remedy:
      'Log in with a method that the log of the member names: --auth sasl:user:password, or a certificate with --tls-cert. With sessionRequireClientSASLAuth=true, digest works only for the super user; a listener with both sasl and digest in listener.NAME.requireAuth accepts both kinds of password login.',
  },
  sessionExpired: {
    meaning: 'The ensemble ended the session, because it received nothing from this client for too long.',
    remedy: 'Run the command again.',
  },
  systemError: {
    meaning: 'The server could not carry out the operation.',
    remedy: 'Read the log of the member.',
  },
  unimplemented: {
    meaning: 'This server does not support the operation.',
    remedy:
      'For a TTL, set extendedTypesEnabled on the servers. Otherwise read the list of limits in the documentation.',
  },
};
