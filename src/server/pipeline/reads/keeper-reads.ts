import { encodeUtf8 } from '../../../common/utf8.ts';
import type { Znode } from '../../../state/database/types.ts';
import { writeMultiEnd, writeMultiHeader } from '../../../protocol/client/headers.ts';
import {
  API_VERSION_PATH,
  FEATURE_FLAGS_PATH,
  KeeperFeature,
  readKeeperRead,
  type KeeperRead,
} from '../../../protocol/client/keeper.ts';
import { readOperations } from '../../../protocol/client/multi.ts';
import { writeGetDataResponse } from '../../../protocol/client/responses.ts';
import type { JuteReader } from '../../../protocol/jute-reader.ts';
import { JuteWriter } from '../../../protocol/jute-writer.ts';
import { OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { EMPTY_STAT, type Identity } from '../../../protocol/records.ts';
import type { Client } from '../connections/client.ts';
import type { Dialect } from '../connections/dialect.ts';
import type { MemberObserver } from '../member-observer.ts';
import { VISITED_ZNODE_BYTES } from './read-limits.ts';
import type { WatchRequests } from './watch-requests.ts';

const READ_FEATURES = KeeperFeature.filteredList | KeeperFeature.multiRead;
const WRITE_FEATURES = KeeperFeature.checkNotExists | KeeperFeature.createIfNotExists | KeeperFeature.removeRecursive;

/** The version that stands for {@link READ_FEATURES}. */
const API_VERSION = encodeUtf8('2');

/** The body of a reply, or the {@link ReplyCode} with which the read fails. */
export type ReadOutcome = Uint8Array | number;

/** Executes the reads of ClickHouse Keeper, including those with which ClickHouse discovers what a server supports. */
export class KeeperReads {
  /** For both dialects. */
  readonly multiReadBytesMax: number;
  readonly #watchRequests: WatchRequests;
  readonly #offer: () => Dialect;
  readonly #observer: MemberObserver;

  /** @param offer Returns the dialect that this member supports at the moment. */
  constructor(watchRequests: WatchRequests, offer: () => Dialect, observer: MemberObserver, multiReadBytesMax: number) {
    this.multiReadBytesMax = multiReadBytesMax;
    this.#watchRequests = watchRequests;
    this.#offer = offer;
    this.#observer = observer;
  }

  /**
   * Executes a getData of a path without a znode. If it asks for Keeper's features, the connection changes its dialect.
   *
   * The features are not stored in the tree: members of Apache ZooKeeper would then announce them too.
   */
  discover(client: Client, path: string): ReadOutcome {
    const dialect = path === FEATURE_FLAGS_PATH || path === API_VERSION_PATH ? this.#offer() : 'zookeeper';
    if (dialect === 'zookeeper') return ReplyCode.noNode;
    client.dialect = dialect;
    const features = dialect === 'keeper' ? READ_FEATURES | WRITE_FEATURES : READ_FEATURES;
    const data = path === API_VERSION_PATH ? API_VERSION : Uint8Array.of(features);
    const writer = new JuteWriter();
    writeGetDataResponse(writer, { data, stat: { ...EMPTY_STAT, dataLength: data.length } });
    return writer.view();
  }

  filteredList(client: Client, reader: JuteReader, identities: readonly Identity[]): ReadOutcome {
    const read = readKeeperRead(reader, OpCode.filteredList);
    const znode = this.#watchRequests.lookUp(client, read.type, read.path, read.watch, identities);
    if (typeof znode === 'number') return znode;
    const writer = new JuteWriter();
    client.replyBytes += filterCost(read, znode);
    writeResult(writer, read, znode);
    this.#observer.onRead?.(read.path, writer.length);
    return writer.view();
  }

  /** Unlike in ZooKeeper's reply, a failed read keeps its type and has no body. ClickHouse depends on this. */
  multiRead(client: Client, reader: JuteReader, identities: readonly Identity[]): ReadOutcome {
    const writer = new JuteWriter();
    let [filterBytes, longestBytes] = [0, 0];
    for (const read of readOperations(reader, readKeeperRead)) {
      const znode = this.#watchRequests.lookUp(client, read.type, read.path, read.watch, identities);
      writeMultiHeader(writer, read.type, false, typeof znode === 'number' ? znode : ReplyCode.ok);
      if (typeof znode === 'number') continue;
      filterBytes += filterCost(read, znode);
      const start = writer.length;
      writeResult(writer, read, znode);
      longestBytes = Math.max(longestBytes, writer.length - start);
      if (writer.length - longestBytes + filterBytes > this.multiReadBytesMax) {
        client.replyBytes += this.multiReadBytesMax;
        return ReplyCode.marshallingError;
      }
    }
    client.replyBytes += filterBytes;
    writeMultiEnd(writer);
    return writer.view();
  }
}

function writeResult(writer: JuteWriter, read: KeeperRead, znode: Znode): void {
  if (read.type === OpCode.getData) {
    znode.writeData(writer);
  } else if (read.type === OpCode.filteredList && read.filter !== 'all') {
    writer.writeStrings(znode.children.ofKind(read.filter));
  } else if (read.type !== OpCode.exists) {
    znode.writeChildNames(writer);
  }
  if (read.type !== OpCode.getChildren) znode.writeStat(writer);
}

/** A filter visits all children, even if the reply has none. */
function filterCost(read: KeeperRead, znode: Znode): number {
  return read.type === OpCode.filteredList && read.filter !== 'all' ? znode.children.size * VISITED_ZNODE_BYTES : 0;
}
