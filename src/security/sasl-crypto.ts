import { hash, randomBytes } from 'node:crypto';
import type { SaslCrypto } from './sasl/mechanism.ts';

const NONCE_BYTES = 30;

/** Node's cryptography for the SASL mechanisms. */
export const SASL_CRYPTO: SaslCrypto = {
  md5: (bytes) => hash('md5', bytes, 'buffer'),
  nonce: () => randomBytes(NONCE_BYTES).toString('base64'),
};
