import { encodeUtf8 } from '../../../common/utf8.ts';
import {
  API_VERSION_PATH,
  FEATURE_FLAGS_PATH,
  KeeperFeature,
  readKeeperRead,
} from '../../../protocol/client/keeper.ts';
import { writeGetDataResponse } from '../../../protocol/client/responses.ts';
import type { JuteReader } from '../../../protocol/jute-reader.ts';
import { JuteWriter } from '../../../protocol/jute-writer.ts';
import { OpCode, ReplyCode } from '../../../protocol/opcodes.ts';
import { EMPTY_STAT, type Identity } from '../../../protocol/records.ts';
import type { Client } from '../connections/client.ts';
import type { Dialect } from '../connections/dialect.ts';
import type { MemberObserver } from '../member-observer.ts';
import { contentBytes, filterCost, RESULT_OVERHEAD_BYTES, writeResult, type LongBody } from './read-results.ts';
import type { WatchRequests } from './watch-requests.ts';

const READ_FEATURES = KeeperFeature.filteredList | KeeperFeature.multiRead;
const WRITE_FEATURES = KeeperFeature.checkNotExists | KeeperFeature.createIfNotExists | KeeperFeature.removeRecursive;

/** The version that stands for {@link READ_FEATURES}. */
const API_VERSION = encodeUtf8('2');

/** The body of a reply, or the {@link ReplyCode} with which the read fails. */
export type ReadOutcome = Uint8Array | number;

/** Executes the single reads of ClickHouse Keeper, including those with which ClickHouse discovers what a server supports. */
export class KeeperReads {
  readonly #watchRequests: WatchRequests;
  readonly #offer: () => Dialect;
  readonly #observer: MemberObserver;

  /** @param offer Returns the dialect that this member supports at the moment. */
  constructor(watchRequests: WatchRequests, offer: () => Dialect, observer: MemberObserver) {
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

  filteredList(client: Client, reader: JuteReader, identities: readonly Identity[]): LongBody | number {
    const read = readKeeperRead(reader, OpCode.filteredList);
    const znode = this.#watchRequests.lookUp(client, read.type, read.path, read.watch, identities);
    if (typeof znode === 'number') return znode;
    client.replyBytes += filterCost(read, znode);
    return {
      bytes: contentBytes(read, znode) + RESULT_OVERHEAD_BYTES,
      write: (writer) => {
        const start = writer.length;
        writeResult(writer, read, znode);
        this.#observer.onRead?.(read.path, writer.length - start);
      },
    };
  }
}
