import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { FaultDisk } from './testing/fault-disk.ts';
import { GARBAGE, diskAfter, persistEach, writeFile, range, recover, singleDisk, z } from './testing/test-disk.ts';
import { snapshotOf, TestStorage } from './testing/test-storage.ts';

describe('recovery', () => {
  it('returns an empty state for an empty disk', () => {
    const recovery = recover(new FaultDisk());
    assert.equal(recovery.isEmpty, true);
    assert.equal(recovery.lastZxid, 0);
    assert.deepEqual([recovery.acceptedEpoch, recovery.currentEpoch], [0, 0]);
  });

  it('loads the newest snapshot and the entries after it', () => {
    const disk = diskAfter((test) => {
      persistEach(test, range(1, 10));
      test.storage.saveSnapshot(snapshotOf(range(1, 10)), () => undefined);
      test.settle();
      persistEach(test, range(11, 13));
    });
    const { receiver, snapshotZxid, lastZxid, isEmpty: empty } = recover(disk);
    assert.deepEqual(receiver.history, range(1, 13));
    assert.deepEqual([snapshotZxid, lastZxid, empty], [z(10), z(13), false]);
    assert.equal(receiver.digest, 10n);
  });

  it('loads a snapshot without a log', () => {
    const disk = diskAfter((test) => {
      test.storage.persist([{ type: 'installSnapshot', source: snapshotOf(range(1, 5)) }], () => undefined);
    });
    assert.deepEqual(recover(disk).receiver.history, range(1, 5));
  });

  it('removes temporary files that a crash left', () => {
    const disk = diskAfter((test) => persistEach(test, range(1, 2)));
    for (const name of ['saving.5', 'snapshot.5.tmp', 'acceptedEpoch.tmp', 'installing.7'])
      writeFile(disk, name, GARBAGE);
    assert.deepEqual(recover(disk).receiver.history, range(1, 2));
    assert.deepEqual([...disk.list()].sort(), ['log.100000001', 'snapshot.0']);
  });

  it('derives missing epochs from the last entry', () => {
    const disk = diskAfter((test) => persistEach(test, [z(1), z(1, 4)]));
    const { acceptedEpoch, currentEpoch } = recover(disk);
    assert.deepEqual([acceptedEpoch, currentEpoch], [4, 4]);
  });

  it('raises an accepted epoch below the current one, and completes the interrupted epoch change of Apache ZooKeeper', () => {
    const disk = diskAfter((test) => persistEach(test, [z(1, 3)]));
    writeFile(disk, 'currentEpoch', Uint8Array.of(0x32));
    writeFile(disk, 'currentEpoch.tmp', Uint8Array.of(0x33));
    writeFile(disk, 'acceptedEpoch', Uint8Array.of(0x31));
    const { acceptedEpoch, currentEpoch, warnings } = recover(disk);
    assert.deepEqual([acceptedEpoch, currentEpoch, warnings.length], [3, 3, 2]);
    assert.deepEqual(disk.read('currentEpoch', 0, 9), Uint8Array.of(0x33));
  });

  it('rejects an invalid epoch file, except for a standalone server, which has no peers', () => {
    for (const name of ['currentEpoch', 'acceptedEpoch']) {
      const disk = diskAfter((test) => persistEach(test, [z(1, 4)]));
      writeFile(disk, name, new Uint8Array(0));
      assert.throws(() => recover(disk), { code: 'ZK_EPOCH_CORRUPT' });
      const standalone = new TestStorage(singleDisk(disk), {}, { isStandalone: true });
      const { acceptedEpoch, currentEpoch, warnings } = standalone.recover();
      assert.deepEqual([acceptedEpoch, currentEpoch, warnings.length], [4, 4, 1]);
    }
  });
});
