import type { KubeObject } from '../../../api/objects.ts';
import { CodedError } from '../../../common/errors.ts';
import type { Logger } from '../../../common/types.ts';
import {
  isNameTaken,
  isEvictionImpossible,
  isLastingOutage,
  isNotFound,
  isPermanent,
  ApiError,
} from '../../kube/client/errors.ts';
import type { KubeClient } from '../../kube/client/kube-client.ts';
import type { Pki } from '../../pki/pki.ts';
import type { Observed } from '../../plan/model/observed.ts';
import {
  announcementsOf,
  type Branch,
  type MemberRequest,
  type PlannedEvent,
  type Reconfiguration,
  type Step,
  type StepFailure,
} from '../../plan/model/result.ts';
import type { Deletion } from '../../plan/shared/objects.ts';
import { KINDS, type StatefulSet } from '../../resources/kubernetes.ts';
import { namespaceOf, PORTS } from '../../resources/names.ts';
import { tlsModeOf } from '../../resources/tls/mode.ts';
import type { ReconfigureOutcome } from '../cluster/reconfigure.ts';
import { needsRoomOfPredecessor } from '../observe/quota-limits.ts';
import type { AppliedObjects } from './applied-objects.ts';

/** After a step that takes longer, the observation is too old to begin with the destructive steps. */
const SLOW_STEP_MS = 4_000;

/** The remaining steps have to be planned again. That is no failure, and no user sees it. */
export class OutdatedPlanError extends Error {}

/** What {@link executeSteps} writes with. */
export interface StepWriters {
  readonly client: Pick<KubeClient, 'addOwners' | 'apply' | 'create' | 'delete' | 'evict' | 'mergePatch'>;
  readonly applied: AppliedObjects;
  readonly setFinalizers: (finalizers: readonly string[]) => Promise<void>;
  /** Rejects with a conflict where the owner has changed since the steps were planned. */
  readonly confirm: () => Promise<void>;
  readonly announce: (event: PlannedEvent) => Promise<void>;
  readonly reconfigure: (change: Reconfiguration) => Promise<ReconfigureOutcome>;
  /** Returns why the request has failed, if it has. */
  readonly askMember: (step: MemberRequest) => Promise<string | undefined>;
  readonly issue: Pki['issue'];
  readonly logger: Logger;
  readonly clock: Pick<typeof performance, 'now'>;
}

/** A failure with the answer of the API server, where it was the API server that rejected the step. */
export interface ExecutionFailure extends StepFailure {
  readonly error?: ApiError;
}

/**
 * Whether a step removes something for good: an object, a vote, or pods whose volumes are marked for deletion. Such steps are planned on
 * what the API server has, not on caches, and need an unchanged owner. So is a change of the TLS mode, which would lock
 * out a member that the cache does not show yet, and a change of owners, which could undo a deletion with `--cascade=orphan`.
 */
export function isDestructive(step: Step, existing: readonly KubeObject[]): boolean {
  switch (step.do) {
    case 'delete':
    case 'reconfigure':
      return true;
    case 'patchMetadata':
      return step.ownerReferences !== undefined;
    case 'apply': {
      if (step.kind !== 'StatefulSet') return false;
      const { spec } = step.object as StatefulSet;
      const before = (findExisting(step.object, existing) as StatefulSet | undefined)?.spec ?? spec;
      return spec.replicas < before.replicas || tlsModeOf(spec.template) !== tlsModeOf(before.template);
    }
    case 'addOwners':
    case 'askMember':
    case 'create':
    case 'expandClaim':
    case 'issueCertificates':
    case 'patchService':
    case 'setFinalizers':
      return false;
  }
}

/**
 * Carries out the steps in order, until one that the others depend on is rejected for good.
 *
 * @param owner The resource that the steps were planned for; all of them are in its namespace.
 * @returns The rejected steps. A person has to change something before they can succeed.
 * @throws CodedError where the same step may succeed if it is planned again
 * @throws OutdatedPlanError if a slow step has delayed the first destructive one
 */
export async function executeSteps(
  owner: KubeObject,
  steps: readonly Step[],
  observed: Pick<Observed, 'existing'>,
  writers: StepWriters,
): Promise<ExecutionFailure[]> {
  const failures: ExecutionFailure[] = [];
  let isConfirmed = false;
  let isOutdated = false;
  const rejectedBranches = new Set<Branch>();
  for (const step of steps) {
    const { branch } = step;
    if (branch !== undefined && rejectedBranches.has(branch)) continue;
    try {
      if (!isConfirmed && isDestructive(step, observed.existing)) {
        if (isOutdated) throw new OutdatedPlanError(`a slow write has delayed ${describe(step)}`);
        await writers.confirm();
        isConfirmed = true;
      }
      const startedAtMs = writers.clock.now();
      const failure = await executeStep(owner, step, observed, writers);
      // Only a step that is done counts. Each plan would repeat a rejected one, or a request to a silent member.
      isOutdated ||= step.do !== 'askMember' && writers.clock.now() - startedAtMs > SLOW_STEP_MS;
      if (failure === undefined) continue;
      failures.push(failure);
      break;
    } catch (error) {
      if (branch !== undefined) rejectedBranches.add(branch);
      if (step.do === 'apply' && step.kind === 'Certificate' && error instanceof CodedError) {
        failures.push(certManagerFailure(step.object, error));
        continue;
      }
      if (!isPermanent(error) && !isLastingOutage(error)) throw error;
      writers.logger.warn('step rejected', { step: describe(step), error: error.message });
      const message = `The API server rejected ${describe(step)}: ${error.serverMessage}`;
      // An outage ends, so even an optional step is not given up. It may be the one that keeps the CA of a deleted cluster.
      const isGivenUp = isPermanent(error) && isOptional(step);
      const reason = isGivenUp && step.do === 'expandClaim' ? 'VolumeExpansionRejected' : 'StepRejected';
      const stopsPlan = branch === undefined && !isGivenUp;
      failures.push({ reason, message, stopsPlan, error });
      if (stopsPlan) break;
    }
  }
  return failures;
}

async function executeStep(
  owner: KubeObject,
  step: Step,
  observed: Pick<Observed, 'existing'>,
  { client, applied, setFinalizers, announce, reconfigure, askMember, issue, logger }: StepWriters,
): Promise<StepFailure | undefined> {
  const namespace = namespaceOf(owner);
  for (const event of announcementsOf(step)) await announce(event);
  switch (step.do) {
    case 'apply': {
      const { object, kind } = step;
      const before = findExisting(object, observed.existing);
      if (applied.isCurrent(object, before)) return undefined;
      logger.info('applying', { kind, name: object.metadata.name, namespace });
      applied.note(object, before, await client.apply(KINDS[kind], object));
      return undefined;
    }
    case 'create': {
      const { object, kind } = step;
      logger.info('creating', { kind, name: object.metadata.name, namespace });
      await client.create(KINDS[kind], object);
      return undefined;
    }
    case 'issueCertificates': {
      const { name, resourceVersion } = step.secret.metadata;
      logger.info('issuing certificates', { name, namespace });
      const secret = { ...step.secret, stringData: await issue(step.order) };
      await (resourceVersion === undefined ? client.create(KINDS.Secret, secret) : client.apply(KINDS.Secret, secret));
      return undefined;
    }
    case 'delete': {
      const { kind, name, uid, resourceVersion } = step;
      logger.info('deleting', { kind, name, namespace, uid });
      const preconditions = { uid, ...(resourceVersion === undefined ? {} : { resourceVersion }) };
      for (const successor of step.successors ?? []) {
        await client.create(KINDS[kind], successor, { dryRun: 'All' }).catch((error: unknown) => {
          // The API server finds the name taken only after validation and admission have passed. Another conflict proves nothing.
          if (isNameTaken(error)) return;
          // A quota only counts StatefulSets, whereas a new pod may request more than the old one frees.
          if (kind !== 'StatefulSet' || !needsRoomOfPredecessor(error)) throw error;
        });
      }
      applied.noteDeletion(uid);
      if (step.isEviction === true && (await evict(namespace, step, { client, logger }))) return undefined;
      await client.delete(
        KINDS[kind],
        namespace,
        name,
        preconditions,
        step.keepsDependents === true ? 'Orphan' : 'Background',
      );
      return undefined;
    }
    case 'patchService': {
      const { name, resourceVersion, spec } = step;
      logger.info('changing a Service', { name, namespace });
      await client.mergePatch(KINDS.Service, namespace, name, { metadata: { resourceVersion }, spec });
      return undefined;
    }
    case 'expandClaim': {
      const { name, uid, size } = step;
      logger.info('expanding volume', { name, namespace, size });
      const patch = { metadata: { uid }, spec: { resources: { requests: { storage: size } } } };
      await client.mergePatch(KINDS.PersistentVolumeClaim, namespace, name, patch);
      return undefined;
    }
    case 'patchMetadata': {
      const { kind, name, uid, resourceVersion, labels, annotations, ownerReferences } = step;
      logger.info('changing metadata', { kind, name, namespace, labels, annotations, ownerReferences });
      const patch = { metadata: { uid, resourceVersion, labels, annotations, ownerReferences } };
      try {
        await client.mergePatch(KINDS[kind], namespace, name, patch);
      } catch (error) {
        // The object is gone, and its metadata with it.
        if (!isNotFound(error)) throw error;
      }
      return undefined;
    }
    case 'addOwners': {
      const { kind, name, owners } = step;
      logger.info('adding owners', { kind, name, namespace, owners });
      await client.addOwners(KINDS[kind], namespace, name, owners);
      return undefined;
    }
    case 'reconfigure': {
      logger.info('reconfiguring', { namespace, name: owner.metadata.name, change: describeChange(step) });
      const outcome = await reconfigure(step);
      if (outcome.result === 'done') return undefined;
      logger.warn('reconfiguration not confirmed', { namespace, name: owner.metadata.name, ...outcome });
      return reconfigurationFailure(step, outcome);
    }
    case 'askMember': {
      const fields = { namespace, name: step.podName, ...step.request };
      const error = await askMember(step);
      if (error === undefined) logger.info('asked a member', fields);
      else logger.warn('a member did not accept a request', { ...fields, error });
      return undefined;
    }
    case 'setFinalizers':
      await setFinalizers(step.finalizers);
      return undefined;
  }
}

/**
 * Returns false if the API server would never evict the pod. That must not stop an update.
 *
 * @throws OutdatedPlanError if the budget has been spent since it was observed
 */
async function evict(
  namespace: string,
  { name, uid }: Deletion,
  { client, logger }: Pick<StepWriters, 'client' | 'logger'>,
): Promise<boolean> {
  try {
    await client.evict(KINDS.Pod, namespace, name, uid);
    return true;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (error.causes.includes('DisruptionBudget')) throw new OutdatedPlanError(error.message);
    if (!isEvictionImpossible(error)) throw error;
    logger.warn('eviction rejected, deleting the pod instead', { name, namespace, error: error.message });
    return false;
  }
}

function reconfigurationFailure(
  step: Reconfiguration,
  outcome: Exclude<ReconfigureOutcome, { result: 'done' }>,
): StepFailure | undefined {
  switch (outcome.result) {
    // The next plan sees by the configuration whether it was done.
    case 'unknown':
      return undefined;
    case 'timedOut': {
      const message =
        `The leader did not answer several attempts at ${describe(step)} (${outcome.why}). Allow the operator to connect to port ` +
        `${PORTS.operator} of the pods. The operator keeps trying`;
      return { reason: 'ReconfigTimedOut', message, stopsPlan: true };
    }
    case 'rejected':
      return {
        reason: 'ReconfigRejected',
        message: `The leader rejected ${describe(step)}: ${outcome.why}`,
        stopsPlan: true,
      };
  }
}

/** The steps after it do not depend on it. If a quota rejects a scheduled backup, deleting expired ones may even make room for it. */
function isOptional(step: Step): boolean {
  switch (step.do) {
    case 'addOwners':
    case 'askMember':
    case 'expandClaim':
    case 'patchMetadata':
    case 'patchService':
      return true;
    case 'create':
      return step.kind === 'CoordinationBackup';
    case 'apply':
    case 'delete':
    case 'issueCertificates':
    case 'reconfigure':
    case 'setFinalizers':
      return false;
  }
}

function findExisting({ kind, metadata }: KubeObject, existing: readonly KubeObject[]): KubeObject | undefined {
  return existing.find((one) => one.kind === kind && one.metadata.name === metadata.name);
}

/** Without its CRDs the API server answers 404, without its webhook 500 or nothing. Neither may stop the other duties. */
function certManagerFailure({ metadata }: KubeObject, error: CodedError): StepFailure {
  const cause = isNotFound(error) ? 'cert-manager is not installed' : error.message;
  return {
    reason: 'CertManagerUnavailable',
    message: `Certificate ${metadata.name} cannot be written: ${cause}`,
    stopsPlan: false,
  };
}

function describe(step: Step): string {
  switch (step.do) {
    case 'apply':
      return `applying ${step.kind} ${step.object.metadata.name}`;
    case 'create':
      return `creating ${step.kind} ${step.object.metadata.name}`;
    case 'issueCertificates':
      return `writing Secret ${step.secret.metadata.name}`;
    case 'delete':
      return `deleting ${step.kind} ${step.name}`;
    case 'patchService':
      return `the change of Service ${step.name}`;
    case 'expandClaim':
      return `the expansion of volume ${step.name} to ${step.size}`;
    case 'patchMetadata':
      return `the change of ${step.ownerReferences ? 'the owners' : 'labels or annotations'} of ${step.kind} ${step.name}`;
    case 'addOwners':
      return `the change of the owners of ${step.kind} ${step.name}`;
    case 'reconfigure':
      return `the reconfiguration (${describeChange(step)})`;
    case 'askMember':
      return `a request to ${step.podName}`;
    case 'setFinalizers':
      return 'the change of finalizers';
  }
}

function describeChange({ joining, leaving }: Reconfiguration): string {
  return [joining === undefined ? [] : `${joining} joins`, leaving === undefined ? [] : `server ${leaving} leaves`]
    .flat()
    .join(', ');
}
