import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { detectClusterDomain } from './cluster-domain.ts';

test('the cluster domain is that of the entries which the kubelet adds to the search list', (t) => {
  const directory = mkdtempDisposableSync(join(tmpdir(), 'resolv-'));
  t.after(() => directory.remove());
  const file = join(directory.path, 'resolv.conf');
  assert.equal(detectClusterDomain(file), undefined);
  const domains = {
    'search shop.svc.corp.example svc.corp.example corp.example ec2.internal': 'corp.example',
    'search svc.svc.cluster.local svc.cluster.local. cluster.local': 'cluster.local',
    'search shop.svc.cluster.local svc.cluster.local cluster.local a.svc.corp.example svc.corp.example':
      'cluster.local',
    'search shop.svc.Corp.Example svc.Corp.Example': 'corp.example',
    'search shop.svc.under_score svc.under_score': undefined,
    'search svc.corp.example corp.example': undefined,
    'search example.com': undefined,
  };
  for (const [line, domain] of Object.entries(domains)) {
    writeFileSync(file, `nameserver 10.96.0.10\n${line}\noptions ndots:5\n`);
    assert.equal(detectClusterDomain(file), domain, line);
  }
});
