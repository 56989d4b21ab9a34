import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { Kdc } from '../support/kdc.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { recreateNamespace } from './support/namespaces.ts';
import {
  countApacheServers,
  installApacheEnsemble,
  SOURCE_PODS,
  sourceHosts,
} from './support/take-over/apache-ensemble.ts';
import { enableReconfiguration, setSourcePassword } from './support/take-over/elsewhere.ts';
import { JVM_FLAGS, startJavaClients, startKdcPod } from './support/take-over/kerberos.ts';
import { followUntil } from './support/take-over/progress.ts';
import { GOAL_TIMEOUT_MS, withoutLoss } from './support/take-over/workload.ts';

// Sources whose servers log in to each other with Kerberos, each as its own host. The one in place requires Kerberos of its clients too.

const REALM = 'EXAMPLE.TEST';
const ELSEWHERE = 'e2e-kerberos-source';
const KDC = `kdc.${ELSEWHERE}.svc.cluster.local:88`;
const FOR_CLIENTS = `zookeeper/all@${REALM}`;
const inPlace = new ClusterUnderTest('e2e-kerberos-in-place');
const beside = new ClusterUnderTest('e2e-kerberos-beside');
const NAMESPACES = [inPlace.namespace, beside.namespace, ELSEWHERE];
const quorumKerberos = { keytab: 'quorum/keytab', realm: REALM, kdcs: [KDC], servicePrincipal: 'zk/_HOST' };

execFileSync(resolve(import.meta.dirname, '../interop/install.sh'));
const kdc = await Kdc.start(REALM);
const krb5Conf = readFileSync(kdc.krb5Conf, 'utf8').replace(/(?<=^kdc = ).*/m, KDC);

/** Adds keys for these hosts to a keytab, and returns it in base64. */
function addKeys(keytab: string, hosts: readonly string[]): string {
  for (const host of hosts) kdc.newKey(`zk/${host}`, keytab);
  return readFileSync(join(kdc.directory, keytab), 'base64');
}

kdc.newKey(FOR_CLIENTS, 'in-place');
const KEYTABS = {
  oldPods: addKeys('in-place', sourceHosts(inPlace.namespace)),
  oldPodsAndMembers: addKeys('in-place', memberHosts(inPlace)),
  elsewhere: addKeys('beside', [...sourceHosts(ELSEWHERE), ...memberHosts(beside)]),
};

async function writeSecret(namespace: string, name: string, keytab: string, stringData = {}): Promise<void> {
  await apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace }, data: { keytab }, stringData });
}

function section(name: string, principal: string): string {
  return `${name} { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true keyTab="/secret/keytab" storeKey=true principal="${principal}"; };\n`;
}

async function installSource(namespace: string, keytab: string, requiresLogins: boolean): Promise<void> {
  const own = `zk/\${pod}.zookeeper-headless.${namespace}.svc.cluster.local@${REALM}`;
  const forClients = requiresLogins ? section('Server', FOR_CLIENTS) + section('Client', FOR_CLIENTS) : '';
  const jaas = section('Accepting', own) + section('Connecting', own) + forClients;
  await writeSecret(namespace, 'source', keytab, { 'jaas.conf': jaas, 'krb5.conf': krb5Conf });
  const peerKeys = [
    ...['enableSasl', 'learnerRequireSasl', 'serverRequireSasl'].map((key) => `${key}=true`),
    'server.saslLoginContext=Accepting',
    'learner.saslLoginContext=Connecting',
    'kerberos.servicePrincipal=zk/_HOST',
  ].map((key) => `quorum.auth.${key}`);
  const clientKeys = [
    'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
    'sessionRequireClientSASLAuth=true',
  ];
  const keys = [...peerKeys, ...(requiresLogins ? clientKeys : [])];
  await installApacheEnsemble(namespace, { ZOO_CFG_EXTRA: keys.join(' '), JAVA_TOOL_OPTIONS: JVM_FLAGS }, 'source');
}

function memberHosts({ namespace }: ClusterUnderTest): string[] {
  return [10, 11, 12].map((ordinal) => `zoo-${ordinal}.zoo-peers.${namespace}.svc.cluster.local`);
}

async function reach(cluster: ClusterUnderTest, goal: string, reason: string): Promise<void> {
  const patch = JSON.stringify({ spec: { bootstrap: { takeOver: { goal } } } });
  await kubectl(['-n', cluster.namespace, 'patch', 'cc', cluster.name, '--type=merge', '-p', patch]);
  await followUntil(cluster, reason);
}

async function assertCompleted(cluster: ClusterUnderTest): Promise<void> {
  const stage = await kubectl(['-n', cluster.namespace, 'get', 'cc', 'zoo', '-o', 'jsonpath={.status.takeOver.stage}']);
  assert.deepEqual([stage, (await cluster.status()).membership?.voters], ['Completed', [11, 12, 13]]);
  assert.doesNotMatch(JSON.stringify(await cluster.pod('zoo-10')), /zabkeeper-source/);
}

describe('trial, way back and completion lose no write and no session', () => {
  before(async () => {
    await Promise.all(NAMESPACES.map((name) => recreateNamespace(name)));
    await startKdcPod(kdc, ELSEWHERE);
  });
  after(() => Promise.all([kubectl(['delete', 'namespace', ...NAMESPACES, '--wait=false']), kdc.stop()]));

  it('in place', async () => {
    const { namespace } = inPlace;
    const [client] = await Promise.all([
      startJavaClients(namespace, FOR_CLIENTS, kdc.directory),
      installSource(namespace, KEYTABS.oldPods, true),
    ]);
    await kubectl(['label', 'namespace', namespace, 'zabkeeper.dev/take-over=zookeeper']);
    await kubectl(['-n', namespace, 'annotate', 'statefulset', 'zookeeper', 'zabkeeper.dev/take-over-by=zoo']);
    await writeSecret(namespace, 'quorum', KEYTABS.oldPods);
    await apply(
      inPlace.manifest({
        serverIdOffset: 10,
        bootstrap: { takeOver: { statefulSet: 'zookeeper', quorumKerberos, goal: 'Complete' } },
        listeners: [{ name: 'client', port: 2181, authentication: ['sasl'] }],
        clientAuthentication: { kerberos: { secret: { name: 'source' } } },
      }),
    );
    const refusal = { reason: 'ManifestUnlikeSource', message: /no key for zk\/zoo-10\./ };
    await inPlace.waitForCondition('Ready', refusal, GOAL_TIMEOUT_MS);

    // As the guide advises for Java: the Service may send an attempt to a pod that has just ended.
    await withoutLoss(client, 'zookeeper:2181,zookeeper:2181,zookeeper:2181', async () => {
      await reach(inPlace, 'Trial', 'OnTrial');
      assert.equal(await countApacheServers(namespace), 0);
      await reach(inPlace, 'Revert', 'TakeOverReverted');
      assert.equal(await countApacheServers(namespace), SOURCE_PODS.length);
      await writeSecret(namespace, 'quorum', KEYTABS.oldPodsAndMembers);
      await reach(inPlace, 'Complete', 'True');
    });
    await assertCompleted(inPlace);
  });

  it('beside servers elsewhere', async () => {
    const { namespace } = beside;
    const [client] = await Promise.all([
      ClientPod.start(namespace),
      installSource(ELSEWHERE, KEYTABS.elsewhere, false),
    ]);
    await writeSecret(namespace, 'quorum', KEYTABS.elsewhere);
    await setSourcePassword(beside, 'correct');
    const servers = sourceHosts(ELSEWHERE).map((host) => `${host}:2181`);
    await apply(
      beside.manifest({
        serverIdOffset: 10,
        bootstrap: { takeOver: { servers, credentialsSecret: 'reconfig', quorumKerberos } },
        networkPolicy: { members: [{ namespaceSelector: {} }] },
      }),
    );
    await enableReconfiguration(beside, SOURCE_PODS, (pod, input) =>
      kubectl(['-n', ELSEWHERE, 'exec', '-i', pod, '--', 'sh', '-c', 'cat >/bitnami/zookeeper/extra.cfg; kill 1'], {
        input,
      }),
    );
    await followUntil(beside, 'OnTrial');
    await withoutLoss(client, servers.join(), async () => {
      await reach(beside, 'Revert', 'TakeOverReverted');
      await reach(beside, 'Trial', 'OnTrial');
    });
    await withoutLoss(client, beside.address, async () => {
      await reach(beside, 'Complete', 'OldServersRunning');
      await kubectl(['-n', ELSEWHERE, 'scale', 'statefulset/zookeeper', '--replicas=0']);
      await followUntil(beside, 'True');
    });
    await assertCompleted(beside);
  });
});
