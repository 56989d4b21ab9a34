import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod } from '../../../resources/kubernetes.ts';
import { CLIENT_TRAFFIC_LABEL, selectorLabels } from '../../../resources/names.ts';
import type { SourceService } from '../../../resources/take-over/source-objects.ts';
import type { Step } from '../../model/result.ts';
import { FakeCluster } from '../../testing/fake-cluster.ts';
import { sourceService } from '../../testing/sources.ts';

const OLD = sourceService('zk');

/** A cluster after a take-over, with the Service of the source. */
class TakenOver extends FakeCluster {
  service: SourceService = OLD;
  patches = 0;

  constructor() {
    super();
    this.run();
    const { status, metadata } = this.resource;
    const source = { startedAt: this.now, zxid: '0x1', reconfigEnabled: false, attachOnly: false, servers: [] };
    const takeOver = { ...source, id: metadata.uid ?? '', stage: 'Completed' as const, replicas: 3 };
    this.resource = { ...this.resource, status: { ...status, takeOver } };
    this.overrideObserved((observed) => ({ ...observed, redirectedServices: [this.service] }));
  }

  /** `kubectl apply` merges the selectors, and brings the other ports back. */
  applyOldManifest(ports = [...(OLD.spec.ports ?? []), { port: 2888, targetPort: 'follower' }]): void {
    this.service = { ...OLD, spec: { selector: { ...selectorLabels(this.resource), ...OLD.spec.selector }, ports } };
  }

  override perform(step: Step): void {
    if (step.do !== 'patchService') return super.perform(step);
    this.patches++;
    const spec = step.spec as SourceService['spec'];
    const merged = Object.entries({ ...this.service.spec.selector, ...spec.selector });
    this.service = { ...OLD, spec: { ...spec, selector: Object.fromEntries(merged.filter(([, value]) => value)) } };
  }
}

test('a Service that the old manifest has taken back is repaired, and restarts wait until it stays so', () => {
  const cluster = new TakenOver();
  cluster.applyOldManifest();
  cluster.edit({ image: 'good:2' });
  cluster.run(25);
  assert.deepEqual(cluster.service.spec, {
    selector: { ...selectorLabels(cluster.resource), [CLIENT_TRAFFIC_LABEL]: 'true' },
    ports: [{ port: 2181, targetPort: 2181 }],
  });
  assert.deepEqual([cluster.condition('Ready').reason, cluster.restarted], ['ClientServiceRepaired', []]);
  cluster.run();
  assert.deepEqual([cluster.status.phase, cluster.restarted.length, cluster.patches], ['Ready', 3, 1]);
});

test('against a tool that undoes each repair, there is one every 30 seconds, and no member restarts', () => {
  const cluster = new TakenOver();
  cluster.edit({ image: 'good:2' });
  for (let second = 0; second < 90; second++) {
    cluster.applyOldManifest();
    cluster.run(1);
  }
  assert.deepEqual([cluster.status.phase, cluster.restarted, cluster.patches], ['Degraded', [], 3]);
  assert.match(cluster.status.message ?? '', /^Service zk no longer selects .* kubectl set selector service zk app/);
});

test('a Service without a client port is reported, and stays as it is', () => {
  const cluster = new TakenOver();
  cluster.applyOldManifest([{ port: 80, targetPort: 'http' }]);
  cluster.run(3);
  assert.deepEqual([cluster.condition('Ready').reason, cluster.patches], ['ClientServiceDiverted', 0]);
  assert.match(cluster.status.message ?? '', /remove spec.bootstrap$/);
});

test('the advice does not take the certificates of the source away from its clients', () => {
  const cluster = new TakenOver();
  const clientTls = { keyStore: 'old/tls.crt', trustStore: 'old/ca.crt' };
  const sourceSecrets = { files: new Set(Object.values(clientTls)), hasClientLogins: false };
  cluster.overrideObserved((observed) => ({ ...observed, redirectedServices: [cluster.service], sourceSecrets }));
  cluster.edit({ bootstrap: { takeOver: { goal: 'Complete', statefulSet: 'zk', clientTls } } });
  cluster.applyOldManifest([{ port: 80, targetPort: 'http' }]);
  cluster.run(3);
  assert.match(cluster.status.message ?? '', /give it another name$/);
});

test('a Service whose members take no clients at present is not diverted', () => {
  const cluster = new TakenOver();
  cluster.applyOldManifest();
  cluster.run();
  const closed = (pod: Pod): Pod => ({
    ...pod,
    metadata: { ...pod.metadata, labels: { ...pod.metadata.labels, [CLIENT_TRAFFIC_LABEL]: 'false' } },
  });
  for (const [name, pod] of cluster.pods) cluster.pods.set(name, { ...pod, ...closed(pod) });
  cluster.run(2);
  assert.deepEqual([cluster.status.phase, cluster.patches], ['Ready', 1]);
});
