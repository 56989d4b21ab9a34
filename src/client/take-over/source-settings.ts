/** The default of `spec.tickTimeMs`, and of the usual images. */
export const DEFAULT_TICK_TIME_MS = 2000;

/** The four-letter words that the operator allows by default. */
export const DEFAULT_WHITELIST = ['ruok', 'srvr', 'mntr'];

/** The key of zoo.cfg with the allowed four-letter words. */
export const WHITELIST_KEY = '4lw.commands.whitelist';

/** Settings that clients depend on, with their defaults in both servers. */
function clientVisibleDefaults(tickTimeMs: number): Readonly<Record<string, string>> {
  return {
    'DigestAuthenticationProvider.digestAlg': 'SHA-1',
    enforceQuota: 'false',
    extendedTypesEnabled: 'false',
    'jute.maxbuffer': '1048575',
    localSessionsEnabled: 'false',
    localSessionsUpgradingEnabled: 'false',
    maxClientCnxns: '60',
    maxSessionTimeout: String(20 * tickTimeMs),
    minSessionTimeout: String(2 * tickTimeMs),
    'readonlymode.enabled': 'false',
    skipACL: 'no',
  };
}

/** The settings of a source that `spec.config` has to repeat, because clients would notice the default. */
export function settingsToKeep(settings: Readonly<Record<string, string>>): Record<string, string> {
  const defaults = Object.entries(clientVisibleDefaults(Number(settings['tickTime'] ?? DEFAULT_TICK_TIME_MS)));
  const kept = Object.fromEntries(
    defaults.flatMap(([key, standard]) => {
      const value = settings[key] ?? standard;
      return value === standard || value === '-1' ? [] : [[key, value]];
    }),
  );
  // Solr and HBase send such words for their status pages.
  const words: readonly string[] = settings[WHITELIST_KEY]?.match(/\b[a-z]{4}\b|\*/g) ?? [];
  if (words.every((word) => DEFAULT_WHITELIST.includes(word))) return kept;
  return { ...kept, [WHITELIST_KEY]: words.includes('*') ? '*' : words.join(', ') };
}

/** The defaults of `spec.initLimitTicks` and `spec.syncLimitTicks`. */
const DEFAULT_LIMITS = { initLimitTicks: 10, syncLimitTicks: 5 };

/** The fields of the spec that allow less time than the source does, with its values. A large tree may need that time to synchronize. */
export function limitsToRaise(
  settings: Readonly<Record<string, string>>,
  spec: Readonly<typeof DEFAULT_LIMITS> = DEFAULT_LIMITS,
): (readonly [field: string, ticks: number])[] {
  return (['initLimit', 'syncLimit'] as const)
    .map((key) => [`${key}Ticks`, Number(settings[key])] as const)
    .filter(([field, ticks]) => ticks > spec[field]);
}

/** Names the file with the users for SASL. */
export const JAAS_KEY = 'java.security.auth.login.config';

/** The value of `authProvider.N` for logins of clients. */
export const SASL_PROVIDER = 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider';

const X509_PROVIDER = 'org.apache.zookeeper.server.auth.X509AuthenticationProvider';

const UNSUPPORTED_KEY = /^(authProvider\..+|oraclePath|observerMasterPort)$/;

const REVOCATION_KEY = /^ssl\.(quorum\.)?(crl|ocsp)$/;

/** ZooKeeper 3.10 lets this property of Java switch the checks on. Earlier versions ignore it. */
const JAVA_REVOCATION_KEY = /^com\.sun\.net\.ssl\.checkRevocation$/;

/** From ZooKeeper 3.10 on, connections in one direction can have a store of their own. */
const PEER_STORE_KEY = /^ssl\.quorum\.(client\.keyStore|server\.trustStore)\.location$/;
const CLIENT_STORE_KEY = /^ssl\.server\.trustStore\.location$/;

/** The features that need credentials, by the field of the manifest that names them. */
const SECURITY_FEATURES = {
  quorumTls: { keys: /^sslQuorum$/, remedy: 'Name its key store and trust store in takeOver.quorumTls' },
  quorumJaas: {
    // With enableSasl alone, servers accept logins and make none.
    keys: /^quorum\.auth\.learnerRequireSasl$/,
    remedy: 'Name its JAAS file in takeOver.quorumJaas, or for Kerberos its keytab in takeOver.quorumKerberos',
  },
  clientTls: {
    keys: /^(secureClientPort|client\.portUnification)$/,
    remedy: 'Name its key store and trust store in takeOver.clientTls',
  },
  kerberos: {
    keys: /^(kerberos|java\.security\.krb5)\./,
    remedy: 'Name its keytab in spec.clientAuthentication.kerberos',
  },
} as const;

/** What a manifest names of those; undefined for a field that it lacks. */
export type NamedCredentials = { readonly [Field in keyof typeof SECURITY_FEATURES | 'quorumKerberos']?: unknown };

/** Whether clients of the source may log in with SASL. */
export function usesSasl(settings: Readonly<Record<string, string>>): boolean {
  return isOn(settings[JAAS_KEY]) || Object.values(settings).includes(SASL_PROVIDER);
}

/** Says which features of a source the new members would not offer during a take-over; undefined if there are none. */
export function explainUnsupportedSettings(settings: Readonly<Record<string, string>>): string | undefined {
  const keys = keysInUse(settings, UNSUPPORTED_KEY);
  if (keys.length === 0) return undefined;
  return `The source uses ${keys.join(', ')}, which a take-over does not support. Switch that off until the take-over is complete, or stop the clients and move a copy of the data`;
}

/** Says that certificates which the source rejects as revoked would be accepted; undefined if it checks none. */
export function explainRevocation(settings: Readonly<Record<string, string>>, version = ''): string | undefined {
  const keys = keysInUse(settings, REVOCATION_KEY);
  if (version.startsWith('3.10.')) keys.push(...keysInUse(settings, JAVA_REVOCATION_KEY));
  if (keys.length === 0) return undefined;
  return `The source uses ${keys.join(', ')}, but the members would accept revoked certificates. Replace each CA that has revoked a certificate, and then remove ${keys.length === 1 ? 'that setting' : 'those settings'} from the source`;
}

/**
 * Says that the members would trust other CAs or present another certificate than the source; undefined if it has the same stores for
 * both directions. An attached observer serves no client of the source.
 */
export function explainSeparateStores(
  settings: Readonly<Record<string, string>>,
  attachOnly: boolean,
): string | undefined {
  const keys = [...keysInUse(settings, PEER_STORE_KEY), ...(attachOnly ? [] : keysInUse(settings, CLIENT_STORE_KEY))];
  if (keys.length === 0) return undefined;
  return `The source uses ${keys.join(', ')}, but the members use the same stores for incoming and outgoing connections. Change the source to keyStore.location and trustStore.location alone, or stop the clients and move a copy of the data`;
}

/** Says where the manifest demands more of the servers of a source than they demand of each other, so that they could not connect. */
export function explainStricterPeers(
  settings: Readonly<Record<string, string>>,
  {
    quorumTls,
    quorumJaas,
    quorumKerberos,
  }: NamedCredentials & { readonly quorumTls?: { readonly hostnameVerification?: boolean | undefined } | undefined },
): string[] {
  const found: string[] = [];
  const ignoresNames = settings['ssl.quorum.hostnameVerification']?.toLowerCase() === 'false';
  if (quorumTls !== undefined && ignoresNames && quorumTls.hostnameVerification === undefined) {
    found.push(
      'The source does not verify the names in the certificates of its servers. Set takeOver.quorumTls.hostnameVerification to false, or to true if each certificate is valid for the host of its server.N line',
    );
  }
  const makesNoLogins = 'quorum.auth.enableSasl' in settings && !isOn(settings['quorum.auth.learnerRequireSasl']);
  if (makesNoLogins && (quorumJaas ?? quorumKerberos) !== undefined) {
    const field = quorumJaas === undefined ? 'quorumKerberos' : 'quorumJaas';
    found.push(
      `Without quorum.auth.learnerRequireSasl, the servers of the source do not log in, and the members would reject them. Remove takeOver.${field}`,
    );
  }
  return found;
}

/** One message for each feature of a source whose credentials the manifest lacks. An attached observer serves no client of the source. */
export function explainMissingCredentials(
  settings: Readonly<Record<string, string>>,
  named: NamedCredentials,
  attachOnly = false,
): string[] {
  const fields = ['quorumTls', 'quorumJaas', ...(attachOnly ? [] : (['clientTls', 'kerberos'] as const))] as const;
  const unexplained = named.quorumKerberos === undefined ? settings : withoutPeerLogins(settings);
  return fields.flatMap((field) => {
    const { keys, remedy } = SECURITY_FEATURES[field];
    const used = named[field] === undefined ? keysInUse(unexplained, keys) : [];
    return used.length === 0 ? [] : [`The source uses ${used.join(', ')}. ${remedy}`];
  });
}

/** The settings without those that logins between the servers need. These say nothing about the logins of clients then. */
export function withoutPeerLogins(settings: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(settings).filter(([key]) => !/^(quorum\.auth|java\.security)\./.test(key)));
}

function keysInUse(settings: Readonly<Record<string, string>>, pattern: RegExp): string[] {
  return Object.entries(settings)
    .filter(([key, value]) => pattern.test(key) && isOn(value) && ![SASL_PROVIDER, X509_PROVIDER].includes(value))
    .map(([key]) => key);
}

function isOn(value = ''): boolean {
  return !['', '0', '-1', 'false', 'no'].includes(value.toLowerCase());
}
