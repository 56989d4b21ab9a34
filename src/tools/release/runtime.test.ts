import assert from 'node:assert/strict';
import { test } from 'node:test';
import { closestVersion, projectNodeVersion } from './node-versions.ts';
import { ARCHITECTURE_NAMES, nodeArchive, pinnedNodeVersion, readPins, SYSTEMS } from './runtime.ts';

test("macOS gets the project's Node if it is published, otherwise the newest of its major", () => {
  const published = ['26.10.0', '27.0.0', '26.9.0', '26.16.0-rc.1', '260.0.0'];
  assert.equal(closestVersion('26.9.0', published), '26.9.0');
  assert.equal(closestVersion('26.15.1', published), '26.10.0');
  assert.equal(closestVersion('28.0.0', published), undefined);
});

test('each executable has a pinned Node of the same major as the project, and one of that version to build it', () => {
  for (const system of SYSTEMS) {
    for (const architecture of ARCHITECTURE_NAMES) {
      const version = pinnedNodeVersion(system, architecture);
      assert.equal(Number.parseInt(version, 10), Number.parseInt(projectNodeVersion(), 10));
      for (const builder of ARCHITECTURE_NAMES) {
        const archive = nodeArchive('linux', builder, version);
        assert.ok(archive in readPins()[builder], `${archive} is not pinned: run make release-pins`);
      }
    }
  }
});
