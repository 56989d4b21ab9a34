/** The version that all current tools write. Its numbers are big-endian. */
const VERSION = 0x05_02;

/** Needs no escaping, in a principal or in a krb5.conf. */
const PLAIN_PART = /^\w[-\w.$]{0,254}$/;

/**
 * The principals of a keytab, as `NAME/HOST@REALM`, in the order of the file.
 * @returns Nothing for a file that is not a keytab.
 */
export function keytabPrincipals(keytab: Buffer): string[] {
  const plain = entryNames(keytab).filter((parts) => parts.length > 1 && parts.every((part) => PLAIN_PART.test(part)));
  return [...new Set(plain.map(([realm, ...names]) => `${names.join('/')}@${realm}`))];
}

/** Whether the keytab has keys, and all are for other services. False for a file that this parser cannot read. */
export function lacksService(keytab: Buffer, service: string): boolean {
  const names = entryNames(keytab);
  return names.length > 0 && names.every(([, first]) => first !== service);
}

function entryNames(keytab: Buffer): string[][] {
  const names: string[][] = [];
  try {
    if (keytab.readUInt16BE() !== VERSION) return [];
    for (let start = 2; start < keytab.length;) {
      // A negative length marks a removed entry.
      const length = keytab.readInt32BE(start);
      if (length === 0) break;
      if (length > 0) names.push(nameParts(keytab.subarray(start + 4, start + 4 + length)));
      start += 4 + Math.abs(length);
    }
  } catch (error) {
    if (error instanceof RangeError) return [];
    throw error;
  }
  return names;
}

/** The realm, then the components of the name. @throws RangeError */
function nameParts(entry: Buffer): string[] {
  let end = 2;
  return Array.from({ length: 1 + entry.readUInt16BE() }, () => {
    const start = end + 2;
    end = start + entry.readUInt16BE(end);
    return entry.toString('latin1', start, end);
  });
}
