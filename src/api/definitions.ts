import { rule } from './cel.ts';
import { KEEPS_CLUSTER_DOMAIN } from './cluster-domain.ts';
import { coordinationClusterStatus } from './cluster-status.ts';
import {
  CLUSTER_NAME_LENGTH_MAX,
  COORDINATION_CLUSTER,
  coordinationClusterSpec,
  OBSERVERS_MAX,
  SERVER_ID_MAX,
  VOTERS_MAX,
} from './coordination-cluster.ts';
import {
  BACKUP_NAME_LENGTH_MAX,
  COORDINATION_BACKUP,
  coordinationBackupSpec,
  coordinationBackupStatus,
} from './coordination-backup.ts';
import {
  COORDINATION_BACKUP_SCHEDULE,
  coordinationBackupScheduleSpec,
  coordinationBackupScheduleStatus,
  SCHEDULE_NAME_LENGTH_MAX,
} from './coordination-backup-schedule.ts';
import { COORDINATION_TENANT, coordinationTenantSpec, coordinationTenantStatus } from './coordination-tenant.ts';
import { sessionTimeoutRule } from './member-config.ts';
import { podExtensionRules } from './pod-extensions.ts';
import type { ResourceDefinition } from './custom-resource-definition.ts';
import { LISTENER_RULES } from './listeners.ts';
import { MULTI_CLUSTER_RULES } from './multi-cluster.ts';
import { RECOVERY_RULES } from './recovery.ts';
import { TAKE_OVER_RULES } from './take-over.ts';
import { TENANCY_RULES, TENANT_NAME_LENGTH_MAX } from './tenancy.ts';

/** In CEL: the ensemble has not been formed yet. */
const NOT_FORMED = "!has(self.status) || !has(self.status.bootstrap) || self.status.bootstrap.phase != 'Completed'";

const ARCHIVE = 'spec.bootstrap.restore.archive';
const SAME_ARCHIVE = ['destination', 'clusterName', 'clusterNamespace', 'to', 'timeline']
  .map((field) => `${ARCHIVE}.${field}`)
  .map(
    (path) => `(has(self.${path}) ? has(oldSelf.${path}) && self.${path} == oldSelf.${path} : !has(oldSelf.${path}))`,
  )
  .join(' && ');
const namesArchive = (object: string): string => `${object}.spec.?bootstrap.?restore.?archive.hasValue()`;

/**
 * A completed restore is removed, or only `allowEmpty` changes. Both decide what the manifest does to a future cluster. Another source stays
 * rejected, because it would look like a restore and do nothing.
 */
const RETIRES_RESTORE = `self.status.bootstrap.phase == 'Completed' && oldSelf.spec.?bootstrap.?restore.hasValue() && (!has(self.spec.bootstrap) || ${namesArchive('self')} && ${namesArchive('oldSelf')} && ${SAME_ARCHIVE})`;

/** A completed take-over is removed, or edited, as for `clientTls`. Its own rules pin the source and the goal. */
const RETIRES_TAKE_OVER = `self.status.?takeOver.?stage.orValue('') == 'Completed' && (!has(self.spec.bootstrap) || oldSelf.spec.?bootstrap.?takeOver.hasValue() && has(self.spec.bootstrap.takeOver))`;

/** The kinds of the group; each has a file in `crds/`. */
export const RESOURCE_DEFINITIONS: readonly ResourceDefinition[] = [
  {
    type: COORDINATION_CLUSTER,
    singular: 'coordinationcluster',
    shortNames: ['cc'],
    describedElsewhere: {
      'spec.jobs.scheduling': 'spec.scheduling',
      'spec.restore.archive.destination': 'spec.archive.destination',
      'spec.bootstrap.restore.archive.destination': 'spec.archive.destination',
      'status.bootstrap.restoreFrom': 'spec.bootstrap.restore',
      'status.recovery.restoreFrom': 'spec.restore',
    },
    description: 'An ensemble of coordination servers that speak the ZooKeeper protocols.',
    spec: coordinationClusterSpec,
    status: coordinationClusterStatus,
    rules: [
      rule(
        `size(self.metadata.name) <= ${CLUSTER_NAME_LENGTH_MAX}`,
        `metadata.name must have ${CLUSTER_NAME_LENGTH_MAX} characters or fewer: the names of pods and volumes are made from it`,
      ),
      rule(
        "self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",
        'metadata.name must begin with a letter and have only lower-case letters, digits and hyphens: it becomes part of host names',
      ),
      // Compared with the existing volumes, not with the former manifest: an expansion that the StorageClass rejects can be reverted.
      rule(
        '!has(self.status) || !has(self.status.volumeSize) || !isQuantity(self.spec.storage.size) || quantity(self.spec.storage.size).compareTo(quantity(self.status.volumeSize)) >= 0',
        'storage.size cannot shrink below the size of the existing volumes: create a new cluster for smaller volumes',
        '.spec.storage.size',
      ),
      // A wrong class prevents the bootstrap, so it can be corrected until then.
      rule(
        `${NOT_FORMED} || has(self.spec.storage.storageClassName) == has(oldSelf.spec.storage.storageClassName) && (!has(self.spec.storage.storageClassName) || self.spec.storage.storageClassName == oldSelf.spec.storage.storageClassName)`,
        'storage.storageClassName cannot be changed: existing volumes stay in their class; create a new cluster for another one',
        '.spec.storage.storageClassName',
      ),
      rule(
        `${NOT_FORMED} || ${KEEPS_CLUSTER_DOMAIN}`,
        'clusterDomain cannot be changed: it is part of the addresses of the members; keep the value of status.clusterDomain, or create a new cluster',
        '.spec.clusterDomain',
      ),
      rule(
        '!has(oldSelf.spec.storage.transactionLog) || has(self.spec.storage.transactionLog)',
        'storage.transactionLog cannot be removed: its volumes have the newest writes; restore a backup into a new cluster',
        '.spec.storage.transactionLog',
      ),
      rule(
        `!has(self.spec.bootstrap) || !has(self.spec.bootstrap.join) || self.spec.bootstrap.join.servers.all(line, [int('0' + line.find('[0-9]{1,3}')) - self.spec.serverIdOffset].all(id, id < 1 || id > ${VOTERS_MAX + OBSERVERS_MAX}))`,
        `the ${VOTERS_MAX + OBSERVERS_MAX} ids after serverIdOffset belong to this cluster, and a server of bootstrap.join has one of them: choose another offset, such as 30 or 60`,
        '.spec.serverIdOffset',
      ),
      sessionTimeoutRule,
      ...podExtensionRules,
      ...LISTENER_RULES,
      ...MULTI_CLUSTER_RULES,
      ...TAKE_OVER_RULES,
      ...RECOVERY_RULES,
      ...TENANCY_RULES,
      rule(
        '!self.spec.paused || !oldSelf.spec.paused || self.spec.hibernated == oldSelf.spec.hibernated',
        'hibernated cannot be changed while paused is set: set paused to false first',
        '.spec.hibernated',
      ),
      rule(
        `!has(self.status) || !has(self.status.bootstrap) || ${RETIRES_TAKE_OVER} || (has(self.spec.bootstrap) == has(oldSelf.spec.bootstrap) && (!has(self.spec.bootstrap) || self.spec.bootstrap == oldSelf.spec.bootstrap)) || ${RETIRES_RESTORE}`,
        'bootstrap cannot be changed once the bootstrap has started: use spec.restore to restore another snapshot',
        '.spec.bootstrap',
      ),
      rule(
        '!self.spec.hibernated || self.spec.replicas == oldSelf.spec.replicas',
        'replicas cannot be changed while hibernated is set: it takes a quorum to add or remove members; set hibernated to false first',
        '.spec.replicas',
      ),
      rule(
        '!self.spec.hibernated || self.spec.observers.replicas == oldSelf.spec.observers.replicas',
        'observers.replicas cannot be changed while hibernated is set: set hibernated to false first',
        '.spec.observers.replicas',
      ),
      rule(
        `self.spec.observers.replicas == 0 || self.spec.serverIdOffset + ${VOTERS_MAX + OBSERVERS_MAX} <= ${SERVER_ID_MAX}`,
        `observers need serverIdOffset to be ${SERVER_ID_MAX - VOTERS_MAX - OBSERVERS_MAX} or less: their ids come after those of the voters, and ids end at ${SERVER_ID_MAX}`,
        '.spec.observers.replicas',
      ),
    ],
    columns: [
      {
        name: 'Ready',
        type: 'string',
        jsonPath: '.status.readiness',
        description: 'Voters that serve clients, of those that the manifest asks for',
      },
      { name: 'Leader', type: 'string', jsonPath: '.status.leader' },
      { name: 'Phase', type: 'string', jsonPath: '.status.phase' },
      { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
      { name: 'Observers', type: 'string', jsonPath: '.status.observerReadiness', priority: 1 },
      { name: 'Version', type: 'string', jsonPath: '.status.version', priority: 1 },
      { name: 'Updated', type: 'integer', jsonPath: '.status.updatedReplicas', priority: 1 },
      // Last, as it is long; empty while everything is as it should be.
      { name: 'Message', type: 'string', jsonPath: '.status.message' },
    ],
    scale: {
      specReplicasPath: '.spec.replicas',
      statusReplicasPath: '.status.replicas',
      labelSelectorPath: '.status.selector',
    },
  },
  {
    type: COORDINATION_BACKUP,
    singular: 'coordinationbackup',
    shortNames: ['cb'],
    description: 'One backup of a CoordinationCluster, stored in a bucket or on a volume.',
    spec: coordinationBackupSpec,
    status: coordinationBackupStatus,
    rules: [
      rule(
        `size(self.metadata.name) <= ${BACKUP_NAME_LENGTH_MAX}`,
        `metadata.name must have ${BACKUP_NAME_LENGTH_MAX} characters or fewer: it becomes a label`,
      ),
    ],
    columns: [
      { name: 'Cluster', type: 'string', jsonPath: '.spec.clusterRef.name' },
      { name: 'Phase', type: 'string', jsonPath: '.status.phase' },
      { name: 'Zxid', type: 'string', jsonPath: '.status.zxid' },
      { name: 'Znodes', type: 'integer', jsonPath: '.status.znodes' },
      {
        name: 'Bytes',
        type: 'integer',
        jsonPath: '.status.sizeBytes',
        description: 'Size of the stored file, which is compressed',
      },
      { name: 'Completed', type: 'date', jsonPath: '.status.completedAt' },
      { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
      { name: 'Location', type: 'string', jsonPath: '.status.location', priority: 1 },
      // Last, as it is long; empty while nothing is wrong.
      { name: 'Message', type: 'string', jsonPath: '.status.message' },
    ],
  },
  {
    type: COORDINATION_BACKUP_SCHEDULE,
    singular: 'coordinationbackupschedule',
    shortNames: ['cbs'],
    description: 'Repeated backups of a CoordinationCluster, with retention.',
    spec: coordinationBackupScheduleSpec,
    status: coordinationBackupScheduleStatus,
    rules: [
      rule(
        `size(self.metadata.name) <= ${SCHEDULE_NAME_LENGTH_MAX}`,
        `metadata.name must have ${SCHEDULE_NAME_LENGTH_MAX} characters or fewer: the names of its backups add the time to it`,
      ),
    ],
    columns: [
      { name: 'Cluster', type: 'string', jsonPath: '.spec.backupTemplate.clusterRef.name' },
      { name: 'Schedule', type: 'string', jsonPath: '.spec.schedule' },
      { name: 'Suspended', type: 'boolean', jsonPath: '.spec.suspend' },
      { name: 'Backups', type: 'integer', jsonPath: '.status.backups' },
      {
        name: 'Last',
        type: 'date',
        jsonPath: '.status.lastSuccessfulTime',
        description: 'Start of the newest complete backup',
      },
      { name: 'Next', type: 'string', jsonPath: '.status.nextScheduleTime' },
      { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
      { name: 'Message', type: 'string', jsonPath: '.status.message' },
    ],
  },
  {
    type: COORDINATION_TENANT,
    singular: 'coordinationtenant',
    shortNames: ['ct'],
    description: 'The root, the login and the limits of one application in a CoordinationCluster.',
    spec: coordinationTenantSpec,
    status: coordinationTenantStatus,
    rules: [
      rule(
        `size(self.metadata.name) <= ${TENANT_NAME_LENGTH_MAX}`,
        `metadata.name must have ${TENANT_NAME_LENGTH_MAX} characters or fewer: it becomes a label, and part of the user`,
      ),
    ],
    columns: [
      { name: 'Cluster', type: 'string', jsonPath: '.spec.clusterRef.name' },
      { name: 'Ready', type: 'string', jsonPath: '.status.conditions[?(@.type=="Ready")].status' },
      { name: 'Znodes', type: 'integer', jsonPath: '.status.usage.znodes' },
      { name: 'Max-Znodes', type: 'integer', jsonPath: '.status.limits.znodes' },
      { name: 'Bytes', type: 'integer', jsonPath: '.status.usage.bytes' },
      { name: 'Max-Bytes', type: 'integer', jsonPath: '.status.limits.bytes' },
      { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
      { name: 'Root', type: 'string', jsonPath: '.status.root', priority: 1 },
      { name: 'Message', type: 'string', jsonPath: '.status.message' },
    ],
  },
];
