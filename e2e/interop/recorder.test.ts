import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { AdminClient } from '../../src/client/admin-client.ts';
import { mergeEvents, type EndedSession } from '../../src/common/recorded-events.ts';
import { formatSessionId } from '../../src/common/session-id.ts';
import { archivedSettings } from '../support/archiver.ts';
import { Ensemble } from '../support/ensemble.ts';
import type { Member } from '../support/member.ts';
import { waitFor } from '../support/wait-for.ts';
import { zabctl } from '../support/zabctl.ts';
import { RawConnection } from './raw/connection.ts';

const AUTH = 'digest:super:secret';

/** A raw connection sends no pings, and does not reconnect. */
function openSession({ clientPort }: Member): Promise<RawConnection> {
  return RawConnection.open({ port: clientPort, timeoutMs: 6000 });
}

/** What these members say together, once the first of them has recorded the end. */
async function endOf({ session }: RawConnection, ...members: readonly Member[]): Promise<EndedSession> {
  const query = { session: formatSessionId(session.id) };
  const read = async () => {
    const admins = members.map(({ clientPort }) => new AdminClient(`127.0.0.1:${clientPort}`, { auth: AUTH }));
    const records = await Promise.all(admins.map((admin) => admin.recorder(query)));
    return records[0]?.events.length === 1 && mergeEvents(records).find((event) => event.type === 'sessionEnded');
  };
  return await waitFor('the session has ended', read, { intervalMs: 250 });
}

/** Names one member, so that zabctl has to find the others. */
async function run({ clientPort }: Member, ...args: readonly string[]): Promise<string> {
  const { exitCode, output } = await zabctl('--server', `127.0.0.1:${clientPort}`, '--auth', AUTH, ...args);
  assert.equal(exitCode, 0, output);
  return output;
}

describe('the recorder', () => {
  let ensemble: Ensemble;

  before(async () => {
    ensemble = await Ensemble.prepare({ kind: 'zabkeeper', settings: archivedSettings });
    // On one host, zabctl finds the other members only if the configuration has their client ports.
    const ports = ensemble.members.map(({ clientPort }) => clientPort);
    for (const { spec } of ensemble.members)
      ensemble.redefine(spec.id, { serverLines: spec.serverLines.map((line, index) => `${line};${ports[index]}`) });
    await ensemble.startAll();
  });

  after(() => ensemble.stop());

  async function roles(): Promise<[leader: Member, follower: Member, other: Member]> {
    await ensemble.untilServing();
    const [follower, other] = await ensemble.followers();
    assert.ok(follower !== undefined && other !== undefined);
    return [await ensemble.leader(), follower, other];
  }

  it('tells a silent client from one that is gone, and zabctl finds that through any member', async () => {
    const [leader, follower, other] = await roles();
    const [silent, gone] = [await openSession(follower), await openSession(follower)];
    await gone.drop();
    const ends = [await endOf(silent, follower, leader, other), await endOf(gone, follower, leader, other)];
    assert.deepEqual(
      ends.map(({ cause, memberId, client }) => [cause, memberId, client?.address]),
      ['clientSilent', 'clientGone'].map((cause) => [cause, follower.spec.id, '127.0.0.1']),
    );
    assert.match(await run(other, 'sessions', formatSessionId(gone.session.id)), /the client disconnected from member/);
  });

  it('blames a frozen member and not its client, both before and after the member continues', async () => {
    const [leader, follower, other] = await roles();
    const client = await openSession(follower);
    await follower.signal('SIGSTOP', { untilExit: false });
    try {
      const { cause, memberId } = await endOf(client, leader, other);
      assert.deepEqual([cause, memberId], ['memberCutOff', follower.spec.id]);
      assert.match(await run(leader, 'status'), new RegExp(`No answer from .*:${follower.clientPort}:`));
    } finally {
      await follower.signal('SIGCONT', { untilExit: false });
    }
    const end = await endOf(client, follower, leader, other);
    assert.deepEqual([end.cause, end.client?.address], ['memberCutOff', '127.0.0.1']);
    assert.match(await run(leader, 'events'), new RegExp(`Member ${follower.spec.id} paused for .* frozen`));
  });

  it('answers without a quorum, blames the election, and keeps the events of killed members', async () => {
    const [leader, follower, other] = await roles();
    const client = await openSession(leader);
    await Promise.all([follower.kill(), other.kill()]);
    await waitFor('the election is recorded', async () =>
      (await run(leader, 'events')).includes(`Member ${leader.spec.id} began an election: too few followers`),
    );
    await client.closed;
    await Promise.all([follower.start(), other.start()]);
    await ensemble.untilServing();
    assert.equal((await endOf(client, leader, follower, other)).cause, 'noLeader');
    const events = await run(follower, 'events');
    for (const { spec } of [follower, other])
      assert.match(
        events,
        new RegExp(`Member ${spec.id} serves as .*Member ${spec.id} started .* after it was killed`, 's'),
      );
  });
});
