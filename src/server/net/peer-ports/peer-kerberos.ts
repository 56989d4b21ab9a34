import { accessSync, constants, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Logger } from '../../../common/types.ts';
import { Acceptor } from '../../../security/kerberos/contexts.ts';
import { InitiatorProcess } from '../../../security/kerberos/initiator-process.ts';
import { gssLibrary } from '../../../security/kerberos/library.ts';
import { throwInvalidConfig } from '../../config/invalid-config.ts';
import type { KerberosConfig } from '../../config/login-settings.ts';
import type { PeerKeytabConfig } from '../../config/peer-security-settings.ts';
import { GssapiServer, GssError } from '../../../security/sasl/gssapi.ts';
import { usersOf, type JaasSection } from '../../../security/sasl/jaas.ts';
import type { KerberosFailure } from '../../../security/sasl/mechanism.ts';
import { pathOf } from '../auth/jaas-file.ts';
import { isMemberPrincipal, servicePrincipalOf } from './member-principals.ts';
import { throwNotAuthenticated, type OutgoingLogin, type PeerInitiator, type PeerVerifier } from './peer-mechanism.ts';

// Logins between members with Kerberos.

/** May exceed `cnxTimeout`: a ticket that arrives too late for one connection serves the next. */
const KDC_TIMEOUT_MS = 10_000;
/** The library replaces tickets after half of their lifetime, but only when they are used, and members rarely connect. */
const REFRESH_INTERVAL_MS = 600_000;
const WARNING_INTERVAL_MS = 60_000;

/** What both directions need of the server. */
export interface PeerKerberosOptions {
  readonly kerberos: Pick<KerberosConfig, 'krb5Conf' | 'libdefaultsFile'>;
  readonly dataDir: string;
  /** quorum.auth.kerberos.servicePrincipal */
  readonly servicePrincipal: string;
  /** quorum.auth.kerberos.extraHosts */
  readonly extraHosts?: readonly string[];
  readonly logger: Logger;
  memberHosts(): readonly string[];
}

/** The options of a Krb5LoginModule, or the keys of zoo.cfg that replace it. */
export interface KerberosIdentity {
  readonly principal: string;
  readonly keytab: string;
  /** Logins are accepted for all principals of the keytab with this first part, instead of `principal`. */
  readonly service?: string;
  /** Those of the principal's realm, instead of krb5.conf. */
  readonly kdcs?: readonly string[];
}

/**
 * The identities for `quorum.auth.kerberos.keytab`. Members can share the keytab and zoo.cfg.
 * @throws CodedError ZK_KERBEROS_UNAVAILABLE
 */
export function keytabIdentities(
  { keytab, learnerPrincipal, kdcs }: PeerKeytabConfig,
  servicePrincipal: string,
): Record<'accepting' | 'own', KerberosIdentity> {
  gssLibrary();
  return {
    accepting: { principal: servicePrincipal, keytab, service: servicePrincipal.replace(/\/.*/, '') },
    own: { principal: learnerPrincipal.replaceAll('{hostname}', hostname().replace(/\..*/, '')), keytab, kdcs },
  };
}

/**
 * Returns undefined unless the section of the JAAS file configures Kerberos. Only then is the library loaded.
 * @throws CodedError ZK_CONFIG_INVALID, ZK_KERBEROS_UNAVAILABLE
 */
export function loadIdentity(
  name: string,
  section: JaasSection,
  { krb5Conf, libdefaultsFile }: PeerKerberosOptions['kerberos'],
): KerberosIdentity | undefined {
  const [principal, location] = [section.get('principal'), section.get('keyTab')];
  if (principal === undefined && location === undefined) return undefined;
  const invalid = (problem: string): never => throwInvalidConfig(`the JAAS section ${name}`, problem);
  if (!principal || !location || section.get('useKeyTab')?.toLowerCase() !== 'true') {
    // Without a keytab, a section that has passwords is for DIGEST-MD5, whatever else it contains.
    if (section.has('password') || usersOf(section).size > 0) return undefined;
    return invalid('is incomplete for Kerberos: write useKeyTab=true keyTab="FILE" principal="NAME/HOST@REALM"');
  }
  if (libdefaultsFile !== undefined) {
    invalid('needs the KDC, which kerberos.libdefaultsFile leaves out: use java.security.krb5.conf instead');
  }
  const keytab = pathOf(location.replace(/^FILE:/, ''));
  try {
    for (const file of [krb5Conf, keytab]) if (file !== undefined) accessSync(file, constants.R_OK);
  } catch (error) {
    invalid(`needs a file that cannot be read (${String(error)}): correct keyTab or java.security.krb5.conf`);
  }
  if (krb5Conf !== undefined) process.env['KRB5_CONFIG'] = krb5Conf;
  gssLibrary();
  return { principal, keytab };
}

/**
 * Accepts tickets for this identity, from principals with the host of a member. It never contacts the KDC.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function kerberosVerifier(identity: KerberosIdentity, options: PeerKerberosOptions): PeerVerifier {
  const { principal, keytab, service = principal } = identity;
  const keys = { keytab, service, replayCache: join(options.dataDir, 'kerberos.rcache2') };
  if (!principal.includes('/')) {
    throwInvalidConfig(`the principal ${principal}`, 'cannot accept logins of members: write NAME/HOST@REALM');
  }
  try {
    new Acceptor(keys).checkKeytab();
  } catch (error) {
    if (!(error instanceof GssError)) throw error;
    throwInvalidConfig(
      `the keytab ${keytab}`,
      `cannot be used for Kerberos (${error.message}): check krb5.conf, and that the keytab has a key for ${principal}`,
    );
  }
  const authorize = (peer: string): string => {
    if (isMemberPrincipal(peer, [...options.memberHosts(), ...(options.extraHosts ?? [])])) return peer;
    throw new GssError(
      'kerberosFailed',
      `the principal ${peer} does not have the host of a member: use NAME/HOST@REALM with the host of its server.N line, and add a new member to the configuration first`,
    );
  };
  return () => new GssapiServer(new Acceptor(keys), authorize);
}

/** It prefers TCP, with which a KDC that is down fails at once. */
function krb5ConfOf(principal: string, kdcs: readonly string[]): string {
  const realm = principal.replace(/.*@/, '');
  const defaults = ['[libdefaults]', `default_realm = ${realm}`, 'dns_lookup_kdc = false', 'udp_preference_limit = 1'];
  return [...defaults, '[realms]', `${realm} = {`, ...kdcs.map((kdc) => `kdc = ${kdc}`), '}', ''].join('\n');
}

/** Logs in to other members. It keeps a ticket cache for each, so that it can discard one and keep the others. */
export class KerberosInitiator implements PeerInitiator {
  readonly #identity: KerberosIdentity;
  readonly #options: PeerKerberosOptions;
  readonly #kdcTimeoutMs: number;
  readonly #caches: string;
  /** Undefined for that of this process, which the logins of clients use too. */
  readonly #krb5Conf: string | undefined;
  readonly #refresher: NodeJS.Timeout;
  readonly #running = new Set<InitiatorProcess>();
  readonly #warnedAtMs = new Map<KerberosFailure, number>();
  #isStopped = false;

  /** @throws CodedError ZK_CONFIG_INVALID */
  constructor(identity: KerberosIdentity, options: PeerKerberosOptions, kdcTimeoutMs = KDC_TIMEOUT_MS) {
    if (!/^[^/@]+\/[^/@]+(@[^/@]+)?$/.test(options.servicePrincipal)) {
      throwInvalidConfig(
        'quorum.auth.kerberos.servicePrincipal',
        'is not the principal of a service: write NAME/_HOST or NAME/HOST',
      );
    }
    this.#identity = identity;
    this.#options = options;
    this.#kdcTimeoutMs = kdcTimeoutMs;
    this.#caches = join(options.dataDir, 'kerberos.tickets');
    // Tickets from before a crash may belong to another principal.
    rmSync(this.#caches, { recursive: true, force: true });
    mkdirSync(this.#caches, { mode: 0o700 });
    if (identity.kdcs !== undefined) {
      this.#krb5Conf = join(this.#caches, 'krb5.conf');
      writeFileSync(this.#krb5Conf, krb5ConfOf(identity.principal, identity.kdcs));
    }
    this.#refresher = setInterval(() => void this.#refresh(), REFRESH_INTERVAL_MS).unref();
  }

  async begin(host: string): Promise<OutgoingLogin> {
    if (this.#isStopped) throwNotAuthenticated('this server is stopping');
    const { principal } = this.#identity;
    const server = servicePrincipalOf(this.#options.servicePrincipal, host, principal);
    const ticketCache = join(this.#caches, encodeURIComponent(server));
    const initiator = new InitiatorProcess(
      server,
      { ...this.#identity, ticketCache },
      this.#kdcTimeoutMs,
      this.#krb5Conf,
    );
    this.#running.add(initiator);
    const release = (): void => {
      initiator.stop();
      this.#running.delete(initiator);
    };
    const first = await initiator.step();
    if (first.state === 'failed') {
      release();
      const { code = 'kerberosFailed', reason } = first;
      if (code !== 'kerberosKdcUnreachable') rmSync(ticketCache, { force: true });
      this.#warn(code, server, reason);
      throwNotAuthenticated(`${principal} has no Kerberos ticket for ${server}: ${reason}`);
    }
    return {
      firstToken: first.token ?? new Uint8Array(0),
      step: (token) => initiator.step(token),
      rejected: () => {
        // The other member may have a new key.
        rmSync(ticketCache, { force: true });
        return `it rejected the Kerberos login of ${principal} to ${server}: read its log`;
      },
      release,
    };
  }

  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#refresher);
    for (const initiator of this.#running) initiator.stop();
    rmSync(this.#caches, { recursive: true, force: true, maxRetries: 3 });
  }

  async #refresh(): Promise<void> {
    for (const host of this.#options.memberHosts()) {
      // `begin` logs its failures.
      const login = await this.begin(host).catch(() => undefined);
      login?.release?.();
    }
  }

  #warn(reason: KerberosFailure, server: string, detail: string): void {
    const nowMs = performance.now();
    if (this.#isStopped || nowMs - (this.#warnedAtMs.get(reason) ?? -Infinity) < WARNING_INTERVAL_MS) return;
    this.#warnedAtMs.set(reason, nowMs);
    const { principal } = this.#identity;
    this.#options.logger.warn('cannot get a Kerberos ticket for another member', { reason, principal, server, detail });
  }
}
