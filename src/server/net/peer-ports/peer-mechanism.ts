import { CodedError } from '../../../common/errors.ts';
import type { SaslMechanism, SaslStep } from '../../../security/sasl/mechanism.ts';

/** One login of this member to another. */
export interface OutgoingLogin {
  readonly firstToken: Uint8Array;
  step(token: Uint8Array): SaslStep | Promise<SaslStep>;
  /** Called if the other member rejects the login. Returns what to log. */
  rejected(): string;
  /** Called at the end, whatever the result. */
  release?(): void;
}

/** How this member logs in to others. */
export interface PeerInitiator {
  /** @throws CodedError ZK_PEER_NOT_AUTHENTICATED */
  begin(host: string): OutgoingLogin | Promise<OutgoingLogin>;
  stop?(): void;
}

/** Begins to verify the login of another member. */
export type PeerVerifier = () => SaslMechanism;

export function throwNotAuthenticated(message: string): never {
  throw new CodedError('ZK_PEER_NOT_AUTHENTICATED', message);
}
