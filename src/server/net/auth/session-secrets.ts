import { createHmac } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { throwInvalidConfig } from '../../config/invalid-config.ts';
import { parseSessionSecrets, SESSION_SECRET_LENGTH_MIN } from '../../../common/session-secrets.ts';
import type { SessionPasswordConfig } from '../../config/login-settings.ts';
import {
  apachePassword,
  PASSWORD_BYTES,
  type DerivePassword,
  type SessionPasswords,
} from '../../pipeline/sessions/session-password.ts';

/**
 * Reads the secrets, only at the start. A client receives a new password only when it reconnects, so a change needs a
 * rolling restart anyway.
 *
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function loadSessionPasswords({ secretFile, apache }: SessionPasswordConfig): SessionPasswords {
  const where = `sessionPassword.secretFile ${secretFile}`;
  const remedy = 'give all members the same file with the output of `openssl rand -base64 32`';
  let text;
  try {
    text = readFileSync(secretFile, 'utf8');
  } catch (error) {
    throwInvalidConfig(where, `cannot be read (${String(error)}): ${remedy}`);
  }
  const [first, ...others] =
    parseSessionSecrets(text) ??
    throwInvalidConfig(where, `has a secret of fewer than ${SESSION_SECRET_LENGTH_MIN} characters: ${remedy}`);
  const own: SessionPasswords = [derivationWith(first), ...others.map(derivationWith)];
  if (apache === 'issue') return [apachePassword, ...own];
  return apache === 'accept' ? [...own, apachePassword] : own;
}

function derivationWith(secret: string): DerivePassword {
  return (sessionId, isReadOnly) =>
    createHmac('sha256', secret)
      .update(`${isReadOnly ? 'read-only session' : 'session'} ${sessionId}`)
      .digest()
      .subarray(0, PASSWORD_BYTES);
}
