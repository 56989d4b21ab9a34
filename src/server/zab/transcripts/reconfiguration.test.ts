import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ServerId } from '../../../common/types.ts';
import { makeZxid } from '../../../common/zxid.ts';
import { readMembership } from '../../config/reconfiguration.ts';
import { AgreementChecker } from '../testing/agreement.ts';
import { startedCluster, type TestCluster, type ClusterOptions } from '../testing/cluster.ts';
import { configurationText } from '../testing/configurations.ts';
import { transcriptsIn } from '../testing/transcript.ts';

const transcript = transcriptsIn('reconfiguration');

/** A cluster with a leader and these voters. Servers 4 and 5 are running but not configured, so they can join. */
function reconfigurableCluster(
  voters: readonly ServerId[] = [1, 2, 3],
  { others = [4, 5], observers = [], ...options }: Partial<ClusterOptions> & { observers?: readonly ServerId[] } = {},
): TestCluster {
  const membership = readMembership(configurationText(voters, makeZxid(1, 0), observers));
  const cluster = startedCluster({ membership, others, ...options });
  cluster.clearTrace();
  return cluster;
}

transcript('a reconfiguration needs quorums of both configurations', () => {
  const cluster = reconfigurableCluster();
  // Servers 2 and 3 are a quorum of the old configuration. The new configuration also needs server 4 or 5.
  for (const id of [1, 4, 5]) cluster.server(id).isDiskPaused = true;
  cluster.reconfigure(3, [3, 4, 5]);
  cluster.propose(3, 'a');
  cluster.settle();
  cluster.note('the disk of server 4 continues');
  cluster.server(4).isDiskPaused = false;
  cluster.settle();
  return cluster.trace;
});

transcript('a quorum of the new configuration alone does not commit a reconfiguration', () => {
  const agreement = new AgreementChecker();
  const cluster = reconfigurableCluster([1, 2, 3], {
    check: (server, hasStarted) => agreement.check(server, hasStarted),
  });
  // One side has the whole new configuration, the other a quorum of the old one. Only one side may commit writes.
  cluster.partition([3, 4, 5], [1, 2]);
  cluster.reconfigure(3, [3, 4, 5]);
  cluster.propose(3, 'a');
  cluster.runFor(1_500);
  cluster.propose(2, 'b');
  cluster.settle();
  cluster.heal();
  cluster.runFor(5_000);
  return cluster.trace;
});

transcript('a server that has logged an uncommitted reconfiguration needs its quorum to lead', () => {
  const agreement = new AgreementChecker();
  const cluster = reconfigurableCluster([1, 2, 3], {
    check: (server, hasStarted) => agreement.check(server, hasStarted),
  });
  const leader = cluster.server(3);
  for (const id of [3, 5]) cluster.server(id).isDiskPaused = true;
  cluster.reconfigure(3, [2, 3, 4, 5]);
  cluster.settle();
  cluster.note('server 3 logs and commits it, but cannot reach servers 1 and 2, a quorum of the old configuration');
  const ticket = leader.disk.completeNext();
  if (ticket !== undefined) cluster.step(leader, { type: 'persisted', ticket });
  cluster.partition([3, 4, 5], [1, 2]);
  for (const id of [3, 5]) cluster.server(id).isDiskPaused = false;
  cluster.propose(3, 'a');
  cluster.runFor(1_500);
  cluster.heal();
  cluster.runFor(4_000);
  return cluster.trace;
});

transcript('a leader outside of the new configuration designates another leader', () => {
  const cluster = reconfigurableCluster();
  cluster.reconfigure(3, [1, 2, 4]);
  cluster.runFor(500);
  return cluster.trace;
});

transcript('the next leader completes a logged reconfiguration', () => {
  const cluster = reconfigurableCluster();
  for (const id of [1, 2]) cluster.isolate(id);
  cluster.reconfigure(3, [2, 3, 4]);
  cluster.settle();
  cluster.crash(3);
  cluster.heal();
  cluster.start(3);
  cluster.runFor(3_000);
  return cluster.trace;
});

transcript('a voter without the reconfiguration votes for a joining server', () => {
  const cluster = reconfigurableCluster();
  cluster.isolate(1);
  for (const id of [2, 4]) cluster.server(id).isDiskPaused = true;
  cluster.reconfigure(3, [1, 2, 3, 4]);
  cluster.settle();
  cluster.crash(3);
  cluster.heal();
  for (const id of [2, 4]) cluster.server(id).isDiskPaused = false;
  cluster.runFor(12_000);
  return cluster.trace;
});

transcript('a single voter completes a reconfiguration that only it has logged', () => {
  const cluster = reconfigurableCluster([1], { others: [2] });
  cluster.server(1).isDiskPaused = true;
  cluster.reconfigure(1, [1, 2]);
  cluster.cut(1, 2);
  cluster.crash(1, 1);
  cluster.heal();
  cluster.server(1).isDiskPaused = false;
  cluster.start(1);
  cluster.runFor(3_000);
  return cluster.trace;
});

transcript('an observer that becomes a voter counts for that reconfiguration', () => {
  const cluster = reconfigurableCluster([1, 2, 3], { others: [], observers: [4] });
  cluster.crash(1);
  cluster.reconfigure(3, [1, 2, 3, 4]);
  cluster.runFor(4_000);
  return cluster.trace;
});

transcript('a server with a discarded reconfiguration joins the leader of the others', () => {
  const cluster = reconfigurableCluster();
  for (const id of [4, 5]) cluster.crash(id);
  cluster.isolate(3);
  cluster.reconfigure(3, [3, 4, 5]);
  cluster.settle();
  cluster.crash(3);
  cluster.runFor(3_000);
  cluster.heal();
  cluster.start(3);
  cluster.runFor(2_000);
  return cluster.trace;
});

for (const hasHeard of [false, true]) {
  test(`a voter leads after the only copy of a reconfiguration is lost, of which ${hasHeard ? 'all' : 'some'} have heard`, () => {
    const cluster = reconfigurableCluster();
    for (const id of [1, 2, 4, 5]) cluster.crash(id);
    cluster.reconfigure(3, [1, 2, 3, 4, 5]);
    cluster.settle();
    cluster.crash(3);
    if (!hasHeard) cluster.cut(1, 3);
    cluster.start(1, 2, 4, 3);
    cluster.settle();
    cluster.crash(3);
    cluster.clearTrace();
    cluster.runFor(30_000);
    const leaders = cluster.trace.flatMap((line) => /(\d) is LEADING.*serving/.exec(line)?.[1] ?? []);
    assert.equal(leaders.at(-1), '2');
  });
}
