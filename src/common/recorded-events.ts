import type { ClientOperation } from './client-operation.ts';
import { describeGreed } from './greed.ts';
import {
  markCrashes,
  type RecordedClient,
  type RecordedEvent,
  type RecorderResponse,
  type SessionEnd,
  type ThrottleLimit,
} from './recorder.ts';
import { explainSickness } from './sickness.ts';
import type { TenantLimit } from './tenants.ts';

// Combines the records of several members, and explains their events. The sentences contain text that clients chose.

/** An event with the member that recorded it. */
export type EnsembleEvent = RecordedEvent & { readonly serverId: number };

export type EndedSession = Extract<EnsembleEvent, SessionEnd>;

/** `info` is ordinary operation. */
export type Severity = 'info' | 'warning';

const PATHS_NAMED_MAX = 3;

const THROTTLED: Readonly<Record<ThrottleLimit, string>> = {
  connections: 'new connections, because too many clients connected at once',
  requestWait: 'requests, because they had waited too long',
  largeRequests: 'large requests, because too many were in progress',
  dataSize: 'writes, because the data has reached its size limit',
};

const TENANT_EFFECTS: Readonly<Record<TenantLimit, readonly [unit: string, effect: string]>> = {
  znodes: ['znodes', 'rejected writes'],
  bytes: ['bytes', 'rejected writes'],
  connections: ['connections', 'closed new connections'],
  watches: ['watches', 'rejected watches'],
  requestsPerSecond: ['requests per second', 'made requests wait'],
};

/** The events of all members, oldest first, with one event for the end of each session. */
export function mergeEvents(records: readonly Pick<RecorderResponse, 'serverId' | 'events'>[]): EnsembleEvent[] {
  const all = records.flatMap(({ serverId, events }) => eventsOf(serverId, events));
  const ends = Map.groupBy(
    all.filter((event) => event.type === 'sessionEnded'),
    ({ session, zxid }) => `${session} ${zxid}`,
  );
  const others = all.filter(({ type }) => type !== 'sessionEnded');
  return [...others, ...[...ends.values()].flatMap(bestInformed)].sort((a, b) => a.atMs - b.atMs);
}

/** Members of earlier releases do not mark crashes themselves. */
function eventsOf(serverId: number, events: readonly RecordedEvent[]): EnsembleEvent[] {
  return Array.from(markCrashes(events), (event) => ({ ...event, serverId }));
}

/**
 * The member of the last connection knows best. Members of earlier connections know the client, but not the cause. Only the leader can
 * name a member that has recorded nothing.
 */
function bestInformed(reports: readonly EndedSession[]): EndedSession[] {
  const lastSeenMs = ({ disconnectedAtMs }: SessionEnd): number => disconnectedAtMs ?? Number.MAX_SAFE_INTEGER;
  const witnesses = reports.filter(({ client }) => client !== undefined).sort((a, b) => lastSeenMs(b) - lastSeenMs(a));
  const named = reports.find(({ client, memberId }) => client === undefined && memberId !== undefined);
  const best =
    reports.find(({ cause, client }) => cause === 'closed' && client !== undefined) ??
    witnesses.find(({ memberId }) => named === undefined || memberId === named.memberId) ??
    named ??
    reports.find(({ cause }) => cause === 'noLeader') ??
    reports[0];
  return best === undefined ? [] : [{ ...best, client: best.client ?? witnesses[0]?.client }];
}

export function severityOf(event: RecordedEvent): Severity {
  if (event.type === 'sessionEnded') return event.cause === 'closed' ? 'info' : 'warning';
  if (event.type === 'started') return event.isAfterCrash === true ? 'warning' : 'info';
  return ['stopped', 'serving', 'healthy'].includes(event.type) ? 'info' : 'warning';
}

/** One or two sentences that name the member or the session. */
export function explainEvent(event: EnsembleEvent): string {
  const member = `Member ${event.serverId}`;
  const { type } = event;
  switch (type) {
    case 'started':
      return `${member} started with version ${event.version}${event.isAfterCrash === true ? ', after it was killed or had failed' : ''}.`;
    case 'stopped':
      return `${member} was stopped.`;
    case 'election':
      return `${member} began an election: ${event.reason}.`;
    case 'serving': {
      const role = event.role === 'leader' ? 'the leader' : `${event.role} of member ${event.leaderId}`;
      return `${member} serves as ${role} in epoch ${event.epoch}, after ${formatSpan(event.outageMs)} without service.`;
    }
    case 'learnerLost':
      return `${member}, the leader, lost its connection to member ${event.learnerId}.`;
    case 'sick':
      return `${member} became sick, because ${explainSickness(event.cause).symptom}: ${event.evidence}.`;
    case 'healthy':
      return `${member} is no longer sick.`;
    case 'slowSync':
      return event.isPending
        ? `The disk of member ${event.serverId} had not completed a write to the log after ${formatSpan(event.durationMs)}.`
        : `The disk of member ${event.serverId} took ${formatSpan(event.durationMs)} for a write to the log.`;
    case 'pause': {
      const why =
        event.cpuMs > event.durationMs / 2
          ? 'it was busy with one task, such as a garbage collection'
          : 'its process was frozen, got no CPU time, or waited for a disk';
      return `${member} paused for at least ${formatSpan(event.durationMs)}: ${why}.`;
    }
    case 'throttled':
      return `${member} rejected ${event.count} ${Object.hasOwn(THROTTLED, event.limit) ? THROTTLED[event.limit] : 'requests'}.`;
    case 'tenantLimited': {
      const { tenant, limit, value, count } = event;
      const [unit, effect] = Object.hasOwn(TENANT_EFFECTS, limit) ? TENANT_EFFECTS[limit] : [limit, 'limited it'];
      const [amount, times] = [[value, unit].join(' ').trim(), count === 1 ? 'once' : `${count} times`];
      return `Tenant ${tenant} reached its limit of ${amount}, so member ${event.serverId} ${effect} (${times}).`;
    }
    case 'outage':
      return (
        `No write was possible for ${formatSpan(event.durationMs)}, until member ${event.serverId} became the leader ` +
        `in epoch ${event.epoch}. Member ${event.election.serverId} began an election: ${event.election.reason}.`
      );
    case 'slowdown': {
      const [span, average] = [event.durationMs, event.averageMs].map(formatSpan);
      return event.figure === 'syncMs'
        ? `The disk of member ${event.serverId} was slow for ${span}: a write to the log took ${average} on average.`
        : `${member} answered slowly for ${span}: a request took ${average} on average.`;
    }
    case 'treeMismatch':
      return event.outcome === 'outvoted'
        ? `The tree of member ${event.serverId} differed from that of a quorum at zxid ${event.zxid}, so the member set its files aside.`
        : `${member} found that the trees differ at zxid ${event.zxid}, and no quorum agrees on one.`;
    case 'greedyClient': {
      const sends = event.operations.length === 0 ? '' : ` It sent ${describeOperations(event.operations)}.`;
      return `${member} slowed the greedy client ${describeClient(event.client)}, session ${event.session}: it had ${describeGreed(event.greed)}.${sends}`;
    }
    case 'sessionEnded': {
      const of = event.client === undefined ? '' : ` of ${describeClient(event.client)}`;
      return `Session ${event.session}${of} ${explainSessionEnd(event)}.${describeEphemerals(event)}`;
    }
    default:
      return `${member} recorded an event of type ${String(type)}, which this release does not know.`;
  }
}

/** Continues a sentence about the session, as `was closed by its client` or `expired, because …`. */
export function explainSessionEnd({ cause, timeoutMs, memberId, client, closeCode }: SessionEnd): string {
  const timeout = `its timeout of ${formatSpan(timeoutMs)}`;
  const member = memberId === undefined ? 'its member' : `member ${memberId}`;
  switch (cause) {
    case 'closed':
      return 'was closed by its client';
    case 'clientSilent':
      return client === undefined && memberId === undefined
        ? `expired, because nothing reached the leader from its client for ${timeout}; the client's member has not said why`
        : `expired, because the client was silent for ${timeout}`;
    case 'clientGone':
      return `expired, because the client disconnected from ${member} and did not return within ${timeout}`;
    case 'clientRejected':
      return `expired, because ${member} closed the connection (${closeCode ?? 'see its log'}) and the client did not return within ${timeout}`;
    case 'memberCutOff':
      return `expired, because ${member} was cut off or out of service, and the client reached no other member within ${timeout}`;
    case 'noLeader':
      return `expired, because there was no leader, and the client did not return within ${timeout} after the election`;
    default:
      return 'expired';
  }
}

/** As `10.0.0.7 (digest:alice)`. */
export function describeClient({ address, users }: RecordedClient): string {
  return users.length === 0 ? address : `${address} (${users.join(', ')})`;
}

/** As `setData /a (75%), getData /b (25%)`. */
export function describeOperations(operations: readonly ClientOperation[]): string {
  return operations
    .slice(0, PATHS_NAMED_MAX)
    .map(({ operation, path, share }) => `${[operation, path].join(' ').trim()} (${Math.round(share * 100)}%)`)
    .join(', ');
}

function describeEphemerals({ ephemerals, ephemeralCount }: SessionEnd): string {
  if (ephemeralCount === 0) return '';
  const named = ephemerals.slice(0, PATHS_NAMED_MAX);
  const more = ephemeralCount > named.length ? ` and ${ephemeralCount - named.length} more` : '';
  return ` Deleted with it: ${named.join(', ')}${more}.`;
}

function formatSpan(durationMs: number): string {
  return durationMs < 1000 ? `${Math.round(durationMs)} ms` : `${Number((durationMs / 1000).toFixed(1))} s`;
}
