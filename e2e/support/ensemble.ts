import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { serverMode } from './four-letter.ts';
import { freePorts } from '../../src/common/testing/free-ports.ts';
import { Member, type MemberPorts, type MemberSpec, type Settings } from './member.ts';
import type { ServerKind } from './server-programs.ts';
import { waitFor } from './wait-for.ts';

export interface EnsembleOptions {
  /** The server program of all members, or of each member in a mixed ensemble. */
  readonly kind: ServerKind | readonly ServerKind[];
  /** Number of members. A single member runs as a standalone server. Default 3. */
  readonly size?: number;
  /** This many of the last members are observers. Default 0. */
  readonly observers?: number;
  /**
   * This many of the last members are missing from the configuration of the others, so that a test can add them with a
   * reconfiguration. `startAll` does not start them. Default 0.
   */
  readonly spares?: number;
  /** Member N accepts its peers at 127.0.0.N, so that several members can use the same port. */
  readonly hasSeparateHosts?: boolean;
  readonly settings?: Settings;
  readonly jvm?: readonly string[];
  /** See `MemberSpec`. */
  readonly bundle?: string;
  /** Parent of the members' directories. Default: the system's temporary directory. */
  readonly directory?: string;
}

/** An ensemble whose members are processes on the loopback interface. Call `stop()` at the end, also after a failure. */
export class Ensemble {
  readonly directory: string;
  readonly #members: Member[];
  readonly #spares: number;

  private constructor(members: readonly Member[], directory: string, spares: number) {
    this.#spares = spares;
    this.#members = [...members];
    this.directory = directory;
  }

  get members(): readonly Member[] {
    return this.#members;
  }

  /** Chooses ports and writes no files yet. Start the members with `startAll` or one by one. */
  static async prepare(options: EnsembleOptions): Promise<Ensemble> {
    const size = options.size ?? 3;
    const isSpare = (index: number): boolean => index >= size - (options.spares ?? 0);
    const isObserver = (index: number): boolean => index >= size - (options.observers ?? 0);
    const directory = await mkdtemp(join(options.directory ?? tmpdir(), 'zabkeeper-members-'));
    const ports = await Promise.all(Array.from({ length: size }, () => memberPorts()));
    const serverLines =
      size === 1
        ? []
        : ports.map((p, index) => {
            const role = isObserver(index) ? ':observer' : '';
            const host = `127.0.0.${options.hasSeparateHosts === true ? index + 1 : 1}`;
            return `server.${index + 1}=${host}:${p.quorum}:${p.election}${role}`;
          });
    const members = ports.map((memberPorts, index) => {
      const kind = typeof options.kind === 'string' ? options.kind : (options.kind[index] ?? 'zabkeeper');
      return new Member({
        id: index + 1,
        kind,
        directory: join(directory, `member-${index + 1}`),
        ports: memberPorts,
        bundle: options.bundle,
        serverLines: serverLines.filter((_, other) => other === index || !isSpare(other)),
        settings: { ...options.settings, ...(isObserver(index) ? { peerType: 'observer' } : {}) },
        ...(options.jvm === undefined ? {} : { jvm: options.jvm }),
      });
    });
    return new Ensemble(members, directory, options.spares ?? 0);
  }

  /** The same members with their ports and data directories, but with another server program. Does not start them. */
  withKind(kind: ServerKind): Ensemble {
    return new Ensemble(
      this.members.map((member) => new Member({ ...member.spec, kind })),
      this.directory,
      this.#spares,
    );
  }

  /** Replaces the server program of one stopped member and keeps its ports and data. Returns the member, not yet started. */
  replace(id: number, kind: ServerKind, settings: Settings = {}): Member {
    return this.redefine(id, { kind, settings: { ...this.member(id).spec.settings, ...settings } });
  }

  /** Overrides settings of one stopped member. Returns the member, not yet started. */
  configure(id: number, settings: Settings): Member {
    return this.replace(id, this.member(id).spec.kind, settings);
  }

  /** Replaces whole fields of the spec of one stopped member. Returns the member, not yet started. */
  redefine(id: number, changes: Partial<MemberSpec>): Member {
    const { spec, isRunning } = this.member(id);
    if (isRunning) throw new Error(`member ${id} is still running; stop it first`);
    const replacement = new Member({ ...spec, ...changes });
    this.#members[id - 1] = replacement;
    return replacement;
  }

  /** Prepares and starts an ensemble, and waits until every member serves clients. */
  static async start(options: EnsembleOptions): Promise<Ensemble> {
    const ensemble = await Ensemble.prepare(options);
    try {
      await ensemble.startAll();
    } catch (error) {
      await ensemble.stop();
      throw error;
    }
    return ensemble;
  }

  async startAll(): Promise<void> {
    const configured = this.members.slice(0, this.members.length - this.#spares);
    await Promise.all(configured.map((member) => member.start()));
    await this.untilServing();
  }

  async untilServing(): Promise<void> {
    await Promise.all(this.members.filter((m) => m.isRunning).map((member) => member.untilServing()));
  }

  /** The client addresses as ZooKeeper clients expect them: `host:port,host:port`. */
  get connectString(): string {
    return this.members.map((member) => `127.0.0.1:${member.clientPort}`).join(',');
  }

  member(id: number): Member {
    const member = this.members[id - 1];
    if (member === undefined) throw new Error(`no member ${id}`);
    return member;
  }

  /** The member that reports the mode leader or standalone. Waits for an election to end. */
  async leader(): Promise<Member> {
    return waitFor('a member reports that it leads', async () => {
      for (const member of this.members) {
        const mode = member.isRunning ? await serverMode(member.clientPort).catch(() => undefined) : undefined;
        if (mode === 'leader' || mode === 'standalone') return member;
      }
      return undefined;
    });
  }

  async followers(): Promise<Member[]> {
    const leader = await this.leader();
    return this.members.filter((member) => member !== leader && member.isRunning);
  }

  /** Kills all members and removes their directories, unless KEEP_DATA is set. */
  async stop(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()));
    if (process.env['KEEP_DATA'] === undefined) await rm(this.directory, { recursive: true, force: true });
  }
}

async function memberPorts(): Promise<MemberPorts> {
  const [client, quorum, election, admin, metrics] = (await freePorts(5)) as [number, number, number, number, number];
  return { client, quorum, election, admin, metrics };
}
