import type { HistorySource } from '../timeline/source.ts';
import { streamSnapshotFile } from '../../state/snapshots/snapshot-stream.ts';
import { createDatabase } from '../../state/database/database.ts';
import { OpCode } from '../../protocol/opcodes.ts';
import { BackupHistory } from '../sources/backup-history.ts';
import { FileStore } from '../stores/file-store.ts';

/** The snapshot of a new ensemble without writes. */
export const EMPTY_SNAPSHOT = Buffer.concat([
  ...streamSnapshotFile(createDatabase({ watchSink: () => undefined }).snapshot()),
]);

/** A snapshot at zxid 0x700000003 with the znode `/kept`, a container in it, and an ephemeral znode. */
export function sampleSnapshot(): Buffer {
  const database = createDatabase({ watchSink: () => undefined });
  const acl = [{ perms: 31, scheme: 'world', id: 'anyone' }];
  const header = { sessionId: 5n, cxid: 1, zxid: 0x700000000, timeMs: 1, type: OpCode.create };
  const node = { data: Buffer.from('hello'), acl, parentCVersion: -1 };
  database.apply(header, { type: OpCode.createSession, timeoutMs: 1000 });
  database.apply({ ...header, zxid: 0x700000001 }, { ...node, type: OpCode.create, path: '/kept', ephemeral: false });
  database.apply({ ...header, zxid: 0x700000002 }, { ...node, type: OpCode.createContainer, path: '/kept/box' });
  database.apply({ ...header, zxid: 0x700000003 }, { ...node, type: OpCode.create, path: '/lock', ephemeral: true });
  return Buffer.concat([...streamSnapshotFile(database.snapshot())]);
}

/** A snapshot at this zxid that contains one session and no data. */
export function emptySnapshotAt(zxid: number): Buffer {
  const database = createDatabase({ watchSink: () => undefined });
  const header = { sessionId: 1n, cxid: 1, zxid, timeMs: 1, type: OpCode.createSession };
  database.apply(header, { type: OpCode.createSession, timeoutMs: 1000 });
  return Buffer.concat([...streamSnapshotFile(database.snapshot())]);
}

/** A backup file as the source of `restore`. */
export function backupAt(file: string): () => Promise<HistorySource> {
  return () => Promise.resolve(new BackupHistory(new FileStore(file)));
}
