import { equalsInConstantTime } from '../../../common/constant-time.ts';
import type { ErrorCode } from '../../../common/error-codes.ts';
import { formatSessionId } from '../../../common/session-id.ts';
import { hashTenantPassword, type TenantUsage } from '../../../common/tenants.ts';
import type { SessionId } from '../../../common/types.ts';
import type { Database, Tenant } from '../../../state/database/types.ts';
import { ReplyCode } from '../../../protocol/opcodes.ts';
import type { SaslCrypto } from '../../../security/sasl/mechanism.ts';
import { Boundary } from '../auth/boundary.ts';
import type { CloseReason } from '../client-connection.ts';
import type { TenantStatus } from '../member-status.ts';
import { usersOf } from '../sessions/session-origins.ts';
import { ConnectedTenant, REQUEST_HEADER_BYTES, type Client, type CloseClient } from '../connections/client.ts';
import type { Step } from '../step.ts';

/** A tenant whose password a client has proved. */
export interface TenantLogin {
  readonly name: string;
  readonly passwordHash: string;
}

/** Which connections of this member belong to which tenant, and their limits for connections and watches. */
export class TenantConnections {
  readonly boundary: Boundary;
  readonly #database: Database;
  readonly #step: Step;
  readonly #close: CloseClient;
  readonly #endSession: CloseClient;
  /** Has an entry for each tenant of {@link #table}. */
  readonly #byName = new Map<string, ConnectedTenant>();
  readonly #clients: ReadonlyMap<unknown, Client>;
  /** The hashes of `digest` credentials that were no tenant's. The limit for a client's identities bounds their number. */
  readonly #unknownHashes = new WeakMap<Client, readonly string[]>();
  #table: ReadonlyMap<string, Tenant> | undefined;

  constructor(
    database: Database,
    clients: ReadonlyMap<unknown, Client>,
    step: Step,
    close: CloseClient,
    endSession: CloseClient,
  ) {
    this.boundary = new Boundary(database);
    this.#database = database;
    this.#clients = clients;
    this.#step = step;
    this.#close = close;
    this.#endSession = endSession;
  }

  /** Follows a change of the table, and ends the sessions whose password has ended. Returns whether there was a change. */
  update(): boolean {
    const table = this.#database.tenants.byName;
    if (table === this.#table) return false;
    this.#table = table;
    for (const [name, tenant] of this.#byName) {
      const record = table.get(name);
      const hashes = record?.root === tenant.record.root ? record.passwordHashes : [];
      for (const [client, hash] of tenant.connections) {
        if (hashes.includes(hash)) continue;
        const text = `the password with which the client has logged in as tenant ${name} is no longer valid`;
        this.#endSession(client, { code: 'tenantLoginEnded', text });
      }
      if (record === undefined) this.#byName.delete(name);
      else tenant.record = record;
    }
    for (const [name, record] of table)
      if (!this.#byName.has(name)) this.#byName.set(name, new ConnectedTenant(record));
    this.#closeEarlyLogins(table);
    return true;
  }

  /** A client can be faster with a new password than this member. Unless it reconnects, it stays a guest. */
  #closeEarlyLogins(table: ReadonlyMap<string, Tenant>): void {
    let known: ReadonlySet<string> | undefined;
    for (const client of this.#clients.values()) {
      for (const hash of this.#unknownHashes.get(client) ?? []) {
        known ??= new Set([...table.values()].flatMap(({ passwordHashes }) => passwordHashes));
        if (client.tenant !== undefined || !known.has(hash)) continue;
        const text = 'the client has sent the password of a tenant before this member had it, and has to log in again';
        this.#unknownHashes.delete(client);
        this.#close(client, { code: 'tenantLoginEnded', text });
        break;
      }
    }
  }

  passwordHashesOf(name: string): readonly string[] {
    return this.#database.tenants.byName.get(name)?.passwordHashes ?? [];
  }

  /**
   * Closes the connection of a tenant whose login is suspended, and returns whether it did. There is no reply: after
   * AuthFailed a client gives up, but this one should try again.
   */
  closeIfSuspended(client: Client, name = ''): boolean {
    if (this.#database.tenants.byName.get(name)?.isSuspended !== true) return false;
    const text = `tenant ${name} has no login after a restore: wait for the operator, or use zabctl tenant rotate`;
    this.#close(client, { code: 'tenantLoginEnded', text });
    return true;
  }

  /** @param credentials `user:password` of the scheme `digest`. Undefined unless they are those of a tenant. */
  verify(client: Client, credentials: string, crypto: SaslCrypto): TenantLogin | undefined {
    const [name = ''] = credentials.split(':', 1);
    const given = hashTenantPassword(name, credentials.slice(name.length + 1), (bytes) => crypto.md5(bytes));
    const passwordHash = this.passwordHashesOf(name).find((hash) => equalsInConstantTime(given, hash));
    if (passwordHash !== undefined) return { name, passwordHash };
    const unknown = this.#unknownHashes.get(client) ?? [];
    if (!unknown.includes(given)) this.#unknownHashes.set(client, [...unknown, given]);
    return undefined;
  }

  /** Confines a connection to a tenant for as long as it lasts. Returns why it has to be closed instead. */
  join(client: Client, { name, passwordHash }: TenantLogin): CloseReason | undefined {
    const tenant = this.#get(name);
    if (tenant === undefined || (client.tenant ?? tenant) !== tenant) {
      return { code: 'authenticationFailed', text: `the client has logged in as another tenant before ${name}` };
    }
    if (client.tenant === undefined) {
      const { connections = Infinity } = tenant.record.limits;
      if (tenant.connections.size >= connections) {
        tenant.counts.connectionsRejected++;
        const text = `tenant ${name} has reached its limit of ${connections} connections to this member: close some, or raise the limit`;
        return { code: 'tooManyTenantConnections', text };
      }
      client.tenant = tenant;
      tenant.watchesAtMost += this.#database.watches.pathCountOf(client.id);
    }
    tenant.connections.set(client, passwordHash);
    return undefined;
  }

  /** Checks a request at the boundary. Returns `ok`, or the code of its reply. */
  check(client: Client, type: number, frame: Uint8Array): number {
    const code = this.boundary.check(client, type, frame, REQUEST_HEADER_BYTES);
    if (code !== ReplyCode.noAuth) return code;
    if (client.tenant !== undefined) client.tenant.counts.requestsDenied++;
    const message =
      'a request fails with NoAuth because it crosses the boundary of a tenant: check the login and the chroot of the client';
    this.#step.logLimit(`boundary ${client.tenant?.record.name ?? ''}`.trim(), message, {
      code: 'ZK_TENANT_BOUNDARY' satisfies ErrorCode,
      address: client.address,
      session: formatSessionId(client.sessionId),
      users: usersOf(client.identities),
      type,
    });
    return code;
  }

  /** One of the session's ephemeral znodes in the root of a tenant. */
  ephemeralOfTenant(sessionId: SessionId): string | undefined {
    const { tenants } = this.#database;
    if (!tenants.exist) return undefined;
    for (const path of this.#database.ephemerals(sessionId)) if (tenants.containing(path) !== undefined) return path;
    return undefined;
  }

  /**
   * Whether a connection gets only one timeout to log in. Without its login, it counts against no tenant's limit, and
   * would keep the locks of a tenant whose password it has lost.
   */
  lacksLogin(client: Client): boolean {
    const { missingLogins, unprovenEphemeral: path } = client;
    if (path !== undefined && this.boundary.mayWatch(client, path)) client.unprovenEphemeral = undefined;
    return client.unprovenEphemeral !== undefined || (missingLogins.length > 0 && this.boundary.isActive);
  }

  /** Whether a tenant may watch another path on this member, with `factor` times its limit. */
  reserveWatch(tenant: ConnectedTenant, factor: number): boolean {
    const { name, limits } = tenant.record;
    const limit = (limits.watches ?? Infinity) * factor;
    if (tenant.watchesAtMost >= limit) tenant.watchesAtMost = this.#countWatches(tenant);
    if (tenant.watchesAtMost < limit) {
      tenant.watchesAtMost++;
      return true;
    }
    tenant.counts.watchesRejected++;
    const message = 'a tenant has reached its limit of watches on this member: remove watches, or raise the limit';
    const code = 'ZK_TENANT_LIMIT' satisfies ErrorCode;
    this.#step.logLimit(`watches ${name}`, message, { code, tenant: name, limit: limits.watches });
    return false;
  }

  usageOf(name: string): TenantUsage | undefined {
    const record = this.#database.tenants.byName.get(name);
    const tenant = this.#byName.get(name);
    const watches = tenant === undefined ? 0 : this.#countWatches(tenant);
    return record && { ...record.usage, connections: tenant?.connections.size ?? 0, watches };
  }

  /** Counts a write that this member has rejected as the leader. */
  noteRejectedWrite(name: string, limit: 'znodes' | 'bytes'): void {
    const tenant = this.#byName.get(name);
    if (tenant === undefined) return;
    tenant.counts.writesRejected++;
    if (limit === 'znodes') tenant.counts.znodesRejected++;
  }

  list(): TenantStatus[] {
    return [...this.#byName].flatMap(([name, { record, counts }]) => {
      const usage = this.usageOf(name);
      return usage === undefined ? [] : [{ name, limits: record.limits, usage, counts }];
    });
  }

  #get(name: string): ConnectedTenant | undefined {
    this.update();
    return this.#byName.get(name);
  }

  #countWatches({ connections }: ConnectedTenant): number {
    let count = 0;
    for (const { id } of connections.keys()) count += this.#database.watches.pathCountOf(id);
    return count;
  }
}
