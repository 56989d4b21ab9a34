import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { FaultDisk } from './testing/fault-disk.ts';
import { logName, snapshotName } from './formats/file-names.ts';
import { apacheSnapshot } from './testing/apache-files.ts';
import {
  append,
  singleDisk,
  GARBAGE,
  diskAfter,
  overwrite,
  persistEach,
  writeFile,
  range,
  recover,
  z,
} from './testing/test-disk.ts';
import { TestStorage, snapshotOf } from './testing/test-storage.ts';
import type { StorageOperation } from './types.ts';

describe('a corrupt snapshot', () => {
  function withTwoSnapshots(): FaultDisk {
    return diskAfter((test) => {
      persistEach(test, range(1, 3));
      test.storage.saveSnapshot(snapshotOf(range(1, 3)), () => undefined);
      test.settle();
      persistEach(test, range(4, 6));
      test.storage.saveSnapshot(snapshotOf(range(1, 6)), () => undefined);
      test.settle();
      persistEach(test, range(7, 8));
    });
  }

  it('is replaced by the previous snapshot and the log after it', () => {
    const size = withTwoSnapshots().size(snapshotName(z(6)));
    for (let offset = 0; offset < size; offset++) {
      const disk = withTwoSnapshots();
      const name = snapshotName(z(6));
      overwrite(disk, name, offset, Uint8Array.of((disk.read(name, offset, 1)[0] ?? 0) ^ 0x10));
      const { receiver, snapshotZxid, warnings } = recover(disk);
      assert.deepEqual(receiver.history, range(1, 8));
      assert.equal(snapshotZxid, z(3));
      assert.match(warnings.join(), /trying the previous snapshot/);
      assert.equal(disk.exists(`corrupt-${name}`), true);
    }
  });

  it('is detected if it is truncated', () => {
    const size = withTwoSnapshots().size(snapshotName(z(6)));
    const accepted: number[] = [];
    for (let kept = 0; kept < size; kept++) {
      const disk = withTwoSnapshots();
      disk.open(snapshotName(z(6))).truncate(kept);
      const { receiver, snapshotZxid } = recover(disk);
      assert.deepEqual(receiver.history, range(1, 8));
      if (snapshotZxid === z(6)) accepted.push(size - kept);
    }
    // Without the zxid, or without the zxid and the digest, it is a complete snapshot of an older version.
    assert.deepEqual(accepted, [8 + 13 + 20 + 13, 8 + 13]);
  });

  it('is detected if the receiver rejects its body', () => {
    const disk = withTwoSnapshots();
    writeFile(disk, snapshotName(z(6)), apacheSnapshot('not a history', z(6)));
    assert.equal(recover(disk).snapshotZxid, z(3));
  });

  it('is an error if the log does not contain its entries', () => {
    const disk = diskAfter((test) => {
      persistEach(test, range(1, 3));
      const installed: StorageOperation = {
        type: 'installSnapshot',
        source: snapshotOf([...range(1, 9), z(0, 2)], z(0, 2)),
      };
      test.storage.persist([installed, append([z(1, 2)])], () => undefined);
    });
    overwrite(disk, snapshotName(z(0, 2)), 20, GARBAGE);
    assert.throws(() => recover(disk), { code: 'ZK_SNAPSHOT_CORRUPT', message: /does not replace it/ });
    assert.equal(disk.exists(snapshotName(z(0, 2))), true);
  });

  it('is an error if it is the only one', () => {
    const disk = diskAfter((test) => {
      test.storage.persist([{ type: 'installSnapshot', source: snapshotOf(range(1, 5)) }], () => undefined);
    });
    overwrite(disk, snapshotName(z(5)), 20, GARBAGE);
    assert.throws(() => recover(disk), { code: 'ZK_SNAPSHOT_CORRUPT' });
  });

  it('of the initial state is written again, whatever a crash has left of it', () => {
    const size = diskAfter((test) => persistEach(test, range(1, 1))).size(snapshotName(0));
    for (const history of [[], range(1, 3)]) {
      for (let kept = 0; kept < size; kept++) {
        const disk = diskAfter((test) => persistEach(test, range(1, 3)));
        if (history.length === 0) disk.remove(logName(z(1)));
        disk.open(snapshotName(0)).truncate(kept);
        assert.deepEqual(recover(disk).receiver.history, history, `${kept} of ${size} bytes`);
        const { receiver, snapshotZxid, warnings } = recover(disk);
        assert.deepEqual([receiver.history, snapshotZxid, warnings], [history, 0, []], 'the second start');
      }
    }
  });
});

it('a log without any snapshot is an error, unless snapshot.trust.empty is set', () => {
  const disk = diskAfter((test) => persistEach(test, range(1, 3)));
  disk.remove(snapshotName(0));
  assert.throws(() => recover(disk), { code: 'ZK_STORAGE_MISSING' });
  const trusting = new TestStorage(singleDisk(disk), {}, { trustEmptySnapshot: true });
  assert.deepEqual(trusting.recover().receiver.history, range(1, 3));
});
