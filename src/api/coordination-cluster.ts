import { z } from 'zod';
import { archiveSpec } from './archive.ts';
import { bootstrap } from './bootstrap.ts';
import { rule, validated } from './cel.ts';
import { clusterDomain } from './cluster-domain.ts';
import { readStatus, type CoordinationClusterStatus } from './cluster-status.ts';
import { uniqueItems, objectName, quantity } from './common-schemas.ts';
import { clientAuthentication, listeners } from './listeners.ts';
import { maintenanceWindow } from './maintenance.ts';
import { memberConfig } from './member-config.ts';
import { multiCluster } from './multi-cluster.ts';
import { networkPolicy } from './network-policy.ts';
import type { KubeObject, ResourceType } from './objects.ts';
import { placementSpec } from './placement.ts';
import { podExtensions } from './pod-extensions.ts';
import { jobsSpec } from './jobs.ts';
import { podAnnotations, podLabels, podResources } from './pods.ts';
import { recoverQuorum, restoreInPlace } from './recovery.ts';
import { replacementSpec } from './replacement.ts';
import { scheduling } from './scheduling.ts';
import { tlsSpec } from './tls.ts';
import { serviceAnnotations, serviceLabels } from './services.ts';
import { tenancy } from './tenancy.ts';

/** How the API server names the kind. */
export const COORDINATION_CLUSTER = {
  group: 'zabkeeper.dev',
  version: 'v1alpha1',
  plural: 'coordinationclusters',
  kind: 'CoordinationCluster',
} as const satisfies ResourceType;

/** The maximum of voters: with more of them every write waits for more acknowledgements. */
export const VOTERS_MAX = 9;

/** The maximum of observers: the leader sends every write to each of them. */
export const OBSERVERS_MAX = 16;

/** The largest server id. It is a byte of ZooKeeper's session ids, in which 255 marks znodes with a TTL. */
export const SERVER_ID_MAX = 254;

/** Pod names consist of this name, an ordinal and a revision hash, and must fit into a DNS label of 63 characters. */
export const CLUSTER_NAME_LENGTH_MAX = 40;

const replicas = z
  .int()
  .default(3)
  .describe('The number of voters: 1, 3, 5, 7 or 9.')
  .meta(
    validated(
      rule(
        'self % 2 == 1',
        'replicas must be odd (1, 3, 5, 7 or 9): an even number of voters survives no more failures than one voter fewer',
      ),
      rule(
        `self <= ${VOTERS_MAX}`,
        `replicas must be ${VOTERS_MAX} or fewer: every write waits for a majority of the voters`,
      ),
    ),
  );

const storage = z
  .object({
    size: quantity
      .default('10Gi')
      .describe(
        'The size of the volume of each member, which holds its log and snapshots. It can grow, but not shrink.',
      ),
    storageClassName: objectName('storage.storageClassName')
      .optional()
      .describe(
        'The StorageClass of the volumes. Default: the default class of the Kubernetes cluster. Cannot be changed once the ensemble is formed.',
      ),
    transactionLog: z
      .object({
        size: z
          .string()
          .max(32)
          .describe('The size of the volume. Existing volumes grow, but never shrink.')
          .meta(
            validated(
              rule(
                "isQuantity(self) && quantity(self).compareTo(quantity('64Mi')) >= 0",
                'storage.transactionLog.size must be an amount of 64Mi or more, such as 2Gi',
              ),
            ),
          ),
        storageClassName: objectName('storage.transactionLog.storageClassName')
          .optional()
          .describe('The StorageClass of new volumes. Default: the default class of the Kubernetes cluster.'),
      })
      .optional()
      .describe(
        'A second volume of each member for its transaction log (dataLogDir), so that snapshots do not delay writes. Can be added to a running ensemble, but not removed.',
      ),
    whenDeleted: z
      .enum(['Retain', 'Delete'])
      .default('Retain')
      .describe(
        'What happens to the volumes when this resource is deleted. Retain: they stay, and a new cluster of the same name continues with them. Delete: they are deleted.',
      ),
    whenScaled: z
      .enum(['Retain', 'Delete'])
      .default('Retain')
      .describe(
        'What happens to the volume of a member that leaves when the cluster is scaled down. Retain: it stays, and the member continues with it when it returns. Delete: it is deleted.',
      ),
  })
  .meta(
    validated(
      rule(
        "!isQuantity(self.size) || quantity(self.size).compareTo(quantity('64Mi')) >= 0",
        'storage.size must be 64Mi or more: a member needs room for a few snapshots and logs',
      ),
      rule(
        "!isQuantity(self.size) || quantity(self.size).compareTo(quantity('1Ei')) <= 0",
        'storage.size must be 1Ei or less: no volume is larger',
      ),
    ),
  )
  .default({ size: '10Gi', whenDeleted: 'Retain', whenScaled: 'Retain' })
  .describe('The volumes of the members.');

/** The manifest of an ensemble. */
export const coordinationClusterSpec = z.object({
  replicas,
  observers: z
    .object({
      replicas: z
        .int()
        .default(0)
        .describe(`The number of observers, 0 to ${OBSERVERS_MAX}.`)
        .meta(
          validated(
            rule(
              `self >= 0 && self <= ${OBSERVERS_MAX}`,
              `observers.replicas must be between 0 and ${OBSERVERS_MAX}: the leader sends every write to each of them`,
            ),
          ),
        ),
    })
    .default({ replicas: 0 })
    .describe('Members that serve clients and do not vote. They add capacity for reads without making writes slower.'),
  serverIdOffset: z
    .int()
    .default(0)
    .describe(
      'Added to the server id of every member (the first has id 1 + offset), so that several clusters can form one ensemble. Cannot be changed, unless a take-over asks for it.',
    )
    .meta(
      validated(
        rule(
          `self >= 0 && self + ${VOTERS_MAX} <= ${SERVER_ID_MAX}`,
          `serverIdOffset must be between 0 and ${SERVER_ID_MAX - VOTERS_MAX}: ids end at ${SERVER_ID_MAX}`,
        ),
      ),
    ),
  image: z
    .string()
    .min(1)
    .max(512)
    .optional()
    .describe('The container image of the members. Default: the image of the operator.')
    .meta(
      validated(
        rule(
          "self.matches('^[^[:space:]]+$') && !self.contains('://')",
          'image must be one image reference without spaces and without https://, such as zabkeeper:0.1.0',
        ),
      ),
    ),
  imagePullPolicy: z
    .enum(['Always', 'IfNotPresent', 'Never'])
    .default('IfNotPresent')
    .describe('When a node pulls the image.'),
  imagePullSecrets: z
    .array(z.object({ name: objectName('imagePullSecrets[].name').describe('The name of the Secret.') }))
    .max(16)
    .optional()
    .meta(validated(uniqueItems(['name'], 'imagePullSecrets must not name a Secret twice: remove one of the two')))
    .describe('Secrets of this namespace with credentials for the image registry.'),
  storage,
  tls: tlsSpec,
  resources: podResources,
  listeners,
  clientAuthentication,
  networkPolicy,
  tenants: tenancy,
  multiCluster,
  serviceLabels,
  serviceAnnotations,
  config: memberConfig,
  tickTimeMs: z
    .int()
    .default(2000)
    .describe(
      'The length of a tick in milliseconds: the unit of initLimitTicks, syncLimitTicks and session timeouts (tickTime in zoo.cfg).',
    )
    .meta(validated(rule('self >= 100 && self <= 60000', 'tickTimeMs must be between 100 and 60000 milliseconds'))),
  initLimitTicks: z
    .int()
    .default(10)
    .describe('How many ticks a member may take to synchronize with a new leader (initLimit in zoo.cfg).')
    .meta(validated(rule('self >= 1 && self <= 10000', 'initLimitTicks must be between 1 and 10000 ticks'))),
  syncLimitTicks: z
    .int()
    .default(5)
    .describe('How many ticks a member may be without contact to its leader (syncLimit in zoo.cfg).')
    .meta(validated(rule('self >= 1 && self <= 10000', 'syncLimitTicks must be between 1 and 10000 ticks'))),
  scheduling: scheduling.prefault({}).describe('Where the pods may run.'),
  placement: placementSpec,
  maintenanceWindow: maintenanceWindow
    .optional()
    .describe(
      'When an upgrade of the operator may begin to restart the members. Changes of the manifest and repairs do not wait. Default: at once.',
    ),
  replacement: replacementSpec,
  podLabels,
  podAnnotations,
  ...podExtensions,
  jobs: jobsSpec,
  clusterDomain,
  hibernated: z
    .boolean()
    .default(false)
    .describe(
      'While true, no member runs; volumes, Services and configuration stay. When it is false again, the members continue with their data.',
    ),
  paused: z.boolean().default(false).describe('While true, the operator observes this cluster and changes nothing.'),
  bootstrap: bootstrap.optional(),
  archive: archiveSpec,
  restore: restoreInPlace,
  recover: recoverQuorum,
});

/** {@link coordinationClusterSpec} with its defaults filled in. */
export type CoordinationClusterSpec = z.output<typeof coordinationClusterSpec>;

/** An ensemble of coordination servers. */
export interface CoordinationCluster extends KubeObject {
  readonly spec: CoordinationClusterSpec;
  readonly status?: CoordinationClusterStatus;
}

const validatedParts = z.object({
  spec: coordinationClusterSpec,
  status: z.record(z.string(), z.unknown()).optional(),
});

/**
 * Parses an object from the API server. Adds defaults that are newer than the object, and drops unknown fields.
 *
 * @throws z.ZodError if the object does not match the schema. The API server rejects such objects, unless its CRDs have another version.
 */
export function parseCoordinationCluster(
  object: KubeObject & { readonly spec?: unknown; readonly status?: unknown },
): CoordinationCluster {
  const { spec, status } = validatedParts.parse({ spec: {}, ...object });
  return {
    apiVersion: object.apiVersion,
    kind: object.kind,
    metadata: object.metadata,
    spec,
    ...(status === undefined ? {} : { status: readStatus(status) }),
  };
}
