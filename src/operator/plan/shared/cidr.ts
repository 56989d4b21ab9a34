/** Whether a range in CIDR notation lies within another. Ranges of IPv6 are only compared for equality. */
export function isWithin(inner: string, outer: string): boolean {
  if (inner.includes(':') || outer.includes(':')) return inner === outer;
  return prefixBits(inner).startsWith(prefixBits(outer));
}

function prefixBits(range: string): string {
  const [address = '', length] = range.split('/');
  const octets = address.split('.').map((octet) => Number(octet).toString(2).padStart(8, '0'));
  return octets.join('').slice(0, Number(length));
}
