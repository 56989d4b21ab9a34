import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseZooCfg } from '../../config/zoo-cfg.ts';
import { SILENT } from '../../../common/testing/silent-logger.ts';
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
  const config = { ...peerSecurity.sasl, credentials: { ...peerSecurity.sasl.credentials, text } };
  return new PeerSasl(config, { kerberos: logins.kerberos, dataDir, logger: SILENT, memberHosts: () => [] });
}

test('settings for Kerberos that are left over do not stop a member that uses passwords', () => {
  const stray = 'principal="zookeeper"';
  assert.doesNotThrow(() => saslWith(`user_zk="secret" ${stray}`, `username="zk" password="secret" ${stray}`));
  assert.throws(() => saslWith('user_zk="secret"', stray), /is incomplete for Kerberos/);
});

test('a keytab in zoo.cfg needs a whole principal, and KDCs that cannot add lines to a krb5.conf', () => {
  const read = (principal: string, kdcs: string): unknown => {
    const keys = ['keytab=/keytab', `learnerPrincipal=${principal}`, `kdcs=${kdcs}`];
    const lines = keys.map((key) => `quorum.auth.kerberos.${key}`);
    const text = ['dataDir=/data', 'clientPort=2181', 'quorum.auth.enableSasl=true', ...lines].join('\n');
    return parseZooCfg(text, 'zoo.cfg', () => '').config.peerSecurity.sasl?.credentials;
  };
  assert.deepEqual(read('zk/{hostname}.test@A', 'kdc:88, [::1]:88'), {
    keytab: '/keytab',
    learnerPrincipal: 'zk/{hostname}.test@A',
    kdcs: ['kdc:88', '[::1]:88'],
  });
  assert.throws(() => read('zk/host', 'kdc:88'), /learnerPrincipal=NAME\/HOST@REALM/);
  for (const kdcs of ['', 'kdc:88 }']) assert.throws(() => read('zk/host@A', kdcs), /kdcs=HOST:PORT/);
});
