import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectorLabels } from '../../../resources/names.ts';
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
    selector: selectorLabels(cluster.resource),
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
});
