import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { CodedError } from '../../../common/errors.ts';
import type { Logger } from '../../../common/types.ts';
import { throwInvalidConfig } from '../../config/invalid-config.ts';
import type { JaasConfig } from '../../config/login-settings.ts';
import type { ZooConfig } from '../../config/zoo-cfg.ts';
import type { Users } from '../../pipeline/auth/login-settings.ts';
import { CLIENT_LOGIN_TARGET, DigestMd5Server } from '../../sasl/digest-md5.ts';
import { usersOf } from '../../sasl/jaas.ts';
import type { SaslMechanism } from '../../sasl/mechanism.ts';
import { readJaas } from './jaas-file.ts';
import { SASL_CRYPTO } from './sasl-crypto.ts';

type Passwords = ReadonlyMap<string, string>;

/** A login reads the files again if they were last read this long ago. */
const RELOAD_AFTER_MS = 1000;

/**
 * Reads the users that can log in with a password. Returns undefined if zoo.cfg names no source of them.
 *
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function loadUsers(config: ZooConfig, logger: Logger): Users | undefined {
  const passwords = readPasswords(config);
  if (passwords !== undefined) return new FileUsers(passwords, config, logger);
  const required = [config.logins, ...config.clientPorts.listeners].flatMap<string>((each) => each.requiredLogins);
  if (required.some((method) => method === 'sasl' || method === 'password')) {
    throwInvalidConfig(
      'zoo.cfg',
      `requires a login, but has no users: set sasl.usersDirectory, or java.security.auth.login.config to a file with the section ${config.logins.jaasSection}`,
    );
  }
  return undefined;
}

class FileUsers implements Users {
  readonly #config: ZooConfig;
  readonly #logger: Logger;
  #passwords: Passwords;
  #readAtMs = performance.now();
  #isFailureLogged = false;

  constructor(passwords: Passwords, config: ZooConfig, logger: Logger) {
    this.#passwords = passwords;
    this.#config = config;
    this.#logger = logger;
  }

  passwordOf(user: string): string | undefined {
    if (performance.now() - this.#readAtMs >= RELOAD_AFTER_MS) this.#reload();
    return this.#passwords.get(user);
  }

  beginSasl(): SaslMechanism {
    return new DigestMd5Server({ ...CLIENT_LOGIN_TARGET, passwordOf: (user) => this.passwordOf(user) }, SASL_CRYPTO);
  }

  #reload(): void {
    this.#readAtMs = performance.now();
    try {
      this.#passwords = readPasswords(this.#config) ?? new Map();
      this.#isFailureLogged = false;
    } catch (error) {
      if (this.#isFailureLogged) return;
      this.#isFailureLogged = true;
      this.#logger.error('cannot reload the SASL users, keeping the previous ones', { reason: String(error) });
    }
  }
}

function readPasswords({ jaas, logins: { jaasSection, usersDirectory } }: ZooConfig): Passwords | undefined {
  try {
    const sources = [
      jaas && readJaasUsers(jaas, jaasSection),
      usersDirectory === undefined ? undefined : readDirectory(usersDirectory),
    ].filter((source) => source !== undefined);
    if (sources.length === 0) return undefined;
    // A file that is being written can be empty, which must not allow a login without a password.
    return new Map(sources.flatMap((source) => Array.from(source)).filter(([, password]) => password !== ''));
  } catch (error) {
    if (error instanceof CodedError) throw error;
    return throwInvalidConfig('the SASL users', `cannot be read (${String(error)}): correct sasl.usersDirectory`);
  }
}

/** Undefined without the section: the file may be for the quorum port only. */
function readJaasUsers(jaas: JaasConfig, name: string): Passwords | undefined {
  const section = readJaas(jaas).get(name);
  if (section?.has('principal') === true) {
    throwInvalidConfig(
      `${jaas.file}: section ${name}`,
      'uses Kerberos, which this server does not support yet: use DigestLoginModule or client certificates',
    );
  }
  return section && usersOf(section);
}

/** In a mounted Secret, the kubelet's own entries begin with a dot, and the link of a removed key dangles for a moment. */
function readDirectory(directory: string): Passwords {
  const users = readdirSync(directory).filter(
    (name) => !name.startsWith('.') && statSync(join(directory, name), { throwIfNoEntry: false })?.isFile() === true,
  );
  return new Map(users.map((user) => [user, readFileSync(join(directory, user), 'utf8').replace(/\r?\n$/, '')]));
}
