import { isDeepStrictEqual } from 'node:util';
import { assert } from '../../common/errors.ts';
import { counterOf, formatZxid, type Zxid } from '../../common/zxid.ts';
import { Model } from '../../state/database/testing/model.ts';
import { parseContent } from '../../state/database/testing/snapshots.ts';
import { decodeLogEntry } from '../../protocol/transaction-codec.ts';
import { SnapshotDecoder } from '../../state/storage/formats/snapshot-format.ts';
import type { History } from '../history/history.ts';

/** Follows an ensemble through its timelines with a model that shares no code with the replay. */
export class ExpectedTree {
  readonly #model = new Model();

  /** Applies the entries from the start of the current timeline to a zxid, and ends all sessions as a restore does. */
  branchAt(zxid: Zxid, { appliedEntries }: History): void {
    const chain: Uint8Array[] = [];
    for (let at = zxid; counterOf(at) !== 0;) {
      const entry = appliedEntries.get(at);
      assert(entry !== undefined, `no server has applied ${formatZxid(at)}`);
      chain.push(entry.bytes);
      at = entry.previousZxid;
    }
    for (const { header, txn } of chain.toReversed().map((bytes) => decodeLogEntry(bytes)))
      this.#model.apply(header, txn);
    const { znodes, sessions } = this.#model;
    for (const [path, { ephemeralOwner }] of znodes) if (sessions.has(ephemeralOwner)) znodes.delete(path);
    sessions.clear();
  }

  /** How a restored snapshot file differs from the model. Servers maintain the znodes below `/zookeeper` on their own. */
  differences(file: readonly Uint8Array[]): string[] {
    const body: Uint8Array[] = [];
    const decoder = new SnapshotDecoder('restored', (bytes) => body.push(bytes));
    for (const part of file) decoder.push(part);
    decoder.end();
    const { sessions, znodes } = parseContent(Buffer.concat(body));
    const expected = this.#model.znodes;
    const paths = [...new Set([...znodes.keys(), ...expected.keys()])].filter(
      (path) => !path.startsWith('/zookeeper/'),
    );
    return [
      ...(sessions.size > 0 ? [`it has ${sessions.size} sessions`] : []),
      ...paths
        .filter((path) => !isDeepStrictEqual(znodes.get(path), expected.get(path)))
        .map((path) => `${path} differs`),
    ];
  }
}
