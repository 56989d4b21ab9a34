import type { KerberosFailure } from '../../security/sasl/mechanism.ts';

/** Identifies a client connection. Never reused. */
export type ClientId = number;

/**
 * `open`: no request of the client waits. `paused`: requests wait, and the driver does not read from the client.
 * `listening`: requests wait, and the driver reads on, so that the member can tell whether the client is alive.
 */
export type ClientFlow = 'open' | 'paused' | 'listening';

/**
 * Why a member closes a client connection. The first seven are ordinary ends. With all others, the client sees only a lost
 * connection, so the driver must log them, except for `tooManyConnect`, which the member logs.
 */
export type CloseCode =
  | 'sessionClosed'
  | 'reconnected'
  | 'stopping'
  | 'disconnectRequested'
  | 'quorumLost'
  | 'readOnlyEnded'
  | 'sick'
  | 'notServing'
  | 'notReadOnlyClient'
  | 'malformedRequest'
  | 'requestTooLarge'
  | 'unsupportedRequest'
  | 'tooManyEarlyRequests'
  | 'clientAheadOfServer'
  | 'wrongSessionPassword'
  | 'sessionExpired'
  | 'sessionMoved'
  | 'clientSilent'
  | 'responsesNotRead'
  | 'authenticationFailed'
  | KerberosFailure
  | 'authenticationRequired'
  | 'tenantLoginEnded'
  | 'tooManyTenantConnections'
  | 'tooManyWatches'
  | 'tooManyConnect'
  | 'tooManyLargeRequests'
  | 'tooManyWaitingRequests'
  | 'tooManyWithheldEvents'
  | 'requestOverdue';

export interface CloseReason {
  readonly code: CloseCode;
  /** Contains the limit or value that is the cause. */
  readonly text: string;
}
