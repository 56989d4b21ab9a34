import assert from 'node:assert/strict';
import { test } from 'node:test';
import { temporaryDirectory } from '../../../common/testing/temporary-directory.ts';
import type { MemberStatus } from '../../pipeline/member-status.ts';
import { Summary } from '../../../common/summary.ts';
import { Recorder } from './recorder.ts';

for (const [cause, outageMs] of [
  ['calm', 1150],
  ['noHeartbeats', 150],
] as const) {
  test(`a second of silence and an election of 150 ms are an outage of ${outageMs} ms (${cause})`, async (t) => {
    const dataDir = await temporaryDirectory(t);
    let nowMs = 100;
    t.mock.method(performance, 'now', () => nowMs);
    t.mock.timers.enable({ apis: ['setInterval'] });
    const recorder = new Recorder({ serverId: 1, dataDir, tickTimeMs: 2000 });
    const status = () => ({ patience: { limitMs: 1000, cause } }) as MemberStatus;
    const unused = () => assert.fail();
    const log = { persistMs: new Summary(), persistingSinceMs: undefined, heardAtMs: { leader: nowMs, learner: 0 } };
    recorder.start(
      { status, inspect: unused, learners: unused, treeComparison: unused, packetsFrom: unused },
      { log, latencyMs: new Summary(), slowSyncMs: 1000 },
    );
    recorder.roleChanged({ state: 'following', leader: 3, serving: true, epoch: 1 });
    for (let tick = 0; tick < 2; tick++) {
      nowMs += 500;
      t.mock.timers.tick(500);
    }
    recorder.electionStarted('silence');
    nowMs += 150;
    recorder.roleChanged({ state: 'following', leader: 2, serving: true, epoch: 2 });
    await recorder.stop();
    const record = recorder.read({});
    assert.ok('events' in record);
    assert.partialDeepStrictEqual([...record.events], [{ type: 'serving', epoch: 2, outageMs }]);
  });
}
