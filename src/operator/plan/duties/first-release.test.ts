import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { ConfigMap } from '../../resources/kubernetes.ts';
import { passwordModeOf } from '../../resources/session-passwords.ts';
import type { Observed } from '../model/observed.ts';
import { readyCluster, type FakeCluster } from '../testing/fake-cluster.ts';

const OLD_IMAGE = 'zabkeeper:first';

function pinImages(observed: Observed): Observed {
  const pinned = JSON.stringify(observed.pods).replaceAll(/"image":"[^"]+/g, '$&@sha256:1234');
  return { ...observed, pods: JSON.parse(pinned) as typeof observed.pods };
}

/** A cluster as version 0.1 left it, just after the upgrade of the operator and its CRDs. */
function upgradedCluster(image?: string, admit = (observed: Observed) => observed): FakeCluster {
  const cluster = readyCluster({ image: OLD_IMAGE, tls: { enabled: false } });
  const { statefulSet: set, kubernetes, objects, pods } = cluster;
  assert.ok(set !== undefined && kubernetes.secret !== undefined);
  const { template } = set.spec;
  const volumes = template.spec.volumes.filter(({ name }) => name === 'config');
  kubernetes.applyStatefulSet({
    ...set,
    spec: { ...set.spec, template: { ...template, spec: { ...template.spec, volumes } } },
  });
  for (const [name, pod] of pods) pods.set(name, { ...pod, spec: { ...pod.spec, volumes } });
  const { sessionSecret: _, ...stringData } = kubernetes.secret.stringData ?? {};
  const secret = { ...kubernetes.secret, stringData };
  objects.set('Secret/test-operator', secret);
  cluster.overrideObserved((observed) => {
    const reports = [...observed.reports].map(([name, report]) => {
      const isOld = pods.get(name)?.containers.containers[0]?.image === OLD_IMAGE;
      return [name, isOld ? { ...report, dataSize: undefined } : report] as const;
    });
    return admit({ ...observed, reports: new Map(reports) });
  });
  cluster.edit({ image, tls: { ...cluster.resource.spec.tls, enabled: true } });
  return cluster;
}

/** Which session passwords the running members issue and accept, by their zoo.cfg. */
function passwordsOf({ pods, objects }: FakeCluster): { issued: string; accepted: string[] }[] {
  return [...pods.values()].map((pod) => {
    if (passwordModeOf(pod) === 'withoutSecret') return { issued: 'apache', accepted: ['apache'] };
    const { data } = objects.get(`ConfigMap/${pod.spec?.volumes?.[0]?.configMap?.name}`) as ConfigMap;
    const mode = /^sessionPassword\.apache=(.*)$/m.exec(data['zoo.cfg'] ?? '')?.[1] ?? 'reject';
    return {
      issued: mode === 'issue' ? 'apache' : 'secret',
      accepted: mode === 'reject' ? ['secret'] : ['secret', 'apache'],
    };
  });
}

describe('a cluster of version 0.1', () => {
  for (const writesMax of [Infinity, 12]) {
    test(`gets TLS and a session secret, and no member rejects the password of a live session (${writesMax} writes at a time)`, () => {
      const cluster = upgradedCluster();
      const secret = cluster.kubernetes.secret;
      const lastIssued = new Map<string, number>();
      for (let second = 0; second < 200; second++) {
        cluster.reconcile(second % 2 === 0 ? writesMax : Infinity);
        cluster.tick();
        const members = passwordsOf(cluster);
        for (const { issued } of members) lastIssued.set(issued, second);
        const inUse = [...lastIssued].flatMap(([kind, at]) => (second - at < 40 ? [kind] : []));
        const isAccepted = members.every(({ accepted }) => inUse.every((kind) => accepted.includes(kind)));
        assert.ok(isAccepted, `after ${second} s: ${JSON.stringify(members)}`);
        const isDone = members.every(({ accepted }) => !accepted.includes('apache'));
        assert.ok(isDone || cluster.status.phase !== 'Ready' || second === 0, `Ready after ${second} s`);
      }
      assert.deepEqual([cluster.status.phase, cluster.status.tls?.mode], ['Ready', 'Required']);
      assert.equal(cluster.kubernetes.secret, secret, 'the immutable Secret stays');
      assert.match(JSON.stringify(cluster.pods.get('test-0')?.spec), /"secretName":"test-operator-sessions"/);
      assert.ok(cluster.objects.has('Secret/test-operator-sessions'));
      // One member may restart before the first certificates exist.
      assert.ok(cluster.restarted.length <= 4 * 3 + 1, cluster.restarted.join());
    });
  }

  test('is left alone while spec.image names its old image', () => {
    const cluster = upgradedCluster(OLD_IMAGE);
    assert.deepEqual(cluster.plan().steps, []);
    cluster.run();
    assert.equal(cluster.condition('Accepted').reason, 'ImageUnsupported');
    cluster.edit({ image: 'zabkeeper:new' });
    cluster.run(200);
    assert.equal(cluster.status.phase, 'Ready');
  });

  test('refuses the rollback to its old image before a member is touched', () => {
    const cluster = upgradedCluster();
    cluster.run(200);
    cluster.edit({ image: OLD_IMAGE });
    assert.deepEqual(cluster.plan().steps, []);
    cluster.run();
    assert.deepEqual([cluster.status.phase, cluster.condition('Available').status], ['Blocked', 'True']);
    assert.match(cluster.status.message ?? '', /^spec\.image is zabkeeper:first, .* Remove spec\.image/);
  });

  test('is recognized before and after its upgrade where a webhook pins the images of pods to digests', () => {
    const cluster = upgradedCluster(OLD_IMAGE, pinImages);
    assert.deepEqual(cluster.plan().steps, []);
    cluster.edit({ image: undefined });
    cluster.run(200);
    assert.deepEqual([cluster.status.phase, cluster.status.unsupportedImage], ['Ready', OLD_IMAGE]);
  });

  test('accepts the old tag again once a newer server has run under it', () => {
    const cluster = upgradedCluster(OLD_IMAGE);
    cluster.run(2);
    cluster.overrideObserved();
    cluster.run(200);
    assert.deepEqual([cluster.status.phase, cluster.status.unsupportedImage], ['Ready', undefined]);
  });
});

test('a downgrade to a server without tenants stops at the first member while the ensemble has tenants', () => {
  const cluster = readyCluster();
  for (const name of ['test-0', 'test-1']) cluster.reportChanges.set(name, { hasTenants: true, enforcesTenants: true });
  cluster.edit({ image: 'zabkeeper:0.3' });
  cluster.run(15);
  assert.deepEqual([cluster.condition('Accepted').reason, cluster.restarted], ['ImageUnsupported', ['test-2']]);
  cluster.edit({ image: undefined });
  cluster.run(10);
  assert.equal(cluster.status.phase, 'Ready');
});

test('that downgrade also stops where a webhook pins the images of pods to digests', () => {
  const cluster = readyCluster();
  for (const name of ['test-0', 'test-1']) cluster.reportChanges.set(name, { hasTenants: true, enforcesTenants: true });
  cluster.overrideObserved(pinImages);
  cluster.edit({ image: 'zabkeeper:0.3' });
  cluster.run(15);
  assert.deepEqual([cluster.condition('Accepted').reason, cluster.restarted], ['ImageUnsupported', ['test-2']]);
});
