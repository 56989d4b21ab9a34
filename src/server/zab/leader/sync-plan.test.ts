import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { makeZxid, type Zxid } from '../../../common/zxid.ts';
import { History } from '../history.ts';
import { emptyEntry, logZxids } from '../testing/logs.ts';
import { chooseSync } from './sync-plan.ts';

const z = makeZxid;

test('every synchronization plan gives the learner the leader’s history', async () => {
  // Both logs share a prefix. After it, the learner may have entries of the same epoch that the leader lacks.
  await fc.assert(
    fc.property(logZxids, fc.nat(40), fc.nat(3), fc.integer({ min: 1, max: 40 }), (leaders, common, extra, keep) => {
      const history = new History(keep, 0, []);
      for (const zxid of leaders) history.append(emptyEntry(zxid));
      while (history.deliverNext(history.lastLoggedZxid));
      const shared = leaders.slice(0, common);
      const last = shared.at(-1) ?? 0;
      const next = leaders[shared.length];
      // The learner can have such entries only if the leader's log does not continue in that epoch.
      const mayDiverge = last > 0 && next !== last + 1;
      const tail = mayDiverge ? Array.from({ length: extra }, (_, i) => last + 1 + i) : [];
      const learner = [...shared, ...tail];
      const plan = chooseSync(history, { lastZxid: learner.at(-1) ?? 0, snapshotZxid: 0 });
      assert.deepEqual(synchronize(plan, learner, leaders, history), leaders);
    }),
  );
});

/** The zxids in the learner’s log after its synchronization. */
function synchronize(
  plan: ReturnType<typeof chooseSync>,
  learner: readonly Zxid[],
  leaders: readonly Zxid[],
  history: History,
): readonly Zxid[] {
  if (plan.type === 'snap') return leaders;
  const after = plan.type === 'diff' ? plan.after : plan.to;
  const kept = plan.type === 'diff' ? learner : learner.filter((zxid) => zxid <= plan.to);
  return [...kept, ...history.between(after, history.lastDeliveredZxid).map((entry) => entry.zxid)];
}

test('the last zxid of a learner determines its synchronization', () => {
  const history = new History(10, z(3, 2), [
    emptyEntry(z(1, 3)),
    emptyEntry(z(1, 4)),
    emptyEntry(z(3, 1)),
    emptyEntry(z(3, 2)),
  ]);
  const choices: [Zxid, ReturnType<typeof chooseSync>][] = [
    [z(3, 2), { type: 'diff', after: z(3, 2) }],
    [z(1, 3), { type: 'diff', after: z(1, 3) }],
    [z(1, 2), { type: 'diff', after: z(1, 2) }],
    [z(1, 1), { type: 'snap' }],
    [0, { type: 'snap' }],
    [-1, { type: 'snap' }],
    [z(1, 9), { type: 'trunc', to: z(1, 4) }],
    [z(3, 9), { type: 'trunc', to: z(3, 2) }],
    // The leader has no entries of epoch 2, so a truncation would cross an epoch.
    [z(2, 5), { type: 'snap' }],
    [z(4, 5), { type: 'snap' }],
    // The learner received a snapshot before the first transaction of an epoch.
    [z(3, 0), { type: 'diff', after: z(3, 0) }],
    [z(2, 0), { type: 'diff', after: z(2, 0) }],
    [z(4, 0), { type: 'snap' }],
  ];
  for (const [lastZxid, plan] of choices) {
    assert.deepEqual(chooseSync(history, { lastZxid, snapshotZxid: 0 }), plan, lastZxid.toString(16));
  }
  assert.deepEqual(chooseSync(history, { lastZxid: z(3, 9), snapshotZxid: z(3, 2) }), { type: 'trunc', to: z(3, 2) });
  assert.deepEqual(chooseSync(history, { lastZxid: z(3, 9), snapshotZxid: z(3, 3) }), { type: 'snap' });
  const fresh = new History(10, 0, []);
  assert.deepEqual(chooseSync(fresh, { lastZxid: 0, snapshotZxid: 0 }), { type: 'diff', after: 0 });
  assert.deepEqual(chooseSync(fresh, { lastZxid: -1, snapshotZxid: 0 }), { type: 'snap' });
});
