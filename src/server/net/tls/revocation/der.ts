import { Constructed, fromBER, ObjectIdentifier, UTCTime, type BaseBlock } from 'asn1js';

/** The first byte of an element, with the bits for its class and for a constructed form. */
export const TAG = { boolean: 0x01, integer: 0x02, sequence: 0x30, field0: 0xa0, field1: 0xa1, field3: 0xa3 } as const;

/** An element of ASN.1, or the absence of one. The functions here throw if it is not what they expect. */
export type Element = BaseBlock | undefined;

/** An extension of a certificate, a CRL or an OCSP response (RFC 5280, section 4.1). */
export interface Extension {
  readonly oid: string;
  readonly isCritical: boolean;
  readonly value: Buffer;
}

/** Parses one element. The caller limits the size of the input. */
export function parse(bytes: Uint8Array): BaseBlock {
  const { offset, result } = fromBER(bytes, { parseEmbedded: false, maxNodes: bytes.length + 1 });
  return offset === bytes.length ? result : throwMalformed();
}

/** The members of a sequence, or the element inside an explicit tag. */
export function childrenOf(element: Element): readonly BaseBlock[] {
  return element instanceof Constructed ? element.valueBlock.value : throwMalformed();
}

/** The members of an optional sequence. */
export function childrenOrNone(element: Element): readonly BaseBlock[] {
  return element === undefined ? [] : childrenOf(element);
}

/** Undefined for an absent element. */
export function tagOf(element: Element): number | undefined {
  return element?.valueBeforeDecodeView[0];
}

/** The first element with this tag. */
export function withTag(elements: readonly BaseBlock[], tag: number): Element {
  return elements.find((element) => tagOf(element) === tag);
}

/** The bytes as they were received, with tag and length. */
export function encodingOf(element: Element): Buffer {
  return Buffer.from(element?.valueBeforeDecodeView ?? throwMalformed());
}

/** The bytes after tag and length. */
export function contentOf(element: Element): Buffer {
  const encoding = encodingOf(element);
  return encoding.subarray(encoding.length - (element?.lenBlock.length ?? 0));
}

/** The content of a BIT STRING, whose first byte counts the unused bits. */
export function bitsOf(element: Element): Buffer {
  return contentOf(element).subarray(1);
}

/** In dotted form. */
export function oidOf(element: Element): string {
  return element instanceof ObjectIdentifier ? element.getValue() : throwMalformed();
}

/** True for a GeneralizedTime too, whose class extends UTCTime. */
export function isTime(element: Element): element is UTCTime {
  return element instanceof UTCTime;
}

/** In milliseconds since 1970. */
export function timeOf(element: Element): number {
  const ms = isTime(element) ? element.toDate().getTime() : NaN;
  return Number.isNaN(ms) ? throwMalformed() : ms;
}

/** Reads an optional sequence of extensions. */
export function extensionsOf(sequence: Element): Extension[] {
  return childrenOrNone(sequence).map((extension) => {
    const fields = childrenOf(extension);
    const isCritical = tagOf(fields[1]) === TAG.boolean && contentOf(fields[1])[0] !== 0;
    return { oid: oidOf(fields[0]), isCritical, value: contentOf(fields.at(-1)) };
  });
}

/** Reads the extensions inside an optional explicit tag. */
export function taggedExtensions(fields: readonly BaseBlock[], tag: number): Extension[] {
  return extensionsOf(childrenOrNone(withTag(fields, tag))[0]);
}

/** The parsed value of an extension, if it is present. */
export function extensionValue(extensions: readonly Extension[], oid: string): Element {
  const extension = extensions.find((each) => each.oid === oid);
  return extension && parse(extension.value);
}

/** A critical extension may change the meaning of an answer (RFC 5280, section 5.2). */
export function rejectCritical(extensions: readonly Extension[], understood: readonly string[] = []): void {
  const unknown = extensions.find(({ oid, isCritical }) => isCritical && !understood.includes(oid));
  if (unknown !== undefined) throw new Error(`the answer has the unsupported critical extension ${unknown.oid}`);
}

function throwMalformed(): never {
  throw new Error('the encoding is malformed');
}
