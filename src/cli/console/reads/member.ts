import { AdminClient, AdminRejection } from '../../../client/admin-client.ts';
import { openClient } from '../../command-line/open-client.ts';
import type { ZooKeeper } from '../../../client/zookeeper.ts';
import { SESSIONS, SUBTREE } from '../../../common/admin-api.ts';
import type { AdminStatus, CommandResponse, ConnectedSession } from '../../../common/admin-api.ts';
import type { DumpResponse, SessionsResponse, SubtreeResponse } from '../../../common/admin-api.ts';
import { CodedError } from '../../../common/errors.ts';
import { RECORDER, RECORDER_PARAMETERS, type RecorderResponse } from '../../../common/recorder.ts';
import { formatSessionId } from '../../../common/session-id.ts';
import { explainSickness } from '../../../common/sickness.ts';
import { describeHashes } from '../../../common/tree-comparison.ts';
import type { MemberView } from '../api.ts';
import { Cached } from '../cache.ts';
import type { MemberEndpoints } from '../deployment.ts';
import { Outage, reasonOf } from '../failures.ts';
import { askWord, parseConnections, parsePathsBySession, parseStatus } from './four-letter.ts';

const STATUS_TIMEOUT_MS = 5000;
const LIST_TIMEOUT_MS = 30_000;
/** A member locks out an address after ten failed logins in a minute, so a rejected one is rarely repeated. */
const ADMIN_RETRY_MS = 60_000;
/** An admin port behind a firewall would delay each status by its timeout. */
const ADMIN_SEARCH_RETRY_MS = 60_000;
/** These servers name no admin port, and log each HTTP request at a client port as an error. All releases before 0.4 print 0.1.0. */
const WITHOUT_REFERRAL = /^(Apache|0\.1\.0$)/;
/** The logins that an admin port takes. */
const ADMIN_SCHEMES = /^(digest|x509|ip):/;

export type PathsBySession = ReadonlyMap<string, readonly string[]>;

/** A list of a million paths is requested once a minute. */
export const KEEP_MS_PER_PATH = 0.06;

export function keepMsOfPaths(sessions: PathsBySession): number {
  return sessions.values().reduce((sum, paths) => sum + paths.length * KEEP_MS_PER_PATH, 0);
}

export interface MemberStatus {
  readonly view: MemberView;
  /** Undefined if the view is from four-letter words. */
  readonly admin?: AdminStatus;
  /** Why there is none. Undefined if the member cannot name its admin port. */
  readonly adminProblem?: string | undefined;
}

/** Everything that the console asks one member. It prefers the admin port, and else uses what Apache ZooKeeper offers too. */
export class Member {
  readonly name: string;
  readonly status = new Cached({ keepMs: 700 }, () => this.#readStatus());
  /** Only watches on data: `wchc` omits those on children. */
  readonly #watches = new Cached<PathsBySession>({ keepMs: 5000, extraMs: keepMsOfPaths }, async () =>
    parsePathsBySession(await this.#word('wchc')),
  );
  readonly #endpoints: MemberEndpoints;
  readonly #auth: string | undefined;
  #zk: ZooKeeper | undefined;
  /** Ends the requests for lists when the member is found to be lost, long before their own timeout. */
  #lost = new AbortController();
  #adminRejectedAtMs = -Infinity;
  /** By the last status, so that a walk does not ask for a new one between its pages. */
  #hasAdminStatus = false;
  /** By the last answer to `srvr`. */
  #namesAdminPort = true;
  #failedSearch: { readonly atMs: number; readonly problem: string } | undefined;

  constructor(endpoints: MemberEndpoints, auth: string | undefined) {
    this.name = endpoints.name;
    this.#endpoints = endpoints;
    this.#auth = auth;
  }

  /** That of the console at this member. */
  get sessionId(): string {
    return formatSessionId(this.#zk?.sessionId ?? 0n);
  }

  /** A client of this member alone, so that the page can name the member that has answered. */
  async client(): Promise<ZooKeeper> {
    const { address, tls, socketPath } = await this.#endpoints.client();
    if (this.#zk?.state === 'connected' || this.#zk?.state === 'disconnected') return this.#zk;
    this.#zk = openClient({ server: address, auth: this.#auth, timeoutMs: STATUS_TIMEOUT_MS, tls }, socketPath).zk;
    return this.#zk;
  }

  async close(): Promise<void> {
    const zk = this.#zk;
    this.#zk = undefined;
    await zk?.close();
  }

  async sessions(): Promise<readonly ConnectedSession[]> {
    const answer = await this.#command<SessionsResponse>(SESSIONS, {});
    if (answer !== undefined) return answer.sessions;
    const sessions = parseConnections(await this.#word('cons'));
    const watches = await this.#watches.get().catch(() => undefined);
    return sessions.map((each) => Object.assign(each, { watches: watches && (watches.get(each.id)?.length ?? 0) }));
  }

  /** The ids of the sessions. */
  async watchersOf(path: string): Promise<string[]> {
    const answer = await this.#command<SessionsResponse>(SESSIONS, { watching: path });
    if (answer !== undefined) return answer.sessions.map(({ id }) => id);
    return [...(await this.#watches.get())].filter(([, paths]) => paths.includes(path)).map(([id]) => id);
  }

  async watchedPaths(id: string): Promise<readonly string[]> {
    const answer = await this.#command<SessionsResponse>(SESSIONS, { id });
    return (answer === undefined ? (await this.#watches.get()).get(id) : answer.sessions[0]?.watchedPaths) ?? [];
  }

  /** Those of the whole ensemble. */
  async ephemerals(): Promise<PathsBySession> {
    const answer = await this.#command<DumpResponse>('dump', {});
    if (answer === undefined) return parsePathsBySession(await this.#word('dump'));
    const owners = Object.entries(answer.session_id_to_ephemeral_paths);
    return new Map(owners.map(([id, paths]) => [formatSessionId(BigInt(id)), paths]));
  }

  /** Undefined if the member does not offer it to this console. */
  subtree(query: { path: string; after: string; children?: '' }): Promise<SubtreeResponse | undefined> {
    return this.#command(SUBTREE, query);
  }

  /** Undefined if the member has no recorder, or does not offer it to this console. */
  record(sinceMs: number): Promise<RecorderResponse | undefined> {
    return this.#command(RECORDER, { [RECORDER_PARAMETERS.sinceMs]: sinceMs.toFixed(0) });
  }

  async #command<T extends CommandResponse>(name: string, query: Record<string, string>): Promise<T | undefined> {
    const mayTry = ADMIN_SCHEMES.test(this.#auth ?? '') && performance.now() - this.#adminRejectedAtMs > ADMIN_RETRY_MS;
    if (!mayTry) return undefined;
    if (!this.#hasAdminStatus && (await this.status.get()).admin === undefined) return undefined;
    try {
      const admin = await this.#admin(LIST_TIMEOUT_MS, this.#auth);
      const answer = await admin.command(`${name}?${new URLSearchParams(query).toString()}`);
      if (typeof answer.error === 'string') throw new Error(answer.error);
      return answer as T;
    } catch (error) {
      if (!(error instanceof AdminRejection)) throw new Outage(`${this.name} did not answer: ${reasonOf(error)}`);
      // These are about this request only: an earlier release lacks the command, or the path is too long for a URL.
      if (error.statusCode !== 404 && error.statusCode !== 431) this.#adminRejectedAtMs = performance.now();
      return undefined;
    }
  }

  async #admin(timeoutMs: number, auth?: string): Promise<AdminClient> {
    const endpoint = await (this.#endpoints.admin?.() ?? this.#endpoints.client());
    return new AdminClient(endpoint.address, { ...endpoint, auth, signal: this.#signal(timeoutMs) });
  }

  async #word(word: string, timeoutMs = LIST_TIMEOUT_MS): Promise<string> {
    return await askWord(await this.#endpoints.client(), word, this.#signal(timeoutMs));
  }

  #signal(timeoutMs: number): AbortSignal {
    return AbortSignal.any([AbortSignal.timeout(timeoutMs), this.#lost.signal]);
  }

  async #readStatus(): Promise<MemberStatus> {
    const { name } = this;
    try {
      const admin = await this.#adminStatus();
      this.#hasAdminStatus = typeof admin === 'object';
      if (typeof admin === 'object') return { admin, view: { name, ...viewOf(admin) } };
      const summary = await this.#word('srvr', STATUS_TIMEOUT_MS);
      const metrics = await this.#word('mntr', STATUS_TIMEOUT_MS).catch(() => '');
      const view = { name, ...parseStatus(summary + metrics) };
      this.#namesAdminPort = !WITHOUT_REFERRAL.test(view.version ?? '');
      return { adminProblem: this.#mayAskAdmin ? admin : undefined, view };
    } catch (error) {
      // A new session connects at once when the member is back, and also accepts restored data with a lower zxid.
      void this.close();
      this.#hasAdminStatus = false;
      this.#failedSearch = undefined;
      this.#lost.abort();
      this.#lost = new AbortController();
      if (error instanceof Outage) return { view: { name, role: 'looking' } };
      return { view: { name, role: 'unreachable', problem: this.#endpoints.problem?.() ?? reasonOf(error) } };
    }
  }

  get #mayAskAdmin(): boolean {
    return this.#endpoints.admin !== undefined || this.#namesAdminPort;
  }

  /** Or why there is none. A timeout is thrown, because a frozen member would cause a second one at its client port. */
  async #adminStatus(): Promise<AdminStatus | string | undefined> {
    if (!this.#mayAskAdmin) return undefined;
    const failed = this.#failedSearch;
    if (failed !== undefined && performance.now() - failed.atMs < ADMIN_SEARCH_RETRY_MS) return failed.problem;
    const admin = await this.#admin(STATUS_TIMEOUT_MS);
    return await admin.status().catch((error: unknown) => {
      if (error instanceof Error && error.name === 'AbortError') throw new Error('timeout at the admin port');
      if (error instanceof CodedError && error.code === 'ZK_MEMBERS_UNAVAILABLE')
        this.#failedSearch = { atMs: performance.now(), problem: reasonOf(error) };
      return reasonOf(error);
    });
  }
}

function viewOf(status: AdminStatus): Omit<MemberView, 'name'> {
  const { version, clients, znodes, uptimeMs, memory, volume, tls, sickness, divergence } = status;
  return {
    version,
    clients,
    znodes,
    uptimeMs,
    memory,
    role: status.serving ? status.state : 'looking',
    sickness: sickness && `${sickness.evidence}. ${explainSickness(sickness.cause).reaction}`,
    divergence: divergence && { atMs: divergence.atMs, evidence: describeHashes(divergence) },
    zxid: status.lastZxid,
    data: status.dataSize,
    disk: volume && { bytes: volume.bytes - volume.freeBytes, bytesMax: volume.bytes },
    certificates: Object.entries(tls?.stores ?? {}).map(([store, { certificate }]) => ({
      store,
      notAfter: certificate.notAfter,
    })),
  };
}
