// What `zabctl backup` and `zabctl inspect` write to `--result-file`, and the operator reads from the termination message of a Job. A Job
// may run the image of another release: never rename or remove a field, and make a new one optional.

/** What identifies a tree, wherever it is stored. */
interface TreeIdentity {
  readonly location: string;
  /** As `0x300000005`. */
  readonly zxid: string;
  readonly znodes: number;
  readonly digest: string;
  /** The size of the stored file, or of a snapshot of the point. */
  readonly bytes: number;
  readonly timeline?: string | undefined;
}

/** A snapshot in one file or object. */
export interface FileIdentity extends TreeIdentity {
  /** Of the stored file, in hexadecimal. */
  readonly sha256: string;
}

/** A point in an archive or a data directory. */
export interface PointIdentity extends TreeIdentity {
  readonly time?: string | undefined;
}

/** The result of `zabctl backup`. */
export interface BackupOutput extends FileIdentity {
  /** The member that sent the snapshot, and its version. Absent for a data directory, or if an earlier attempt had stored it. */
  readonly member?: string | undefined;
  readonly version?: string | undefined;
}

interface EmptyArchive {
  readonly empty: true;
}

interface Restorable {
  /** The first epoch of a timeline that begins with this source. Releases without timelines omit it. */
  readonly nextEpoch?: number | undefined;
}

/** The result of `zabctl inspect`. */
export type InspectOutput = EmptyArchive | (FileIdentity & Restorable) | (PointIdentity & Restorable);
