import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { KubeObject } from '../../../api/objects.ts';
import { ApiError } from '../../kube/client/errors.ts';
import type { KubeClient, Scope } from '../../kube/client/kube-client.ts';
import type { PersistentVolumeClaim, Pod } from '../../resources/kubernetes.ts';
import { isInScope } from '../testing/selectors.ts';
import { observeUnusableClaims } from './volume-affinity.ts';

type Reader = Pick<KubeClient, 'get' | 'list'>;

const claim: PersistentVolumeClaim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data-test-1' },
  spec: { volumeName: 'pv-1' },
};

function pod(isScheduled: boolean): Pod {
  const status = isScheduled ? 'True' : 'False';
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'test-1' },
    status: { conditions: [{ type: 'PodScheduled', status }] },
  };
}

/** A client for these nodes, all in zone b, and for one volume with this affinity. */
function clientOf(nodes: readonly string[], nodeSelectorTerms: readonly object[]): KubeClient {
  return {
    get: async () => ({ spec: { nodeAffinity: { required: { nodeSelectorTerms } } } }),
    list: async (_: unknown, scope: Scope) => {
      assert.ok(scope.labelSelector ?? scope.fieldSelector, 'not all nodes are listed');
      const objects = nodes.map((name) => {
        const driver = name === 'booting' ? {} : { [DRIVER_LABEL]: name };
        const labels = { 'kubernetes.io/hostname': name, 'topology.kubernetes.io/zone': 'b', ...driver };
        return { apiVersion: 'v1', kind: 'Node', metadata: { name, labels } };
      });
      return { items: objects.filter((node) => isInScope(node, scope)) };
    },
  } as unknown as KubeClient;
}

const DRIVER_LABEL = 'topology.topolvm.io/node';
const expression = (label: string, value: string) => ({ key: label, operator: 'In', values: [value] });
const onNode = (name: string) => expression('kubernetes.io/hostname', name);
const inZone = (zone: string) => expression('topology.kubernetes.io/zone', zone);
const term = (...matchExpressions: readonly object[]): object => ({ matchExpressions });
const unsupported = term({ key: 'kubernetes.io/hostname', operator: 'Gt', values: ['1'] });

interface Case {
  readonly nodes: readonly string[];
  readonly terms: readonly object[];
  readonly isScheduled?: true;
  readonly expected: 'usable' | 'on a lost node' | 'unreachable';
}

const cases: Readonly<Record<string, Case>> = {
  'whose node does not exist': { nodes: ['other'], terms: [term(onNode('worker'))], expected: 'on a lost node' },
  'of a local CSI driver whose node does not exist': {
    nodes: ['other'],
    terms: [term(expression(DRIVER_LABEL, 'worker'))],
    expected: 'on a lost node',
  },
  'of a local CSI driver that has not labelled its node yet': {
    nodes: ['other', 'booting'],
    terms: [term(expression(DRIVER_LABEL, 'booting'))],
    expected: 'unreachable',
  },
  'whose node exists': { nodes: ['worker'], terms: [term(onNode('worker'))], expected: 'usable' },
  'that another node can use too': {
    nodes: ['other'],
    terms: [term(onNode('worker')), term(onNode('other'))],
    expected: 'usable',
  },
  'in a zone without nodes': { nodes: ['other'], terms: [term(inZone('a'))], expected: 'unreachable' },
  'in a zone with a node': { nodes: ['other'], terms: [term(inZone('b'))], expected: 'usable' },
  'of a node that does not exist, or in a zone without nodes': {
    nodes: ['other'],
    terms: [term(onNode('worker')), term(inZone('a'))],
    expected: 'unreachable',
  },
  'of a node that exists in another zone': {
    nodes: ['worker'],
    terms: [term(onNode('worker'), inZone('a'))],
    expected: 'unreachable',
  },
  'with an operator that is not supported here': { nodes: ['other'], terms: [unsupported], expected: 'usable' },
  'without node affinity': { nodes: ['other'], terms: [], expected: 'usable' },
  'of a scheduled pod': { nodes: ['other'], terms: [term(onNode('worker'))], isScheduled: true, expected: 'usable' },
};

for (const [what, { nodes, terms, isScheduled = false, expected }] of Object.entries(cases)) {
  test(`a volume ${what} is ${expected}`, async () => {
    const client = clientOf(nodes, terms);
    const { claimsOnLostNodes, unreachableClaims } = await observeUnusableClaims([claim], [pod(isScheduled)], {
      client,
    });
    assert.deepEqual([...claimsOnLostNodes], expected === 'on a lost node' ? ['data-test-1'] : []);
    assert.deepEqual([...unreachableClaims], expected === 'unreachable' ? ['data-test-1'] : []);
  });
}

test('nothing is requested for scheduled pods', async () => {
  const client: Reader = {
    get: async <T extends KubeObject>(): Promise<T | undefined> => assert.fail('a volume is requested'),
    list: async () => assert.fail('nodes are listed'),
  };
  const { claimsOnLostNodes, unreachableClaims } = await observeUnusableClaims([claim], [pod(true)], { client });
  assert.deepEqual([claimsOnLostNodes.size, unreachableClaims.size], [0, 0]);
});

test('without permission to read volumes, every volume counts as usable', async () => {
  const forbidden = new ApiError('GET /api/v1/persistentvolumes/pv-1', 403, { reason: 'Forbidden' });
  const client: Reader = {
    get: async () => await Promise.reject(forbidden),
    list: async () => assert.fail('nodes are listed'),
  };
  const { claimsOnLostNodes, unreachableClaims } = await observeUnusableClaims([claim], [pod(false)], { client });
  assert.deepEqual([claimsOnLostNodes.size, unreachableClaims.size], [0, 0]);
});

test('a pod with a scheduling gate competes for no node', async () => {
  const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'SchedulingGated' }];
  const gated = { ...pod(false), status: { conditions } };
  const { nodesOfVolumes } = await observeUnusableClaims([claim], [gated], { client: clientOf(['other'], []) });
  assert.equal(nodesOfVolumes?.size, 0);
});

for (const [data, terms] of Object.entries({ 'in a zone': [term(inZone('b'))], anywhere: [], 'not bound': undefined }))
  test(`a local volume for the log ties a pod to its node, while that for the data is ${data}`, async () => {
    const log = { ...claim, metadata: { name: 'txnlog-test-1' }, spec: { volumeName: 'pv-2' } };
    const claims = [terms === undefined ? { ...claim, spec: {} } : claim, log];
    for (const nodes of [['worker'], ['worker', 'other']])
      for (const ordered of [claims, claims.toReversed()]) {
        const [ofData, ofLog] = [clientOf(nodes, terms ?? []), clientOf(nodes, [term(onNode('worker'))])];
        const get: Reader['get'] = (type, namespace, name) =>
          (name === 'pv-1' ? ofData : ofLog).get(type, namespace, name);
        const { nodesOfVolumes } = await observeUnusableClaims(ordered, [pod(false)], {
          client: { ...(ofLog as Reader), get },
        });
        assert.deepEqual(nodesOfVolumes?.get('test-1'), [{ name: 'worker', zone: 'b', holdsVolume: true }]);
      }
  });
