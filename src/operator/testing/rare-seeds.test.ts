import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Run } from './run.ts';

// Situations that the first 300 seeds do not draw. A new operation or fault changes what a seed draws, so each row has a line
// of its trace. If that line is missing, look for another seed whose trace has it.
const SEEDS: readonly (readonly [seed: number, behaviour: string, line: RegExp, events?: number])[] = [
  [1376, 'two voters with volumes on one node get a remedy', /is on the node of test-\d, which cannot run both/],
  [
    1480,
    'a member whose Secret has just returned gets no stand-in',
    /created again[^]*test-1 is not ready: it has not been/,
  ],
  [1712, 'a new voter keeps its volume in a zone with one node left', /test-3@none\(pending\); voters 1,2,3,4/],
  [1882, 'a bootstrap with two volumes on one node is retried', /retried \(the volume of test-\d is on the node of/],
  [2259, 'waiting observers get a StatefulSet again after a log volume is added', /deletes StatefulSet test-observer/],
  [2346, 'a lost status does not wait for a deleted volume that is in use', /delete pvc[^]*the status is lost/],
  [2383, 'a restore after a lost status uses a new epoch', /is cancelled[^]*the status is lost[^]*Restoring/],
  [2728, 'a stuck pod does not hide the observer on the node of a voter', /test-3@\S+\(terminating\).*test-5@none/],
  [2743, 'a lost status and unreachable members are no outage', /cannot reach any member[^]*the status is lost/],
  [
    1180,
    'a member of a take-over that no node can run gets a remedy',
    /start the member elsewhere.*\n.*follows "kubectl delete pvc data-test-10"/,
  ],
  [5218, 'a voter whose node is being freed is not replaced', /Ending test-3, which has no vote/],
  [5621, 'no pod is created for a StatefulSet that shrinks', /cascade=orphan[^]*node-0a is drained/],
  [8806, 'a ConfigMap is applied again while a cache hides its deletion', /status is lost[^]*by test-4: waiting until/],
  [10455, 'without a quorum, an empty voter leaves the zone of a voter with data', /Ending test-0, which has no data/],
  [12931, 'a waiting pod from before a replacement is created again', /test-0 Replacing[^]*deletes Pod test-3/],
  [
    14773,
    'a member does not return into a zone that would get a majority',
    /test-0@node-2c test-1@node-0a test-2@node-2c/,
  ],
  [15450, 'a stand-in gets its vote beside two deleted claims', /pvc data-test-1[^]*reconfigures \+server.4 -1/],
  [16513, 'a StatefulSet that is created again keeps all its pods', /voters 1,2;[^]*deletes StatefulSet test/],
  [16952, 'a stand-in with a deleted claim gets no vote beside another one', /pvc data-test-3(?![^]*\+server.4)/],
  [17297, 'a take-over is reverted without the Secret of the super user', /delete cc[^]*super user is deleted/],
  [
    18638,
    'no running member is ended for requests that find no node',
    /=false(?![^]*deletes Pod[^]*nothing changes)[^]*Ending test-2/,
  ],
  [24446, 'a restore names the kubelet that rejects the pods of its reader', /test-0 cannot start: the kubelet/],
  [41687, 'a voter does not restart past a budget that a leaving stand-in opens', /Waiting for test-3 to end/],
  [41708, 'a bootstrap without a quorum is retried if volumes share a node', /retried \(the volume of test-\d is on/],
  [900676, 'an old pod on a dead node gets a remedy at the end of a take-over', /The old pod zk-1 is still there/],
  [900843, 'a waiting request does not hide the remedy for a failed voter', /members back\. To replace the member/],
  [901923, 'a strict spread that keeps a majority waiting gets a remedy', /follows "to ScheduleAnyway"/],
  [
    930777,
    'an empty voter that has waited for long leaves the node of a voter with data',
    /Ending test-2, which has no data/,
  ],
  [
    931249,
    'a member joins although an update waits for an observer',
    /Restarting test-observer-9(?:(?!deletes)[^])*reconfigures \+server.11 -\n/,
  ],
  [
    952027,
    'another goal in the last step of a revert starts a new take-over',
    /"Complete"}}}\n.*take-over is reverted/,
  ],
  [953445, 'members of different timelines are not shown as progress', /no quorum.*different timelines/],
  [961389, 'only a person gives up the volume of a rebuilt voter', /test-1@node-1b [^]*test-1@none.*test-3@node-1b /],
  [970102, 'a recovery gets a remedy for volumes on the node of the survivor', /Another voter has the node of/],
  [
    973216,
    'a cluster starts from the volumes of a voter and a stand-in',
    /delete pvc[^]*delete pvc[^]*Starting 4 members/,
  ],
  [
    973677,
    'a stand-in whose vote was not observed may complete the quorum',
    /\+server.4 -2[^]*cannot reach any member/,
  ],
  [
    973853,
    'no pod is created for a stand-in once a restore is accepted',
    /Replacing StatefulSet[^]*Replacing\] Restoring/,
  ],
  [
    983126,
    'a blocked replacement does not hide different timelines',
    /observer-10 \(never restored\)[^]*follows "kubectl delete pvc\/data-test-observer-9 /,
  ],
  [991025, 'an empty voter with an old pod leaves its node to a voter with data', /Ending test-2, which has no data/],
  [
    982578,
    'a cluster that loses its status before it grows starts with its volume',
    /status is lost\n.*Starting 1 member/,
  ],
  [
    1000653,
    'a member without a node is not replaced while its image fails elsewhere',
    /missing:1[^]*test-observer-9 is not ready: no node/,
  ],
  [1001636, 'an outdated list of voters proves no outage', /cannot reach any member\n.*status: Unknown/],
  [
    1002613,
    'a failed voter leaves before one that only the operator cannot reach',
    /"replicas":3}\n.*reconfigures \+ -3/,
  ],
  [1003559, 'a voter on the node of another volume is named also during an update', /is on the node of test-1/],
  [1100653, 'a volume that no longer hangs is kept', /test-3: its volume hangs[^]*test-3 Returning/],
  [1202363, 'a restore waits for the epoch on the volumes of an earlier cluster', /has read its volumes/],
  [1106522, 'a log volume alone does not tie a stand-in to a node', /deletes PersistentVolumeClaim \w*log-test-3/],
  [
    1111484,
    'an empty voter leaves the node of a voter with data in a take-over too',
    /Ending test-11, which has no data/,
  ],
  [1112313, 'a terminating pod elsewhere does not hide the pod on the node of a voter', /Ending test-observer-10/],
  [1212953, 'a member of another timeline gets a stand-in during an update', /test-0 Replacing/],
  [
    1114596,
    'a restore does not stop a leader whose follower has just returned',
    /every pod has to end first|once every pod can end/,
  ],
  [1403383, 'two observers that a strict spread keeps from their volumes get a remedy', /follows "to ScheduleAnyway"/],
  [923281, 'a strict spread that keeps a new ensemble waiting gets a remedy', /follows "to ScheduleAnyway"/],
  [
    910026,
    'an outage with an empty voter names the recovery',
    /If no other member can return, run kubectl zab recover/,
  ],
  [
    912316,
    'the pod on the node of a voter ends before others in its zone',
    /Ending test-0(?:(?!deletes)[^])*deletes Pod test-0/,
  ],
  [7300983, 'a stand-in on a dead node is passed over although observers are absent', /test-3 SetAside/],
  [
    611,
    'the status of a take-over is steady while a kubelet rejects an old pod',
    /zk-2 does not serve: the kubelet has rejected/,
  ],
  [6302, 'a rejected pod does not make the operator retry its StatefulSet', /rejects all pods[^]*deletes Pod test-1/],
  [
    9599,
    'the status of a member that is set aside is steady while a kubelet rejects it',
    /rejects all pods[^]*test-2 SetAside/,
  ],
  [
    2567,
    'a stand-in leaves the node of a voter while a policy rejects the StatefulSet',
    /rejects all StatefulSets[^]*deletes Pod test-3[^]*nothing changes/,
  ],
  [
    130769,
    'an empty voter and a former member do not end each other in turn',
    /test-0 is not ready: no node.*no data on test-0[^]*Restoring/,
  ],
  [
    97012316,
    'a cancelled restore ends when a kubelet admits the voters whose zone was freed',
    /is cancelled[^]*deletes Pod test-0\n[^]*admits pods again[^]*status: Ready/,
  ],
  [
    820930091,
    'the volumes that the source of a take-over has left do not belong to a later ensemble',
    /TakingOver[^]*kubectl delete cc[^]*new ensemble of 3[^]*new ensemble of 5[^]*status: Ready/,
  ],
  [
    830930268,
    'a wrong image that no pod has tried does not hold up the replacement of a member without a node',
    /missing:1[^]*Replacing test-2: no node[^]*test-3 cannot join: the image[^]*status: Ready/,
  ],
  [
    840940085,
    'a stand-in leaves the node of an outdated voter while a policy rejects the new template',
    /rejects all StatefulSets[^]*64Gi[^]*test-1 restarts[^]*deletes Pod test-5[^]*nothing changes/,
  ],
  [
    940950667,
    'a stand-in leaves the zone of the only voter, whose node returns long after the stand-in has started',
    /is drained[^]*test-1@node-4b[^]*all machines are repaired[^]*deletes Pod test-1[^]*status: Ready/,
  ],
  [
    810951989,
    'the retained volume of an observer is rebuilt after a later cluster has restored',
    /Adopting the objects.*test-recovered[^]*Restoring[^]*Rebuilding test-observer-10[^]*status: Ready/,
  ],
  [
    865000296,
    'a restore that follows an unfinished one and a lost status uses a new epoch',
    /has restored the data[^]*the status is lost[^]*Restoring[^]*status: Ready/,
    20,
  ],
  [
    872000009,
    'old servers that a cancelled recovery has listed again get a remedy',
    /follows "kubectl zab replace test-12 --cancel"[^]*follows ".*zabctl reconfig --leaving"/,
    30,
  ],
  [
    872000087,
    'a corrected manifest repairs the members that have cost a source its quorum',
    /64Gi[^]*leader none[^]*good:0.*\n[^]*deletes Pod test-11/,
    30,
  ],
  [
    872000326,
    'voters that share the nodes of their volumes get a remedy also without a quorum',
    /spec.restore was rejected.*Another voter has the node of/,
    30,
  ],
  [
    872000943,
    'members that wait for the timeline of a forgotten restore get a remedy',
    /test-1 \(emptied for a timeline from epoch 5002\)/,
    30,
  ],
  [
    871001460,
    'a volume that a scale-down has left does not keep a later cluster from starting',
    /delete cc[^]*Starting 5 members with the volumes[^]*status: Ready/,
    20,
  ],
  [
    874000076,
    'a member that is set aside keeps its volume while the ensemble grows',
    /test-3 SetAside\] Adding test-4[^]*Ending test-3, which has no vote/,
    45,
  ],
  [
    880000479,
    'a later cluster does not recover with an epoch that an absent volume has',
    /Adopting the objects.*test-recovered[^]*Recovering from test-0[^]*serves the new timeline/,
    45,
  ],
  [
    881000208,
    'two voters, of which one loses its volume, point to what keeps the third one out',
    /let a third voter join[^]*follows "kubectl delete pvc data-test-2/,
    45,
  ],
  [
    881000503,
    'a later cluster does not restore with the epoch of volumes that are lost',
    /Restoring[^]*Adopting the objects.*test-recovered[^]*Restoring/,
    45,
  ],
  [
    881000593,
    'a replacement that has to wait does not hide the remedy for the members that it waits for',
    /test-observer-9 .* is not replaced.*\n.*The volume data-test-0 of test-0 is on the node of test-2/,
    45,
  ],
  [
    882000587,
    'the budget does not open beside a restart when the missing pod of a set-aside member returns',
    /node-5b is replaced[^]*nothing changes any more[^]*deletes Pod test-5/,
    45,
  ],
  [
    883000289,
    'a voter gets its node back while a policy rejects the replacement of the StatefulSet',
    /deletes Pod test-3\n.*rejected deleting StatefulSet test/,
    20,
  ],
  [
    883000742,
    'a cancellation does not wait for observers that get no pod',
    /deletes StatefulSet test-observer[^]*is cancelled\. [^]*status: Ready/,
    20,
  ],
  [888100058, 'a pod on a dead node does not make the image of its stand-in suspect', /test-3 SetAside[^]*by test-4/],
  [
    885000258,
    'a surplus voter and a missing observer do not add up to the wanted scale',
    /reconfigures \+server.11 -10(?:(?!status: Ready)[^])*reconfigures \+ -2/,
  ],
];

for (const [seed, behaviour, line, events] of SEEDS)
  test(behaviour, async () => {
    const trace: string[] = [];
    await new Run(seed, (text) => trace.push(text)).play(events);
    assert.match(trace.join('\n'), line);
  });
