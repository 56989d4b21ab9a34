import { accessSync, constants } from 'node:fs';
import { join } from 'node:path';
import { userOfPrincipal } from '../../../common/auth-to-local.ts';
import type { Logger } from '../../../common/types.ts';
import { Acceptor, type AcceptorOptions } from '../../../security/kerberos/contexts.ts';
import { gssLibrary } from '../../../security/kerberos/library.ts';
import { throwInvalidConfig } from '../../config/invalid-config.ts';
import type { KerberosConfig } from '../../config/login-settings.ts';
import type { ZooConfig } from '../../config/zoo-cfg.ts';
import { GssapiServer, GssError } from '../../../security/sasl/gssapi.ts';
import type { JaasSection } from '../../../security/sasl/jaas.ts';
import type { SaslMechanism } from '../../../security/sasl/mechanism.ts';
import { pathOf } from './jaas-file.ts';
import { ReducedKrb5Conf } from './krb5-conf.ts';

/**
 * Returns undefined unless zoo.cfg or the section for clients in the JAAS file configures Kerberos. Only then is the library loaded.
 * @throws CodedError ZK_CONFIG_INVALID, ZK_KERBEROS_UNAVAILABLE
 */
export function loadKerberos(
  { logins, dataDir }: ZooConfig,
  section: JaasSection | undefined,
  logger: Logger,
): KerberosLogins | undefined {
  const { kerberos, jaasSection } = logins;
  const principal = section?.get('principal');
  const keytab = kerberos.keytab ?? section?.get('keyTab');
  if (principal === undefined && keytab === undefined) return undefined;
  if (kerberos.keytab === undefined && section?.get('useKeyTab')?.toLowerCase() !== 'true') {
    throwInvalidConfig(
      `the JAAS section ${jaasSection}`,
      'uses Kerberos without a keytab: write useKeyTab=true keyTab="FILE"',
    );
  }
  const service = principal?.split(/[/@]/)[0] ?? kerberos.service;
  return new KerberosLogins(kerberos, dataDir, logger, {
    keytab: keytab && pathOf(keytab.replace(/^FILE:/, '')),
    service: service === '*' ? undefined : service,
    replayCache: join(dataDir, 'kerberos.rcache2'),
  });
}

/** The Kerberos logins of clients. */
export class KerberosLogins {
  readonly #config: KerberosConfig;
  readonly #options: AcceptorOptions;
  readonly #reducedConf: ReducedKrb5Conf | undefined;

  constructor(config: KerberosConfig, dataDir: string, logger: Logger, options: AcceptorOptions) {
    this.#config = config;
    this.#options = options;
    const { libdefaultsFile } = config;
    const copy = join(dataDir, 'kerberos.conf');
    if (libdefaultsFile !== undefined) this.#reducedConf = new ReducedKrb5Conf(libdefaultsFile, copy, logger);
    const krb5Conf = libdefaultsFile === undefined ? config.krb5Conf : copy;
    if (krb5Conf !== undefined) process.env['KRB5_CONFIG'] = krb5Conf;
    const acceptor = new Acceptor(options);
    try {
      this.#reducedConf?.update();
      for (const file of [krb5Conf, options.keytab]) if (file !== undefined) accessSync(file, constants.R_OK);
      acceptor.checkKeytab();
    } catch (error) {
      const cause = error instanceof Error ? error.message : String(error);
      throwInvalidConfig(
        `the keytab ${options.keytab ?? 'of this machine'}`,
        `cannot be used for Kerberos (${cause}): check krb5.conf, and that the keytab has a key for ${options.service ?? 'SERVICE'}/HOST`,
      );
    }
  }

  begin(): SaslMechanism {
    try {
      this.#reducedConf?.update();
    } catch (error) {
      const reason = `cannot load krb5.conf (${String(error)}): restore the file`;
      return { step: () => ({ state: 'failed', code: 'kerberosFailed', reason }) };
    }
    return new GssapiServer(new Acceptor(this.#options), (principal) => this.#userOf(principal));
  }

  #userOf(principal: string): string {
    const realm = this.#config.defaultRealm ?? gssLibrary().defaultRealm() ?? '';
    const user = userOfPrincipal(principal, this.#config, realm);
    if (user !== undefined) return user;
    throw new GssError(
      'kerberosUnmappedName',
      `no rule gives a name to ${principal}: add one to security.auth_to_local, or correct the default realm '${realm}' in krb5.conf`,
    );
  }
}
