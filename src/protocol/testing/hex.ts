/** Parses hexadecimal bytes. Spaces are ignored, so tests can use them to separate fields. */
export const fromHex = (...parts: string[]): Uint8Array =>
  new Uint8Array(Buffer.from(parts.join('').replaceAll(' ', ''), 'hex'));

export const hex = (view: Uint8Array): string => Buffer.from(view).toString('hex');
