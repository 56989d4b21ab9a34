import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { readJaas } from '../net/auth/jaas-file.ts';
import { readImageConfiguration } from './configuration.ts';
import { readAsZkServer } from './zk-server.ts';

function folderWith(t: TestContext, files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'image-'));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

function firstWords(warnings: readonly string[]): string[] {
  return warnings.map((warning) => warning.replace(/ .*/, ''));
}

test('without variables, a single server has the defaults of the official image', () => {
  const { config, warnings } = readImageConfiguration({
    ZOO_SERVICE_HOST: '10.0.0.1',
    ZOO_PORT: 'tcp://10.0.0.1:2181',
  });
  const { dataDir, dataLogDir, standalone, clientAddress, tickTimeMs, purge } = config;
  assert.deepEqual(
    [dataDir, dataLogDir, standalone, clientAddress?.port, tickTimeMs, purge, warnings],
    ['/data', '/datalog', true, 2181, 2000, false, []],
  );
  assert.equal(readImageConfiguration({ ZOO_STANDALONE_ENABLED: 'false' }).config.ensemble.servers.length, 1);
});

test('the variables of the official image', () => {
  const { config, myId } = readImageConfiguration({
    ZOO_MY_ID: '2',
    ZOO_SERVERS: 'server.1=a:2888:3888;2181 server.2=0.0.0.0:2888:3888;2182\nserver.3=c:2888:3888;2181',
    ZOO_TICK_TIME: '500',
    ZOO_CFG_EXTRA: 'tickTime=700 jute.maxbuffer=0x100',
    ZOO_4LW_COMMANDS_WHITELIST: 'ruok, mntr',
    ALLOW_ANONYMOUS_LOGIN: 'yes',
  });
  assert.deepEqual([myId, config.tickTimeMs, config.frameBytesMax, config.syncLimitTicks], [2, 700, 256, 2]);
  assert.equal(config.ensemble.servers[1]?.client?.port, 2182);
  assert.deepEqual(config.fourLetterWords, new Set(['ruok', 'mntr']));
});

test("the variables of Bitnami's image", (t) => {
  const { config, rootUsers, warnings } = readImageConfiguration({
    ZOO_SERVERS: 'a:2888:3888::1,b:2888:3888::5,c:2888:3888::6,d:2888:3888:observer::7',
    ZOO_PORT_NUMBER: '2200',
    ZOO_ENABLE_AUTH: 'yes',
    ZOO_SERVER_USERS: 'ann,bob',
    ZOO_SERVER_PASSWORDS_FILE: join(folderWith(t, { passwords: 'a"\\1,b\n' }), 'passwords'),
    ZOO_TLS_CLIENT_ENABLE: 'true',
    ZOO_TLS_CLIENT_KEYSTORE_FILE: '/key.jks',
    ZOO_TLS_CLIENT_AUTH: 'none',
    ZOO_CFG_admin_commandURL: '/c',
    ZOO_HEAP_SIZE: '1024',
  });
  const servers = config.ensemble.servers.map(({ id, role, client }) => `${id} ${role} ${client?.port}`);
  assert.deepEqual(servers.slice(2), ['6 participant 2200', '7 observer 2200']);
  assert.deepEqual(
    [[...rootUsers.keys()], firstWords(warnings), config.admin.enabled, config.admin.commandUrl],
    [['ann', 'bob'], ['ZOO_ENABLE_AUTH', 'ZOO_TLS_CLIENT_ENABLE'], false, '/c'],
  );
  assert.equal(config.jaas && readJaas(config.jaas).get('Server')?.get('user_ann'), 'a"\\1');
  const [secure] = config.clientPorts.listeners;
  assert.deepEqual([secure?.port, secure?.tls?.stores.keyStore.location], [3181, '/key.jks']);
});

test('files and flags are found where zkServer.sh and Java find them, with and without a named zoo.cfg', (t) => {
  const ZOOCFGDIR = folderWith(t, {
    'own.cfg': 'dataDir=/mine',
    'java.env': 'JVMFLAGS="-Djute.maxbuffer=300 -Dzookeeper.maxCnxns=1"',
  });
  const environment = {
    ZOO_CONF_DIR: folderWith(t, { 'own.cfg': 'dataDir=/other' }),
    ZOOCFGDIR,
    JAVA_TOOL_OPTIONS: '-Dzookeeper.snapCount=7',
    _JAVA_OPTIONS: '-Dzookeeper.maxCnxns=2',
  };
  for (const { config, warnings } of [
    readImageConfiguration({ ...environment, ZOOCFG: 'own.cfg' }),
    readAsZkServer('own.cfg', environment),
    readAsZkServer(join(ZOOCFGDIR, 'own.cfg'), environment),
  ]) {
    const { dataDir, frameBytesMax, snapshotEveryTransactions, connectionsMax } = config;
    assert.deepEqual([dataDir, frameBytesMax, snapshotEveryTransactions, connectionsMax], ['/mine', 300, 7, 2]);
    assert.deepEqual(warnings, ["_JAVA_OPTIONS: zookeeper.maxCnxns replaces the value '1' of JVMFLAGS"]);
  }
});

test('a mounted zoo.cfg replaces the variables, and java.env has flags', (t) => {
  const ZOO_CONF_DIR = folderWith(t, {
    'zoo.cfg': 'dataDir=/mine\nclientPort=1',
    'java.env': '#!/bin/sh\nA=300\nexport JVMFLAGS="${JVMFLAGS} \\\n -Djute.maxbuffer=$A" # limit\n',
  });
  const { config, warnings } = readImageConfiguration({
    ZOO_CONF_DIR,
    ZOO_TICK_TIME: '1',
    JVMFLAGS: '-Dzookeeper.maxCnxns=4',
  });
  assert.deepEqual(
    [config.dataDir, config.tickTimeMs, config.frameBytesMax, config.connectionsMax],
    ['/mine', 3000, 300, 4],
  );
  assert.match(warnings.join(), /ZOO_TICK_TIME has no effect beside/);
  assert.throws(
    () => readImageConfiguration({ ZOO_CONF_DIR, ZOO_ENABLE_AUTH: 'yes' }),
    /ZOO_ENABLE_AUTH has no effect/,
  );
});

test('a configuration that is named or mounted, but cannot be read, stops the start', (t) => {
  const ZOO_CONF_DIR = folderWith(t, {});
  assert.equal(readImageConfiguration({ ZOO_CONF_DIR, ZOOCFG: 'zoo.cfg' }).file, 'the environment');
  assert.throws(() => readImageConfiguration({ ZOO_CONF_DIR, ZOOCFG: 'secure.cfg' }), /ZOOCFG names secure\.cfg/);
  // Root may enter a closed folder, but no user can follow this link.
  const loop = join(ZOO_CONF_DIR, 'loop');
  symlinkSync(loop, loop);
  assert.throws(() => readImageConfiguration({ ZOO_CONF_DIR: loop }), /cannot be looked up/);
  symlinkSync('missing', join(ZOO_CONF_DIR, 'zoo.cfg'));
  assert.throws(() => readImageConfiguration({ ZOO_CONF_DIR }), /cannot read .*zoo\.cfg/);
});

test('a script that reads another one gets a warning', (t) => {
  const ZOO_CONF_DIR = folderWith(t, { 'java.env': '. /etc/default/zookeeper\n' });
  assert.match(readImageConfiguration({ ZOO_CONF_DIR }).warnings.join(), /java\.env has commands that need a shell/);
});

test('every variable can have its value in a file', (t) => {
  const folder = folderWith(t, { flags: '-Djute.maxbuffer=300\n', count: '7\n', extra: 'maxCnxns=2\n' });
  const { config, warnings } = readImageConfiguration({
    SERVER_JVMFLAGS_FILE: join(folder, 'flags'),
    ZOO_CFG_snapCount_FILE: join(folder, 'count'),
    ZOO_CFG_EXTRA_FILE: join(folder, 'extra'),
  });
  const { frameBytesMax, snapshotEveryTransactions, connectionsMax } = config;
  assert.deepEqual([frameBytesMax, snapshotEveryTransactions, connectionsMax, warnings], [300, 7, 2, []]);
});

test('an error names the variable', (t) => {
  const ZOO_CONF_DIR = folderWith(t, { 'java.env': 'if true; then\nJVMFLAGS=-Dzookeeper.skipACL=yes\nfi' });
  assert.throws(() => readImageConfiguration({ ZOO_CONF_DIR }), /java\.env needs a shell/);
  for (const [name, value] of Object.entries({
    ZOO_TICK_TIME: 'fast',
    ZOO_MY_ID: 'one',
    ZOO_SERVERS: 'server.1=a',
    ZOO_CFG_EXTRA: '"maxCnxns=1 snapCount=5"',
    ZOO_CFG_sessionRequireClientSaslAuth: 'true',
    ZOO_ENABLE_AUTH: 'on',
    ZOO_ENABLE_SASL: 'yes',
    ZOO_ENABLE_QUORUM_AUTH: 'yes',
    ZOO_LOG_LEVEL: 'loud',
    ALLOW_ANONYMOUS_LOGIN: 'no',
    ALLOW_EMPTY_PASSWORD: 'no',
  })) {
    assert.throws(() => readImageConfiguration({ [name]: value }), {
      code: 'ZK_CONFIG_INVALID',
      message: new RegExp(name),
    });
  }
});

test('JVMFLAGS_FILE has flags', (t) => {
  const JVMFLAGS_FILE = join(folderWith(t, { flags: '-Dzookeeper.sessionRequireClientSASLAuth=true\n' }), 'flags');
  assert.deepEqual(readImageConfiguration({ JVMFLAGS_FILE }).config.logins.requiredLogins, ['sasl']);
});

test("quotes group words in Java's own variables", () => {
  for (const name of ['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', '_JAVA_OPTIONS']) {
    const { config } = readImageConfiguration({
      [name]: `-Dzookeeper.4lw.commands.whitelist="stat, ruok" '-Dzookeeper.superUser=a "b"'`,
    });
    assert.deepEqual([config.fourLetterWords, config.logins.saslSuperUsers], [new Set(['stat', 'ruok']), ['a "b"']]);
  }
});

test('stray words in ZOO_CFG_EXTRA get a warning, but a key without a value is an error', () => {
  const { config, warnings } = readImageConfiguration({
    ZOO_CFG_EXTRA:
      '# Require a login\norg.apache.zookeeper.server.auth.SASLAuthenticationProvider sessionRequireClientSASLAuth=true',
  });
  assert.deepEqual(config.logins.requiredLogins, ['sasl']);
  assert.match(warnings.join(), /^ZOO_CFG_EXTRA has words without '='/);
  for (const ZOO_CFG_EXTRA of ['sessionRequireClientSASLAuth true', 'sessionRequireClientSaslAuth = true']) {
    assert.throws(() => readImageConfiguration({ ZOO_CFG_EXTRA }), /ZOO_CFG_EXTRA is not a list of key=value/);
  }
});

test('settings that the server of Apache ZooKeeper does not read do not stop the start', () => {
  const { config } = readImageConfiguration({
    ZOO_CFG_EXTRA: 'client.secure=true zookeeper.sasl.client=false',
    JVMFLAGS: '-Dzookeeper.standaloneEnabled=false',
  });
  assert.ok(config.standalone);
});

test('an unknown variable for a port is not taken for that of a Kubernetes Service', () => {
  assert.match(readImageConfiguration({ ZOO_PORT: '2182' }).warnings.join(), /ZOO_PORT has no effect/);
  assert.throws(
    () => readImageConfiguration({ ZOO_SECURE_CLIENT_PORT: '2281' }),
    /ZOO_SECURE_CLIENT_PORT has no effect/,
  );
});

test("ALLOW_EMPTY_PASSWORD selects the defaults of Bitnami's image", () => {
  assert.equal(readImageConfiguration({ ALLOW_EMPTY_PASSWORD: 'yes' }).config.admin.enabled, false);
  assert.ok(readImageConfiguration({ ALLOW_EMPTY_PASSWORD: 'no', ALLOW_ANONYMOUS_LOGIN: 'yes' }));
});

test("what only later releases of Bitnami's image close gets a warning, until its remedy is applied", () => {
  const open = {
    ZOO_SERVERS: 'a:2888:3888,b:2888:3888,c:2888:3888',
    ZOO_ENABLE_AUTH: 'yes',
    ZOO_TLS_CLIENT_ENABLE: 'yes',
    ZOO_TLS_CLIENT_KEYSTORE_FILE: '/key.jks',
    ZOO_TLS_CLIENT_AUTH: 'none',
    ZOO_ENABLE_ADMIN_SERVER: 'yes',
  };
  assert.deepEqual(firstWords(readImageConfiguration(open).warnings), [
    'ZOO_ENABLE_AUTH',
    'ZOO_TLS_CLIENT_ENABLE',
    'ZOO_ENABLE_ADMIN_SERVER',
  ]);
  const remedies = {
    ZOO_CFG_sessionRequireClientSASLAuth: 'true',
    ZOO_PORT_NUMBER: '3181',
    ZOO_ADMIN_SERVER_ADDRESS: '127.0.0.1',
  };
  assert.deepEqual(readImageConfiguration({ ...open, ...remedies }).warnings, []);
});

test('ZOO_SERVER_USERS replaces the JAAS file of a flag', () => {
  const flag = { ZOO_ENABLE_AUTH: 'yes', JVMFLAGS: '-Djava.security.auth.login.config=/jaas.conf' };
  assert.equal(readImageConfiguration(flag).config.jaas?.file, '/jaas.conf');
  const { config, warnings } = readImageConfiguration({
    ...flag,
    ZOO_SERVER_USERS: 'ann',
    ZOO_SERVER_PASSWORDS: 'secret',
  });
  assert.equal(config.jaas && readJaas(config.jaas).get('Server')?.get('user_ann'), 'secret');
  assert.match(warnings.join(), /login\.config has no effect beside ZOO_SERVER_USERS/);
});
