import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findOwnServer } from './own-server.ts';
import { assertInvalid, assertWarning, ENSEMBLE, parse } from './testing/parsing.ts';

/** Replaces the advice to remove the prefix by the key that it is about. */
const prefixedKeys = (warnings: readonly string[]): string[] =>
  warnings.map((warning) => warning.replace(/.*: (\S+) applies here.*remove the prefix.*/, '$1'));

test('a standalone server needs only dataDir and clientPort; everything else has a default', () => {
  const { config, warnings } = parse('dataDir=/data\nclientPort=2181\n');
  assert.deepEqual(warnings, []);
  assert.equal(config.standalone, true);
  assert.equal(config.tickTimeMs, 3000);
  assert.equal(config.dataLogDir, '/data');
  assert.deepEqual([config.minSessionTimeoutMs, config.maxSessionTimeoutMs], [6000, 60_000]);
  assert.deepEqual(config.clientAddress, { host: '0.0.0.0', port: 2181 });
  assert.deepEqual(config.fourLetterWords, new Set(['srvr']));
  assert.deepEqual(findOwnServer(config, undefined, 'zoo.cfg').id, 1);
});

test('watchMebibytesMax is in mebibytes', () => {
  assert.equal(parse('dataDir=/data\nclientPort=2181\nwatchMebibytesMax=3\n').config.watchBytesMax, 3 * 2 ** 20);
  assertWarning('dataDir=/data\nclientPort=2181\nwatchMebibytesMax=0\n', 'watchMebibytesMax', 'using 1');
});

test('skipACL and forceSync only have an effect with the exact word that ZooKeeper knows', () => {
  const valuesOf = (text: string) => {
    const { skipAcl, forceSync } = parse(`dataDir=/data\n${text}`).config;
    return { skipAcl, forceSync };
  };
  assert.deepEqual(valuesOf('skipACL=yes\nforceSync=no'), { skipAcl: true, forceSync: false });
  assert.deepEqual(valuesOf('skipACL=true\nforceSync=false'), { skipAcl: false, forceSync: true });
  assertWarning('dataDir=/data\nskipACL=true', 'using false', 'write yes');
});

test('an invalid value is rejected with the valid ones', () => {
  assertInvalid('clientPort=2181', 'dataDir', 'is missing');
  assertInvalid('dataDir=/data\ntickTime=fast', 'line 2: tickTime', "'fast'");
  assertInvalid('dataDir=/data\ntickTime=0', 'from 1');
  assertInvalid('dataDir=/data\nclientPort=70000', '1 to 65535');
  assertInvalid('dataDir=/data\nreconfigEnabled=maybe', 'write true or false');
  assertWarning('dataDir=/data\ndigest.enabled=maybe', 'using false', 'write true or false');
  assertWarning('dataDir=/data\nsnapCount=many', 'using 100000');
  assertWarning('dataDir=/data\nmaxClientCnxns=-1', 'using 0');
  assertInvalid('dataDir=/data\nelectionAlg=2', 'electionAlg');
  assertInvalid('dataDir=/data\npeerType=watcher', 'participant or observer');
  assertInvalid(`${ENSEMBLE}server.4=host:2888`, 'line 10: server.4', 'write server.N=host:2888:3888');
  assertInvalid(`${ENSEMBLE}server.x=host:2888:3888`, 'server.x');
  assertInvalid(`${ENSEMBLE}server.256=host:2888:3888`, 'from 0 to 255');
  assertInvalid(`${ENSEMBLE}server.4=host:2888:2888`, 'two different');
  assertInvalid(`${ENSEMBLE}server.4=host:2888:3888:voter`, "'voter'");
  assertInvalid(`${ENSEMBLE}server.4=a:2888:3888|b:2888:3888`, 'multiAddress.enabled=true');
});

test('contradictory keys are rejected', () => {
  assertInvalid('dataDir=/data\nminSessionTimeout=5000\nmaxSessionTimeout=4000', 'minSessionTimeout');
  assertInvalid('dataDir=/data\nclientPortAddress=::1', 'clientPort=2181');
  assertInvalid(ENSEMBLE.replace('syncLimit=5', 'syncLimit=0'), 'line 4', 'write syncLimit=5');
  assertInvalid('dataDir=/data\nserver.1=a:1:2:observer', 'no participant');
  assertInvalid('dataDir=/data\nserver.1=a:1:2\nserver.2=b:1:2:observer', 'standaloneEnabled=false');
  assertInvalid('dataDir=/data\nstandaloneEnabled=false', 'server.N');
  assertInvalid(ENSEMBLE.replace('initLimit=10', ''), 'write initLimit=10');
});

test('a security feature that this server lacks is rejected, unless the key disables it', () => {
  assertInvalid('dataDir=/data\nsecureClientPort=2281', 'line 2: secureClientPort', 'TLS');
  assertWarning('dataDir=/data\nssl.sslProvider=JDK', 'only the TLS implementation of Java');
  assertInvalid('dataDir=/data\nsslQuorum=true', 'TLS');
  assertInvalid('dataDir=/data\nquorum.auth.enableSasl=true', 'SASL');
  assertInvalid(
    'dataDir=/data\nauthProvider.1=org.apache.zookeeper.server.auth.KeyAuthenticationProvider',
    'authentication',
  );
  assertInvalid('dataDir=/data\nrequireClientAuthScheme=sasl', 'SASL');
  assertInvalid('dataDir=/data\nrequireClientAuthScheme=sasl\nsessionRequireClientSASLAuth=false', 'SASL');
  assertWarning(
    'dataDir=/data\nrequireClientAuthScheme=sasl\nsessionRequireClientSASLAuth=true',
    'line 2',
    'no effect',
  );
  const { warnings } = parse(
    'dataDir=/data\nsslQuorum=false\nquorum.auth.enableSasl=false\nsessionRequireClientSASLAuth=false',
  );
  assert.deepEqual(warnings, []);
});

test('the TLS settings of ZooKeeper 3.10 that this server lacks are rejected', () => {
  for (const store of ['ssl.server.trustStore', 'ssl.quorum.server.trustStore', 'ssl.quorum.client.keyStore']) {
    assertInvalid(`dataDir=/data\n${store}.location=/store`, `${store}.location is not supported`);
  }
  for (const ports of ['2181;2281', ';zk-3.zk:2281']) {
    assertInvalid(`${ENSEMBLE}server.4=zk-3.zk:2888:3888;${ports}`, 'server.4', 'write secureClientPort');
  }
});

test('the purge interval may have a unit, as in ZooKeeper 3.10', () => {
  for (const [interval, purge] of Object.entries({ '500ms': true, '030m': true, '1D': true, '0s': false })) {
    const { config, warnings } = parse(`dataDir=/data\nautopurge.purgeInterval=${interval}`);
    assert.deepEqual([config.purge, warnings], [purge, []], interval);
  }
  assertInvalid('dataDir=/data\nautopurge.purgeInterval=1w', 'whole number');
  assertInvalid('dataDir=/data\ntickTime=2s', 'whole number');
});

test('fips-mode warns only where it locks out clients', () => {
  const secured = 'dataDir=/data\nsecureClientPort=2281\nssl.keyStore.location=/k\nssl.trustStore.location=/t\n';
  const verifying = `${secured}ssl.clientHostnameVerification=true\n`;
  assertWarning(`${verifying}fips-mode=true`, 'line 2: secureClientPort rejects all client certificates', 'Remove one');
  for (const text of [verifying, `${verifying}fips-mode=false`, `${secured}fips-mode=true`]) {
    assert.deepEqual(parse(text).warnings, []);
  }
});

test('a key without effect is accepted with a warning', () => {
  const { warnings } = parse('dataDir=/data\nflushDelay=5\nzookeeper.nio.numWorkerThreads=4\nsnapCount=1');
  assert.equal(warnings.length, 3);
  assert.match(warnings[0] ?? '', /^zoo\.cfg line 2: flushDelay has no effect/);
  assert.match(warnings[1] ?? '', /line 3: zookeeper\.nio\.numWorkerThreads/);
  assert.match(warnings[2] ?? '', /snapCount is 1, which is too small: using 2/);
});

test('the admin and metrics servers can be moved and disabled', () => {
  const { config } = parse(
    'dataDir=/data\nadmin.enableServer=false\nadmin.serverPort=9090\nadmin.commandURL=/zk/\n' +
      'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider\nmetricsProvider.httpPort=7070',
  );
  assert.deepEqual(config.admin, {
    enabled: false,
    host: '0.0.0.0',
    port: 9090,
    isPortConfigured: true,
    tls: undefined,
    trustsRootAcl: false,
    commandUrl: '/zk',
    snapshotsEnabled: true,
    usesForwardedAddress: false,
    snapshotIntervalMs: 300_000,
  });
  assert.equal(parse('dataDir=/data\nadmin.rateLimiterIntervalInMS=5').config.admin.snapshotIntervalMs, 5);
  assert.deepEqual(config.metrics, { enabled: true, host: '0.0.0.0', port: 7070, isPortConfigured: true });
  for (const line of ['', 'metricsProvider.className=org.apache.zookeeper.metrics.impl.DefaultMetricsProvider']) {
    assert.equal(parse(`dataDir=/data\n${line}`).config.metrics.enabled, false, line);
  }
  assert.match(
    parse('dataDir=/data\nmetricsProvider.httpPort=7070').warnings.join(),
    /line 2.*add metricsProvider.className/,
  );
  assertInvalid('dataDir=/data\nmetricsProvider.className=com.example.Mine', 'com.example.Mine');
});

test('settings that Apache ZooKeeper takes as Java system properties work in zoo.cfg, with and without their prefix', () => {
  const { config, warnings } = parse(
    [
      'dataDir=/data',
      'enforceQuota=true',
      'zookeeper.DigestAuthenticationProvider.digestAlg=sha3-256',
      'znode.container.checkIntervalMs=5000',
      'zookeeper.znode.container.maxPerMinute=7',
      'zookeeper.snapshot.compression.method=GZ',
      'snapSizeLimitInKb=1024',
      'readonlymode.enabled=true',
      'localSessionsEnabled=true',
    ].join('\n'),
  );
  assert.deepEqual(prefixedKeys(warnings), [
    'zookeeper.DigestAuthenticationProvider.digestAlg',
    'zookeeper.znode.container.maxPerMinute',
    'zookeeper.snapshot.compression.method',
  ]);
  assert.equal(config.enforceQuota, true);
  assert.equal(config.readOnlyModeEnabled, true);
  assert.deepEqual([config.localSessionsEnabled, config.localSessionsUpgradingEnabled], [true, false]);
  assert.deepEqual(config.digestAuth, { algorithm: 'SHA3-256', superDigest: undefined });
  assert.deepEqual(config.containers, { checkIntervalMs: 5000, deletionsPerMinuteMax: 7, neverUsedTimeoutMs: 0 });
  assert.deepEqual([config.snapshotCompression, config.snapshotEveryBytes], ['gzip', 1024 ** 2]);
});

test('throttles have the names of zoo.cfg and of the Java system properties', () => {
  const standalone = 'dataDir=/data\nclientPort=2181\n';
  const names = ['connectionMaxTokens', 'connection_throttle_tokens', 'zookeeper.connection_throttle_tokens'];
  for (const name of names) {
    const { config, warnings } = parse(`${standalone}${name}=7\nconnectionDropIncrease=0.5`);
    assert.equal(config.throttles.connectionThrottle.tokensMax, 7);
    assert.equal(config.throttles.connectionThrottle.dropIncrease, 0.5);
    assert.deepEqual(prefixedKeys(warnings), name.startsWith('zookeeper.') ? [name] : []);
  }
  assertWarning(`${standalone}connectionDropIncrease=2`, "is '2': using 0.02; write a number from 0 to 1");
  assertWarning(`${standalone}connectionMaxTokens=1\nconnection_throttle_tokens=2`, "replaces the value '1'");
});

test('the digest scheme can be disabled, and an unknown hash function is an error', () => {
  assert.equal(parse('dataDir=/data\nDigestAuthenticationProvider.enabled=false').config.digestAuth, undefined);
  assert.throws(() => parse('dataDir=/data\nDigestAuthenticationProvider.digestAlg=MD5'), {
    message: /digestAlg.* is 'MD5': write SHA-1, SHA-256/,
  });
});

test('the ensemble scheme is enabled by its provider', () => {
  const enabled = 'dataDir=/data\nauthProvider.1=org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider';
  assert.deepEqual(parse(enabled).config.ensembleNames, []);
  assert.deepEqual(parse(`${enabled}\nensembleAuthName=a, b`).config.ensembleNames, ['a', 'b']);
  assert.equal(parse('dataDir=/data\nensembleAuthName=a').config.ensembleNames, undefined);
  assertWarning('dataDir=/data\nensembleAuthName=a', 'add authProvider.1');
});

test('jute.maxbuffer can be smaller than a kibibyte', () => {
  assert.equal(parse('dataDir=/data\njute.maxbuffer=100').config.frameBytesMax, 100);
});

test('the time limit for the first request of a connection can be set', () => {
  assert.equal(parse('dataDir=/data').config.sessionlessTimeoutMs, 10_000);
  assert.equal(parse('dataDir=/data\nzookeeper.nio.sessionlessCnxnTimeout=500').config.sessionlessTimeoutMs, 500);
});

test('read-only mode is off only if local sessions are disabled explicitly', () => {
  const text = 'dataDir=/data\nreadonlymode.enabled=true';
  assert.equal(parse(text).config.readOnlyModeEnabled, true);
  const { config, warnings } = parse(`${text}\nlocalSessionsEnabled=false`);
  assert.equal(config.readOnlyModeEnabled, false);
  assert.match(warnings.join(), /no effect with localSessionsEnabled=false/);
});
