import assert from 'node:assert/strict';
import { test } from 'node:test';
import { retainedBytes } from '../../../common/testing/retained-bytes.ts';
import { ReplyCode } from '../../../protocol/opcodes.ts';
import { send } from '../testing/requests.ts';
import { errorOf, startSingleMember } from '../testing/single-member.ts';

test('an identity does not keep its password in memory', () => {
  const { ensemble, client } = startSingleMember();
  const bytes = retainedBytes(() => {
    for (let i = 1; i <= 30; i++) {
      send.auth(client, 'digest', `application-user-${'u'.repeat(i)}:${'p'.repeat(1_000_000)}`);
      ensemble.run();
    }
  });
  assert.ok(bytes < 10_000_000, `${bytes} bytes`);
  assert.equal(errorOf(ensemble, client, send.create(client, '/still-connected')), ReplyCode.ok);
});
