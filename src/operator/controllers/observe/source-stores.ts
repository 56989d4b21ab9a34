import { execFile, type ExecFileException } from 'node:child_process';
import { hash } from 'node:crypto';
import { promisify } from 'node:util';
import { normalizePem } from '../../../security/key-stores/pem.ts';
import { PRINT_AS_PEM } from '../../../security/key-stores/legacy-pkcs12.ts';
import { formatOf, parseStore } from '../../../security/key-stores/store-formats.ts';

const DECRYPTION_TIMEOUT_MS = 10_000;

/** Two stores for each take-over that runs at the same time. */
const CACHED_MAX = 32;

const DECRYPT_KEY = `
  const { store, passphrase } = JSON.parse(fs.readFileSync(0, 'utf8'));
  const pem = Buffer.from(store, 'base64').toString();
  const key = require('node:crypto').createPrivateKey({ key: pem, passphrase }).export({ type: 'pkcs8', format: 'pem' });
  process.stdout.write([key, ...(pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\\s*/g) ?? [])].join(''));`;

const decrypted = new Map<string, string>();

/**
 * A store of any format as PEM without a password, with the certificate of its key first.
 *
 * @throws Error with the cause
 */
export async function storeAsPem(bytes: Buffer, password: string, use: 'keyStore' | 'trustStore'): Promise<string> {
  const format = formatOf(bytes);
  if (format === 'PKCS12') return decrypt(PRINT_AS_PEM, bytes, password);
  if (format === 'PEM') {
    const pem = normalizePem(String(bytes));
    return pem.includes('ENCRYPTED') ? decrypt(DECRYPT_KEY, Buffer.from(pem), password) : pem;
  }
  const { key, certificates } = parseStore(bytes, password, use);
  return [key?.export({ type: 'pkcs8', format: 'pem' }), ...certificates].join('');
}

/** In another process: a file chooses its own number of iterations, and could block the reconciles of all clusters. */
async function decrypt(script: string, bytes: Buffer, passphrase: string): Promise<string> {
  const input = JSON.stringify({ store: bytes.toString('base64'), passphrase });
  const id = hash('sha256', input);
  const known = decrypted.get(id);
  if (known !== undefined) return known;
  const running = promisify(execFile)(process.execPath, ['--openssl-legacy-provider', '--eval', script], {
    timeout: DECRYPTION_TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  running.child.stdin?.on('error', () => undefined).end(input);
  const { stdout } = await running.catch((cause: ExecFileException) => {
    throw new Error(describeFailure(cause), { cause });
  });
  if (decrypted.size >= CACHED_MAX) decrypted.clear();
  decrypted.set(id, stdout);
  return stdout;
}

/** Only an exit code says that the store or its password is wrong. */
function describeFailure({ code, signal, killed }: ExecFileException): string {
  if (typeof code === 'number') return 'it cannot be decrypted';
  if (killed === true) return `its decryption takes more than ${DECRYPTION_TIMEOUT_MS / 1000} s`;
  return `the operator's process for decrypting it failed with ${code ?? signal}`;
}
