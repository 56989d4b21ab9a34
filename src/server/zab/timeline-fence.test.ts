import assert from 'node:assert/strict';
import { test } from 'node:test';
import { timelineName } from '../../common/timeline.ts';
import { makeZxid } from '../../common/zxid.ts';
import { PeerState, QUORUM_PROTOCOL_VERSION } from '../../protocol/quorum/messages.ts';
import { leaderInfoPacket, learnerInfoPacket } from './packets.ts';
import { threeVotersAndAnObserver } from './testing/memberships.ts';
import { hasLine, PeerHarness, type PeerHarnessOptions } from './testing/peer-harness.ts';

const START = makeZxid(1100, 0);
const OURS = { id: 'drill', parent: 'first', branchZxid: makeZxid(3, 5), firstEpoch: 1100 };
const LATER_POINT = timelineName({ ...OURS, branchZxid: makeZxid(3, 6) });
const DATA = { acceptedEpoch: 1100, currentEpoch: 1100, lastZxid: START, snapshotZxid: START };

function member(options: Partial<PeerHarnessOptions>): PeerHarness {
  return new PeerHarness({ membership: threeVotersAndAnObserver, serverId: 3, ...options });
}

test('the name of a timeline keeps its form, because other releases compare it', () => {
  assert.equal(timelineName(OURS), 'drill from first:0x300000005 at epoch 1100');
  assert.equal(timelineName({ ...OURS, parent: undefined }), 'drill from 0x300000005 at epoch 1100');
});

test('a vote counts unless it names another timeline', () => {
  for (const [timeline, counts] of [
    [timelineName(OURS), true],
    [undefined, true],
    [LATER_POINT, false],
  ] as const) {
    const peer = member({ ...DATA, timeline: OURS });
    const vote = { state: PeerState.looking, leader: 3, zxid: START, peerEpoch: 1100, electionEpoch: 1 };
    const notification = { ...vote, config: '', nextConfig: '', ...(timeline && { senderEpoch: 1100, timeline }) };
    peer.step('vote', { type: 'vote', from: 1, notification });
    peer.advance(1000);
    assert.equal(hasLine(peer.trace, 'is LEADING'), counts, peer.trace.join('\n'));
  }
});

test('a leader rejects a learner of another timeline, also if it was never restored itself', () => {
  for (const timeline of [OURS, undefined]) {
    const peer = member({ ...DATA, timeline });
    peer.receiveVote(1, PeerState.looking, 3, START, 1100, 1);
    peer.advance(1000);
    peer.step('connects', { type: 'learnerConnected', connection: 1 });
    const info = { serverId: 1, protocolVersion: QUORUM_PROTOCOL_VERSION, configVersion: 0, timeline: LATER_POINT };
    const lines = peer.traceOf(() => peer.receiveFromLearner(1, learnerInfoPacket(false, 1100, info)));
    assert.ok(hasLine(lines, `learner 1 is on timeline ${LATER_POINT}`), lines.join('\n'));
  }
});

test('a learner rejects a leader of another timeline, unless it is empty', () => {
  for (const [options, isRejected] of [
    [{ ...DATA, timeline: OURS }, true],
    [DATA, true],
    [{}, false],
  ] as const) {
    const peer = member(options);
    peer.receiveVote(1, PeerState.following, 2, START, 1100, 4);
    peer.receiveVote(2, PeerState.leading, 2, START, 1100, 4);
    peer.step('connected', { type: 'leaderConnected' });
    peer.receiveFromLeader(leaderInfoPacket(1101, LATER_POINT));
    peer.completeDiskWrites();
    assert.equal(hasLine(peer.trace, 'ACKEPOCH'), !isRejected, peer.trace.join('\n'));
  }
});
