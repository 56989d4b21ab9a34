/**
 * What the stored `ephemeralOwner` of a znode says about it (ZooKeeper's EphemeralType): `none` for a persistent znode,
 * `session` for an ephemeral one. Container and TTL znodes are marked by values that no session id has.
 *
 * The tree stores the 64 bits as two 32-bit halves, to keep BigInt out of the hot paths.
 */
export type OwnerKind = 'none' | 'session' | 'container' | 'ttl';

/** The `ephemeralOwner` of every container. */
export const CONTAINER_OWNER: bigint = -(2n ** 63n);

/** The longest time to live: 40 bits of milliseconds, about 34 years. */
export const TTL_MAX_MS: number = 2 ** 40 - 1;

/** The owner of a TTL znode is this mark plus the time to live in its lower 40 bits. */
const TTL_MARK: bigint = -(2n ** 56n);
/** The mark and its mask in the high half. The lower 8 bits there belong to the time. */
const TTL_MARK_HIGH = 0xff00_0000 | 0;
const TTL_MARK_MASK_HIGH = 0xffff_ff00 | 0;
const CONTAINER_HIGH = 0x8000_0000 | 0;

/** @param high The upper 32 bits of the owner, signed. @param low The lower 32 bits, signed. */
export function ownerKind(high: number, low: number): OwnerKind {
  if (high === 0 && low === 0) return 'none';
  if (high === CONTAINER_HIGH && low === 0) return 'container';
  if ((high & TTL_MARK_MASK_HIGH) === TTL_MARK_HIGH) return 'ttl';
  return 'session';
}

/** The `ephemeralOwner` of a TTL znode. */
export function ttlOwner(ttlMs: number): bigint {
  return TTL_MARK | BigInt(ttlMs);
}

/** The time to live encoded in the `ephemeralOwner` of a TTL znode, in milliseconds. */
export function ttlMsOf(owner: bigint): number {
  return Number(owner & 0xff_ffff_ffffn);
}

/** The upper 32 bits, signed. */
export function ownerHigh(owner: bigint): number {
  return owner === 0n ? 0 : Number(BigInt.asIntN(32, owner >> 32n));
}

/** The lower 32 bits, signed. */
export function ownerLow(owner: bigint): number {
  return owner === 0n ? 0 : Number(BigInt.asIntN(32, owner));
}

/** The counterpart of {@link ownerHigh} and {@link ownerLow}. */
export function ownerFromHalves(high: number, low: number): bigint {
  return high === 0 && low === 0 ? 0n : (BigInt(high) << 32n) | BigInt(low >>> 0);
}
