import { epochOf } from '../../../common/zxid.ts';
import type { EnsembleView, MemberView, Origin, RoleChange } from '../api.ts';
import type { Deployment } from '../deployment.ts';
import { Outage } from '../failures.ts';
import { Member, type MemberStatus } from './member.ts';

const ROLE_CHANGES_MAX = 30;

/** The members, as they come and go. */
export class Ensemble {
  readonly #deployment: Deployment;
  readonly #members = new Map<string, Member>();
  readonly #roles = new Map<string, MemberView['role']>();
  #roleChanges: RoleChange[] = [];
  #reader: Member | undefined;

  constructor(deployment: Deployment) {
    this.#deployment = deployment;
  }

  async view(): Promise<EnsembleView> {
    const { members: _, ...installation } = await this.#deployment.describe();
    const statuses = await this.statuses();
    // A deposed leader may still report that it leads.
    const [leader] = statuses
      .filter(({ view }) => view.role === 'leader')
      .toSorted((a, b) => Number(b.view.zxid) - Number(a.view.zxid));
    const members = statuses.map((status) => Object.assign({ lag: lagOf(status, leader) }, status.view));
    for (const member of members) this.#observe(member);
    const notes = [...installation.notes, ...notesAbout(statuses)];
    return { ...installation, notes, members, health: healthOf(members), roleChanges: this.#roleChanges };
  }

  async statuses(): Promise<(MemberStatus & { readonly member: Member })[]> {
    const { members } = await this.#deployment.describe();
    for (const [name, member] of this.#members) {
      if (members.some((each) => each.name === name)) continue;
      this.#members.delete(name);
      void member.close();
    }
    return await Promise.all(
      members.map(async (endpoints) => {
        const create = (): Member => new Member(endpoints, this.#deployment.auth);
        const member = this.#members.getOrInsertComputed(endpoints.name, create);
        return Object.assign({ member }, await member.status.get());
      }),
    );
  }

  /**
   * The member to read znodes from. It stays the same while it serves, so that the tree does not go back in time. The leader is the last
   * choice, because every write waits for it.
   */
  async reader(): Promise<{ readonly member: Member; readonly origin: Origin }> {
    const serving = (await this.statuses()).filter(({ view }) => isServing(view));
    const chosen =
      serving.find(({ member }) => member === this.#reader) ??
      serving.find(({ view }) => view.role !== 'leader') ??
      serving[0];
    if (chosen === undefined) throw new Outage('No member serves requests.');
    this.#reader = chosen.member;
    return { member: chosen.member, origin: { member: chosen.member.name, zxid: chosen.view.zxid } };
  }

  async close(): Promise<void> {
    await Promise.all(this.#members.values().map((member) => member.close()));
  }

  #observe({ name, role }: MemberView): void {
    const from = this.#roles.get(name) ?? role;
    this.#roles.set(name, role);
    if (from === role) return;
    const change = { atMs: Date.now(), member: name, from, to: role };
    this.#roleChanges = [change, ...this.#roleChanges].slice(0, ROLE_CHANGES_MAX);
  }
}

function isInQuorum({ role }: MemberView): boolean {
  return role !== 'looking' && role !== 'unreachable';
}

/** A sick member can stay in the quorum, but it accepts no clients. */
export function isServing(view: MemberView): boolean {
  return isInQuorum(view) && view.sickness === undefined;
}

/** The standalone servers among several. Each has a tree of its own. */
function standaloneAmong(members: readonly MemberView[]): string[] {
  return members.length < 2 ? [] : members.filter(({ role }) => role === 'standalone').map(({ name }) => name);
}

function healthOf(members: readonly MemberView[]): EnsembleView['health'] {
  if (standaloneAmong(members).length > 0) return 'degraded';
  if (members.some(isInQuorum)) return members.every(isServing) ? 'serving' : 'degraded';
  return members.some(({ role }) => role === 'looking') ? 'noQuorum' : 'unreachable';
}

/** Without the leader's own count it is an estimate: the two zxids were read at slightly different times. */
function lagOf({ view, admin }: MemberStatus, leader: MemberStatus | undefined): number | undefined {
  if (leader === undefined || !isInQuorum(view)) return undefined;
  const counted = leader.admin?.learners?.find(({ id }) => id === admin?.serverId)?.lag;
  const [own, newest] = [Number(view.zxid), Number(leader.view.zxid)];
  return counted ?? (epochOf(own) === epochOf(newest) ? Math.max(0, newest - own) : undefined);
}

function notesAbout(statuses: readonly MemberStatus[]): string[] {
  const serving = statuses.filter(({ view }) => isServing(view));
  const limited = serving.filter(({ admin }) => admin === undefined).map(({ view }) => view);
  const isApache = ({ version = '' }: MemberView): boolean => version.startsWith('Apache');
  const notes = [];
  const standalone = standaloneAmong(statuses.map(({ view }) => view));
  if (standalone.length > 0) {
    notes.push(
      `The servers are not one ensemble, because these run standalone and replicate nothing: ${standalone.join(', ')}. Check their addresses, and the server.N lines in their zoo.cfg.`,
    );
  }
  if (limited.some(isApache)) {
    notes.push(
      'Apache ZooKeeper does not report its data limit, memory, disk, certificates, the identities of clients, or watches on children.',
    );
  }
  for (const { view, adminProblem } of serving.filter(({ view }) => limited.includes(view) && !isApache(view))) {
    notes.push(
      adminProblem === undefined
        ? 'Data limit, memory, disk and certificates come from the admin port. Name it with --admin.'
        : `The admin port of ${view.name} has no status (${adminProblem}). Check its address and TLS, or name it with --admin.`,
    );
  }
  if (limited.some(({ data }) => data === undefined)) {
    notes.push('For data size and uptime, add mntr to 4lw.commands.whitelist.');
  }
  const configured = serving.map(
    ({ view, admin }) => admin?.configuration.servers.length ?? (view.role === 'standalone' ? 1 : 2),
  );
  if (configured.some((count) => count > statuses.length)) {
    notes.push('The ensemble has more members than this console was given, so their clients are missing.');
  }
  return [...new Set(notes)];
}
