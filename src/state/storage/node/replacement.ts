import { existsSync, readdirSync, readFileSync, realpathSync, renameSync, rmdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Unchecked } from '../../../common/types.ts';
import { CodedError } from '../../../common/errors.ts';
import {
  DIVERGENCE_FILE,
  dynamicConfigurationFiles,
  INITIALIZE_FILE,
  MEMBER_FILE,
  PENDING_DIVERGENCE_FILE,
  SEPARATE_LOG_FILE,
  VERSION_DIRECTORY,
} from '../formats/file-names.ts';
import { createDataFile, createDataSubdirectory, fsyncPath } from './durable-files.ts';
import { LOG_SET_ASIDE_FILE, subdirectories, type DataDirectories } from './set-aside.ts';

/*
 * The data of a member consists of several files, on up to two volumes, so no single rename can replace it. A journal makes the
 * replacement atomic: once it exists, whoever opens the directory next completes the renames, be it zabctl or the server.
 */

const JOURNAL_FILE = '.replacement';

/** Besides the dynamic configurations. `myid` and the lock stay. */
const MEMBER_NAMES: ReadonlySet<string> = new Set([
  VERSION_DIRECTORY,
  MEMBER_FILE,
  INITIALIZE_FILE,
  SEPARATE_LOG_FILE,
  DIVERGENCE_FILE,
  PENDING_DIVERGENCE_FILE,
]);

interface Journal {
  /** `out`: the files in the directories are old ones. `in`: they are new ones. */
  readonly phase: 'out' | 'in';
  readonly incoming: string;
  readonly outgoing: string;
  readonly hasLogDirectory: boolean;
}

/** Resolves symbolic links, through which both settings can name the same directory. */
export function resolveDirectories(dataDir: string, dataLogDir = dataDir): DataDirectories {
  const isSame = existsSync(dataDir) && existsSync(dataLogDir) && realpathSync(dataDir) === realpathSync(dataLogDir);
  return { dataDir, dataLogDir: isSame ? dataDir : dataLogDir };
}

/**
 * Moves the data of a member into the subdirectory `outgoing`, and the content of `incoming`, which must be durable, into its place.
 * The caller holds the lock.
 */
export function replaceData(directories: DataDirectories, incoming: string, outgoing: string): void {
  const hasLogDirectory = directories.dataLogDir !== directories.dataDir;
  writeJournal(directories.dataDir, { phase: 'out', incoming, outgoing, hasLogDirectory });
  finishReplacement(directories);
}

export function hasUnfinishedReplacement(dataDir: string): boolean {
  return existsSync(join(dataDir, JOURNAL_FILE));
}

/**
 * Completes a {@link replaceData} that was interrupted, if there is one. The caller holds the lock.
 * @throws CodedError ZK_REPLACEMENT_UNFINISHED
 */
export function finishReplacement(directories: DataDirectories): void {
  const { dataDir, dataLogDir } = directories;
  if (!hasUnfinishedReplacement(dataDir)) return;
  const journal = readJournal(dataDir);
  if (journal.hasLogDirectory && dataLogDir === dataDir) {
    throw unfinished(dataDir, 'it needs the directory of the log; set dataLogDir, or --data-log-dir, as before');
  }
  const affected = journal.hasLogDirectory ? directories : { dataDir, dataLogDir: dataDir };
  // Among the subdirectories of the log, one that must exist by now.
  const known = journal.phase === 'in' ? journal.outgoing : journal.incoming;
  const hasLog = journal.phase === 'in' || existsSync(join(dataDir, known, LOG_SET_ASIDE_FILE));
  if (journal.hasLogDirectory && hasLog && !existsSync(subdirectories(directories, known).dataLogDir)) {
    throw unfinished(
      dataDir,
      `it did not begin with the log in ${dataLogDir}; set dataLogDir, or --data-log-dir, as before`,
    );
  }
  // A killed process may not have synced the journal's name.
  fsyncPath(dataDir);
  if (journal.phase === 'out') {
    const outgoing = subdirectories(affected, journal.outgoing);
    for (const path of pathsOf(outgoing)) createDataSubdirectory(path);
    const marker = join(outgoing.dataDir, LOG_SET_ASIDE_FILE);
    if (journal.hasLogDirectory && !existsSync(marker)) createDataFile(marker, new Uint8Array(0));
    for (const path of pathsOf(affected)) fsyncPath(path);
    moveData(affected, outgoing);
    writeJournal(dataDir, { ...journal, phase: 'in' });
  }
  const incoming = subdirectories(affected, journal.incoming);
  moveData(incoming, affected);
  rmSync(join(incoming.dataDir, LOG_SET_ASIDE_FILE), { force: true });
  for (const path of pathsOf(incoming)) if (existsSync(path)) removeEmptied(path);
  for (const path of pathsOf(affected)) fsyncPath(path);
  rmSync(join(dataDir, JOURNAL_FILE));
  fsyncPath(dataDir);
}

function moveData(from: DataDirectories, to: DataDirectories): void {
  if (from.dataLogDir !== from.dataDir) {
    moveFiles(from.dataLogDir, to.dataLogDir, (name) => name === VERSION_DIRECTORY);
  }
  moveFiles(from.dataDir, to.dataDir, (name) => MEMBER_NAMES.has(name) || dynamicConfigurationFiles([name]).length > 0);
}

function moveFiles(from: string, to: string, isMoved: (name: string) => boolean): void {
  if (!existsSync(from)) return;
  for (const name of readdirSync(from).filter(isMoved)) renameSync(join(from, name), join(to, name));
  fsyncPath(to);
  fsyncPath(from);
}

/** An administrator may have left a file there. It is kept, under a name that no longer stands for a member's data. */
function removeEmptied(path: string): void {
  if (readdirSync(path).length === 0) rmdirSync(path);
  else renameSync(path, `${path}.rest-${Date.now()}`);
}

function pathsOf({ dataDir, dataLogDir }: DataDirectories): ReadonlySet<string> {
  return new Set([dataLogDir, dataDir]);
}

function writeJournal(dataDir: string, journal: Journal): void {
  const path = join(dataDir, JOURNAL_FILE);
  rmSync(`${path}.tmp`, { force: true });
  createDataFile(`${path}.tmp`, Buffer.from(JSON.stringify(journal)));
  renameSync(`${path}.tmp`, path);
  fsyncPath(dataDir);
}

function readJournal(dataDir: string): Journal {
  const text = readFileSync(join(dataDir, JOURNAL_FILE), 'utf8');
  try {
    const { phase, incoming, outgoing, hasLogDirectory } = JSON.parse(text) as Unchecked<Journal>;
    if ((phase === 'out' || phase === 'in') && isName(incoming) && isName(outgoing)) {
      return { phase, incoming, outgoing, hasLogDirectory: hasLogDirectory === true };
    }
  } catch {
    // Reported below, like valid JSON with other content.
  }
  throw unfinished(dataDir, `${JOURNAL_FILE} is damaged; keep the files, and restore into an empty directory`);
}

/** No path, which could lead out of the directory. */
function isName(value: unknown): value is string {
  return typeof value === 'string' && /^\w[\w.-]*$/.test(value);
}

function unfinished(dataDir: string, reason: string): CodedError {
  return new CodedError(
    'ZK_REPLACEMENT_UNFINISHED',
    `cannot complete the interrupted replacement of the data in ${dataDir}: ${reason}`,
  );
}
