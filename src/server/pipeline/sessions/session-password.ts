import { equalsInConstantTime } from '../../../common/constant-time.ts';
import type { SessionId } from '../../../common/types.ts';

/** Length of a session password. */
export const PASSWORD_BYTES = 16;

/**
 * Computes the password of a session. No server stores passwords, so every member can check them by itself.
 *
 * @param isReadOnly Whether a read-only server has opened the session.
 */
export type DerivePassword = (sessionId: SessionId, isReadOnly: boolean) => Uint8Array;

/**
 * The passwords that a member accepts. Clients receive the first one whenever they connect, also for an existing
 * session, so a rolling restart moves all sessions to it.
 */
export type SessionPasswords = readonly [DerivePassword, ...DerivePassword[]];

const WITHOUT_SECRET: SessionPasswords = [apachePassword];

const SUPER_SECRET = 0xb3415c00n;
/** With other passwords, servers can tell sessions of read-only servers from those of the ensemble. */
const READ_ONLY_SECRET = 0x726f00n;
const LCG_MULTIPLIER = 0x5deece66dn;
const LCG_INCREMENT = 0xbn;
const LCG_MASK = (1n << 48n) - 1n;

/**
 * Derives the password of a session as ZooKeeper does (ZooKeeperServer.generatePasswd): the first 16 bytes of
 * java.util.Random, seeded with the session id and a constant. All servers of a mixed ensemble must derive the same
 * password, because a session can move between them.
 *
 * The password protects against mistakes, not against attackers: it follows from the session id.
 */
export function apachePassword(sessionId: SessionId, isReadOnly: boolean): Uint8Array {
  const password = new Uint8Array(PASSWORD_BYTES);
  const view = new DataView(password.buffer);
  const secret = isReadOnly ? READ_ONLY_SECRET : SUPER_SECRET;
  let seed = (BigInt.asUintN(64, sessionId) ^ secret ^ LCG_MULTIPLIER) & LCG_MASK;
  for (let offset = 0; offset < PASSWORD_BYTES; offset += 4) {
    seed = (seed * LCG_MULTIPLIER + LCG_INCREMENT) & LCG_MASK;
    view.setUint32(offset, Number(seed >> 16n), true);
  }
  return password;
}

/** The password that the client of a session receives. */
export function sessionPassword(sessionId: SessionId, isReadOnly = false, [derive] = WITHOUT_SECRET): Uint8Array {
  return derive(sessionId, isReadOnly);
}

/** True if `given` is a password of the session. Session id 0 never has one. */
export function isSessionPassword(
  sessionId: SessionId,
  given: Uint8Array | null,
  isReadOnly = false,
  passwords = WITHOUT_SECRET,
): boolean {
  if (sessionId === 0n || given === null || given.length !== PASSWORD_BYTES) return false;
  return passwords.some((derive) => equalsInConstantTime(given.toHex(), derive(sessionId, isReadOnly).toHex()));
}
