import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { ReplyCode } from '../../protocol/opcodes.ts';
import { send } from './testing/requests.ts';
import { errorOf, startSingleMember } from './testing/single-member.ts';
import type { MemberInput, Now } from './types.ts';

const ROUNDS = 10;
/** Several are in progress at once, so that the tables of the pipeline grow and shrink. */
const WRITES = 8;

test('the frames of answered heavy writes need no full garbage collection', async () => {
  setFlagsFromString('--expose-gc');
  const { ensemble, client } = startSingleMember({ heavyBytesMax: 50_000 });
  assert.equal(errorOf(ensemble, client, send.create(client, '/large')), ReplyCode.ok);
  const frames: WeakRef<Uint8Array>[] = [];
  const member = ensemble.member(1);
  const step = member.step.bind(member);
  // A mock would keep the arguments.
  member.step = (inputs: readonly MemberInput[], now: Now) => {
    for (const input of inputs) if (input.type === 'clientFrame') frames.push(new WeakRef(input.frame));
    return step(inputs, now);
  };
  // The member's own objects become old, as in a server.
  runInNewContext('gc(); gc();');
  const collectYoung = runInNewContext('() => gc({ type: "minor" })') as () => void;

  for (let round = 0; round < ROUNDS; round++) {
    const xids = Array.from({ length: WRITES }, () => send.setData(client, '/large', 'x'.repeat(5_000)));
    for (const xid of xids) assert.equal(errorOf(ensemble, client, xid), ReplyCode.ok);
    // A WeakRef keeps its target until the end of the turn.
    await setImmediate();
    collectYoung();
  }

  assert.equal(frames.length, ROUNDS * WRITES);
  const alive = frames.filter((frame) => frame.deref() !== undefined).length;
  assert.ok(alive <= 3 * WRITES, `${alive} of ${frames.length} frames are alive`);
});
