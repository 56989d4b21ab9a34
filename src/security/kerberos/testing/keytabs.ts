function uint16(value: number): Buffer {
  return Buffer.of(value >> 8, value);
}

/** A keytab with a key of zeros for each `NAME/HOST@REALM`. A number stands for a removed entry of that length. */
export function testKeytab(...entries: readonly (string | number)[]): Buffer {
  const records = entries.flatMap((entry) => {
    const body = typeof entry === 'number' ? Buffer.alloc(entry) : keytabEntry(entry);
    const length = Buffer.alloc(4);
    length.writeInt32BE(typeof entry === 'number' ? -entry : body.length);
    return [length, body];
  });
  return Buffer.concat([uint16(0x05_02), ...records]);
}

function keytabEntry(principal: string): Buffer {
  const [name = '', realm = ''] = principal.split('@');
  const names = name.split('/');
  const counted = [realm, ...names].flatMap((part) => [uint16(part.length), Buffer.from(part)]);
  const [nameType, timestamp, keyVersion, aes128] = [Buffer.of(0, 0, 0, 1), Buffer.alloc(4), Buffer.of(1), uint16(17)];
  return Buffer.concat([
    uint16(names.length),
    ...counted,
    nameType,
    timestamp,
    keyVersion,
    aes128,
    uint16(16),
    Buffer.alloc(16),
  ]);
}
