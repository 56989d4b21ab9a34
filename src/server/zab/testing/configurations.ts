import type { ServerId } from '../../../common/types.ts';
import { encodeUtf8 } from '../../../common/utf8.ts';
import type { Zxid } from '../../../common/zxid.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import { encodeLogEntry } from '../../../protocol/transaction-codec.ts';
import type { LogEntry } from '../../../protocol/transactions.ts';
import { parseReconfigEntry } from '../reconfig-entry.ts';

/** The text of a configuration with these voters and observers. */
export function configurationText(
  voters: readonly ServerId[],
  version: Zxid,
  observers: readonly ServerId[] = [],
): string {
  const lines = [
    ...voters.map((id) => `server.${id}=server-${id}:2888:3888:participant;0.0.0.0:2181`),
    ...observers.map((id) => `server.${id}=server-${id}:2888:3888:observer;0.0.0.0:2181`),
  ];
  return [...lines, `version=${version.toString(16)}`].join('\n');
}

/** The log entry of a reconfiguration to these voters. */
export function reconfigEntry(voters: readonly ServerId[], zxid: Zxid): LogEntry {
  const header = { sessionId: 1n, cxid: 1, zxid, timeMs: 0, type: OpCode.reconfig };
  const data = encodeUtf8(configurationText(voters, zxid));
  return encodeLogEntry(header, { type: OpCode.reconfig, path: '/zookeeper/config', data, version: -1 });
}

/** The text of the newest configuration in a state; undefined if there is none. */
export function newestConfiguration(state: readonly LogEntry[]): string | undefined {
  return state.map(parseReconfigEntry).findLast((text) => text !== undefined);
}
