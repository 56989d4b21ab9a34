import { decodeUtf8 } from '../../common/utf8.ts';

/** RFC 2831, section 2.1.2. */
const MESSAGE_BYTES_MAX = 4096;

const DIRECTIVE = /[\s,]*([\w-]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,"]+))\s*(?:,[\s,]*|$)/gsy;

/** Parses `name=value,name="value"`. Returns undefined if the message is malformed, too long, or repeats a name. */
export function parseDirectives(message: Uint8Array): ReadonlyMap<string, string> | undefined {
  if (message.length > MESSAGE_BYTES_MAX) return undefined;
  const text = decodeUtf8(message);
  const directives = new Map<string, string>();
  let parsedLength = 0;
  for (const [directive, name = '', quoted, plain = ''] of text.matchAll(DIRECTIVE)) {
    if (directives.has(name.toLowerCase())) return undefined;
    directives.set(name.toLowerCase(), quoted?.replaceAll(/\\(.)/gs, '$1') ?? plain);
    parsedLength += directive.length;
  }
  return parsedLength === text.length ? directives : undefined;
}

/** Writes a value as a quoted string. */
export function quote(value: string): string {
  return `"${value.replaceAll(/["\\]/g, String.raw`\$&`)}"`;
}
