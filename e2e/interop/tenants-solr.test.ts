import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createTenant, newTenantPassword, tenantPasswordHash } from '../../src/client/tenants.ts';
import { ZooKeeper } from '../../src/client/zookeeper.ts';
import { digestIdentity } from '../../src/common/digest-hashes.ts';
import { Ensemble } from '../support/ensemble.ts';
import { interopPaths } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import { Deployment } from './full/applications/deployment.ts';
import { solr, solrApplication } from './full/applications/solr/suite.ts';

const ROOT = '/tenants/search';

test('SolrCloud works as a tenant, with only a chroot and a JAAS file', async (t) => {
  const scratch = await mkdtemp(join(tmpdir(), 'tenants-solr-'));
  const folders = { cache: join(interopPaths.fullSuites, solr.name), scratch };
  await mkdir(folders.cache, { recursive: true });
  await solr.install?.(folders);

  const [secret, jaas, password] = [join(scratch, 'secret'), join(scratch, 'jaas.conf'), newTenantPassword()];
  const module = 'org.apache.zookeeper.server.auth.DigestLoginModule';
  await writeFile(secret, 'the secret of the ensemble');
  await writeFile(jaas, `Client { ${module} required username="search" password="${password}"; };`);
  const settings = {
    'sessionPassword.secretFile': secret,
    'DigestAuthenticationProvider.superDigest': digestIdentity('super:secret', 'SHA-1'),
  };
  const ensemble = await Ensemble.start({ kind: 'zabkeeper', settings });
  const zk = new ZooKeeper(ensemble.connectString);
  zk.addAuth('digest', 'super:secret');
  const login = [`-Djava.security.auth.login.config=${jaas}`, '-Dzookeeper.fips-mode=false'];
  const application = { ...solrApplication, jvmFlags: [...solrApplication.jvmFlags, ...login] };
  const deployment = new Deployment(application, folders, `${ensemble.connectString}${ROOT}`);
  t.after(async () => {
    await Promise.all([deployment.stop(), zk.close()]);
    await ensemble.stop();
    await rm(scratch, { recursive: true });
  });

  const passwordHashes = [tenantPasswordHash('search', password)];
  await createTenant(zk, 'search', { root: ROOT, passwordHashes, limits: {} }, false);
  for (let id = 1; id <= application.nodeCount; id++) {
    await deployment.startNode(id);
    const isLive = async () => (await zk.exists(`${ROOT}${application.liveNodesPath}`))?.numChildren === id;
    await waitFor(`node ${id} is live`, isLive, { timeoutMs: 300_000, intervalMs: 500 });
  }
  await deployment.runClient('create', 'books');
  await deployment.runClient('write', 'books', 0, 100);
  await deployment.runClient('verify', 'books', 0, 100);
  assert.deepEqual((await zk.children(`${ROOT}/collections`)).children, ['books']);
});
