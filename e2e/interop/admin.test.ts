import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { digestIdentity } from '../../src/common/digest-hashes.ts';
import { Ensemble } from '../support/ensemble.ts';
import { fourLetterWord } from '../support/four-letter.ts';
import { waitFor } from '../support/wait-for.ts';
import { RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';

describe('admin commands, compared with Apache ZooKeeper in the same ensemble', () => {
  let ensemble: Ensemble;
  before(async () => {
    const settings = {
      'digest.enabled': true,
      'admin.enableServer': true,
      'DigestAuthenticationProvider.superDigest': digestIdentity('owner:secret', 'SHA-1'),
    };
    ensemble = await Ensemble.start({ kind: ['apache', 'zabkeeper', 'zabkeeper'], settings });
    const client = await RawConnection.open({ port: ensemble.member(1).clientPort });
    const data = Buffer.from('x');
    for (let i = 0; i < 300; i++) {
      await client.do({ op: 'create', path: `/${i}`, data, acl: worldAll, flags: i % 3 === 0 ? 1 : 0 });
    }
    await client.do({ op: 'multi', parts: [{ op: 'setData', path: '/1', data: null, version: -1 }] });
    await client.close();
  });
  after(() => ensemble.stop());

  it('set_trace_mask is accepted, and restore is rejected', async () => {
    const member = ensemble.member(2);
    const headers = { authorization: 'digest owner:secret' };
    const url = `http://127.0.0.1:${member.spec.ports.admin}/commands`;
    assert.match(await (await fetch(`${url}/set_trace_mask?traceMask=2`, { headers })).text(), /"tracemask": ?2/);
    const response = await fetch(`${url}/restore`, { method: 'POST', headers, body: new Uint8Array(10) });
    assert.equal(response.status, 409);
    assert.match(await response.text(), /ZK_RESTORE_REJECTED/);
  });

  it('the data tree has the same digests', async () => {
    const digests = (id: number) => fourLetterWord(ensemble.member(id).clientPort, 'hash');
    const expected = await digests(1);
    assert.ok(expected.split('\n').length > 2, expected);
    for (const id of [2, 3]) {
      await waitFor(`member ${id} reports the same digests`, async () => (await digests(id)) === expected);
    }
  });
});
