import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkRegistry, checkVersion, isMissingTag, releaseNotes, repositoryOf } from './release.ts';

test('a version must be semantic, and valid as a tag', () => {
  for (const version of ['0.1.0', '10.20.30', '1.0.0-rc.1']) checkVersion(version);
  for (const version of ['', '1.0', 'v1.0.0', '01.0.0', '1.0.0+build', '1.0.0-', '1.0.0-01', '1.0.0\n', 'latest']) {
    assert.throws(() => checkVersion(version), /Write a semantic version/, version);
  }
});

test('a registry must have a host, and neither scheme nor tag', () => {
  for (const registry of ['registry.example', 'registry.example/a/b-c', 'localhost:5000/a']) checkRegistry(registry);
  for (const registry of ['team', 'team/a', 'https://r.example', 'r.example/', 'r.example/A', 'r.example/a:1']) {
    assert.throws(() => checkRegistry(registry), /Write host\/path/, registry);
  }
});

test('Docker Hub gets no path of three levels', () => {
  assert.equal(repositoryOf({ registry: 'docker.io/team' }, 'chart'), 'docker.io/team/zabkeeper-operator');
  assert.equal(repositoryOf({ registry: 'quay.io/team' }, 'chart'), 'quay.io/team/charts/zabkeeper-operator');
  checkRegistry('docker.io/team');
  for (const registry of ['docker.io', 'registry-1.docker.io/team/a']) {
    assert.throws(() => checkRegistry(registry), /Write docker.io\/ACCOUNT/, registry);
  }
});

test('status 401 stands for a missing repository only before the push', () => {
  const error = 'GET https://quay.io/v2/team/zabkeeper/manifests/1.0.0: UNAUTHORIZED: access is not authorized';
  assert.deepEqual([isMissingTag(error, false), isMissingTag(error, true)], [true, false]);
  assert.equal(isMissingTag('MANIFEST_UNKNOWN: manifest unknown', true), true);
  assert.equal(isMissingTag('unexpected status code 503', false), false);
});

test('the release notes are the section of exactly this version', () => {
  const changelog = '# Log\n\n## 2.0.0\n\n## [1.0.0] - 2027-01-01\n\n### Added\n\n- b\n\n## 1.0.0-rc.1\n\n- a\n';
  assert.equal(releaseNotes(changelog, '1.0.0'), '### Added\n\n- b\n');
  assert.equal(releaseNotes(changelog, '1.0.0-rc.1'), '- a\n');
  for (const version of ['2.0.0', '3.0.0']) assert.throws(() => releaseNotes(changelog, version), /says nothing/);
});
