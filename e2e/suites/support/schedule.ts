import { waitFor } from '../../support/wait-for.ts';
import { describeBackups, type BackupObject } from './backups.ts';
import { listEvents } from './events.ts';
import { apply, get, kubectl, list } from './kubectl.ts';

/** How long two backups and the deletion of expired ones may take with an operator that keeps crashing, in milliseconds. */
const TIMEOUT_MS = 480_000;

const MINUTE_MS = 60_000;

/** The Events of a schedule and its backups: for each reason the times or names that their messages are about. */
type EventSubjects = Readonly<
  Record<'BackupScheduled' | 'BackupSkipped' | 'BackupExpired' | 'SnapshotRemoved', string[]>
>;

/** A schedule that creates a backup every minute and keeps one. Records all backups that were observed. */
export class ScheduleUnderTest {
  readonly name: string;
  private readonly namespace: string;
  /** The names of all observed backups, oldest first. */
  readonly observedBackups: string[] = [];
  /** The backups at each moment at which none was complete, although there had been a complete one before. */
  readonly gaps: string[] = [];
  private hadCompleteBackup = false;

  private constructor(namespace: string, name: string) {
    this.namespace = namespace;
    this.name = name;
  }

  static async create(namespace: string, name: string, backupTemplate: object): Promise<ScheduleUnderTest> {
    await apply({
      apiVersion: 'zabkeeper.dev/v1alpha1',
      kind: 'CoordinationBackupSchedule',
      metadata: { name, namespace },
      spec: { schedule: '* * * * *', retention: { maxCount: 1 }, backupTemplate },
    });
    return new ScheduleUnderTest(namespace, name);
  }

  /** Waits until the schedule has created this many backups. */
  async waitForBackups(count: number): Promise<void> {
    await waitFor(
      `${count} backups have been created`,
      async () => {
        await this.observe();
        return this.observedBackups.length >= count;
      },
      { timeoutMs: TIMEOUT_MS, intervalMs: 500, explain: () => describeBackups(this.namespace) },
    );
  }

  /** Sets `spec.suspend`, and waits until the operator has observed it. */
  async suspend(): Promise<void> {
    const { namespace, name } = this;
    await kubectl(['-n', namespace, 'patch', 'cbs', name, '--type=merge', '-p', '{"spec":{"suspend":true}}']);
    await waitFor(
      'the schedule is suspended',
      async () => {
        const { status } = (await get<BackupObject>(namespace, 'cbs', name)) ?? {};
        return status?.conditions?.some(({ type, reason }) => type === 'Active' && reason === 'Suspended');
      },
      { timeoutMs: 240_000, intervalMs: 300, explain: () => describeBackups(namespace) },
    );
  }

  /** Waits until one complete backup is left, and returns it. */
  async waitForRetention(): Promise<Required<BackupObject>> {
    return waitFor(
      'one complete backup is left',
      async () => {
        const [first, ...others] = await this.observe();
        return first !== undefined && isComplete(first) && others.length === 0 ? first : undefined;
      },
      { timeoutMs: TIMEOUT_MS, intervalMs: 500, explain: () => describeBackups(this.namespace) },
    );
  }

  async eventSubjects(): Promise<EventSubjects> {
    const events = await listEvents(this.namespace);
    const subjects = (reason: keyof EventSubjects, subject: RegExp): string[] =>
      events
        .flatMap((event) => (event.reason === reason ? [subject.exec(event.message)?.[1]] : []))
        .filter((found) => found !== undefined)
        .toSorted();
    return {
      BackupScheduled: subjects('BackupScheduled', /^Created the backup \S+, which was due at (\S+)$/),
      BackupSkipped: subjects('BackupSkipped', /^The backup of (\S+) was skipped/),
      BackupExpired: subjects('BackupExpired', /^Deleting the backup (\S+),/),
      SnapshotRemoved: subjects('SnapshotRemoved', new RegExp(`/(${this.name}-\\d+)-[^/]*$`)),
    };
  }

  /** Lists the present backups, also those that are being deleted. */
  private async observe(): Promise<BackupObject[]> {
    const present = await list<BackupObject>(this.namespace, 'cb', `zabkeeper.dev/schedule=${this.name}`);
    const names = present.map(({ metadata }) => metadata.name).toSorted();
    this.observedBackups.push(...names.filter((name) => !this.observedBackups.includes(name)));
    const hasCompleteBackup = present.some(isComplete);
    this.hadCompleteBackup ||= hasCompleteBackup;
    if (this.hadCompleteBackup && !hasCompleteBackup) this.gaps.push(JSON.stringify(present));
    return present;
  }
}

/** The scheduled time of a backup by its name, in the format of Events. */
export function timeOf(name: string): string {
  const [, date = '', hour = '', minute = ''] = /-(\d{8})(\d\d)(\d\d)$/.exec(name) ?? [];
  return `${date.slice(0, 4)}-${date.slice(4, 6)}-${date.slice(6)}T${hour}:${minute}:00Z`;
}

/** Every minute from `first` to `last`, both included. */
export function minutesBetween(first: string, last: string): string[] {
  const count = Math.round((Date.parse(last) - Date.parse(first)) / MINUTE_MS) + 1;
  return Array.from({ length: count }, (_, index) =>
    new Date(Date.parse(first) + index * MINUTE_MS).toISOString().replace('.000Z', 'Z'),
  );
}

function isComplete(backup: BackupObject): backup is Required<BackupObject> {
  return backup.status?.phase === 'Complete' && backup.metadata.deletionTimestamp === undefined;
}
