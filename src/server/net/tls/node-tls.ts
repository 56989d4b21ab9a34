import type * as Tls from 'node:tls';

/** Loads `node:tls` on first use, so that a server without TLS does not spend memory on it. */
export function nodeTls(): typeof Tls {
  return process.getBuiltinModule('node:tls');
}
