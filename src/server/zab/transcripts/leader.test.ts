import { makeZxid } from '../../../common/zxid.ts';
import { PeerState } from '../../../protocol/quorum/messages.ts';
import { ProposalBatch } from '../../../protocol/quorum/proposal-batch.ts';
import { threeVoters, threeVotersAndAnObserver } from '../testing/memberships.ts';
import { entry, packets, PeerHarness } from '../testing/peer-harness.ts';
import { transcriptsIn } from '../testing/transcript.ts';

/* A zabkeeper leader. The test imitates its learners, in some scenarios exactly as ZooKeeper's servers behave. */

const transcript = transcriptsIn('leader');

/** Server 3 with two log entries, elected by server 2. */
function electedLeader(): PeerHarness {
  const lastZxid = makeZxid(1, 2);
  const peer = new PeerHarness({
    membership: threeVotersAndAnObserver,
    serverId: 3,
    lastZxid,
    recentEntries: [entry(makeZxid(1, 1), 'a'), entry(lastZxid, 'b')],
    currentEpoch: 1,
    acceptedEpoch: 1,
  });
  peer.receiveVote(2, PeerState.looking, 3, lastZxid, 1, 1);
  peer.advance(200);
  peer.trace.length = 0;
  return peer;
}

transcript('ZooKeeper followers and an observer', () => {
  const peer = electedLeader();
  peer.connectLearner(12, 2, 6);
  peer.completeDiskWrites();
  peer.receiveFromLearner(12, packets.ackEpoch(makeZxid(1, 1), 1));
  peer.completeDiskWrites();
  peer.receiveFromLearner(12, packets.ack(makeZxid(7, 0)), packets.ack(makeZxid(7, 0)));
  peer.connectLearner(14, 4, 0, true);
  peer.receiveFromLearner(14, packets.ackEpoch(0, 0));
  peer.receiveFromLearner(14, packets.ack(makeZxid(7, 0)));
  const entries = [entry(makeZxid(7, 1), 'c'), entry(makeZxid(7, 2), 'd')];
  peer.step('proposes two', { type: 'propose', batch: ProposalBatch.of(entries) });
  peer.connectLearner(11, 1, 6);
  peer.receiveFromLearner(11, packets.ackEpoch(makeZxid(1, 1), 1));
  peer.receiveFromLearner(12, packets.ack(makeZxid(7, 1)));
  peer.completeDiskWrites();
  peer.receiveFromLearner(11, packets.ack(makeZxid(7, 0)));
  peer.receiveFromLearner(12, packets.ack(makeZxid(7, 2)));
  return peer.trace;
});

transcript('a follower has a newer history', () => {
  const peer = electedLeader();
  peer.connectLearner(12, 2, 1);
  peer.completeDiskWrites();
  peer.receiveFromLearner(12, packets.ackEpoch(makeZxid(1, 3), 1));
  peer.advance(1_000);
  return peer.trace;
});

transcript('the replaced leader has a newer history and answers first', () => {
  const peer = electedLeader();
  peer.connectLearner(11, 1, 1);
  peer.completeDiskWrites();
  peer.receiveFromLearner(11, packets.ackEpoch(makeZxid(1, 3), 1));
  peer.advance(900);
  peer.connectLearner(12, 2, 1);
  peer.receiveFromLearner(12, packets.ackEpoch(makeZxid(1, 2), 1));
  peer.advance(200);
  peer.completeDiskWrites();
  peer.receiveFromLearner(12, packets.ack(makeZxid(2, 0)));
  return peer.trace;
});

transcript('a required voter started another election before this leader began', () => {
  const peer = electedLeader();
  peer.receiveVote(2, PeerState.looking, 2, makeZxid(1, 2), 1, 2);
  peer.receiveVote(1, PeerState.looking, 1, -1, 1, 1);
  peer.connectLearner(11, 1, 1);
  peer.trace.push('       server 1 is connected but lost its disk, so server 2 is required');
  peer.advance(2_000);
  return peer.trace;
});

transcript('an epoch that was accepted before does not count', () => {
  const peer = electedLeader();
  peer.connectLearner(12, 2, 1);
  peer.completeDiskWrites();
  peer.receiveFromLearner(12, packets.ackEpoch(makeZxid(1, 2), -1));
  peer.connectLearner(11, 1, 1);
  peer.receiveFromLearner(11, packets.ackEpoch(-1, 0));
  peer.trace.push('       neither counts: server 2 had accepted the epoch before, server 1 has lost its disk');
  peer.advance(20_000);
  return peer.trace;
});

transcript('a voter connects that has accepted a newer epoch', () => {
  const peer = electedLeader();
  peer.connectLearner(12, 2, 1);
  peer.completeDiskWrites();
  peer.receiveFromLearner(12, packets.ackEpoch(makeZxid(1, 2), 1));
  peer.completeDiskWrites();
  peer.receiveFromLearner(12, packets.ack(makeZxid(2, 0)));
  peer.receiveVote(1, PeerState.looking, 1, makeZxid(1, 2), 1, 1);
  peer.connectLearner(11, 1, 9);
  return peer.trace;
});

transcript('learners that violate the protocol', () => {
  const peer = electedLeader();
  peer.step('learner #21 connects', { type: 'learnerConnected', connection: 21 });
  peer.receiveFromLearner(21, packets.ack(0));
  peer.step('learner #22 connects', { type: 'learnerConnected', connection: 22 });
  peer.receiveFromLearner(22, packets.info(2, makeZxid(9, 9)));
  peer.connectLearner(23, 2, 1);
  peer.receiveFromLearner(23, packets.ping(0));
  return peer.trace;
});

transcript('early and silent connections', () => {
  const peer = new PeerHarness({ membership: threeVoters, serverId: 3 });
  peer.trace.length = 0;
  peer.connectLearner(12, 2, 0);
  peer.step('learner #11 connects', { type: 'learnerConnected', connection: 11 });
  peer.receiveVote(2, PeerState.looking, 3, 0, 0, 1);
  peer.advance(200);
  peer.completeDiskWrites();
  peer.advance(21_000);
  return peer.trace;
});
