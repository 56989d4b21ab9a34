import { makeZxid } from '../../common/zxid.ts';
import { createDatabase } from '../../state/database/database.ts';
import { OpCode, Perm } from '../../protocol/opcodes.ts';
import type { SnapshotSource } from '../../state/storage/types.ts';
import { bytesOf } from '../workload/client-frames.ts';

/** The only znode of the backup. */
export const BACKUP_ZNODE = { path: '/restored', value: 'from the backup' } as const;

/** The last zxid of the backup: its epoch is newer than any that the new ensemble knows. */
const BACKUP_ZXID = makeZxid(7, 42);

/** The snapshot from which an ensemble starts when its scenario restores a backup. */
export function backupState(): SnapshotSource {
  const database = createDatabase({ watchSink: () => {} });
  database.apply(
    { sessionId: 0n, cxid: 0, zxid: BACKUP_ZXID, timeMs: 0, type: OpCode.create },
    {
      type: OpCode.create,
      path: BACKUP_ZNODE.path,
      data: bytesOf(BACKUP_ZNODE.value),
      acl: [{ perms: Perm.all, scheme: 'world', id: 'anyone' }],
      ephemeral: false,
      parentCVersion: 1,
    },
  );
  return database.snapshot();
}
