import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { freePorts } from '../../../common/testing/free-ports.ts';
import { issue, StoreFiles, testCa } from '../../../security/testing/certificates.ts';
import { directoryWith, startSecuredServer } from '../../../server/net/testing/secured-server.ts';
import { formatError } from '../../command-line/format-error.ts';
import { zabctlInProcess } from './testing.ts';

const GUIDE = readFileSync(join(import.meta.dirname, '../../../../docs/guide/client-libraries.md'), 'utf8');

test("the guide's zoo.cfg for clients accepts a user's password with SASL and with digest, and no other", async (t) => {
  const ca = await testCa();
  const { keyStore, trustStore } = new StoreFiles(await issue(ca), [ca]);
  const directory = directoryWith(t, {
    'server.pem': readFileSync(keyStore),
    'client-ca.pem': readFileSync(trustStore),
    'jaas.conf': /Server \{.*/.exec(GUIDE)?.[0] ?? '',
  });
  const [port] = await freePorts(1);
  const [lines = ''] = /# Clients\..*?\n\n/s.exec(GUIDE) ?? [];
  const server = await startSecuredServer(
    t,
    lines.replaceAll('/etc/zookeeper', directory).replace('=2281', `=${port}`),
  );
  const list = (auth: string): Promise<string> =>
    zabctlInProcess(
      '-s',
      `127.0.0.1:${port}`,
      '--tls-ca',
      trustStore,
      '--tls-cert',
      keyStore,
      '-a',
      auth,
      'ls',
      '/',
    ).catch(formatError);
  for (const scheme of ['sasl', 'digest']) {
    assert.match(await list(`${scheme}:shop:secret`), /^zookeeper$/m);
    assert.match(await list(`${scheme}:shop:guess`), /sessionClosedRequireSaslAuth/);
  }
  await server.restart('sessionRequireClientSASLAuth=true');
  assert.match(await list('digest:shop:secret'), /digest works only for the super user/);
  assert.match(await list('digest:super:secret'), /^zookeeper$/m);
});
