import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseZooCfg } from '../../config/zoo-cfg.ts';
import { SILENT } from '../testing/silent-logger.ts';
import { PeerSasl } from './peer-sasl.ts';

/** The logins of a member whose zoo.cfg has a service principal that Kerberos cannot use. */
function saslWith(serverOptions: string, learnerOptions: string): PeerSasl {
  const { peerSecurity, logins, dataDir } = parseZooCfg(
    `dataDir=/data
clientPort=2181
java.security.auth.login.config=/jaas.conf
quorum.auth.enableSasl=true
quorum.auth.learnerRequireSasl=true
quorum.auth.kerberos.servicePrincipal=zookeeper@EXAMPLE.COM`,
    'zoo.cfg',
    () => '',
  ).config;
  assert.ok(peerSecurity.sasl !== undefined);
  const text = `QuorumServer { Module required ${serverOptions}; }; QuorumLearner { Module required ${learnerOptions}; };`;
  const config = { ...peerSecurity.sasl, jaas: { ...peerSecurity.sasl.jaas, text } };
  return new PeerSasl(config, { kerberos: logins.kerberos, dataDir, logger: SILENT, memberHosts: () => [] });
}

test('settings for Kerberos that are left over do not stop a member that uses passwords', () => {
  const stray = 'principal="zookeeper"';
  assert.doesNotThrow(() => saslWith(`user_zk="secret" ${stray}`, `username="zk" password="secret" ${stray}`));
  assert.throws(() => saslWith('user_zk="secret"', stray), /is incomplete for Kerberos/);
});
