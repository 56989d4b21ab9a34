import type { TlsStoreName } from '../../common/tls-status.ts';
import { LISTENER_KEYS } from './access-keys.ts';
import { throwInvalidConfig } from './invalid-config.ts';
import { parsePort, type HostPort } from './servers.ts';
import { parseChoice, parseChoices, type Setting, type Settings } from './settings.ts';
import { parseClientAuth, readTls, type ClientAuth, type TlsConfig } from './tls-settings.ts';

const FIPS_LOCKOUT = 'with fips-mode=true, ssl.clientHostnameVerification accepts no name. Remove one of these keys';

/** TLS at one port. */
export interface PortTls {
  readonly storeName: TlsStoreName;
  readonly stores: TlsConfig;
  readonly allowsPlaintext: boolean;
  readonly clientAuth: ClientAuth;
  /** Whether the certificate of a client must be valid for its IP address. */
  readonly verifiesAddress: boolean;
  /** Why no certificate is valid, if that is so. */
  readonly lockout: string | undefined;
}

/** What a client port demands of its clients. */
export interface PortPolicy {
  /** Undefined for plaintext. */
  readonly tls: PortTls | undefined;
  /** Clients need one of these; empty if they need none. `password` is `digest` with the password of a SASL user. */
  readonly requiredLogins: readonly ('sasl' | 'x509' | 'password' | 'super')[];
}

/** A client port from `secureClientPort` or `listener.NAME.*`. */
export interface ListenerConfig extends HostPort, PortPolicy {
  /** The key that sets the port. */
  readonly key: string;
}

/** The client ports. */
export interface ClientPortsConfig {
  /** For the port of `clientPort` or the `server.N` line, unless a listener has the same port. */
  readonly defaultPolicy: PortPolicy;
  readonly listeners: readonly ListenerConfig[];
}

/** TLS at the admin port. */
export interface AdminTls extends Omit<PortTls, 'verifiesAddress' | 'lockout'> {
  /** admin.allowedClientNames; undefined for any. */
  readonly allowedNames: readonly string[] | undefined;
}

const LISTENER_FIELDS = Object.keys(LISTENER_KEYS);
const LISTENER_KEY = new RegExp(String.raw`^listener\.([a-z\d-]+)\.(${LISTENER_FIELDS.join('|')})$`);
const ALL_ADDRESSES = '0.0.0.0';

/** @throws CodedError ZK_CONFIG_INVALID */
export function readClientPorts(settings: Settings): ClientPortsConfig {
  const unification = 'client.portUnification';
  const tls = settings.boolean(unification) ? readClientTls(settings, settings.where(unification), true) : undefined;
  const byName = Map.groupBy(settings.withPrefix('listener.'), ({ key, where }) => {
    // A misspelled key would leave a port open.
    const remedy = `write listener.NAME.${LISTENER_FIELDS.join(' or .')}, with NAME in lower case`;
    return LISTENER_KEY.exec(key)?.[1] ?? throwInvalidConfig(where, `is not a key of a listener: ${remedy}`);
  });
  return {
    defaultPolicy: { tls, requiredLogins: [] },
    listeners: [...readSecurePort(settings), ...[...byName].map(([name, own]) => readListener(name, own, settings))],
  };
}

function readSecurePort(settings: Settings): ListenerConfig[] {
  const key = 'secureClientPort';
  const port = settings.port(key);
  const host = settings.host('secureClientPortAddress');
  if (port === undefined) {
    if (host === undefined) return [];
    throwInvalidConfig(settings.where('secureClientPortAddress'), `is set without ${key}: write ${key}=2281`);
  }
  const tls = readClientTls(settings, settings.where(key), false);
  return [{ key, host: host ?? ALL_ADDRESSES, port, tls, requiredLogins: [] }];
}

function readListener(name: string, own: readonly Setting[], settings: Settings): ListenerConfig {
  const fields = ['port', 'address', 'tls', 'stores', 'clientAuth', 'requireAuth'];
  const [port, address, mode, stores, clientAuth, requireAuth] = fields.map((field) =>
    own.find(({ key }) => key === `listener.${name}.${field}`),
  );
  if (port === undefined) throwInvalidConfig(own[0]?.where ?? name, `has no port: add listener.${name}.port`);
  const certificates = clientAuth && parseClientAuth(clientAuth.value, clientAuth.where);
  const storeName = stores && parseChoice(stores, ['client', 'quorum']);
  const tls =
    mode === undefined || parseChoice(mode, ['off', 'optional', 'required']) === 'off'
      ? undefined
      : readClientTls(settings, mode.where, mode.value === 'optional', certificates, storeName);
  const schemes = requireAuth === undefined ? [] : parseChoices(requireAuth, ['sasl', 'x509', 'digest', 'super']);
  if ((schemes.includes('x509') || certificates === 'need') && (tls?.clientAuth ?? 'none') === 'none') {
    throwInvalidConfig(
      port.where,
      `requires client certificates, but does not ask for them: write listener.${name}.tls=required, and want or need as its clientAuth`,
    );
  }
  return {
    key: port.key,
    host: address?.value ?? ALL_ADDRESSES,
    port: parsePort(port.value, port.where, 'its value'),
    tls,
    requiredLogins: schemes.map((scheme) => (scheme === 'digest' ? 'password' : scheme)),
  };
}

/** @param where The key that turns TLS on. */
function readClientTls(
  settings: Settings,
  where: string,
  allowsPlaintext: boolean,
  ownClientAuth?: ClientAuth,
  storeName: TlsStoreName = 'client',
): PortTls {
  const prefix = storeName === 'client' ? 'ssl' : 'ssl.quorum';
  const stores = readTls(settings, prefix, where);
  const clientAuth = ownClientAuth ?? stores.clientAuth;
  if (clientAuth !== 'none' && stores.trustStore === undefined) {
    throwInvalidConfig(
      where,
      `cannot verify client certificates: add ${prefix}.trustStore.location, or set clientAuth to none`,
    );
  }
  const verifiesAddress =
    storeName === 'client' &&
    settings.boolean('ssl.hostnameVerification') &&
    settings.boolean('ssl.clientHostnameVerification');
  // Apache ZooKeeper admits no certificate then. A file that keeps clients out there must not let them in here.
  const lockout = verifiesAddress && clientAuth !== 'none' && settings.boolean('fips-mode') ? FIPS_LOCKOUT : undefined;
  if (lockout !== undefined) settings.warnings.push(`${where} rejects all client certificates: ${lockout}`);
  return { storeName, stores, allowsPlaintext, clientAuth, verifiesAddress, lockout };
}

/**
 * Returns undefined for plaintext.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function readAdminTls(settings: Settings): AdminTls | undefined {
  const names = settings.list('admin.allowedClientNames');
  const needsCertificate = settings.boolean('admin.needClientAuth') || names !== undefined;
  const key = (['admin.forceHttps', 'admin.portUnification'] as const).find((each) => settings.boolean(each));
  if (key === undefined) {
    if (!needsCertificate) return undefined;
    const where = settings.where(names === undefined ? 'admin.needClientAuth' : 'admin.allowedClientNames');
    throwInvalidConfig(where, 'needs TLS: add admin.forceHttps=true');
  }
  return {
    storeName: 'quorum',
    stores: readTls(settings, 'ssl.quorum', settings.where(key)),
    allowsPlaintext: key === 'admin.portUnification',
    clientAuth: needsCertificate ? 'need' : 'want',
    allowedNames: names,
  };
}
