import { randomBytes } from 'node:crypto';
import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Ensemble } from '../../../support/ensemble.ts';
import { Member, type Settings } from '../../../support/member.ts';
import { reconfigSettings } from '../../support/reconfiguration.ts';

export const SOURCE_IDS = [1, 2, 3] as const;
export const JOINING_IDS = [4, 5, 6] as const;
export const ATTACHED_ID = 7;

const commonSettings = {
  // A busy machine takes long to restart a JVM.
  maxSessionTimeout: 60_000,
  // In KiB. The test copies logs, and by default a log is preallocated to 64 MiB.
  preAllocSize: 256,
};

/** As in `interimConfigMap` of the operator, and with frequent snapshots. */
const interimSettings = {
  ...commonSettings,
  ...reconfigSettings,
  reconfigEnabled: false,
  'db.autocreate': false,
  quorumListenOnAllIPs: true,
  standaloneEnabled: false,
  snapCount: 100,
  'autopurge.snapRetainCount': 100,
};

/** Defines the servers of a take-over. The methods return members that are not yet started. */
export class MixedEnsemble {
  readonly ensemble: Ensemble;
  readonly #classPath: string;

  private constructor(ensemble: Ensemble, classPath: string) {
    this.ensemble = ensemble;
    this.#classPath = classPath;
  }

  static async prepare(classPath: string, directory: string): Promise<MixedEnsemble> {
    const servers = new MixedEnsemble(
      await Ensemble.prepare({ kind: 'apache', size: ATTACHED_ID, directory }),
      classPath,
    );
    await writeFile(servers.#secretFile, randomBytes(32).toString('hex'));
    return servers;
  }

  get #secretFile(): string {
    return join(this.ensemble.directory, 'session-secret');
  }

  address(id: number): string {
    return `127.0.0.1:${this.ensemble.member(id).clientPort}`;
  }

  /** The lines of the source have no client address, which 3.4 cannot parse. */
  serverLine(id: number, role: 'participant' | 'observer' = 'participant'): string {
    const { quorum, election } = this.ensemble.member(id).spec.ports;
    const line = `server.${id}=127.0.0.1:${quorum}:${election}:${role}`;
    return id <= SOURCE_IDS.length ? line : `${line};${this.address(id)}`;
  }

  /** The ids of the source in the order in which the operator restarts or removes them. */
  async leaderLast(): Promise<number[]> {
    const { id: leader } = (await this.ensemble.leader()).spec;
    return SOURCE_IDS.toSorted((a, b) => Number(a === leader) - Number(b === leader));
  }

  /** A server of the source, with the version under test. */
  source(id: number, settings: Settings = {}, serverLines = this.#serverLines()): Member {
    return this.ensemble.redefine(id, {
      kind: 'apache',
      classPath: this.#classPath,
      serverLines,
      settings: { ...commonSettings, ...settings },
    });
  }

  /** Zabkeeper in place of a server of the source. */
  interim(id: number): Member {
    return this.ensemble.redefine(id, { kind: 'zabkeeper', settings: interimSettings });
  }

  /** A new member, as in `takeOverServers` and `takeOverKeys` of the operator. */
  observer(id: number): Member {
    const isAttached = id === ATTACHED_ID;
    return this.ensemble.redefine(id, {
      kind: 'zabkeeper',
      serverLines: this.#serverLines(isAttached ? [id] : JOINING_IDS),
      settings: {
        ...interimSettings,
        reconfigEnabled: !isAttached,
        'sessionPassword.apache': 'issue',
        'sessionPassword.secretFile': this.#secretFile,
      },
    });
  }

  /** The version under test as a standalone server on a copy of a stopped member's files. The caller must stop it. */
  async standaloneCopy({ spec, dataDir, dataLogDir }: Member, name: string): Promise<Member> {
    const copy = new Member({
      ...spec,
      kind: 'apache',
      classPath: this.#classPath,
      directory: join(this.ensemble.directory, name),
      // The writer never connects to these ports.
      ports: this.ensemble.member(ATTACHED_ID).spec.ports,
      serverLines: [],
      settings: commonSettings,
    });
    await cp(dataDir, copy.dataDir, { recursive: true });
    await cp(dataLogDir, copy.dataLogDir, { recursive: true });
    return copy;
  }

  /** Keeps the logs, which are needed after a failure. */
  async kill(): Promise<void> {
    await Promise.all(this.ensemble.members.map((member) => member.kill()));
  }

  #serverLines(observers: readonly number[] = []): string[] {
    return [...SOURCE_IDS.map((id) => this.serverLine(id)), ...observers.map((id) => this.serverLine(id, 'observer'))];
  }
}
