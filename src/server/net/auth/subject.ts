import type { X509Certificate } from 'node:crypto';

/** The attributes that Java writes by name (RFC 2253, section 2.3). */
const KEYWORDS: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
};

/** By the tags of UTF8String, PrintableString, T61String and IA5String. */
const ENCODINGS: Readonly<Record<number, BufferEncoding>> = { 12: 'utf8', 19: 'latin1', 20: 'latin1', 22: 'latin1' };
const VERSION_TAG = 0xa0;
/** After the serial number, the algorithm, the issuer and the validity (RFC 5280, section 4.1). */
const SUBJECT_FIELD = 4;

/** An element of DER. */
interface Element {
  readonly tag: number;
  readonly content: Buffer;
  /** With tag and length. */
  readonly encoded: Buffer;
}

/**
 * The subject of a verified certificate as Java's X500Principal.getName writes it, such as `CN=app,O=Example`, so that
 * ACLs mean the same on Apache ZooKeeper. Java writes other attributes, such as an e-mail address, in their encoded
 * form, which Node's `subject` does not have.
 */
export function subjectOf({ raw }: X509Certificate): string {
  const [certificate] = elementsOf(raw);
  const [signed] = elementsOf(certificate?.content);
  const subject = elementsOf(signed?.content).filter(({ tag }) => tag !== VERSION_TAG)[SUBJECT_FIELD];
  const parts = elementsOf(subject?.content).map(({ content }) => elementsOf(content).map(formatAttribute).join('+'));
  return parts.toReversed().join(',');
}

function formatAttribute({ content }: Element): string {
  const [type, value] = elementsOf(content);
  if (type === undefined || value === undefined) return '';
  const oid = formatOid(type.content);
  const keyword = KEYWORDS[oid];
  const encoding = ENCODINGS[value.tag];
  if (keyword === undefined || encoding === undefined) return `${keyword ?? oid}=#${value.encoded.toString('hex')}`;
  const escaped = value.content
    .toString(encoding)
    .replaceAll(/[,=+<>#;"\\]|(?<=^[ \r]*)[ \r]|[ \r](?=[ \r]*$)/g, String.raw`\$&`)
    .replaceAll('\0', String.raw`\00`);
  return `${keyword}=${escaped}`;
}

/** Seven bits in each byte; the first number contains two arcs (X.690, section 8.19). */
function formatOid(bytes: Buffer): string {
  const numbers: bigint[] = [];
  let number = 0n;
  for (const byte of bytes) {
    number = (number << 7n) | BigInt(byte & 0x7f);
    if (byte >= 0x80) continue;
    numbers.push(number);
    number = 0n;
  }
  const [first = 0n, ...rest] = numbers;
  const root = first < 80n ? first / 40n : 2n;
  return [root, first - 40n * root, ...rest].join('.');
}

/** Splits bytes that OpenSSL has already validated. */
function elementsOf(bytes: Buffer = Buffer.alloc(0)): Element[] {
  const elements: Element[] = [];
  for (let rest = bytes; rest.length > 0;) {
    const [tag = 0, first = 0] = rest;
    const start = first < 0x80 ? 2 : 2 + (first - 0x80);
    const end = start + (first < 0x80 ? first : rest.subarray(2, start).reduce((sum, byte) => sum * 256 + byte, 0));
    elements.push({ tag, content: rest.subarray(start, end), encoded: rest.subarray(0, end) });
    rest = rest.subarray(end);
  }
  return elements;
}
