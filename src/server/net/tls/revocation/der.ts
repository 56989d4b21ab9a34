import { AsnParser, AsnProp, AsnPropTypes, type IAsnConverter } from '@peculiar/asn1-schema';
import type { Extension } from '@peculiar/asn1-x509';
import { Constructed, fromBER, type AsnType } from 'asn1js';

/** An element of ASN.1 that is not decoded into a structure yet. It has the bytes that were received. */
export type Element = AsnType;

const UNDECODED: IAsnConverter<Element> = { fromASN: (element) => element, toASN: (element) => element };

/** Makes the schema of a class leave a field as an {@link Element}. Called as a function, because Node does not run decorators. */
export function leaveUndecoded(
  prototype: object,
  field: string,
  options: Partial<Parameters<typeof AsnProp>[0]> = {},
): void {
  AsnProp({ ...options, type: AsnPropTypes.Any, converter: UNDECODED })(prototype, field);
}

/**
 * Parses one structure. The caller limits the size of the input.
 * @throws Error if it is malformed
 */
export function parse<Structure>(bytes: ArrayBuffer | Uint8Array, schema: new () => Structure): Structure {
  return decode(parseElement(bytes), schema);
}

/** Like {@link parse}, without a schema. */
export function parseElement(bytes: ArrayBuffer | Uint8Array): Element {
  // The default limit of 10,000 nodes would reject a CRL of a few thousand entries.
  const { offset, result } = fromBER(bytes, { parseEmbedded: false, maxNodes: bytes.byteLength + 1 });
  return offset === bytes.byteLength ? result : throwMalformed();
}

/** @throws Error if the element is not that structure */
export function decode<Structure>(element: Element, schema: new () => Structure): Structure {
  try {
    return AsnParser.fromASN<Structure>(element, schema);
  } catch {
    return throwMalformed();
  }
}

/** The library stops at a field that is out of order, and silently drops the rest. These are the elements that it was given. */
export function fieldsIn(element: Element): readonly Element[] {
  return element instanceof Constructed ? element.valueBlock.value : throwMalformed();
}

/** The bytes as they were received, with tag and length. Encoding a decoded structure again can give other bytes. */
export function encodingOf(element: Element): Buffer {
  return Buffer.from(element.valueBeforeDecodeView);
}

/** The parsed value of an extension, if it is present. */
export function extensionValue<Value>(
  extensions: readonly Extension[] | undefined,
  oid: string,
  schema: new () => Value,
): Value | undefined {
  const extension = extensions?.find(({ extnID }) => extnID === oid);
  return extension && parse(extension.extnValue.buffer, schema);
}

/** A critical extension may change the meaning of an answer (RFC 5280, section 5.2). */
export function rejectCritical(extensions: readonly Extension[] | undefined, understood: readonly string[] = []): void {
  const unknown = extensions?.find(({ extnID, critical }) => critical && !understood.includes(extnID));
  if (unknown !== undefined) throw new Error(`the answer has the unsupported critical extension ${unknown.extnID}`);
}

export function throwMalformed(): never {
  throw new Error('the encoding is malformed');
}
