import { throwMalformed } from '../jute-reader.ts';
import { STAT_PERSISTED_BYTES } from '../record-codecs.ts';

/**
 * Finds the end of a snapshot in a stream. Snapshots have no length prefix, so the scanner follows their grammar. It
 * keeps only a few numbers, not the snapshot. The grammar (SerializeUtils.serializeSnapshot, DataTree.serialize):
 *
 *     body     = count, count * (session id, timeout), count, count * aclEntry, znode*, "/"
 *     aclEntry = long id, count, count * (perms, string scheme, string id)
 *     znode    = string path, buffer data, long aclId, StatPersisted
 *
 * The path of the root is "", and every other path has at least two bytes. So a path of one byte is the "/" at the end.
 */
export class SnapshotScanner {
  /** The meaning of the next four bytes. */
  #expect: Expect = 'sessionCount';
  /** The number of bytes to skip before them. */
  #skipBytes = 0;
  /** The part of an incomplete four-byte field that has arrived. */
  #partialValue = 0;
  #partialBytes = 0;
  #aclEntriesLeft = 0;
  #aclIdentitiesLeft = 0;

  /**
   * Scans the next bytes of the stream, from index `start`.
   * @returns The index after the end of the snapshot; -1 if the snapshot continues after these bytes.
   * @throws CodedError ZK_FRAME_MALFORMED if a length is negative.
   */
  scan(bytes: Uint8Array, start: number): number {
    let at = start;
    for (;;) {
      const skipped = Math.min(this.#skipBytes, bytes.length - at);
      at += skipped;
      this.#skipBytes -= skipped;
      if (this.#skipBytes > 0) return -1;
      if (this.#expect === 'end') return at;
      while (this.#partialBytes < 4) {
        if (at === bytes.length) return -1;
        this.#partialValue = (this.#partialValue << 8) | (bytes[at++] as number);
        this.#partialBytes++;
      }
      const value = this.#partialValue;
      this.#partialBytes = 0;
      this.#processField(value);
    }
  }

  #processField(value: number): void {
    switch (this.#expect) {
      case 'sessionCount':
        this.#skipBytes = checkedCount(value, 'sessions') * SESSION_BYTES;
        this.#expect = 'aclCount';
        break;
      case 'aclCount':
        this.#aclEntriesLeft = checkedCount(value, 'access control lists');
        this.#nextAclEntry();
        break;
      case 'aclLength':
        this.#aclEntriesLeft--;
        this.#aclIdentitiesLeft = checkedCount(value, 'entries of an access control list');
        this.#nextAclIdentity();
        break;
      case 'schemeLength':
        this.#skipBytes = stringLength(value);
        this.#expect = 'idLength';
        break;
      case 'idLength':
        this.#skipBytes = stringLength(value);
        this.#aclIdentitiesLeft--;
        // Skip this string, and everything else before the next four-byte field.
        this.#nextAclIdentity(this.#skipBytes);
        break;
      case 'pathLength':
        this.#skipBytes = checkedCount(value, 'bytes of a path');
        this.#expect = value === 1 ? 'end' : 'dataLength';
        break;
      case 'dataLength':
        this.#skipBytes = stringLength(value) + ACL_ID_BYTES + STAT_PERSISTED_BYTES;
        this.#expect = 'pathLength';
        break;
      case 'end':
        break;
    }
  }

  #nextAclEntry(skipBefore = 0): void {
    const done = this.#aclEntriesLeft === 0;
    this.#skipBytes = skipBefore + (done ? 0 : ACL_ID_BYTES);
    this.#expect = done ? 'pathLength' : 'aclLength';
  }

  #nextAclIdentity(skipBefore = 0): void {
    if (this.#aclIdentitiesLeft === 0) {
      this.#nextAclEntry(skipBefore);
    } else {
      this.#skipBytes = skipBefore + PERMS_BYTES;
      this.#expect = 'schemeLength';
    }
  }
}

type Expect =
  'sessionCount' | 'aclCount' | 'aclLength' | 'schemeLength' | 'idLength' | 'pathLength' | 'dataLength' | 'end';

const SESSION_BYTES = 12;
const ACL_ID_BYTES = 8;
const PERMS_BYTES = 4;

function checkedCount(value: number, what: string): number {
  if (value < 0) throwMalformed(`a snapshot has the invalid number of ${value} ${what}`);
  return value;
}

/** The number of bytes of a string or buffer. Null (-1) has none. */
function stringLength(value: number): number {
  if (value < -1) throwMalformed(`a field in a snapshot has the length ${value}`);
  return Math.max(value, 0);
}
