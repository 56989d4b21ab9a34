import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { makeZxid, type Zxid } from '../../common/zxid.ts';
import { Replay } from '../../state/replay/replay.ts';
import { streamSnapshotFile } from '../../state/snapshots/snapshot-stream.ts';
import { OpCode } from '../../protocol/opcodes.ts';
import { encodeLogEntry } from '../../protocol/transaction-codec.ts';
import type { LogEntry } from '../../protocol/transactions.ts';
import { logName, snapshotName } from '../../state/storage/formats/file-names.ts';
import {
  encodeLogHeader,
  encodeRecord,
  RECORD_OVERHEAD_BYTES,
  viewOf,
} from '../../state/storage/formats/log-format.ts';

/** Transactions of one epoch. Number N creates `/n<epoch>-<N>`, at N seconds after `epoch` hours. */
export function creates(epoch: number, count: number): LogEntry[] {
  const acl = [{ perms: 31, scheme: 'world', id: 'anyone' }];
  return Array.from({ length: count }, (_, index) => {
    const counter = index + 1;
    const [zxid, timeMs] = [makeZxid(epoch, counter), epoch * 3_600_000 + counter * 1000];
    const path = `/n${epoch}-${counter}`;
    return encodeLogEntry(
      { sessionId: 1n, cxid: counter, zxid, timeMs, type: OpCode.create },
      { type: OpCode.create, path, data: Buffer.from(path), acl, ephemeral: false, parentCVersion: -1 },
    );
  });
}

/** Writes the state after these transactions. @param zxid For the name. An earlier one makes it a fuzzy snapshot. */
export function writeSnapshot(
  dataDir: string,
  entries: readonly LogEntry[],
  zxid: Zxid = entries.at(-1)?.zxid ?? 0,
): string {
  const replay = new Replay();
  for (const entry of entries) replay.entry(entry);
  return writeDataFile(dataDir, snapshotName(zxid), Buffer.concat([...streamSnapshotFile(replay.tree.snapshot())]));
}

export function writeLog(dataLogDir: string, entries: readonly LogEntry[]): string {
  const records = entries.map(({ bytes }) => {
    const record = new Uint8Array(bytes.length + RECORD_OVERHEAD_BYTES);
    encodeRecord(record, viewOf(record), 0, bytes);
    return record;
  });
  return writeDataFile(dataLogDir, logName(entries[0]?.zxid ?? 0), Buffer.concat([encodeLogHeader(), ...records]));
}

/** Writes a file into `version-2`, and returns its path. */
export function writeDataFile(parent: string, name: string, content: string | Uint8Array): string {
  mkdirSync(join(parent, 'version-2'), { recursive: true });
  const path = join(parent, 'version-2', name);
  writeFileSync(path, content);
  return path;
}

/** The content of all files below a directory by relative path, without locks. */
export function filesBelow(directory: string): Record<string, string> {
  const paths = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name !== '.zabkeeper.lock')
    .map((entry) => join(entry.parentPath, entry.name));
  return Object.fromEntries(paths.map((path) => [relative(directory, path), readFileSync(path, 'latin1')]));
}
