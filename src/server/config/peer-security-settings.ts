import { throwInvalidConfig } from './invalid-config.ts';
import type { JaasConfig } from './login-settings.ts';
import type { Settings } from './settings.ts';
import { readTls, type TlsConfig } from './tls-settings.ts';

/** How members authenticate each other, at the quorum, election and observer master ports. */
export interface PeerSecurityConfig {
  readonly sslQuorum: boolean;
  readonly portUnification: boolean;
  /** Undefined without both of the above. */
  readonly tls: TlsConfig | undefined;
  /** Whether names in certificates are verified, by the direction of the connection. */
  readonly verifiesNames: { readonly in: boolean; readonly out: boolean };
  readonly joiningHosts: readonly string[] | undefined;
  readonly sasl: PeerSaslConfig | undefined;
}

/** The keys `quorum.auth.*`. */
export interface PeerSaslConfig {
  readonly credentials: JaasConfig | PeerKeytabConfig;
  readonly serverSection: string;
  /** Undefined if this server does not log in to others. */
  readonly learnerSection: string | undefined;
  /** The Kerberos principal of the other members, in which `_HOST` stands for the host. */
  readonly servicePrincipal: string;
  /** Hosts whose principals count as members, besides those of the configuration. */
  readonly extraHosts: readonly string[];
  /** Whether others must log in. */
  readonly isRequired: boolean;
}

/** Kerberos between members without a JAAS file and a krb5.conf. */
export interface PeerKeytabConfig {
  readonly keytab: string;
  /** `NAME/HOST@REALM`, which may contain `{hostname}`. */
  readonly learnerPrincipal: string;
  readonly kdcs: readonly string[];
}

/** @throws CodedError ZK_CONFIG_INVALID */
export function readPeerSecurity(settings: Settings, jaas: JaasConfig | undefined): PeerSecurityConfig {
  const sslQuorum = settings.boolean('sslQuorum');
  const portUnification = settings.boolean('portUnification');
  const out = settings.boolean('ssl.quorum.hostnameVerification');
  return {
    sslQuorum,
    portUnification,
    tls: sslQuorum || portUnification ? readPeerTls(settings, sslQuorum ? 'sslQuorum' : 'portUnification') : undefined,
    verifiesNames: { out, in: out && settings.boolean('ssl.quorum.clientHostnameVerification') },
    joiningHosts: settings.list('ssl.quorum.joiningHosts'),
    sasl: readSasl(settings, jaas),
  };
}

function readPeerTls(settings: Settings, neededBy: 'sslQuorum' | 'portUnification'): TlsConfig {
  const tls = readTls(settings, 'ssl.quorum', settings.where(neededBy));
  if (tls.trustStore === undefined) {
    throwInvalidConfig(
      settings.where(neededBy),
      'needs the CA of the members: write ssl.quorum.trustStore.location=FILE',
    );
  }
  if (tls.clientAuth !== 'need') {
    settings.warnings.push(
      `${settings.where('ssl.quorum.clientAuth')} admits members without a certificate: write need`,
    );
  }
  return tls;
}

/** Each switch needs the previous one, as in ZooKeeper. They are turned on in three rolling restarts. */
const SASL_DEPENDENCIES = [
  ['quorum.auth.learnerRequireSasl', 'quorum.auth.enableSasl'],
  ['quorum.auth.serverRequireSasl', 'quorum.auth.learnerRequireSasl'],
] as const;

function readSasl(settings: Settings, jaas: JaasConfig | undefined): PeerSaslConfig | undefined {
  for (const [key, needed] of SASL_DEPENDENCIES) {
    if (settings.boolean(key) && !settings.boolean(needed)) {
      throwInvalidConfig(settings.where(key), `depends on another key: write ${needed}=true`);
    }
  }
  if (!settings.boolean('quorum.auth.enableSasl')) return undefined;
  const jaasKey = 'java.security.auth.login.config';
  const logsIn = settings.boolean('quorum.auth.learnerRequireSasl');
  return {
    credentials:
      readKeytab(settings) ??
      jaas ??
      throwInvalidConfig(
        settings.where('quorum.auth.enableSasl'),
        `needs passwords or a keytab for SASL: write ${jaasKey}=FILE`,
      ),
    serverSection: settings.text('quorum.auth.server.saslLoginContext'),
    learnerSection: logsIn ? settings.text('quorum.auth.learner.saslLoginContext') : undefined,
    servicePrincipal: settings.text('quorum.auth.kerberos.servicePrincipal'),
    extraHosts: settings.list('quorum.auth.kerberos.extraHosts') ?? [],
    isRequired: settings.boolean('quorum.auth.serverRequireSasl'),
  };
}

function readKeytab(settings: Settings): PeerKeytabConfig | undefined {
  const keytab = settings.text('quorum.auth.kerberos.keytab');
  if (keytab === undefined) return undefined;
  const where = settings.where('quorum.auth.kerberos.keytab');
  const learnerPrincipal = settings.text('quorum.auth.kerberos.learnerPrincipal') ?? '';
  const kdcs = settings.list('quorum.auth.kerberos.kdcs') ?? [];
  // The realm and the KDCs become lines of a krb5.conf.
  if (!/^[^/@\s]+\/[^/@\s]+@[-\w.]+$/.test(learnerPrincipal)) {
    throwInvalidConfig(where, 'needs a principal: write quorum.auth.kerberos.learnerPrincipal=NAME/HOST@REALM');
  }
  if (kdcs.length === 0 || !kdcs.every((kdc) => /^[-\w.:[\]]+$/.test(kdc))) {
    throwInvalidConfig(where, 'needs the KDCs of the realm: write quorum.auth.kerberos.kdcs=HOST:PORT');
  }
  return { keytab, learnerPrincipal, kdcs };
}
