import { unreachable } from '../../../common/errors.ts';
import { utf8Length } from '../../../common/utf8.ts';
import type { Database } from '../../../state/database/types.ts';
import * as requests from '../../../protocol/client/requests.ts';
import { writeWhoAmIResponse } from '../../../protocol/client/responses.ts';
import { isMalformed, JuteReader } from '../../../protocol/jute-reader.ts';
import { OpCode, Perm, ReplyCode, SpecialXid } from '../../../protocol/opcodes.ts';
import { markedZnode } from '../../../protocol/lifetime-marker.ts';
import { writeAcl, writeStat } from '../../../protocol/record-codecs.ts';
import { EMPTY_STAT, type Identity } from '../../../protocol/records.ts';
import { withoutHash, type Access } from '../auth/access.ts';
import { isAboveRoot } from '../auth/boundary.ts';
import { REPLY_BYTES_PER_STEP } from '../request-types.ts';
import { REQUEST_HEADER_BYTES, type Client, type CloseClient } from '../connections/client.ts';
import type { ReplyBuffer } from '../connections/reply-buffer.ts';
import type { ReadService } from '../connections/request-service.ts';
import type { TenantConnections } from '../logins/tenant-connections.ts';
import type { ReadOpCode } from '../request-types.ts';
import type { MemberObserver } from '../member-observer.ts';
import type { KeeperReads, ReadOutcome } from './keeper-reads.ts';
import type { MultiReads } from './multi-reads.ts';
import { VISITED_ZNODE_BYTES, type LongBody } from './read-results.ts';
import { readTenantUsage } from './tenant-usage.ts';
import type { WatchRequests } from './watch-requests.ts';

const STRING_LENGTH_BYTES = 4;

/** Replies to reads from this member's database. Corresponds to ZooKeeper's FinalRequestProcessor. */
export class ReadResponder implements ReadService {
  readonly #database: Database;
  readonly #access: Access;
  readonly #replies: ReplyBuffer;
  readonly #watchRequests: WatchRequests;
  readonly #keeperReads: KeeperReads;
  readonly #multiReads: MultiReads;
  readonly #tenants: () => TenantConnections;
  readonly #close: CloseClient;
  readonly #observer: MemberObserver;

  constructor(
    database: Database,
    access: Access,
    replies: ReplyBuffer,
    watchRequests: WatchRequests,
    keeperReads: KeeperReads,
    multiReads: MultiReads,
    tenants: () => TenantConnections,
    close: CloseClient,
    observer: MemberObserver,
  ) {
    this.#database = database;
    this.#access = access;
    this.#replies = replies;
    this.#watchRequests = watchRequests;
    this.#keeperReads = keeperReads;
    this.#multiReads = multiReads;
    this.#tenants = tenants;
    this.#close = close;
    this.#observer = observer;
  }

  largeReplyBytes(type: number, frame: Uint8Array): number {
    // Their size is known only after all their lookups.
    if (type === OpCode.multiRead || type === OpCode.getEphemerals) return REPLY_BYTES_PER_STEP;
    const isList = type === OpCode.getChildren || type === OpCode.getChildren2 || type === OpCode.filteredList;
    // Most trees have only short values, and their reads are spared a second lookup.
    if (!isList && !(type === OpCode.getData && this.#database.hasLargeValues)) return 0;
    try {
      const znode = this.#database.znode(new JuteReader(frame, REQUEST_HEADER_BYTES).readString());
      return (isList ? znode?.childNamesBytes(REPLY_BYTES_PER_STEP) : znode?.dataLength) ?? 0;
    } catch (error) {
      if (isMalformed(error)) return 0;
      throw error;
    }
  }

  respond(client: Client, xid: number, type: number, frame: Uint8Array, identities: readonly Identity[]): void {
    let code: number;
    try {
      code = this.#dispatch(client, xid, type as ReadOpCode, new JuteReader(frame, REQUEST_HEADER_BYTES), identities);
    } catch (error) {
      if (!isMalformed(error)) throw error;
      code = ReplyCode.marshallingError;
    }
    if (code !== ReplyCode.ok) this.#replies.replyHeader(client, xid, this.#database.lastZxid, code);
  }

  /** Writes the reply and returns `ok`, or returns the error without writing anything. */
  #dispatch(
    client: Client,
    xid: number,
    type: ReadOpCode,
    reader: JuteReader,
    identities: readonly Identity[],
  ): number {
    switch (type) {
      case OpCode.ping:
        return this.#replyHeader(client, SpecialXid.ping);
      case OpCode.getData:
        return this.#getData(client, xid, reader, identities);
      case OpCode.exists:
        return this.#exists(client, xid, reader, identities);
      case OpCode.getChildren:
      case OpCode.getChildren2:
        return this.#getChildren(client, xid, type, reader, identities);
      case OpCode.getACL:
        return this.#getAcl(client, xid, reader, identities);
      case OpCode.multiRead:
        return this.#replyLong(client, xid, this.#multiReads.execute(client, reader, identities));
      case OpCode.filteredList:
        return this.#replyLong(client, xid, this.#keeperReads.filteredList(client, reader, identities));
      case OpCode.getEphemerals:
        return this.#getEphemerals(client, xid, reader);
      case OpCode.getAllChildrenNumber:
        return this.#getAllChildrenNumber(client, xid, reader, identities);
      case OpCode.whoAmI:
        return this.#whoAmI(client, xid, identities);
      case OpCode.addWatch: {
        const code = this.#watchRequests.add(client, requests.readWatchRequest(reader));
        if (code !== ReplyCode.ok) return code;
        // The body of a successful reply is an ErrorResponse with the code `ok`.
        this.#begin(client, xid).writeInt(ReplyCode.ok);
        return this.#end();
      }
      case OpCode.setWatches:
        return this.#setWatches(client, xid, requests.readSetWatchesRequest(reader), identities);
      case OpCode.setWatches2:
        return this.#setWatches(client, xid, requests.readSetWatches2Request(reader), identities);
      case OpCode.removeWatches:
      case OpCode.checkWatches: {
        const action = type === OpCode.removeWatches ? 'remove' : 'check';
        const code = this.#watchRequests[action](client, requests.readWatchRequest(reader));
        return code === ReplyCode.ok ? this.#replyHeader(client, xid) : code;
      }
      default:
        return unreachable(type, 'type of a read');
    }
  }

  #getData(client: Client, xid: number, reader: JuteReader, identities: readonly Identity[]): number {
    const path = reader.readString();
    const watch = reader.readBoolean();
    const znode = this.#watchRequests.lookUp(client, OpCode.getData, path, watch, identities);
    if (znode === ReplyCode.noNode) {
      const outcome = readTenantUsage(this.#tenants(), path) ?? this.#keeperReads.discover(client, path);
      return this.#reply(client, xid, outcome);
    }
    if (typeof znode === 'number') return znode;
    const writer = this.#begin(client, xid);
    znode.writeData(writer);
    znode.writeStat(writer);
    this.#observer.onRead?.(path, znode.dataLength);
    return this.#end();
  }

  #exists(client: Client, xid: number, reader: JuteReader, identities: readonly Identity[]): number {
    const { path, watch } = requests.readPathWatchRequest(reader);
    if (path.includes('\0')) return ReplyCode.badArguments;
    if (isAboveRoot(path, client.tenant?.record)) {
      writeStat(this.#begin(client, xid), EMPTY_STAT);
      return this.#end();
    }
    const znode = this.#watchRequests.lookUp(client, OpCode.exists, path, watch, identities);
    if (znode === ReplyCode.noNode) return this.#lifetime(client, xid, markedZnode(path), identities);
    if (typeof znode === 'number') return znode;
    znode.writeStat(this.#begin(client, xid));
    this.#observer.onRead?.(path, 0);
    return this.#end();
  }

  /** See `lifetime-marker.ts`. */
  #lifetime(client: Client, xid: number, path: string | undefined, identities: readonly Identity[]): number {
    const znode = path === undefined ? undefined : this.#database.znode(path);
    if (znode === undefined || znode.storedEphemeralOwner === znode.stat.ephemeralOwner) return ReplyCode.noNode;
    if (!this.#access.allows(znode.acl, Perm.read, identities)) return ReplyCode.noNode;
    writeStat(this.#begin(client, xid), { ...znode.stat, ephemeralOwner: znode.storedEphemeralOwner });
    return this.#end();
  }

  #getChildren(client: Client, xid: number, type: number, reader: JuteReader, identities: readonly Identity[]): number {
    const { path, watch } = requests.readPathWatchRequest(reader);
    const znode = this.#watchRequests.lookUp(client, type, path, watch, identities);
    if (typeof znode === 'number') return znode;
    this.#replies.expect(znode.childNamesBytes(Infinity));
    const writer = this.#begin(client, xid);
    const start = writer.length;
    znode.writeChildNames(writer);
    this.#observer.onRead?.(path, writer.length - start);
    if (type === OpCode.getChildren2) znode.writeStat(writer);
    return this.#end();
  }

  #getAcl(client: Client, xid: number, reader: JuteReader, identities: readonly Identity[]): number {
    const znode = this.#database.znode(reader.readString());
    if (znode === undefined) return ReplyCode.noNode;
    if (!this.#access.allows(znode.acl, Perm.read | Perm.admin, identities)) return ReplyCode.noAuth;
    const isAdmin = this.#access.allows(znode.acl, Perm.admin, identities);
    const writer = this.#begin(client, xid);
    writeAcl(writer, isAdmin ? znode.acl : znode.acl.map(withoutHash));
    znode.writeStat(writer);
    return this.#end();
  }

  #getEphemerals(client: Client, xid: number, reader: JuteReader): number {
    const prefix = reader.readString();
    const matchesAll = prefix.trim() === '' || prefix.trim() === '/';
    const forEachMatch = (visit: (path: string) => void): void => {
      for (const path of this.#database.ephemerals(client.sessionId))
        if (matchesAll || path.startsWith(prefix)) visit(path);
    };
    client.replyBytes += this.#database.ephemeralCountOf(client.sessionId) * VISITED_ZNODE_BYTES;
    // The paths may fill the tree's share of the memory, so they are built twice instead of kept.
    let [count, bytes] = [0, 0];
    forEachMatch((path) => {
      count++;
      bytes += STRING_LENGTH_BYTES + utf8Length(path);
    });
    this.#replies.expect(bytes);
    const writer = this.#begin(client, xid);
    writer.writeInt(count);
    forEachMatch((path) => writer.writeString(path));
    return this.#end();
  }

  #getAllChildrenNumber(client: Client, xid: number, reader: JuteReader, identities: readonly Identity[]): number {
    const path = reader.readString();
    const znode = this.#watchRequests.lookUp(client, OpCode.getAllChildrenNumber, path, false, identities);
    if (typeof znode === 'number') return znode;
    const count = this.#database.descendantCount(path);
    client.replyBytes += count * VISITED_ZNODE_BYTES;
    this.#begin(client, xid).writeInt(count);
    return this.#end();
  }

  #setWatches(
    client: Client,
    xid: number,
    request: requests.SetWatchesRequest,
    identities: readonly Identity[],
  ): number {
    const allowed = this.#tenants().boundary.filterWatches(client, request);
    if (this.#watchRequests.restore(client, allowed, identities)) return this.#replyHeader(client, xid);
    const text =
      'there is not enough memory to restore the watches of this reconnected client: raise watchMebibytesMax' +
      (client.tenant === undefined ? '' : `, or the limit for watches of tenant ${client.tenant.record.name}`);
    this.#close(client, { code: 'tooManyWatches', text });
    return ReplyCode.ok;
  }

  #whoAmI(client: Client, xid: number, identities: readonly Identity[]): number {
    const users = identities.map(({ scheme, id }) => ({
      scheme,
      user: scheme === 'digest' ? (id.split(':')[0] ?? '') : id,
    }));
    writeWhoAmIResponse(this.#begin(client, xid), users);
    return this.#end();
  }

  #reply(client: Client, xid: number, outcome: ReadOutcome): number {
    if (typeof outcome === 'number') return outcome;
    this.#begin(client, xid).writeRaw(outcome);
    return this.#end();
  }

  #replyLong(client: Client, xid: number, body: LongBody | number): number {
    if (typeof body === 'number') return body;
    this.#replies.expect(body.bytes);
    body.write(this.#begin(client, xid));
    return this.#end();
  }

  #replyHeader(client: Client, xid: number): number {
    this.#replies.replyHeader(client, xid, this.#database.lastZxid, ReplyCode.ok);
    return ReplyCode.ok;
  }

  #begin(client: Client, xid: number): ReplyBuffer['writer'] {
    this.#replies.beginReply(client, xid, this.#database.lastZxid, ReplyCode.ok);
    return this.#replies.writer;
  }

  #end(): number {
    this.#replies.end();
    return ReplyCode.ok;
  }
}
