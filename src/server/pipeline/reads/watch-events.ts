import type { WatchEvent, Watcher } from '../../../state/database/types.ts';
import { writeReplyHeader } from '../../../protocol/client/headers.ts';
import { writeWatcherEvent } from '../../../protocol/client/responses.ts';
import { KeeperState, Perm, ReplyCode, SpecialXid } from '../../../protocol/opcodes.ts';
import type { Acl } from '../../../protocol/records.ts';
import type { Access } from '../auth/access.ts';
import type { Clients } from '../clients/clients.ts';
import type { ReplyBuffer } from '../connections/reply-buffer.ts';
import type { MemberObserver } from '../member-observer.ts';

/**
 * Sends watch events to clients. Events are written while the transaction is applied, before any reply that could show
 * its effect: a client sees the event before it sees the change. Each event is serialized once for all watchers.
 * Clients without read permission on the znode get no event (CVE-2024-23944), and no event crosses the boundary of a tenant.
 */
export class WatchEvents {
  readonly #access: Access;
  readonly #replies: ReplyBuffer;
  readonly #clients: Clients;
  readonly #observer: MemberObserver;

  constructor(access: Access, replies: ReplyBuffer, clients: Clients, observer: MemberObserver) {
    this.#access = access;
    this.#replies = replies;
    this.#clients = clients;
    this.#observer = observer;
  }

  fire(event: WatchEvent, watchers: readonly Watcher[], acl: readonly Acl[]): void {
    const { writer } = this.#replies;
    const start = writer.beginLength();
    writeReplyHeader(writer, SpecialXid.watchEvent, event.zxid, ReplyCode.ok);
    writeWatcherEvent(writer, { type: event.type, state: KeeperState.syncConnected, path: event.path });
    writer.endLength(start);
    const end = writer.length;
    const { boundary } = this.#clients.tenants;
    const hasTenants = boundary.isActive;
    let notified = 0;
    for (const watcher of watchers) {
      const client = this.#clients.get(watcher);
      if (client === undefined || !this.#access.allows(acl, Perm.read, client.identities)) continue;
      if (hasTenants && !boundary.mayWatch(client, event.path)) continue;
      this.#replies.sendEvent(client, start, end);
      notified++;
    }
    this.#observer.onWatchEvent?.(event.type, notified, end - start);
  }
}
