import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JVM_FLAG_VARIABLES, parseJvmFlags, type Environment } from './jvm-flags.ts';
import { parseZooCfg, type ParsedZooCfg } from './zoo-cfg.ts';

function parse(lines: string, environment: Environment = {}): ParsedZooCfg {
  const jvmFlags = parseJvmFlags(environment, JVM_FLAG_VARIABLES, []);
  return parseZooCfg(`dataDir=/data\n${lines}`, 'zoo.cfg', () => '', { jvmFlags });
}

test('numbers have the notation that ZooKeeper accepts for their key', () => {
  for (const text of ['0x9fffff', '0X9FFFFF', '#9fffff', '+10485759', '047777777']) {
    assert.equal(parse(`jute.maxbuffer=${text}`).config.frameBytesMax, 10_485_759, text);
  }
  assert.match(parse('snapCount=0100').warnings.join(), /octal.*using 64/);
  assert.match(parse('snapCount=099').warnings.join(), /using 100000/);
  assert.equal(parse('admin.serverPort=0x1f91').config.admin.port, 8081);
  assert.equal(parse('tickTime=0100').config.tickTimeMs, 100);
  assert.throws(() => parse('tickTime=0x100'), /whole number/);
  assert.deepEqual(parse('connectionDropIncrease=0.5f').warnings, []);
});

test('text that Apache ZooKeeper reads differently gets a warning', () => {
  assert.match(parse('dataLogDir=/données').warnings.join(), /line 2: dataLogDir has characters outside ASCII/);
  assert.deepEqual(parse('# données\ndataLogDir=/donn\\u00e9es').warnings, []);
  assert.match(parse('allowSaslFailedClients=yes').warnings.join(), /only this server reads as true/);
});

test('flags for the client of ZooKeeper 3.10 are not settings', () => {
  const flags = [
    'ssl.client.keyStore.location=/k',
    'shuffleDnsResponse=true',
    'hostProvider.dnsSrvRefreshIntervalSeconds=5',
  ];
  assert.deepEqual(parse('', { JVMFLAGS: flags.map((flag) => `-Dzookeeper.${flag}`).join(' ') }).warnings, []);
});

test('flags apply in the order of zkServer.sh and ZooKeeper', () => {
  const { config } = parse('snapCount=7\njute.maxbuffer=100', {
    SERVER_JVMFLAGS: '-Xmx1g -Dzookeeper.maxCnxns=1 -Dzookeeper.snapCount=8 -Dzookeeper.sasl.client=false',
    JVMFLAGS: '-Dzookeeper.maxCnxns=2\n-Djute.maxbuffer=200 -Djava.security.auth.login.config==/jaas -Dmy.secret=a=b',
  });
  assert.deepEqual([config.connectionsMax, config.snapshotEveryTransactions, config.frameBytesMax], [2, 7, 200]);
  assert.equal(config.jaas?.file, '/jaas');
  assert.equal(config.jaas.systemProperties.get('my.secret'), 'a=b');
  assert.equal(config.jaas.systemProperties.get('zookeeper.snapCount'), '7');
  assert.ok(!config.redactedProperties.join().includes('a=b'));
});

test('a security setting that is not understood stops the start', () => {
  for (const JVMFLAGS of [
    '-Dzookeeper.sessionRequireClientSaslAuth=true',
    '-Dzookeeper.sessionRequireClientSASLAuth',
    '-Dzookeeper.sessionRequireClientSASLAuth="true"',
    '"-Dzookeeper.sessionRequireClientSASLAuth=true"',
    '-DsessionRequireClientSASLAuth=true',
    '-Dzookeper.sessionRequireClientSASLAuth=true',
    '-DZooKeeper.sessionRequireClientSASLAuth=true',
    '-Dzookeeper_sessionRequireClientSASLAuth=true',
    '-Dzookeeper.DigestAuthenticationProvider.enabled=off',
    '-Dzookeeper.authProvider.1=com.example.Provider',
    '-Dzookeeper.ssl.context.supplier.class=com.example.Supplier',
    '-Djavax.net.ssl.trustStore=/ca.jks',
    '@/conf/flags',
  ]) {
    assert.throws(() => parse('', { JVMFLAGS }), { code: 'ZK_CONFIG_INVALID', message: /JVMFLAGS/ }, JVMFLAGS);
  }
  const harmless =
    '-Dcom.sun.management.jmxremote.ssl=false -Djava.security.egd=file:/dev/urandom -Dzookeeper.log.dir=/';
  assert.deepEqual(parse('', { JVMFLAGS: harmless }).warnings, []);
});
