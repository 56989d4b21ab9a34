import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { createBackup, createBackupVolume, waitForBackup } from './support/backups.ts';
import { ClientPod } from './support/client-pod.ts';
import { ClusterUnderTest } from './support/cluster.ts';
import { apply, kubectl } from './support/kubectl.ts';
import { connectionDetails, enforceNetworkPolicies, nodeAddress, selfSignedAuthority } from './support/network.ts';

// An ensemble without any plaintext or anonymous listener, in a cluster that enforces NetworkPolicies.

const cluster = new ClusterUnderTest('e2e-listeners');
const { namespace } = cluster;
const trusted = selfSignedAuthority();
let client: ClientPod;

async function createSecret(name: string, stringData: object): Promise<void> {
  await apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace }, stringData });
}

async function waitForOpenPorts(expected: string): Promise<void> {
  const ports = ['2180', '2181', '2182', '2281', '2282', '2888', '3888', '7000', '8080'];
  const scan = async (): Promise<string> => (await client.run('open_ports', 'zoo-0.zoo-peers', ...ports)).trim();
  await waitFor(`only ${expected} are open`, async () => (await scan()) === expected, {
    timeoutMs: 60_000,
    intervalMs: 1000,
    explain: scan,
  });
}

before(async () => {
  await enforceNetworkPolicies('on');
  await cluster.create({
    replicas: 1,
    clientAuthentication: { usersSecret: { name: 'users' }, caSecret: { name: 'clients' } },
    listeners: [
      {
        name: 'mtls',
        port: 2281,
        tls: 'Required',
        authentication: ['x509'],
        type: 'NodePort',
        advertisedHost: await nodeAddress(),
      },
      {
        name: 'password',
        port: 2282,
        tls: 'Required',
        authentication: ['sasl', 'digest'],
        allowFrom: [{ podSelector: { matchLabels: { app: 'shop' } } }],
      },
    ],
  });
  client = await ClientPod.start(namespace);
});
after(async () => {
  await enforceNetworkPolicies('off');
  await cluster.remove();
});

test('a missing Secret is a condition, and the ensemble is formed once it exists', async () => {
  await cluster.waitForCondition('Accepted', { reason: 'ClientSecretUnusable', message: /Secret users .* missing/ });
  await createSecret('users', { shop: 'secret' });
  await createSecret('clients', { 'ca.crt': trusted.certfile });
  await cluster.waitUntilReady();
});

test('a pod reaches only the ports that are meant for it', async () => {
  await waitForOpenPorts('2281');
  await kubectl(['-n', namespace, 'label', 'pod', client.name, 'app=shop', 'app.kubernetes.io/name=prometheus']);
  await waitForOpenPorts('2281 2282 7000');
});

test('with the published details, each listener admits exactly the clients with its credentials', async () => {
  const { 'ca.crt': ca, ...details } = await connectionDetails(cluster);
  const mtls = { hosts: details['mtls.connect'], ca };
  const password = { hosts: details['password.connect'], ca };
  const sasl = { mechanism: 'DIGEST-MD5', username: 'shop' };
  const admitted = {
    certificate: { ...mtls, ...trusted },
    'certificate, by the node port': { hosts: details['mtls.external-connect'], ca, ...trusted },
    SASL: { ...password, sasl_options: { ...sasl, password: 'secret' } },
    digest: { ...password, digest: 'shop:secret' },
  };
  const rejected = {
    'certificate of another CA': { ...mtls, ...selfSignedAuthority() },
    'password instead of a certificate': { ...mtls, digest: 'shop:secret' },
    'certificate instead of a password': { ...password, ...trusted },
    'wrong SASL password': { ...password, sasl_options: { ...sasl, password: 'guess' } },
    'wrong digest password': { ...password, digest: 'shop:guess' },
    anonymous: password,
    plaintext: { hosts: password.hosts, digest: 'shop:secret' },
  };
  const output = await client.run('log_in', JSON.stringify({ ...admitted, ...rejected }));
  assert.equal(output.trim(), JSON.stringify(Object.keys(admitted)));
});

test('scaling, a backup and zabctl in a pod work nevertheless', async () => {
  await createBackupVolume(namespace, 'backups', '64Mi');
  await createBackup(namespace, 'first', {
    clusterRef: { name: cluster.name },
    destination: { volume: { claimName: 'backups' } },
  });
  await kubectl(['-n', namespace, 'scale', 'cc', cluster.name, '--replicas=3']);
  await cluster.waitUntilReady();
  await waitForBackup(namespace, 'first');
  const configuration = await kubectl(['-n', namespace, 'exec', 'zoo-0', '--', 'zabctl', 'get', '/zookeeper/config']);
  assert.equal(configuration.match(/^server\.\d=.*:participant$/gm)?.length, 3, configuration);
});

test('a port that exchanges allowFrom for a login stays closed until the members require the login', async () => {
  const setListener = async (fields: object, usersSecret: string): Promise<void> => {
    const spec = {
      clientAuthentication: { usersSecret: { name: usersSecret } },
      listeners: [{ name: 'client', port: 2181, ...fields }],
    };
    await kubectl(['-n', namespace, 'patch', 'cc', cluster.name, '--type=merge', '-p', JSON.stringify({ spec })]);
  };
  await setListener({ allowFrom: [{ podSelector: { matchLabels: { app: 'bank' } } }] }, 'users');
  await cluster.waitUntilReady();
  await waitForOpenPorts('7000');
  await setListener({ authentication: ['sasl'] }, 'later');
  await cluster.waitForCondition('Accepted', { reason: 'ClientSecretUnusable' });
  const path = 'jsonpath={.spec.ingress[?(@.ports[0].port==2181)].from[*].podSelector.matchLabels.app}';
  assert.equal(await kubectl(['-n', namespace, 'get', 'networkpolicy', 'zoo-members', '-o', path]), 'bank');
  await createSecret('later', { shop: 'secret' });
  await cluster.waitUntilReady();
  await waitForOpenPorts('2181 7000');
});
