import type { ErrorCode } from '../../common/error-codes.ts';
import { CodedError } from '../../common/errors.ts';
import type { DataDirectories } from '../../state/storage/node/set-aside.ts';
import { tenantsIn, type NamedTenant } from '../tenants/boundaries.ts';
import { RestoredTenants } from '../tenants/restored-tenants.ts';
import { nextTimelineEpoch } from '../../common/first-epoch.ts';
import type { HistoryPoint, HistorySource } from '../timeline/source.ts';
import { LATEST, type Target } from '../timeline/target.ts';
import { BackupHistory } from '../sources/backup-history.ts';
import {
  changeDataDirectory,
  fillEmpty,
  hasHadData,
  hasReachedEpoch,
  historyOf,
  keepReplacedConfiguration,
  replaceWith,
} from './data-directory.ts';
import { replayTo, type ReplayOptions } from '../sources/replay-history.ts';
import { keepReplacedTenants } from './replaced-tenants.ts';
import { markRestore, warnOfUsedEpoch } from './restore-marks.ts';
import { branchAt, writeEpochs, writeFirstSnapshot, type StartedTimeline } from './timeline-files.ts';

const DISK_ERRORS: ReadonlySet<ErrorCode> = new Set(['ZK_STORAGE_FAILED', 'ZK_DISK_FULL']);

export interface RestoreResult extends StartedTimeline {
  readonly point: HistoryPoint;
  /** The directory with the data that was replaced. */
  readonly setAside?: string;
}

interface CommonOptions extends Pick<ReplayOptions, 'onProgress'> {
  /** `dataLogDir` of zoo.cfg, if it differs from `dataDir`. */
  readonly dataLogDir?: string | undefined;
  /** Expected checksum of the backup file, in hexadecimal. */
  readonly sha256?: string | undefined;
  /** Default: the latest state. */
  readonly target?: Target | undefined;
  /** The timeline of the source that has the target. */
  readonly timeline?: string | undefined;
  /** The id of the timeline that the restore starts. */
  readonly newTimeline?: string | undefined;
  /** Has the logins of tenants in its latest state. Default: the data that is replaced, if any. */
  readonly openLogins?: (() => Promise<HistorySource>) | undefined;
  readonly onWarning?: ((message: string) => void) | undefined;
}

/** `epoch` is the first one of the new timeline. By default it is well above those of the source. */
export type RestoreOptions = CommonOptions &
  (
    | {
        readonly replace?: false;
        readonly epoch?: number | undefined;
        /** Do nothing if the member has data, instead of failing. Makes a repeated restore harmless, for example in an init container. */
        readonly onlyIfEmpty?: boolean | undefined;
      }
    /** Set existing data aside, unless it is of this epoch or a later one. */
    | { readonly replace: true; readonly epoch: number }
  );

/**
 * Prepares a data directory from which a member starts a new timeline. Every member needs it before the first of them starts.
 *
 * The directory gets the tree at the target, without its sessions, ephemeral znodes and configuration. The files appear atomically.
 *
 * @param open Not called if there is nothing to do, so that a member with data also starts while the store is away.
 * @returns undefined if the member keeps its data.
 * @throws CodedError ZK_SNAPSHOT_CORRUPT or ZK_LOG_CORRUPT for a damaged source, ZK_TARGET_UNAVAILABLE, ZK_RESTORE_REJECTED for a directory
 *   with data or with the configuration of another ensemble, and the errors of {@link changeDataDirectory}.
 */
export async function restore(
  open: () => Promise<HistorySource>,
  dataDir: string,
  options: RestoreOptions,
): Promise<RestoreResult | undefined> {
  return await changeDataDirectory('restore into', dataDir, options.dataLogDir, async (directories) => {
    const write = async (directory: string): Promise<RestoreResult> => {
      const source = await open();
      const { replace, newTimeline, openLogins } = options;
      if (replace === true) keepReplacedConfiguration(directories, directory);
      // The members' own data can differ, and with a given id nothing would tell their trees apart.
      const isDeferred = replace === true && newTimeline !== undefined && openLogins === undefined;
      if (isDeferred) await keepReplacedTenants(directories, directory);
      const tenants = new RestoredTenants(isDeferred ? [] : await readCurrentTenants(directories, options), isDeferred);
      return await writeData(source, tenants, dataDir, directory, options);
    };
    if (options.replace === true) {
      return hasReachedEpoch(directories, options.epoch) ? undefined : await replaceWith(directories, options, write);
    }
    return options.onlyIfEmpty === true && hasHadData(directories) ? undefined : await fillEmpty(directories, write);
  });
}

async function readCurrentTenants(directories: DataDirectories, options: RestoreOptions): Promise<NamedTenant[]> {
  const read = async (source: HistorySource | undefined): Promise<NamedTenant[]> =>
    source === undefined ? [] : tenantsIn((await replayTo(source, await source.resolve(LATEST))).tree);
  if (options.openLogins !== undefined) return await read(await options.openLogins());
  if (options.replace !== true) return [];
  try {
    return await read(historyOf(directories, {}));
  } catch (error) {
    // Damaged data is a reason for a restore, and must not prevent one. An error of the disk may pass.
    if (!(error instanceof CodedError) || DISK_ERRORS.has(error.code)) throw error;
    options.onWarning?.(`no login of a tenant is kept, because the present data is not readable: ${error.message}`);
    return [];
  }
}

async function writeData(
  source: HistorySource,
  tenants: RestoredTenants,
  dataDir: string,
  directory: string,
  options: RestoreOptions,
): Promise<RestoreResult> {
  const { sha256, epoch, onWarning = () => undefined } = options;
  if (sha256 !== undefined) await checkSha256(source, sha256);
  await source.catchUp?.(options.target ?? LATEST);
  const point = await source.resolve(options.target ?? LATEST, options.timeline);
  const firstEpoch = epoch ?? nextTimelineEpoch(await source.lastEpoch());
  const timeline = branchAt(point, firstEpoch, options.newTimeline, tenants.current);
  if (epoch !== undefined) await warnOfUsedEpoch(source, epoch, onWarning);
  await source.hold?.(point);
  const started = await writeFirstSnapshot(directory, source, point, timeline, { ...options, tenants });
  if (tenants.lockedOut.size > 0) {
    const names = [...tenants.lockedOut].join(', ');
    onWarning(`these tenants have no login until the operator or zabctl tenant rotate grants one: ${names}`);
  }
  const acceptedEpoch = await markRestore(
    source,
    { dataDir, firstEpoch: timeline.firstEpoch, isEpochGiven: epoch !== undefined },
    onWarning,
  );
  writeEpochs(directory, { acceptedEpoch, currentEpoch: timeline.firstEpoch });
  return { ...started, point };
}

async function checkSha256(source: HistorySource, expected: string): Promise<void> {
  const { location } = source;
  if (!(source instanceof BackupHistory)) {
    throw new CodedError(
      'ZK_CLI_ARGUMENTS',
      `${location} is not a single file, and has no checksum; leave out --sha256`,
    );
  }
  const { sha256 } = await source.inspect();
  if (sha256 === expected) return;
  throw new CodedError(
    'ZK_SNAPSHOT_CORRUPT',
    `${location} is undamaged, but not the expected file: its SHA-256 is ${sha256}, not ${expected}; check the location`,
  );
}
