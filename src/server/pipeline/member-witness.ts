import type { Sickness } from '../../common/admin-api.ts';
import type { Greed } from '../../common/greed.ts';
import type { SessionId } from '../../common/types.ts';
import type { Identity } from '../../protocol/records.ts';
import type { TxnHeader } from '../../protocol/transactions.ts';
import type { ClientId, CloseCode } from './client-connection.ts';
import type { SessionOwner } from './sessions/session-tracker.ts';

/** One of this many requests is sampled. A prime, so that the sample does not fall into step with a client's loop. */
export const REQUESTS_PER_SAMPLE = 61;

export interface WitnessedClient {
  readonly id: ClientId;
  readonly address: string;
  readonly sessionId: SessionId;
  readonly identities: readonly Identity[];
}

/** A session whose closeSession transaction is about to be applied. Valid only during the call. */
export interface EndingSession {
  readonly header: TxnHeader;
  readonly timeoutMs: number;
  readonly ephemeralCount: number;
  readonly ephemerals: Iterable<string>;
  /** Its connection to this member, if one is open. */
  readonly client: (WitnessedClient & { readonly isClosingSession: boolean }) | undefined;
  /** Undefined unless this member leads. */
  readonly owner: SessionOwner | undefined;
}

/** Callbacks for the recorder. They are called within a step, and must not change the member. */
export interface MemberWitness {
  electionStarted(reason: string): void;
  sicknessChanged(sickness: Sickness | undefined): void;
  /** Repeated every few seconds while the client stays greedy. */
  clientSlowed(client: WitnessedClient, greed: Greed): void;
  /** A connection has ended, and its session goes on. @param code Undefined if the client's side ended it. */
  clientDisconnected(client: WitnessedClient, code: CloseCode | undefined): void;
  sessionEnding(session: EndingSession): void;
  /** See {@link REQUESTS_PER_SAMPLE}. Never a handshake or a login. */
  requestSampled(client: ClientId, frame: Uint8Array): void;
}
