import { parseRules, type NameMapping } from '../../common/auth-to-local.ts';
import type { DigestAlgorithm } from '../../common/digest-auth.ts';
import { throwInvalidConfig } from './invalid-config.ts';
import { parseChoice, parseChoices, type Settings } from './settings.ts';

/** How clients log in, at all ports. */
export interface LoginConfig {
  /** The section of the JAAS file with the users (sasl.serverconfig). */
  readonly jaasSection: string;
  /** sasl.usersDirectory */
  readonly usersDirectory: string | undefined;
  readonly kerberos: KerberosConfig;
  /** superUser, superUser.* */
  readonly saslSuperUsers: readonly string[];
  /** letAnySaslUserDoX */
  readonly anySaslUser: string | undefined;
  /** X509AuthenticationProvider.superUser */
  readonly x509SuperUser: string | undefined;
  /** allowSaslFailedClients */
  readonly allowsFailedSasl: boolean;
  /** Clients need one of these; empty if they need none (enforce.auth.*, sessionRequireClientSASLAuth). */
  readonly requiredLogins: readonly (typeof ENFORCEABLE_SCHEMES)[number][];
}

/** Applies if there is a keytab, here or in the JAAS file. */
export interface KerberosConfig extends NameMapping {
  readonly keytab: string | undefined;
  readonly service: string;
  readonly krb5Conf: string | undefined;
  readonly libdefaultsFile: string | undefined;
  readonly defaultRealm: string | undefined;
}

/** Java's login configuration (java.security.auth.login.config). */
export interface JaasConfig {
  readonly file: string;
  /** The content, if it is not in a file. `file` then says where it comes from. */
  readonly text?: string;
  /** What `${name}` in the file stands for. */
  readonly systemProperties: ReadonlyMap<string, string>;
}

/** The keys `sessionPassword.*`. */
export interface SessionPasswordConfig {
  readonly secretFile: string;
  readonly apache: 'issue' | 'accept' | 'reject';
}

const ENFORCEABLE_SCHEMES = ['sasl', 'x509', 'digest', 'ip'] as const;

/** @throws CodedError ZK_CONFIG_INVALID */
export function readLogins(settings: Settings): LoginConfig {
  const superUsers = [settings.text('superUser'), ...settings.withPrefix('superUser.').map(({ value }) => value)];
  return {
    jaasSection: settings.text('sasl.serverconfig'),
    usersDirectory: settings.text('sasl.usersDirectory'),
    kerberos: {
      keytab: settings.text('kerberos.keytab'),
      service: settings.text('kerberos.service'),
      krb5Conf: settings.text('java.security.krb5.conf'),
      libdefaultsFile: settings.text('kerberos.libdefaultsFile'),
      defaultRealm: settings.text('java.security.krb5.realm'),
      rules: parseRules(settings.text('security.auth_to_local'), settings.where('security.auth_to_local')),
      removesHost: settings.boolean('kerberos.removeHostFromPrincipal'),
      removesRealm: settings.boolean('kerberos.removeRealmFromPrincipal'),
    },
    saslSuperUsers: superUsers.filter((user) => user !== undefined),
    anySaslUser: settings.text('letAnySaslUserDoX'),
    x509SuperUser: settings.text('X509AuthenticationProvider.superUser'),
    allowsFailedSasl: settings.boolean('allowSaslFailedClients'),
    requiredLogins: readRequiredLogins(settings),
  };
}

function readRequiredLogins(settings: Settings): LoginConfig['requiredLogins'] {
  const where = settings.where('enforce.auth.schemes');
  const named = settings.list('enforce.auth.schemes') ?? [];
  if (settings.boolean('sessionRequireClientSASLAuth')) {
    if (named.some((scheme) => scheme !== 'sasl')) {
      settings.warnings.push(
        `${where} has no effect, because sessionRequireClientSASLAuth=true accepts only sasl: remove one of these keys`,
      );
    }
    return ['sasl'];
  }
  if (!settings.boolean('enforce.auth.enabled')) {
    if (named.length > 0)
      settings.warnings.push(`${where} has no effect, and keeps no client out: add enforce.auth.enabled=true`);
    return [];
  }
  const schemes = parseChoices({ where, value: settings.text('enforce.auth.schemes') ?? '' }, ENFORCEABLE_SCHEMES);
  if (schemes.includes('digest') || schemes.includes('ip')) {
    settings.warnings.push(
      `${where} keeps no client out, because digest accepts any password and ip any address: use sasl, x509 or listener.NAME.requireAuth`,
    );
  }
  return schemes;
}

/** A user and a hash of 20, 32 or 64 bytes in Base64. */
const DIGEST_IDENTITIES: Readonly<Record<DigestAlgorithm, RegExp>> = {
  'SHA-1': /^[^:]*:[A-Za-z\d+/]{27}=$/,
  'SHA-256': /^[^:]*:[A-Za-z\d+/]{43}=$/,
  'SHA-512': /^[^:]*:[A-Za-z\d+/]{86}==$/,
  'SHA3-256': /^[^:]*:[A-Za-z\d+/]{43}=$/,
};

/**
 * No warning has a part of the value, which may be a password.
 * @param algorithm Undefined if the scheme `digest` is disabled.
 */
export function readSuperDigest(settings: Settings, algorithm: DigestAlgorithm | undefined): string | undefined {
  const key = 'DigestAuthenticationProvider.superDigest';
  const value = settings.text(key);
  if (value === undefined) return undefined;
  if (algorithm === undefined) {
    settings.warnings.push(
      `${settings.where(key)} has no effect with DigestAuthenticationProvider.enabled=false: remove one of these keys`,
    );
  } else if (!DIGEST_IDENTITIES[algorithm].test(value)) {
    settings.warnings.push(
      `${settings.where(key)} is not a user with a ${algorithm} digest, so no password logs in as the super user: write the output of zabctl digest --algorithm ${algorithm} USER:PASSWORD`,
    );
  }
  return value;
}

/**
 * Returns undefined without a secret.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function readSessionPasswords(settings: Settings): SessionPasswordConfig | undefined {
  const key = 'sessionPassword.apache';
  const where = settings.where(key);
  const apache = parseChoice({ where, value: settings.text(key) }, ['issue', 'accept', 'reject']);
  const secretFile = settings.text('sessionPassword.secretFile');
  if (secretFile !== undefined) return { secretFile, apache };
  if (settings.has(key) && apache !== 'issue') {
    throwInvalidConfig(where, 'needs a secret: add sessionPassword.secretFile');
  }
  return undefined;
}
