import { MESSAGE_LENGTH_MAX, type Condition } from './common-schemas.ts';

/** The conditions of a CoordinationCluster with what they mean. For each of them True is the normal state. */
export const CLUSTER_CONDITIONS = {
  Ready: 'Every member serves, matches the manifest, and nothing is left to do. Its message is the one to read first.',
  Available: 'A majority of the voters serves clients.',
  Progressing: 'The operator can continue. False: a person has to change something.',
  Accepted: 'The operator can carry out the manifest.',
  Bootstrapped: 'The ensemble has been formed. This is final.',
  MembersHealthy: 'Every member serves, or the operator itself stopped it and starts it again.',
  Updated: 'Every pod matches the current manifest.',
  AtDesiredScale: 'The ensemble has the members that the manifest asks for.',
  StorageHealthy:
    'No volume is nearly full, expanding or marked for deletion, the znodes are not near their limit, and a majority has them.',
  TlsHealthy: 'Members use TLS as the manifest asks, and have loaded valid, current certificates.',
  ArchiveHealthy:
    'The archive of spec.archive, if there is one, has all but the last seconds of writes, and its archiver has found no damage, second ensemble or wrong clock.',
} as const;

/** A key of {@link CLUSTER_CONDITIONS}. */
export type ClusterConditionType = keyof typeof CLUSTER_CONDITIONS;

/** The conditions that belong to one duty of the operator; the others summarize them. */
export type DutyCondition = Exclude<ClusterConditionType, 'Ready' | 'Available' | 'Progressing' | 'Accepted'>;

/** The condition of a cluster with this type. The schema allows any type, so this is where the compiler checks the name. */
export function findCondition(
  conditions: readonly Condition[] | undefined,
  type: ClusterConditionType,
): Condition | undefined {
  return conditions?.find((condition) => condition.type === type);
}

/** A condition without the fields that follow from the previous one. */
export type ConditionValue = Pick<Condition, 'status' | 'reason' | 'message'>;

/**
 * The list of conditions that follows `previous`: `lastTransitionTime` moves only where `status` changes.
 *
 * @param now RFC 3339
 */
export function nextConditions<Type extends string>(
  previous: readonly Condition[],
  values: Readonly<Record<Type, ConditionValue>>,
  observedGeneration: number,
  now: string,
): Condition[] {
  return Object.entries<ConditionValue>(values).map(([type, value]) => {
    const before = previous.find((condition) => condition.type === type);
    const lastTransitionTime = before?.status === value.status ? before.lastTransitionTime : now;
    const { status, reason } = value;
    const message = truncateMessage(value.message);
    return { type, status, reason, message, observedGeneration, lastTransitionTime };
  });
}

/** Shortens a message to the maximum of the schema: the API server rejects the whole status for one message that is too long. */
export function truncateMessage(message: string): string {
  return message.length <= MESSAGE_LENGTH_MAX ? message : `${message.slice(0, MESSAGE_LENGTH_MAX - 1)}…`;
}
