import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import type { Reconfiguration } from '../model/result.ts';
import { majorityOf } from '../state/members.ts';
import type { MemberReport } from '../model/member-report.ts';

/** A voting configuration, with the ids of its servers. */
export interface FakeConfiguration {
  readonly version: number;
  readonly voters: readonly number[];
  readonly observers: readonly number[];
  /** The values of the `server.N` lines, by id. */
  readonly addresses?: Readonly<Record<number, string>>;
  /** It is from a zoo.cfg with `reconfigEnabled=false`. */
  readonly isStatic?: boolean;
}

/** What is on a volume. Writes are numbered, so that a lost one is noticed. */
export interface FakeDisk {
  /** The last write on it. 0: an initialized, empty tree. Undefined: nothing at all, so the server must not vote. */
  lastWrite: number | undefined;
  /** Undefined while the server knows no other configuration than that of its zoo.cfg. */
  configuration: FakeConfiguration | undefined;
  isCorrupt: boolean;
  /** The first epoch of its timeline; undefined for that of the bootstrap. */
  timelineEpoch?: number | undefined;
  /** What it had before that timeline. */
  setAside?: FakeDisk | undefined;
  /** Its server has served that timeline, which supersedes the data that was set aside. */
  hasServed?: boolean;
}

/** The last write of an empty member in a recovery: it votes, but never leads. */
export const MAY_ONLY_VOTE = -1;

/** A server whose process runs. */
export interface FakeServer {
  readonly name: string;
  readonly id: number;
  readonly podUid: string;
  readonly disk: FakeDisk;
  /** The servers in its zoo.cfg. */
  readonly initialConfiguration: FakeConfiguration;
}

/** For tests: an ensemble of all running servers, as far as the operator can tell it from a real one. */
export class FakeEnsemble {
  readonly #all: () => readonly FakeServer[];
  /** The last write that was acknowledged to a client. */
  acknowledged = 0;
  /** The id of the leader; undefined while there is no quorum. */
  leader: number | undefined;
  /** The last committed configuration; undefined before the first leader. */
  committed: FakeConfiguration | undefined;
  #epoch = 0;
  /** The highest epoch that a client may have seen, on any timeline. It outlasts the data. */
  highestEpoch = 0;
  /** The first epoch of the timeline that has served last. */
  timelineEpoch = 0;
  /** The record of a restore is lost, so servers of several timelines may run. They do not count each other. */
  mayMixTimelines = false;
  /** What was acknowledged and committed on the other timelines, which a cancelled request returns to. */
  readonly #timelines = new Map<number, Pick<FakeEnsemble, 'acknowledged' | 'committed'> & { epoch: number }>();

  constructor(running: () => readonly FakeServer[]) {
    this.#all = running;
  }

  /** All data of the ensemble were deleted on purpose. */
  reset(): void {
    this.acknowledged = 0;
    this.leader = undefined;
    this.committed = undefined;
    this.#timelines.clear();
    [this.#epoch, this.timelineEpoch] = [0, 0];
  }

  /** Drops what was acknowledged on the timelines that began after this epoch, so that a later timeline may begin with the same one. */
  forgetTimelinesAfter(epoch: number): void {
    for (const first of this.#timelines.keys()) if (first > epoch) this.#timelines.delete(first);
    if (this.timelineEpoch > epoch) this.timelineEpoch++;
  }

  /** Names of the servers that serve clients. */
  get serving(): string[] {
    return this.leader === undefined ? [] : this.#running().map(({ name }) => name);
  }

  /** Servers with data vote. The one with the last write leads, and the others synchronize from it. */
  elect(): void {
    const others = this.mayMixTimelines ? this.#all().map(({ disk }) => disk.timelineEpoch ?? 0) : [];
    for (const timelineEpoch of new Set([this.timelineEpoch, ...others])) {
      if (this.#electAmong(this.#running(timelineEpoch))) return;
    }
  }

  #running(timelineEpoch = this.timelineEpoch): readonly FakeServer[] {
    const connected = this.#all().filter((server) => this.#findsEnsemble(server));
    if (!this.mayMixTimelines) return connected;
    return connected.filter(({ disk }) => disk.lastWrite === undefined || (disk.timelineEpoch ?? 0) === timelineEpoch);
  }

  /** A server asks only the voters of its stored configuration for the leader, and nobody contacts one that has no vote. */
  #findsEnsemble({ id, disk: { configuration: stored, timelineEpoch = 0 } }: FakeServer): boolean {
    const { committed } = this;
    if (stored === undefined || committed === undefined || timelineEpoch !== this.timelineEpoch) return true;
    if (stored.version >= committed.version || committed.voters.includes(id)) return true;
    return this.#all().some(
      (other) =>
        stored.voters.includes(other.id) &&
        (committed.voters.includes(other.id) || configurationOf(other).version === committed.version),
    );
  }

  #electAmong(running: readonly FakeServer[]): boolean {
    const newest = Math.max(0, ...running.map((server) => configurationOf(server).version));
    // Servers adopt the newest configuration that they learn of. Of several initial ones, the smallest finds its quorum first.
    const [configuration] = running
      .map(configurationOf)
      .filter(({ version }) => version === newest)
      .sort((a, b) => a.voters.length - b.voters.length);
    const voters = configuration === undefined ? [] : votersOf(configuration, running);
    const hasData = voters.some(({ disk }) => disk.lastWrite !== MAY_ONLY_VOTE);
    if (configuration === undefined || !hasData || voters.length < majorityOf(configuration.voters.length)) {
      this.leader = undefined;
      return false;
    }
    const lastWrite = Math.max(...voters.map(({ disk }) => disk.lastWrite ?? 0));
    const candidates = voters.filter(({ disk }) => disk.lastWrite === lastWrite);
    const leader = candidates.find(({ id }) => id === this.leader) ?? candidates[0];
    assert.ok(leader);
    this.#enterTimeline(voters);
    assert.ok(
      lastWrite >= this.acknowledged,
      `${leader.name} leads with write ${lastWrite}, although write ${this.acknowledged} was acknowledged`,
    );
    // The first leader commits the configuration of zoo.cfg with a zxid of its timeline as the version.
    const version = this.timelineEpoch * 2 ** 32 + 1;
    const committed = configuration.version === 0 ? { ...configuration, version } : configuration;
    // A restore that has lost its volumes reads the backup again, and arrives at the same configuration.
    const isRestoredAgain = this.timelineEpoch > 0 && isDeepStrictEqual(committed, this.committed);
    assert.ok(
      configuration.version >= (this.committed?.version ?? 0) || isRestoredAgain,
      `${leader.name} leads with configuration ${configuration.version}, although ${this.committed?.version} was committed`,
    );
    if (this.leader !== leader.id) this.#epoch = Math.max(this.#epoch, this.timelineEpoch) + 1;
    this.highestEpoch = Math.max(this.highestEpoch, this.#epoch);
    this.leader = leader.id;
    this.committed = committed;
    for (const { disk } of running) {
      disk.lastWrite = lastWrite;
      disk.configuration = this.committed;
      disk.timelineEpoch = leader.disk.timelineEpoch;
      disk.hasServed = true;
    }
    return true;
  }

  /** A client writes. Returns whether the write was acknowledged. */
  write(): boolean {
    if (this.leader === undefined || this.committed === undefined) return false;
    const voters = votersOf(this.committed, this.#running());
    this.acknowledged = Math.max(...voters.map(({ disk }) => disk.lastWrite ?? 0)) + 1;
    for (const { disk } of this.#quorum(this.committed)) disk.lastWrite = this.acknowledged;
    return true;
  }

  /** Commits a new configuration on a quorum of the old one and of the new one. Has no effect where a real leader would reject it. */
  reconfigure({ through, joining, leaving, version }: Reconfiguration): void {
    const before = this.committed;
    if (this.leader === undefined || before === undefined) return;
    if (!this.#running().some(({ name }) => name === through.podName)) return;
    if (Number.parseInt(version, 16) !== before.version) return;
    const isIgnored = votersOf(before, this.#running()).some((one) => one.initialConfiguration.isStatic === true);
    assert.ok(!isIgnored, 'harm: a voter without reconfigEnabled gets a reconfiguration');
    const next = changed(before, joining, leaving);
    if (votersOf(next, this.#running()).length < majorityOf(next.voters.length)) return;
    for (const { disk } of new Set([...this.#quorum(before), ...this.#quorum(next)])) {
      disk.configuration = next;
      // A reconfiguration is a transaction of the log: a server that has it has all writes before it.
      disk.lastWrite = Math.max(disk.lastWrite ?? 0, this.acknowledged);
    }
    this.committed = next;
    if (!next.voters.includes(this.leader)) this.leader = undefined;
  }

  /** What a server reports on its admin port. */
  report(server: FakeServer): MemberReport {
    const { id, podUid } = server;
    const configuration = configurationOf(server);
    const { timelineEpoch = 0 } = server.disk;
    const serving =
      this.leader !== undefined &&
      (this.mayMixTimelines ? this.serving.includes(server.name) : this.#findsEnsemble(server));
    const isObserver = configuration.observers.includes(id);
    const role = id === this.leader ? 'leader' : isObserver ? 'observer' : 'follower';
    return {
      serverId: id,
      state: serving ? role : 'looking',
      serving,
      epoch: serving ? this.#epoch : 0,
      timelineEpoch,
      lastZxid: `0x${Math.max(0, server.disk.lastWrite ?? 0).toString(16)}`,
      leaderId: this.leader,
      version: '0.1.0',
      podUid,
      voting: !isObserver && server.disk.lastWrite !== undefined,
      dataSize: { bytes: 0 },
      ...(this.mayMixTimelines && timelineEpoch > 0 && { timeline: { id: String(timelineEpoch) } }),
      configuration: toReported(configuration),
      ...(role === 'leader' && serving ? { learners: this.#learners() } : {}),
    };
  }

  #enterTimeline(voters: readonly FakeServer[]): void {
    const [epoch = 0, ...others] = new Set(voters.map(({ disk }) => disk.timelineEpoch ?? 0));
    assert.deepEqual(others, [], 'voters of different timelines never run together');
    if (epoch === this.timelineEpoch) return;
    const { acknowledged, committed } = this;
    this.#timelines.set(this.timelineEpoch, { acknowledged, committed, epoch: this.#epoch });
    this.timelineEpoch = epoch;
    const entered = this.#timelines.get(epoch) ?? { acknowledged: 0, committed: undefined, epoch };
    [this.acknowledged, this.committed, this.#epoch] = [entered.acknowledged, entered.committed, entered.epoch];
  }

  /** The other servers that are connected to the leader. */
  #learners(): MemberReport['learners'] {
    return this.#running().flatMap(({ id }) => (id === this.leader ? [] : [{ id, lag: 0 }]));
  }

  /** As few servers as make a quorum, and not always the same ones. */
  #quorum(configuration: FakeConfiguration): FakeServer[] {
    const voters = votersOf(configuration, this.#running());
    const first = this.acknowledged % voters.length;
    return [...voters.slice(first), ...voters].slice(0, majorityOf(configuration.voters.length));
  }
}

/** The configuration that a zoo.cfg lists. */
export function configurationIn(zooCfg: string): FakeConfiguration {
  const servers = [...zooCfg.matchAll(/^server\.(\d+)=(.*:(participant|observer).*)/gm)];
  const idsOf = (role: string) => servers.filter((server) => server[3] === role).map((server) => Number(server[1]));
  const addresses = Object.fromEntries(servers.map(([, id, address = '']) => [Number(id), address]));
  const isStatic = zooCfg.includes('reconfigEnabled=false');
  return { version: 0, addresses, isStatic, voters: idsOf('participant'), observers: idsOf('observer') };
}

function configurationOf({ disk, initialConfiguration }: FakeServer): FakeConfiguration {
  return disk.configuration ?? initialConfiguration;
}

function votersOf({ voters }: FakeConfiguration, running: readonly FakeServer[]): FakeServer[] {
  return running.filter(({ id, disk }) => voters.includes(id) && disk.lastWrite !== undefined);
}

function changed(
  before: FakeConfiguration,
  joining: string | undefined,
  leaving: number | undefined,
): FakeConfiguration {
  const without = (ids: readonly number[], moved: readonly number[]): number[] =>
    ids.filter((id) => id !== leaving && !moved.includes(id));
  const joined = configurationIn(joining?.replaceAll(',', '\n') ?? '');
  const union = (a: readonly number[], b: readonly number[]) => [...new Set([...a, ...b])].sort((x, y) => x - y);
  return {
    version: before.version + 1,
    addresses: { ...before.addresses, ...joined.addresses },
    voters: union(without(before.voters, joined.observers), joined.voters),
    observers: union(without(before.observers, joined.voters), joined.observers),
  };
}

function toReported({ version, voters, observers, addresses = {} }: FakeConfiguration): MemberReport['configuration'] {
  return {
    version: version.toString(16),
    servers: [
      ...voters.map((id) => ({ id, role: 'participant' as const, address: addresses[id] ?? '' })),
      ...observers.map((id) => ({ id, role: 'observer' as const, address: addresses[id] ?? '' })),
    ],
  };
}
