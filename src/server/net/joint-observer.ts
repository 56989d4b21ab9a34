import type { MemberObserver } from '../pipeline/member-observer.ts';
import type { AuditLog } from './audit/audit-log.ts';
import type { StateMeter } from './monitoring/state-meter.ts';
import type { Recorder } from './recorder/recorder.ts';

/** Says which part of the server hears of which event of its member. */
export function jointObserver(
  meter: StateMeter,
  recorder: Recorder,
  audit: AuditLog | undefined,
  checkMemory?: MemberObserver['allocationExpected'],
): MemberObserver {
  return {
    onCommitted: meter.onCommitted.bind(meter),
    onRequestDelayed: meter.onRequestDelayed.bind(meter),
    onSessionRequested: meter.onSessionRequested.bind(meter),
    onWatchEvent: meter.onWatchEvent.bind(meter),
    onRead: meter.onRead.bind(meter),
    onWrite: meter.onWrite.bind(meter),
    onReply: meter.onReply.bind(meter),
    electionStarted: recorder.electionStarted.bind(recorder),
    sicknessChanged: recorder.sicknessChanged.bind(recorder),
    clientSlowed: recorder.clientSlowed.bind(recorder),
    clientDisconnected: recorder.clientDisconnected.bind(recorder),
    sessionEnding: recorder.sessionEnding.bind(recorder),
    requestSampled: recorder.requestSampled.bind(recorder),
    ...(checkMemory && { allocationExpected: checkMemory }),
    ...(audit && {
      writeCompleted: audit.writeCompleted.bind(audit),
      ephemeralsDeleted: audit.ephemeralsDeleted.bind(audit),
    }),
  };
}
