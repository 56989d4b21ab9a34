import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { freePorts } from '../../src/common/testing/free-ports.ts';
import { issue, StoreFiles, testCa } from '../../src/security/testing/certificates.ts';
import { Ensemble } from '../support/ensemble.ts';
import { runProgram } from '../support/run-program.ts';
import { interopPaths, javaCommand, testJvmFlags } from '../support/server-programs.ts';
import { createProtectedZnodes, zkCli } from './support/secure-clients.ts';

const ca = await testCa();
const serverStores = new StoreFiles(await issue(ca), [ca]);
const clientStores = new StoreFiles(await issue(ca, { commonName: 'shop' }), [ca]);
const libraries = join(clientStores.directory, 'libraries');
const classPath = `${libraries}/*`;
const users = join(serverStores.directory, 'users');
const [securePort = 0] = await freePorts(1);

/** The znode `/SCHEME` can only be read by this identity of the scheme. */
const READERS = { x509: 'CN=shop', sasl: 'shop' };

describe('the Java client of Apache ZooKeeper 3.10', () => {
  let ensemble: Ensemble;
  before(async () => {
    const project = join(interopPaths.sources, 'java', 'client-3.10');
    const args = ['-q', '-B', '-f', project, 'dependency:copy-dependencies', `-DoutputDirectory=${libraries}`];
    const installed = await runProgram({ program: 'mvn', args, timeoutMs: 300_000 });
    assert.equal(installed.exitCode, 0, installed.output);

    mkdirSync(users);
    writeFileSync(join(users, 'shop'), 'secret');
    const settings = { ...serverStores.settings('ssl'), secureClientPort: securePort, 'sasl.usersDirectory': users };
    ensemble = await Ensemble.start({ kind: 'zabkeeper', size: 1, settings });
    await createProtectedZnodes(ensemble.member(1).clientPort, READERS);
  });
  after(() => ensemble.stop());

  it('carries out the scenario of all client libraries', async () => {
    const source = join(interopPaths.sources, 'java', 'Scenario.java');
    const { output } = await runProgram(javaCommand(source, [ensemble.connectString], testJvmFlags, classPath));
    assert.match(output, /^scenario: passed$/m);
  });

  it('logs in with a certificate and with SASL, with the flags of the guide', async () => {
    const program = zkCli(
      {
        SERVER: `127.0.0.1:${securePort}`,
        ZNODE: '/x509',
        TLS_CA: clientStores.trustStore,
        TLS_KEY_STORE: clientStores.keyStore,
        SASL_USER: 'shop',
        SASL_PASSWORD_FILE: passwordFile(),
      },
      'Netty',
      classPath,
    );
    const { output } = await runProgram({ ...program, input: `version\nget /sasl\n${program.input}` });
    for (const expected of [/CLI version: 3\.10\./, /only for x509/, /only for sasl/]) assert.match(output, expected);
  });
});

function passwordFile(): string {
  const file = join(clientStores.directory, 'password');
  writeFileSync(file, 'secret');
  return file;
}
