import { makeZxid } from '../../../common/zxid.ts';
import { PeerState } from '../../../protocol/quorum/messages.ts';
import { threeVoters } from '../testing/memberships.ts';
import { entry, packets, PeerHarness } from '../testing/peer-harness.ts';
import { transcriptsIn } from '../testing/transcript.ts';

/*
 * A zabkeeper follower. The test imitates the other servers, in some scenarios exactly as ZooKeeper's servers behave.
 */

const transcript = transcriptsIn('follower');

/** Server 1 after it has accepted epoch 2 of leader 3. It waits for DIFF, TRUNC or SNAP. */
function registeredFollower(lastZxid = 0, currentEpoch = 0, snapshotZxid = 0): PeerHarness {
  const recentEntries = lastZxid === 0 ? [] : [entry(lastZxid, 'old')];
  const peer = new PeerHarness({
    membership: threeVoters,
    serverId: 1,
    lastZxid,
    recentEntries,
    snapshotZxid,
    currentEpoch,
    acceptedEpoch: currentEpoch,
  });
  peer.receiveVote(2, PeerState.following, 3, 0, 1, 4);
  peer.receiveVote(3, PeerState.leading, 3, 0, 1, 4);
  peer.step('connected', { type: 'leaderConnected' });
  peer.receiveFromLeader(packets.leaderInfo(makeZxid(2, 0)));
  peer.completeDiskWrites();
  peer.trace.length = 0;
  return peer;
}

transcript('ZooKeeper leader, proposals around NEWLEADER and UPTODATE', () => {
  const peer = registeredFollower();
  peer.receiveFromLeader(
    packets.diff(makeZxid(1, 2)),
    packets.proposal(entry(makeZxid(1, 1), 'a')),
    packets.commit(makeZxid(1, 1)),
    packets.proposal(entry(makeZxid(1, 2), 'b')),
    packets.commit(makeZxid(1, 2)),
    packets.proposal(entry(makeZxid(2, 1), 'uncommitted')),
    packets.newLeader(makeZxid(2, 0)),
    packets.proposal(entry(makeZxid(2, 2), 'after NEWLEADER')),
    packets.commit(makeZxid(2, 1)),
  );
  peer.completeDiskWrites();
  peer.receiveFromLeader(
    packets.proposal(entry(makeZxid(2, 3), 'before UPTODATE')),
    packets.commit(makeZxid(2, 2)),
    packets.upToDate(),
    packets.commit(makeZxid(2, 3)),
    packets.ping(makeZxid(2, 3)),
  );
  peer.completeDiskWrites();
  return peer.trace;
});

transcript('ZooKeeper leader, proposals that the snapshot contains already', () => {
  const peer = registeredFollower();
  peer.receiveFromLeader(packets.snap(makeZxid(2, 2)));
  peer.step('received part of the snapshot', { type: 'snapshotProgress' });
  peer.step('the snapshot is complete', { type: 'snapshotReceived' });
  peer.receiveFromLeader(
    packets.proposal(entry(makeZxid(2, 1), 'in the snapshot')),
    packets.commit(makeZxid(2, 1)),
    packets.proposal(entry(makeZxid(2, 2), 'in the snapshot too')),
    packets.proposal(entry(makeZxid(2, 3), 'new')),
    packets.commit(makeZxid(2, 2)),
    packets.newLeader(makeZxid(2, 0)),
  );
  peer.completeDiskWrites();
  peer.receiveFromLeader(packets.commit(makeZxid(2, 3)), packets.upToDate());
  return peer.trace;
});

transcript('ZooKeeper leader, a truncation', () => {
  const peer = registeredFollower(makeZxid(1, 9), 1);
  peer.receiveFromLeader(packets.trunc(makeZxid(1, 8)));
  peer.receiveFromLeader(packets.proposal(entry(makeZxid(1, 9), 'other')), packets.commit(makeZxid(1, 9)));
  const recentEntries = [entry(makeZxid(1, 8), 'old')];
  peer.step('truncated, after more packets arrived', {
    type: 'reloaded',
    lastZxid: makeZxid(1, 8),
    recentEntries,
    snapshotZxid: 0,
  });
  peer.receiveFromLeader(packets.newLeader(makeZxid(2, 0)));
  peer.completeDiskWrites();
  peer.receiveFromLeader(packets.upToDate());
  return peer.trace;
});

transcript('ZooKeeper leader, a truncation to before the snapshot', () => {
  const peer = registeredFollower(makeZxid(1, 9), 1, makeZxid(1, 9));
  peer.receiveFromLeader(packets.trunc(makeZxid(1, 8)));
  peer.advance(200);
  peer.receiveVote(2, PeerState.following, 3, 0, 1, 4);
  peer.receiveVote(3, PeerState.leading, 3, 0, 1, 4);
  peer.step('connected', { type: 'leaderConnected' });
  peer.receiveFromLeader(packets.leaderInfo(makeZxid(2, 0)), packets.snap(makeZxid(1, 8)));
  peer.step('the snapshot is complete', { type: 'snapshotReceived' });
  peer.receiveFromLeader(packets.newLeader(makeZxid(2, 0)));
  peer.completeDiskWrites();
  return peer.trace;
});

transcript('after a truncation the log is shorter than requested', () => {
  const peer = registeredFollower(makeZxid(1, 9), 1);
  peer.receiveFromLeader(packets.trunc(makeZxid(1, 8)));
  peer.step('truncated', { type: 'reloaded', lastZxid: makeZxid(1, 3), recentEntries: [], snapshotZxid: 0 });
  return peer.trace;
});

transcript('a gap before NEWLEADER', () => {
  const peer = registeredFollower();
  peer.receiveFromLeader(
    packets.diff(makeZxid(1, 3)),
    packets.proposal(entry(makeZxid(1, 1), 'a')),
    packets.commit(makeZxid(1, 1)),
    packets.proposal(entry(makeZxid(1, 3), 'c')),
  );
  return peer.trace;
});

transcript('a gap while serving', () => {
  const peer = registeredFollower();
  peer.receiveFromLeader(packets.diff(0), packets.newLeader(makeZxid(2, 0)));
  peer.completeDiskWrites();
  peer.receiveFromLeader(packets.upToDate(), packets.proposal(entry(makeZxid(2, 2), 'b')));
  return peer.trace;
});

transcript('a leader of an epoch that was accepted before', () => {
  const peer = registeredFollower();
  peer.step('the leader disconnects', { type: 'leaderClosed', reason: 'reset' });
  peer.advance(200);
  peer.receiveVote(2, PeerState.following, 3, 0, 1, 4);
  peer.receiveVote(3, PeerState.leading, 3, 0, 1, 4);
  peer.step('connected', { type: 'leaderConnected' });
  peer.receiveFromLeader(packets.leaderInfo(makeZxid(2, 0)));
  return peer.trace;
});

transcript('a leader of an older epoch is rejected', () => {
  const peer = new PeerHarness({ membership: threeVoters, serverId: 1, acceptedEpoch: 5 });
  peer.receiveVote(2, PeerState.following, 3, 0, 1, 4);
  peer.receiveVote(3, PeerState.leading, 3, 0, 1, 4);
  peer.step('connected', { type: 'leaderConnected' });
  peer.trace.length = 0;
  peer.receiveFromLeader(packets.leaderInfo(makeZxid(4, 0)));
  return peer.trace;
});

transcript('a silent leader times out', () => {
  const peer = registeredFollower();
  peer.receiveFromLeader(packets.diff(0), packets.newLeader(makeZxid(2, 0)));
  peer.completeDiskWrites();
  peer.receiveFromLeader(packets.upToDate());
  peer.advance(10_000);
  return peer.trace;
});

transcript('a leader that does not listen yet is retried', () => {
  const peer = new PeerHarness({ membership: threeVoters, serverId: 1 });
  peer.receiveVote(2, PeerState.following, 3, 0, 1, 4);
  peer.receiveVote(3, PeerState.leading, 3, 0, 1, 4);
  peer.trace.length = 0;
  for (let i = 0; i <= 10; i++) {
    peer.step('the connection is refused', { type: 'leaderClosed', reason: 'connection refused' });
    peer.advance(100);
  }
  return peer.trace;
});
