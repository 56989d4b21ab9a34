import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReplyCode } from '../../../protocol/opcodes.ts';
import { send } from '../testing/requests.ts';
import { errorOf, startSingleMember } from '../testing/single-member.ts';
import { Recovery } from './recovery.ts';

test('a recovery keeps no more of the log in memory than the history can take', (t) => {
  const { ensemble, client } = startSingleMember({ historyMemoryBytes: 20_500_000 });
  assert.equal(errorOf(ensemble, client, send.create(client, '/large')), ReplyCode.ok);
  for (let count = 0; count < 35; count++)
    assert.equal(errorOf(ensemble, client, send.setData(client, '/large', 'x'.repeat(1_000_000))), ReplyCode.ok);
  const taken = t.mock.method(Recovery.prototype, 'takeRecovered');
  ensemble.crash(1);
  ensemble.start(1);
  ensemble.untilServing();
  const entries = taken.mock.calls[0]?.result?.recentEntries ?? [];
  assert.equal(entries.length, 20);
  assert.equal(entries.at(-1)?.zxid, taken.mock.calls[0]?.result?.lastZxid);
});
