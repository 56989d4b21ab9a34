import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ensemble } from '../support/ensemble.ts';
import { fourLetterWord } from '../support/four-letter.ts';
import { freePorts } from '../../src/common/testing/free-ports.ts';
import type { Member } from '../support/member.ts';
import type { ServerKind } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';
import { RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';

async function metric(member: Member, name: string): Promise<number> {
  const text = await fourLetterWord(member.clientPort, 'mntr', 20_000);
  return Number(new RegExp(`^zk_${name}\\t(\\d+)$`, 'm').exec(text)?.[1]);
}

const chains: readonly Record<'leader' | 'master' | 'observer', ServerKind>[] = [
  { leader: 'apache', master: 'zabkeeper', observer: 'apache' },
  { leader: 'zabkeeper', master: 'apache', observer: 'zabkeeper' },
];

for (const kinds of chains) {
  test(
    `${kinds.master} is the observer master between two servers of ${kinds.leader}`,
    { timeout: 240_000 },
    async (t) => {
      const [observerMasterPort = 0] = await freePorts(1);
      // Of two voters with equal logs, the one with the greater id leads.
      const ensemble = await Ensemble.prepare({
        kind: [kinds.master, kinds.leader, kinds.observer],
        observers: 1,
        hasSeparateHosts: true,
        settings: { observerMasterPort },
      });
      t.after(() => ensemble.stop());
      const [master, leader, observer] = [ensemble.member(1), ensemble.member(2), ensemble.member(3)];
      await Promise.all([master.start(), leader.start()]);
      await ensemble.untilServing();
      const writer = await RawConnection.open({ port: leader.clientPort });
      await writer.do({ op: 'create', path: '/before', data: null, acl: worldAll, flags: 0 });
      await writer.close();

      await observer.start();
      await observer.untilServing();
      assert.equal(await metric(observer, 'observer_master_id'), master.spec.id);
      await waitFor('the master counts its observer', async () => (await metric(master, 'synced_observers')) === 1);
      assert.equal(await metric(leader, 'synced_observers'), 0);

      const first = await RawConnection.open({ port: observer.clientPort });
      await first.do({ op: 'create', path: '/ephemeral', data: null, acl: worldAll, flags: 1 });
      await first.drop();
      const client = await RawConnection.open({ port: observer.clientPort, session: first.session });
      assert.equal(client.session.id, first.session.id);
      await client.do({ op: 'create', path: '/after', data: null, acl: worldAll, flags: 0 });
      await client.do({ op: 'sync', path: '/' });
      const { children } = await client.do({ op: 'getChildren', path: '/', watch: false });
      assert.deepEqual(children?.toSorted(), ['after', 'before', 'ephemeral', 'zookeeper']);
      await client.close();
    },
  );
}
