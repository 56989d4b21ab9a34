/** Reasons of Events that belong to no condition: single actions of the operator. */
export const EVENT_REASONS = {
  BootstrapRetried: 'The ensemble could not be formed; its members and empty volumes are deleted and created again.',
  ClientsRedirected:
    'A member does not answer, although Kubernetes counts its pod as ready, for instance because its node is frozen. The client Service forwards only to the others until it answers again; then a second Event says so.',
  ClusterDomainDiffers:
    "spec.clusterDomain is not the DNS domain of the operator's pod. If the members do not find each other, remove the field, and the operator uses the domain of its pod.",
  GreedyClient:
    'A member slows clients that take more than their share. See the runbook of the alert ZabkeeperGreedyClient.',
  Krb5ConfLineTooLong:
    'A line of krb5.conf in the Secret of spec.clientAuthentication.kerberos has more than 1,000 bytes, and is ignored. Shorten the line that the message names.',
  LeaderChanged: 'Another member leads the ensemble.',
  MemberDiverged:
    'The tree of a member differed from that of a quorum. The member has set its files aside and synchronizes from the leader. Check the memory of its node.',
  MemberFenced:
    'A member is taken out of the client Service, as `kubectl zab fence` asked. As a warning: it receives clients nevertheless, because no other member is ready.',
  MemberJoining: 'A member has synchronized and is added to the configuration.',
  MemberLeaving: 'A member is removed from the configuration; its pod ends afterwards.',
  MemberReplaced: 'The pod of a member that did not serve is replaced to match the manifest.',
  ReplacementCompleted: 'A replaced member has its place back or is no longer needed, and its stand-in has left.',
  MemberRestarting: 'A member is restarted to match the manifest.',
  MemberSetAside: 'A stand-in has taken the place of a member. The member returns by itself once it works again.',
  MembersOrphaned: 'The cluster was deleted with --cascade=orphan: its members keep running without the operator.',
  MovingClients:
    'Members with more than their share of the clients disconnect a few clients at a time. These clients keep their sessions.',
  MovingLeader: 'The leader transfers the leadership to a voter in a zone that spec.placement.leaderZones prefers.',
  NoMemoryLimit: 'spec.resources replaces all defaults, and has no memory limit. Set spec.resources.limits.memory.',
  NoVoterInLeaderZones: 'No voter runs in a zone of spec.placement.leaderZones. Correct the names, or spec.scheduling.',
  StatefulSetScaled:
    'An autoscaler or `kubectl scale` has changed the replicas of a StatefulSet, and the operator undoes that. Use spec.replicas, spec.observers or spec.hibernated instead.',
  VotersConcentrated:
    'One node or zone has a majority of the voters although there are others. Its failure would stop the ensemble.',
  TreesDiffer:
    'The trees of the members differ, and no quorum has the same tree, so all members keep serving. See the runbook of the alert ZabkeeperTreesDiffer.',
  VolumeDeleted: 'A volume is deleted, as the manifest asks.',
  VolumesRetained:
    'The cluster is gone and its volumes stay; a new cluster of the same name continues with them. As a warning: they should have been deleted, but may belong to something else.',
} as const;

/** A key of {@link EVENT_REASONS}. */
export type EventReason = keyof typeof EVENT_REASONS;
