import { encodeUtf8, utf8Length } from '../../../common/utf8.ts';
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
import { RESULT_OVERHEAD_BYTES, STRING_LENGTH_BYTES, VISITED_ZNODE_BYTES } from './read-limits.ts';
import type { WatchRequests } from './watch-requests.ts';

const READ_FEATURES = KeeperFeature.filteredList | KeeperFeature.multiRead;
const WRITE_FEATURES = KeeperFeature.checkNotExists | KeeperFeature.createIfNotExists | KeeperFeature.removeRecursive;

/** The version that stands for {@link READ_FEATURES}. */
const API_VERSION = encodeUtf8('2');

/** The body of a reply, or the {@link ReplyCode} with which the read fails. */
export type ReadOutcome = Uint8Array | number;

/** The body of a reply that may be too long for a copy. It must be written before the tree changes. */
export interface LongBody {
  /** An estimate. */
  readonly bytes: number;
  write(writer: JuteWriter): void;
}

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
    writeResult(writer, applyFilter(read, znode));
    this.#observer.onRead?.(read.path, writer.length);
    return writer.view();
  }

  /** Unlike in ZooKeeper's reply, a failed read keeps its type and has no body. ClickHouse depends on this. */
  multiRead(client: Client, reader: JuteReader, identities: readonly Identity[]): LongBody | number {
    const results: (Found | { readonly read: KeeperRead; readonly error: number })[] = [];
    let [bytes, filterBytes, longestBytes] = [0, 0, 0];
    for (const read of readOperations(reader, readKeeperRead)) {
      const znode = this.#watchRequests.lookUp(client, read.type, read.path, read.watch, identities);
      if (typeof znode === 'number') {
        results.push({ read, error: znode });
        continue;
      }
      const found = applyFilter(read, znode);
      const added = contentBytes(found);
      results.push(found);
      bytes += added;
      filterBytes += filterCost(read, znode);
      longestBytes = Math.max(longestBytes, added);
      if (bytes - longestBytes + filterBytes > this.multiReadBytesMax) {
        client.replyBytes += this.multiReadBytesMax;
        return ReplyCode.marshallingError;
      }
    }
    client.replyBytes += filterBytes;
    const write = (writer: JuteWriter): void => {
      for (const result of results) {
        writeMultiHeader(writer, result.read.type, false, 'error' in result ? result.error : ReplyCode.ok);
        if ('znode' in result) writeResult(writer, result);
      }
      writeMultiEnd(writer);
    };
    return { bytes: bytes + (results.length + 1) * RESULT_OVERHEAD_BYTES, write };
  }
}

/** A read of an existing znode. */
interface Found {
  readonly read: KeeperRead;
  readonly znode: Znode;
  /** The children that have passed a filter. */
  readonly names: readonly string[] | undefined;
}

function applyFilter(read: KeeperRead, znode: Znode): Found {
  const isFiltered = read.type === OpCode.filteredList && read.filter !== 'all';
  return { read, znode, names: isFiltered ? znode.children.ofKind(read.filter) : undefined };
}

function contentBytes({ read, znode, names }: Found): number {
  if (read.type === OpCode.getData) return znode.dataLength;
  if (read.type === OpCode.exists) return 0;
  if (names === undefined) return znode.childNamesBytes(Infinity);
  return names.reduce((sum, name) => sum + STRING_LENGTH_BYTES + utf8Length(name), 0);
}

function writeResult(writer: JuteWriter, { read, znode, names }: Found): void {
  if (read.type === OpCode.getData) znode.writeData(writer);
  else if (names !== undefined) writer.writeStrings(names);
  else if (read.type !== OpCode.exists) znode.writeChildNames(writer);
  if (read.type !== OpCode.getChildren) znode.writeStat(writer);
}

/** A filter visits all children, even if the reply has none. */
function filterCost(read: KeeperRead, znode: Znode): number {
  return read.type === OpCode.filteredList && read.filter !== 'all' ? znode.children.size * VISITED_ZNODE_BYTES : 0;
}
