import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { readingsOfSecret } from '../../../common/one-line-secret.ts';
import type { Logger } from '../../../common/types.ts';
import { throwInvalidConfig } from '../../config/invalid-config.ts';
import type { ZooConfig } from '../../config/zoo-cfg.ts';
import type { Users } from '../../pipeline/auth/login-settings.ts';
import { CLIENT_LOGIN_TARGET, DigestMd5Server, type PasswordHashes } from '../../../security/sasl/digest-md5.ts';
import { isGssapiToken } from '../../../security/sasl/gssapi.ts';
import { usersOf, type JaasSection } from '../../../security/sasl/jaas.ts';
import type { SaslMechanism } from '../../../security/sasl/mechanism.ts';
import { readJaas } from './jaas-file.ts';
import { loadKerberos, type KerberosLogins } from './kerberos-logins.ts';
import { SASL_CRYPTO } from '../../../security/sasl-crypto.ts';

type Passwords = ReadonlyMap<string, readonly string[]>;

/** The passwords of a user whose file cannot be read. */
type Fallback = (user: string, error: unknown) => readonly string[];

/** A login reads the files again if they were last read this long ago. */
const RELOAD_AFTER_MS = 1000;
/** The same, if a user has just vanished: a file that is written in place is empty for a moment. */
const CONFIRM_AFTER_MS = 20;

/**
 * Reads the users that can log in with a password or with Kerberos. Returns undefined if zoo.cfg names no source of them.
 *
 * @throws CodedError ZK_CONFIG_INVALID, ZK_KERBEROS_UNAVAILABLE
 */
export function loadUsers(config: ZooConfig, logger: Logger): Users | undefined {
  const section = readSection(config);
  const passwords = readPasswords(section, config);
  const kerberos = loadKerberos(config, section, logger);
  if (passwords !== undefined || kerberos !== undefined) {
    return new FileUsers(passwords ?? new Map(), kerberos, config, logger);
  }
  const problem = `requires a login, but has no users: set sasl.usersDirectory, kerberos.keytab, or java.security.auth.login.config to a file with the section ${config.logins.jaasSection}`;
  if (config.clientPorts.listeners.some(needsUsers)) throwInvalidConfig('zoo.cfg', problem);
  // Apache ZooKeeper starts with these keys too, and rejects the clients.
  if (needsUsers(config.logins)) logger.warn(`zoo.cfg ${problem}`);
  return undefined;
}

function needsUsers({ requiredLogins }: { readonly requiredLogins: readonly string[] }): boolean {
  return requiredLogins.some((method) => method === 'sasl' || method === 'password');
}

class FileUsers implements Users {
  readonly #config: ZooConfig;
  readonly #logger: Logger;
  readonly #kerberos: KerberosLogins | undefined;
  #passwords: Passwords;
  #reloadAtMs = performance.now() + RELOAD_AFTER_MS;
  #isFailureLogged = false;

  constructor(passwords: Passwords, kerberos: KerberosLogins | undefined, config: ZooConfig, logger: Logger) {
    this.#kerberos = kerberos;
    this.#passwords = passwords;
    this.#config = config;
    this.#logger = logger;
  }

  passwordsOf(user: string): readonly string[] {
    return this.#currentPasswords().get(user) ?? [];
  }

  beginSasl(token: Uint8Array, hashesOf?: PasswordHashes): SaslMechanism {
    const hasPasswords = hashesOf !== undefined || this.#currentPasswords().size > 0;
    if (this.#kerberos !== undefined && (isGssapiToken(token) || !hasPasswords)) {
      return this.#kerberos.begin();
    }
    return new DigestMd5Server(
      { ...CLIENT_LOGIN_TARGET, passwordOf: (user) => this.passwordsOf(user), hashesOf },
      SASL_CRYPTO,
    );
  }

  #currentPasswords(): Passwords {
    if (performance.now() >= this.#reloadAtMs) this.#reload();
    return this.#passwords;
  }

  #reload(): void {
    const users = [...this.#passwords.keys()];
    const failures: unknown[] = [];
    // One unreadable file must not keep the changed and the removed passwords of other users valid.
    const keepPrevious: Fallback = (user, error) => {
      failures.push(error);
      return this.#passwords.get(user) ?? [];
    };
    try {
      this.#passwords = readPasswords(readSection(this.#config), this.#config, keepPrevious) ?? new Map();
    } catch (error) {
      failures.push(error);
    }
    if (failures.length > 0 && !this.#isFailureLogged) {
      this.#logger.error('cannot reload the SASL users, keeping the previous ones', { reason: String(failures[0]) });
    }
    this.#isFailureLogged = failures.length > 0;
    const isUserLost = users.some((user) => !this.#passwords.has(user));
    this.#reloadAtMs = performance.now() + (isUserLost ? CONFIRM_AFTER_MS : RELOAD_AFTER_MS);
  }
}

function readPasswords(
  section: JaasSection | undefined,
  { logins: { usersDirectory } }: ZooConfig,
  fallback?: Fallback,
): Passwords | undefined {
  try {
    const sources = [
      section && Array.from(usersOf(section), ([user, password]) => [user, [password]] as const),
      usersDirectory === undefined ? undefined : readDirectory(usersDirectory, fallback),
    ].filter((source) => source !== undefined);
    if (sources.length === 0) return undefined;
    // A file that is being written can be empty, which must not allow a login without a password.
    return new Map(
      sources
        .flatMap((source) => Array.from<readonly [string, readonly string[]]>(source))
        .filter(([, [password = '']]) => password !== ''),
    );
  } catch (error) {
    return throwInvalidConfig('the SASL users', `cannot be read (${String(error)}): correct sasl.usersDirectory`);
  }
}

/** Undefined without the section: the file may be for the quorum port only. */
function readSection({ jaas, logins }: ZooConfig): JaasSection | undefined {
  return jaas && readJaas(jaas).get(logins.jaasSection);
}

/** In a mounted Secret, the kubelet's own entries begin with a dot, and the link of a removed key dangles for a moment. */
function readDirectory(directory: string, fallback: Fallback | undefined): Passwords {
  const passwords = new Map<string, readonly string[]>();
  for (const user of readdirSync(directory).filter((name) => !name.startsWith('.'))) {
    const file = join(directory, user);
    try {
      if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) continue;
      passwords.set(user, readingsOfSecret(readFileSync(file)));
    } catch (error) {
      if (fallback === undefined) throw error;
      passwords.set(user, fallback(user, error));
    }
  }
  return passwords;
}
