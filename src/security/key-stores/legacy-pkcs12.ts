/*
 * cert-manager by default, OpenSSL 1 and the keytool of Java 8 encrypt certificates with RC2. Node has that cipher only with a flag
 * for the whole process, so a short-lived process reads such a store.
 */

/** A script that reads `{ store, passphrase }` with a PKCS12 store in base64, and prints its key and certificates. */
export const PRINT_AS_PEM = `
  const { store, passphrase } = JSON.parse(fs.readFileSync(0, 'utf8'));
  const parsed = require('node:crypto').parsePKCS12(Buffer.from(store, 'base64'), { passphrase });
  const key = parsed.privateKey?.export({ type: 'pkcs8', format: 'pem' });
  process.stdout.write([key, parsed.certificate, ...parsed.additionalCertificates].join(''));`;

/** Returns what {@link PRINT_AS_PEM} prints for this input, or undefined if it fails. */
export type LegacyDecryption = (input: string) => string | undefined;

const ARGUMENTS = ['--openssl-legacy-provider', '--eval', PRINT_AS_PEM];
const OPTIONS = { encoding: 'utf8', timeout: 10_000 } as const;

/** Blocks the event loop, so it suits only a program that does not serve yet. */
export function decryptNow(input: string): string | undefined {
  const { spawnSync } = process.getBuiltinModule('node:child_process');
  const { status, stdout } = spawnSync(process.execPath, ARGUMENTS, { ...OPTIONS, input });
  return status === 0 ? stdout : undefined;
}

/** Calls `read` again and again, until each legacy store that it needs has been decrypted in the background. */
export async function withoutBlocking<Result>(read: (decrypt: LegacyDecryption) => Result): Promise<Result> {
  const decrypted = new Map<string, string | undefined>();
  for (;;) {
    const missing: string[] = [];
    try {
      return read((input) => {
        if (!decrypted.has(input)) missing.push(input);
        return decrypted.get(input);
      });
    } catch (error) {
      if (missing.length === 0) throw error;
      for (const input of missing) decrypted.set(input, await decryptInBackground(input));
    }
  }
}

function decryptInBackground(input: string): Promise<string | undefined> {
  const { execFile } = process.getBuiltinModule('node:child_process');
  return new Promise<string | undefined>((resolve) => {
    const child = execFile(process.execPath, ARGUMENTS, OPTIONS, (error, stdout) =>
      resolve(error === null ? stdout : undefined),
    );
    // If the child ends before it has read its input, the callback reports that.
    child.stdin?.on('error', () => undefined).end(input);
  }).catch(() => undefined);
}
