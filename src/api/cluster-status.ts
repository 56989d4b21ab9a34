import { z } from 'zod';
import { archiveStatus } from './archive.ts';
import { rule, validated } from './cel.ts';
import { conditionList, timestamp } from './common-schemas.ts';
import { pendingUpdateStatus } from './maintenance.ts';
import { balancingStatus } from './placement.ts';
import { recoveryStatus } from './recovery.ts';
import { replacementsStatus } from './replacement.ts';
import { restoreSource } from './restore.ts';
import { tlsStatus } from './tls.ts';
import { takeOverStatus } from './take-over.ts';

/** What the operator observed of one member. */
export const memberStatus = z.object({
  name: z.string().describe('The name of its pod.'),
  id: z.int().describe('Its server id, N of server.N.'),
  role: z
    .enum(['leader', 'follower', 'observer', 'standalone', 'looking', 'unknown'])
    .describe('Its role. looking: it has no leader. unknown: it does not answer the operator.'),
  zxid: z.string().optional().describe('Its last transaction, such as 0x300000005. Updated about once a minute.'),
  lag: z.int().optional().describe('How many transactions it is behind the leader. Updated about once a minute.'),
  version: z.string().optional().describe('The version of its server.'),
  ready: z.boolean().describe('It serves clients, and its pod is ready.'),
  voting: z.boolean().optional().describe('It votes, by the configuration in force.'),
  volumeNearlyFull: z.boolean().optional().describe('Little space is left on its volume.'),
  podRejection: z.string().optional().describe('Why a kubelet has rejected or evicted its last pod.'),
});

const foreignServer = z.object({
  id: z.int().describe('Its server id, N of server.N.'),
  role: z.enum(['participant', 'observer']).describe('A participant votes.'),
  address: z.string().describe('The value of its server.N line.'),
});

/** The voting configuration that a leader last reported; used while there is no leader. */
export const membershipStatus = z.object({
  version: z.string().describe('The version of the configuration in hexadecimal, as in /zookeeper/config.'),
  voters: z.array(z.int()).describe('Ids of the servers that vote.'),
  observers: z.array(z.int()).describe('Ids of the observers.'),
  foreignServers: z
    .array(foreignServer)
    .optional()
    .describe('Those of the voters and observers that are no members of this resource.'),
});

/**
 * How the ensemble was formed. Written before the steps that it permits. Completed is final: the API server enforces it. While it is
 * Started and no part of the ensemble exists, the operator may decide again.
 */
export const bootstrapLatch = z
  .object({
    phase: z
      .enum(['Started', 'Completed'])
      .describe(
        'Started: members may begin with an empty disk. Completed: members with an empty disk synchronize from the others.',
      ),
    id: z.string().describe('The UID of the resource that this bootstrap belongs to.'),
    origin: z
      .enum(['Fresh', 'ExistingVolumes', 'Restored', 'Joined', 'TakenOver'])
      .describe(
        'What the ensemble began with. Fresh: an empty tree. ExistingVolumes: the volumes of an earlier cluster of this name. Restored: a snapshot. Joined, TakenOver: a running ensemble.',
      ),
    restoreFrom: restoreSource.optional().describe('The snapshot that every member began with.'),
    replicas: z.int().describe('How many members formed the ensemble.'),
    startedAt: timestamp.describe('When the bootstrap was decided.'),
    completedAt: timestamp.optional().describe('When all members served together for the first time.'),
  })
  .meta({
    // Written as a whole: fields that a backup tool copied from another cluster must not stay beside this one's.
    'x-kubernetes-map-type': 'atomic',
    ...validated(
      rule(
        "self.id != oldSelf.id || oldSelf.phase != 'Completed' || self.phase == 'Completed'",
        'a completed bootstrap stays completed: a second one would empty the ensemble',
      ),
    ),
  });

/** The state of the cluster in one word, as `kubectl get` shows it. */
export const CLUSTER_PHASES = [
  'Bootstrapping',
  'TakingOver',
  'Attached',
  'Ready',
  'Updating',
  'Scaling',
  'Degraded',
  'Blocked',
  'Unavailable',
  'Recovering',
  'Hibernated',
  'WakingUp',
  'Paused',
  'Deleting',
  'Unknown',
] as const;

/** Operations for which the operator stops and starts members. */
export const clusterOperation = z.enum(['Update', 'Hibernate', 'WakeUp']);

/** What the operator observed. */
export const coordinationClusterStatus = z
  .object({
    observedGeneration: z.int().optional().describe('The generation of the manifest that this status is about.'),
    phase: z
      .enum(CLUSTER_PHASES)
      .optional()
      .describe(
        'The state in one word. Degraded: clients are served, and a member or volume needs attention. Blocked: a person has to change something before the operator can continue. Unavailable: clients are not served. Unknown: the operator cannot reach the members.',
      ),
    message: z
      .string()
      .optional()
      .describe('What is happening and what to do about it. Not set while the cluster is ready.'),
    replicas: z.int().optional().describe('Pods of voters. The scale subresource reports it.'),
    readyReplicas: z.int().optional().describe('Voters that serve clients.'),
    updatedReplicas: z.int().optional().describe('Pods that match the current manifest, observers included.'),
    readiness: z.string().optional().describe('Voters that serve clients, of those that the manifest asks for.'),
    observerReadiness: z
      .string()
      .optional()
      .describe('Observers that serve clients, of those that the manifest asks for.'),
    selector: z.string().optional().describe("The label selector of the members' pods, for the scale subresource."),
    leader: z.string().optional().describe('The pod of the leader.'),
    version: z.string().optional().describe("The version of the leader's server."),
    clusterDomain: z
      .string()
      .max(200)
      .optional()
      .describe('The DNS domain in the addresses of the members: spec.clusterDomain, or the one that was detected.'),
    unsupportedImage: z
      .string()
      .optional()
      .describe('An image that members have run and that is too old for this operator. It is refused as spec.image.'),
    members: z
      .array(memberStatus)
      .optional()
      .describe('The members of the ensemble, voters before observers.')
      .meta({ 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['name'] }),
    membersObservedAt: timestamp.optional().describe('When members was last written.'),
    volumeSize: z
      .string()
      .max(32)
      .optional()
      .describe('The size of the smallest volume, but not more than spec.storage.size, which cannot go below it.'),
    operation: clusterOperation
      .optional()
      .describe(
        'The operation for which the operator stops and starts members. Members that are absent because of it are not a fault.',
      ),
    operator: z.string().optional().describe('The version and the default image of the operator that wrote this.'),
    pendingUpdate: pendingUpdateStatus.optional().describe('An update that a new operator has yet to begin.'),
    leaderMovedAt: timestamp
      .optional()
      .describe('When the operator moved the leadership for spec.placement, if that was in the last five minutes.'),
    balancing: balancingStatus.optional().describe('How far the clients are spread after the start of a member.'),
    bootstrap: bootstrapLatch.optional().describe('How the ensemble was formed.'),
    membership: membershipStatus.optional().describe('The voting configuration, as a leader last reported it.'),
    tls: tlsStatus.optional().describe('TLS between the members, and the certificates in use.'),
    takeOver: takeOverStatus
      .optional()
      .describe('The source of spec.bootstrap.takeOver, and how far the take-over is.'),
    sourcePodRejections: z
      .record(z.string(), z.string())
      .optional()
      .describe('As podRejection, for each old pod of a take-over.'),
    archive: archiveStatus.optional().describe('What the archive of spec.archive can restore.'),
    confirmationToken: z
      .string()
      .optional()
      .describe('Confirms the next spec.restore or spec.recover. It changes with every request.'),
    recovery: recoveryStatus.optional().describe('The last request of spec.restore or spec.recover.'),
    replacements: replacementsStatus,
    snapshotProblem: z
      .object({
        observedGeneration: z.int().describe('The generation of the manifest that names the snapshot.'),
        detail: z.string().max(1024).describe('What is wrong with it.'),
      })
      .optional()
      .describe('Why the source of spec.bootstrap.restore or spec.restore cannot be restored.'),
    conditions: conditionList.describe(
      'True is the normal state, except for Scaling, Degraded, DiskSpaceLow, Hibernated and Paused.',
    ),
  })
  .meta(
    validated(
      rule(
        '!has(oldSelf.bootstrap) || has(self.bootstrap)',
        'bootstrap cannot be removed: without it the operator would form the ensemble a second time',
      ),
    ),
  );

/** See {@link coordinationClusterStatus}. */
export type CoordinationClusterStatus = z.output<typeof coordinationClusterStatus>;
/** See {@link memberStatus}. */
export type MemberStatus = z.output<typeof memberStatus>;
/** See {@link membershipStatus}. */
export type MembershipStatus = z.output<typeof membershipStatus>;
/** A server of the ensemble that is no member of this resource. */
export type ForeignServer = z.output<typeof foreignServer>;
/** See {@link bootstrapLatch}. */
export type BootstrapLatch = z.output<typeof bootstrapLatch>;
/** See {@link clusterOperation}. */
export type ClusterOperation = z.output<typeof clusterOperation>;
/** One of {@link CLUSTER_PHASES}. */
export type ClusterPhase = (typeof CLUSTER_PHASES)[number];

/** Fields that cannot be derived again from what is observed. */
const PERMANENT_FIELDS = ['bootstrap', 'membership', 'takeOver', 'recovery', 'replacements', 'clusterDomain'] as const;

/** One of {@link PERMANENT_FIELDS}. */
export type PermanentField = (typeof PERMANENT_FIELDS)[number];

/**
 * Reads a status that another version of the operator may have written. Fields with unknown values are dropped, since the next reconcile
 * writes them again; only permanent ones must be valid.
 */
export function readStatus(status: Readonly<Record<string, unknown>>): CoordinationClusterStatus {
  const fields = Object.entries(coordinationClusterStatus.shape).flatMap(([name, schema]) => {
    const { success, data, error } = schema.safeParse(status[name]);
    if (!success && PERMANENT_FIELDS.some((field) => field === name)) throw error;
    return success && data !== undefined ? [[name, data]] : [];
  });
  return Object.fromEntries(fields) as CoordinationClusterStatus;
}
