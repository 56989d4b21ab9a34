/*
 * Stored ACLs must keep their meaning, so addresses are read as ZooKeeper reads them. The package ipaddr.js differs in both families: it
 * reads `010.0.0.1` as octal (8.0.0.1 instead of 10.0.0.1), rejects `10.0.0.08` and `+1.2.3.4`, and accepts `1.2.3`, `0x7f.0.0.1`,
 * `fe80::1%eth0` and `::ffff:1.2.3.4`. With it, the parser for IPv4 would have to stay, and the one for IPv6 would become a filter.
 */

const V4_BYTES = 4;
const V6_BYTES = 16;
const V6_GROUPS = 8;

/**
 * The id of an entry with scheme `ip` in an ACL (ZooKeeper's IPAuthenticationProvider): a CIDR block such as
 * `10.1.0.0/16` or `fd00::/8`, or a single address.
 */
export interface IpRange {
  readonly address: Uint8Array;
  /** The length of the network prefix. */
  readonly bits: number;
}

/** @returns undefined for an invalid range. */
export function parseIpRange(text: string): IpRange | undefined {
  const slash = text.indexOf('/');
  const address = parseIpAddress(slash === -1 ? text : text.slice(0, slash));
  if (address === undefined) return undefined;
  const bitsMax = address.length * 8;
  const bits = slash === -1 ? bitsMax : parseJavaInt(text.slice(slash + 1));
  return bits >= 0 && bits <= bitsMax ? { address, bits } : undefined;
}

/**
 * Parses the address of a client. Sockets that accept both IPv4 and IPv6 report IPv4 clients as IPv4-mapped IPv6
 * addresses (`::ffff:10.1.2.3`), which count as IPv4 here.
 *
 * @returns undefined for an invalid address.
 */
export function parseClientAddress(text: string): Uint8Array | undefined {
  const mapped = text.startsWith('::ffff:') && text.includes('.');
  return parseIpAddress(mapped ? text.slice('::ffff:'.length) : text);
}

/** Whether an address is in a range. An IPv4 address is never in an IPv6 range, nor vice versa. */
export function isInIpRange(client: Uint8Array, { address, bits }: IpRange): boolean {
  if (client.length !== address.length) return false;
  for (let i = 0; i * 8 < bits; i++) {
    const mask = bits - i * 8 >= 8 ? 0xff : (0xff00 >> (bits - i * 8)) & 0xff;
    if ((((client[i] as number) ^ (address[i] as number)) & mask) !== 0) return false;
  }
  return true;
}

/** Whether a range in CIDR notation lies within another. False if one of them is invalid. */
export function isSubnetOf(inner: string, outer: string): boolean {
  const [part, whole] = [inner, outer].map(parseIpRange);
  return part !== undefined && whole !== undefined && part.bits >= whole.bits && isInIpRange(part.address, whole);
}

/** @returns the 4 or 16 bytes of an address, or undefined if it is invalid. */
export function parseIpAddress(text: string): Uint8Array | undefined {
  return text.includes(':') ? parseV6(text) : parseV4(text);
}

function parseV4(text: string): Uint8Array | undefined {
  const parts = text.split('.');
  if (parts.length !== V4_BYTES) return undefined;
  const bytes = new Uint8Array(V4_BYTES);
  for (const [i, part] of parts.entries()) {
    const value = parseJavaInt(part);
    if (!(value >= 0 && value <= 255)) return undefined;
    bytes[i] = value;
  }
  return bytes;
}

function parseV6(text: string): Uint8Array | undefined {
  const halves = text.split('::');
  const [front = '', back] = halves;
  const head = front === '' ? [] : front.split(':');
  const tail = back === undefined || back === '' ? [] : back.split(':');
  if (halves.length > 2) return undefined;
  if (back === undefined ? head.length !== V6_GROUPS : head.length + tail.length >= V6_GROUPS) return undefined;
  const bytes = new Uint8Array(V6_BYTES);
  const valid = putGroups(bytes, 0, head) && putGroups(bytes, V6_BYTES - tail.length * 2, tail);
  return valid ? bytes : undefined;
}

function putGroups(bytes: Uint8Array, offset: number, groups: readonly string[]): boolean {
  for (const [i, group] of groups.entries()) {
    if (!/^[0-9a-fA-F]{1,4}$/.test(group)) return false;
    const value = Number.parseInt(group, 16);
    bytes[offset + i * 2] = value >>> 8;
    bytes[offset + i * 2 + 1] = value & 0xff;
  }
  return true;
}

/** Like Java's Integer.parseInt, but returns NaN instead of throwing. */
function parseJavaInt(text: string): number {
  return /^[+-]?\d{1,10}$/.test(text) ? Number(text) : NaN;
}
