import { formatZxid } from '../../common/zxid.ts';
import type { Zxid } from '../../common/zxid.ts';
import { EventType, ReplyCode } from '../../protocol/opcodes.ts';
import { formatMs } from '../cluster/scheduler.ts';
import type { Expiry, FinalState, History, OperationRecord } from '../history/history.ts';
import { EXPIRING_PARENT, isExpiringNode, parentOf } from '../workload/znodes.ts';
import { newestZxidBefore } from './history-queries.ts';

/** The last phase of a run, in which no client writes. */
export interface QuietPhase {
  readonly sinceMs: number;
  readonly untilMs: number;
  /** When the last final state had been read. */
  readonly finalStatesReadMs: number;
  /** How often a leader removes expired znodes. */
  readonly reapIntervalMs: number;
  /** The largest difference between two wall clocks. */
  readonly clockSpreadMs: number;
}

/** What is known about a container or TTL znode. Only one client changes it, one operation at a time. */
interface ObservedNode {
  readonly path: string;
  readonly expiry: Expiry;
  readonly czxid: Zxid;
  /** False after an operation without a reply: it may have taken effect or not. */
  isStateKnown: boolean;
  /** When the last acknowledged change of the data was sent and acknowledged. */
  lastChangeSentMs: number;
  lastChangeAcknowledgedMs: number;
  /** Whether a child was ever requested. */
  mayHaveHadChild: boolean;
  /** The zxid of the last acknowledged child; 0 if there is none. */
  childCzxid: Zxid;
  /** After this zxid the child may be deleted; Infinity if no client has tried to delete it. */
  childMaybeDeletedAfter: Zxid;
  /** Whether the last child was certainly deleted. */
  isChildDeleted: boolean;
  /** The newest zxid at which the znode existed. */
  seenAt: Zxid;
  /** The oldest zxid at which it was missing, and when a client first observed that; Infinity if none did. */
  missingAt: Zxid;
  missingMs: number;
}

/**
 * The server removes a container when its last child is deleted, and a TTL znode without children when its time to live since the
 * last change is over. It removes no other znode, none too early, and in the quiet phase all that are due.
 */
export function checkExpiry(
  history: History,
  finalState: FinalState | undefined,
  phase: QuietPhase,
): readonly string[] {
  const nodes = expiringNodesOf(history);
  recordObservations(history, nodes);
  if (finalState !== undefined) {
    for (const node of nodes.values()) {
      if (finalState.znodes.has(node.path)) node.seenAt = Math.max(node.seenAt, finalState.zxid);
      else recordMissing(node, Infinity, phase.finalStatesReadMs);
    }
  }
  const areDueNodesRemoved = finalState !== undefined && hadStableLeader(history, phase);
  return [...nodes.values()].flatMap((node) => {
    const violation = violationOf(node, phase, areDueNodesRemoved);
    return violation === undefined ? [] : [`${node.path} ${violation}`];
  });
}

function violationOf(node: ObservedNode, phase: QuietPhase, areDueNodesRemoved: boolean): string | undefined {
  const { expiry, seenAt, missingAt, missingMs, childCzxid, lastChangeSentMs } = node;
  if (seenAt > missingAt || (seenAt === missingAt && missingMs !== Infinity)) {
    return `was missing at ${formatZxid(missingAt)}, but existed at ${formatZxid(seenAt)}`;
  }
  if (missingMs === Infinity) {
    return areDueNodesRemoved && isDue(node, phase) ? 'has expired, but still exists' : undefined;
  }
  if (childCzxid > 0 && node.childMaybeDeletedAfter >= missingAt) {
    return `was removed by ${formatZxid(missingAt)}, but had a child since ${formatZxid(childCzxid)}`;
  }
  if (expiry.type === 'container') {
    return node.mayHaveHadChild ? undefined : 'is a container that was removed before it had any child';
  }
  if (missingMs >= lastChangeSentMs + expiry.ttlMs - phase.clockSpreadMs) return undefined;
  return `was missing at ${formatMs(missingMs)}, but was changed after ${formatMs(lastChangeSentMs)} and has a TTL of ${expiry.ttlMs} ms`;
}

/** Whether the znode had certainly expired when the quiet phase started. */
function isDue(node: ObservedNode, { sinceMs, clockSpreadMs }: QuietPhase): boolean {
  const { expiry, isStateKnown, isChildDeleted, childCzxid, lastChangeAcknowledgedMs } = node;
  if (!isStateKnown) return false;
  if (expiry.type === 'container') return isChildDeleted;
  return (isChildDeleted || childCzxid === 0) && lastChangeAcknowledgedMs + expiry.ttlMs + clockSpreadMs < sinceMs;
}

/** Whether the last leader had enough time in the quiet phase to remove all expired znodes. */
function hadStableLeader({ leaders }: History, { sinceMs, untilMs, reapIntervalMs }: QuietPhase): boolean {
  const lastElectionMs = leaders.at(-1)?.atMs ?? Infinity;
  return untilMs - Math.max(lastElectionMs, sinceMs) >= 2 * reapIntervalMs;
}

/** The container and TTL znodes that were created, with what their clients did to them. */
function expiringNodesOf(history: History): ReadonlyMap<string, ObservedNode> {
  const nodes = new Map<string, ObservedNode>();
  const newestBefore = newestZxidBefore(history);
  for (const record of history.operations) {
    const { operation, outcome, invokedMs, completedMs } = record;
    if (operation.type === 'createExpiring' && outcome.type === 'ok') {
      const { path = '', czxid = 0 } = outcome;
      nodes.set(path, {
        path,
        expiry: operation.expiry,
        czxid,
        isStateKnown: true,
        lastChangeSentMs: invokedMs,
        lastChangeAcknowledgedMs: completedMs,
        mayHaveHadChild: false,
        childCzxid: 0,
        childMaybeDeletedAfter: Infinity,
        isChildDeleted: false,
        seenAt: czxid,
        missingAt: Infinity,
        missingMs: Infinity,
      });
      continue;
    }
    const node = changedNode(record, nodes);
    if (node === undefined || outcome.type === 'error') continue;
    if (outcome.type === 'unknown') node.isStateKnown = false;
    if (operation.type === 'createChild') {
      node.mayHaveHadChild = true;
      node.isChildDeleted = false;
      if (outcome.type !== 'ok') continue;
      node.childCzxid = outcome.czxid ?? 0;
      node.childMaybeDeletedAfter = Infinity;
      node.seenAt = Math.max(node.seenAt, node.childCzxid);
    } else if (operation.type === 'deleteChild') {
      node.childMaybeDeletedAfter = Math.min(node.childMaybeDeletedAfter, newestBefore(invokedMs));
      node.isChildDeleted = outcome.type === 'ok';
    } else if (outcome.type === 'ok') {
      node.lastChangeSentMs = invokedMs;
      node.lastChangeAcknowledgedMs = completedMs;
      node.seenAt = Math.max(node.seenAt, outcome.mzxid ?? 0);
    }
  }
  return nodes;
}

/** The container or TTL znode that an operation changes, itself or by its child. */
function changedNode(
  { operation }: OperationRecord,
  nodes: ReadonlyMap<string, ObservedNode>,
): ObservedNode | undefined {
  switch (operation.type) {
    case 'createChild':
    case 'deleteChild':
      return nodes.get(parentOf(operation.path));
    case 'updateExpiring':
      return nodes.get(operation.path);
    default:
      return undefined;
  }
}

/** Adds what all clients observed: replies that show whether a znode exists, and events of its deletion. */
function recordObservations(history: History, nodes: ReadonlyMap<string, ObservedNode>): void {
  const record = (node: ObservedNode | undefined, exists: boolean, zxid: Zxid, atMs: number): void => {
    if (node === undefined || zxid < node.czxid) return;
    if (exists) node.seenAt = Math.max(node.seenAt, zxid);
    else recordMissing(node, zxid, atMs);
  };
  for (const operationRecord of history.operations) {
    const { operation, outcome, completedMs } = operationRecord;
    if (outcome.type === 'unknown') continue;
    const { zxid } = outcome;
    if (outcome.type === 'error') {
      if (outcome.code !== ReplyCode.noNode) continue;
      const listed = operation.type === 'getChildren' ? nodes.get(operation.path) : undefined;
      record(changedNode(operationRecord, nodes) ?? listed, false, zxid, completedMs);
    } else if (operation.type === 'exists') {
      record(nodes.get(operation.path), outcome.exists === true, zxid, completedMs);
    } else if (operation.type === 'getChildren' && operation.path === EXPIRING_PARENT) {
      const names = new Set(outcome.children);
      for (const node of nodes.values()) {
        record(node, names.has(node.path.slice(EXPIRING_PARENT.length + 1)), zxid, completedMs);
      }
    } else if (operation.type === 'getChildren') {
      record(nodes.get(operation.path), true, zxid, completedMs);
    }
  }
  for (const event of [...history.sessionEvents.values()].flat()) {
    if (event.type !== 'watchEvent' || event.event !== EventType.nodeDeleted || !isExpiringNode(event.path)) continue;
    // An event for a missed deletion has no zxid.
    record(nodes.get(event.path), false, event.zxid > 0 ? event.zxid : Infinity, event.atMs);
  }
}

function recordMissing(node: ObservedNode, zxid: Zxid, atMs: number): void {
  node.missingAt = Math.min(node.missingAt, zxid);
  node.missingMs = Math.min(node.missingMs, atMs);
}
