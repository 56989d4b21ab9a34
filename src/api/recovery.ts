import { z } from 'zod';
import { rule, validated, type ValidationRule } from './cel.ts';
import { objectName, timestamp } from './common-schemas.ts';
import { restoreRequest, restoreRules, restoreSource, ZXID_PATTERN } from './restore.ts';

// The two requests that replace the data of a formed ensemble. Each names a token that is valid once, so a manifest that is applied again,
// also to a new cluster on the same volumes, does nothing.

const confirm = z.string().min(1).max(32).describe('The present value of status.confirmationToken.');

/** `spec.restore` of a CoordinationCluster. */
export const restoreInPlace = restoreRequest('restore')
  .extend({ confirm })
  .meta(
    validated(
      ...restoreRules('restore'),
      rule(
        '!has(self.archive) || !has(self.archive.allowEmpty)',
        'restore.archive.allowEmpty would empty the ensemble: it applies only to bootstrap.restore',
      ),
    ),
  )
  .optional()
  .describe(
    'Replaces the data of the formed ensemble, once. The cluster keeps its name, Services and CA; all sessions expire. Removing the request before it is completed brings the old data back, unless a client has already used the restored data.',
  );

/** `spec.recover` of a CoordinationCluster. */
export const recoverQuorum = z
  .object({
    survivor: objectName('recover.survivor', 63).describe('The pod of the voter with the newest data.'),
    zxid: z
      .string()
      .max(18)
      .describe('Its last transaction, in quotes.')
      .meta(validated(rule(`self.matches('^${ZXID_PATTERN}$')`, 'recover.zxid must be a zxid such as 0x300000005'))),
    foreignServersAreOff: z
      .boolean()
      .optional()
      .describe(
        'Confirms that all servers outside this cluster are stopped for good. The new ensemble is without them.',
      ),
    confirm,
  })
  .optional()
  .describe(
    'Forms a new ensemble from one volume after a quorum is lost for good, once. Acknowledged writes may be lost; all sessions expire. kubectl zab recover shows the values.',
  );

/** Rules about several fields of the spec. */
export const RECOVERY_RULES: readonly ValidationRule[] = [
  rule(
    '!has(self.spec.restore) || !has(self.spec.recover)',
    'restore and recover cannot both be set: remove the earlier request',
    '.spec.restore',
  ),
  ...['restore', 'bootstrap.restore'].map((field) =>
    rule(
      `has(self.spec.archive) || !self.spec.?${field.replace('.', '.?')}.?archive.hasValue() || has(self.spec.${field}.archive.destination)`,
      `${field}.archive needs a destination without spec.archive: name one, or remove the restore`,
      `.spec.${field}`,
    ),
  ),
];

/** The phases in which the members are stopped or started for a request. */
export const ACTIVE_RECOVERY_PHASES = ['Stopping', 'Starting', 'Cancelling', 'Reinstating'] as const;

/** The last request of `spec.restore` or `spec.recover`. Each phase is written before the steps that it permits. */
export const recoveryStatus = z
  .object({
    id: z.string().describe('The UID of the resource that this request belongs to.'),
    token: z.string().describe('The token that confirmed it.'),
    request: z.string().describe('A hash of the request. A manifest with another one cancels it.'),
    phase: z
      .enum([...ACTIVE_RECOVERY_PHASES, 'Completed', 'Cancelled', 'Rejected'])
      .describe(
        'Stopping: the members end. Starting: they set their data aside and begin the new timeline. Cancelling, Reinstating: they end again, and start with the old data.',
      ),
    message: z.string().max(1024).optional().describe('Why it was rejected.'),
    restoreFrom: restoreSource.optional().describe('What is restored.'),
    survivor: z
      .object({ name: z.string().describe('Its pod.'), zxid: z.string().describe('Its last transaction.') })
      .optional()
      .describe(
        'The member that the others get their data from: the survivor, or the one that has restored from a volume.',
      ),
    toReinstate: z
      .object({
        epoch: z.int().describe('The first epoch of the cancelled timeline.'),
        members: z.array(z.string()).describe('Their pods.'),
      })
      .optional()
      .describe(
        'Members that could not start when a request was cancelled. Their volumes may have the cancelled timeline, so each returns to its old data before its server starts.',
      ),
    epoch: z.int().describe('The first epoch of the new timeline. No later request uses it again.'),
    previousEpoch: z.int().describe('The first epoch of the timeline before; 0 for that of the bootstrap.'),
    replicas: z.int().describe('How many pods of voters take part.'),
    withoutVote: z.array(z.string()).optional().describe('Those of them that are set aside or had not joined yet.'),
    observers: z.int().describe('How many observers take part.'),
    startedAt: timestamp.describe('When the request was accepted or rejected.'),
    stoppedAt: timestamp.optional().describe('When the last member had ended.'),
    endedAt: timestamp.optional().describe('When the request was completed or cancelled.'),
  })
  .meta({ 'x-kubernetes-map-type': 'atomic' });

/** See {@link recoveryStatus}. */
export type RecoveryStatus = z.output<typeof recoveryStatus>;
/** See {@link recoverQuorum}. */
export type RecoverRequest = NonNullable<z.output<typeof recoverQuorum>>;
