import { throwInvalidConfig } from '../../config/invalid-config.ts';
import { DigestMd5Client, DigestMd5Server } from '../../../security/sasl/digest-md5.ts';
import { usersOf, type JaasSection } from '../../../security/sasl/jaas.ts';
import { SASL_CRYPTO } from '../../../security/sasl-crypto.ts';
import type { PeerInitiator, PeerVerifier } from './peer-mechanism.ts';

// Logins between members with DIGEST-MD5, which prove a shared password.

const TARGET = { service: 'zookeeper-quorum', host: 'zk-quorum-sasl-md5' };

/** @throws CodedError ZK_CONFIG_INVALID */
export function digestVerifier(file: string, name: string, section: JaasSection): PeerVerifier {
  const users = usersOf(section);
  if (users.size === 0) throwMissing(file, name, 'user_NAME');
  return () => new DigestMd5Server({ ...TARGET, passwordOf: (user) => users.get(user) }, SASL_CRYPTO);
}

/** @throws CodedError ZK_CONFIG_INVALID */
export function digestInitiator(file: string, name: string, section: JaasSection): PeerInitiator {
  const option = (key: string): string => section.get(key) ?? throwMissing(file, name, key);
  const own = { user: option('username'), password: option('password') };
  return {
    begin: () => {
      const mechanism = new DigestMd5Client({ ...TARGET, ...own }, SASL_CRYPTO);
      return {
        firstToken: new Uint8Array(0),
        step: (token) => mechanism.step(token),
        rejected: () => `it rejected the SASL user '${own.user}': compare the JAAS files`,
      };
    },
  };
}

function throwMissing(file: string, name: string, option: string): never {
  return throwInvalidConfig(file, `has no section ${name} with ${option}="...": add it, or a principal for Kerberos`);
}
