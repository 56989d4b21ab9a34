import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, symlink, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import type { Member } from '../member.ts';

const run = promisify(execFile);

/** `EXT4_IOC_SHUTDOWN` with `EXT4_GOING_FLAGS_NOLOGFLUSH`: the file system stops at once, and writes neither its journal nor its data. */
const SHUT_DOWN =
  'import fcntl, os, struct, sys; fcntl.ioctl(os.open(sys.argv[1], 0), 0x8004587D, struct.pack("I", 2))';

/** An ext4 file system in an image file. */
export class LoopDisk {
  readonly mountPoint: string;
  readonly #directory: string;
  readonly #backing: string;
  readonly #image: string;

  private constructor(directory: string) {
    this.#directory = directory;
    this.mountPoint = join(directory, 'mounted');
    this.#backing = join(directory, 'backing');
    this.#image = join(this.#backing, 'image');
  }

  /**
   * @param backingBytes The image is a sparse file on a tmpfs of this size: when the tmpfs is full, a sync fails with an I/O error.
   * @param parent Where the image is. If that is on a frozen disk, the device hangs, which also blocks some reads.
   */
  static async create(sizeBytes: number, backingBytes?: number, parent = tmpdir()): Promise<LoopDisk> {
    const disk = new LoopDisk(await mkdtemp(join(parent, 'zabkeeper-disk-')));
    try {
      await Promise.all([mkdir(disk.mountPoint), mkdir(disk.#backing)]);
      if (backingBytes !== undefined)
        await run('mount', ['-t', 'tmpfs', '-o', `size=${backingBytes}`, 'none', disk.#backing]);
      await writeFile(disk.#image, '');
      await truncate(disk.#image, sizeBytes);
      // A small journal, because it also uses space of the tmpfs.
      await run('mkfs.ext4', ['-q', '-F', '-b', '4096', '-J', 'size=4', '-E', 'lazy_itable_init=0', disk.#image]);
      await disk.#mount();
    } catch (error) {
      await disk.remove();
      throw error;
    }
    return disk;
  }

  /** Places the data directories of a member that was never started on this disk. */
  async hold(member: Member, paths = [member.dataDir, member.dataLogDir]): Promise<void> {
    await mkdir(member.spec.directory, { recursive: true });
    for (const path of paths) {
      const target = join(this.mountPoint, basename(path));
      await mkdir(target);
      await symlink(target, path);
    }
  }

  /**
   * Blocks every write until the returned function is called. Not even SIGKILL ends a process that waits for a frozen disk, so a shell
   * thaws it also if this process dies.
   */
  async freeze(): Promise<() => Promise<void>> {
    const script = 'fsfreeze --freeze "$0" || exit; echo; read -r _; fsfreeze --unfreeze "$0"';
    const shell = spawn('sh', ['-c', script, this.mountPoint], { stdio: ['pipe', 'pipe', 'inherit'], detached: true });
    const closed = once(shell, 'close');
    await Promise.race([once(shell.stdout, 'data'), closed]);
    if (shell.exitCode !== null) throw new Error(`cannot freeze ${this.mountPoint}`);
    return async () => {
      shell.stdin.end();
      await closed;
    };
  }

  /** Loses what was not synced. The processes that use the disk must have ended. */
  async losePower(): Promise<void> {
    await run('python3', ['-c', SHUT_DOWN, this.mountPoint]);
    await run('umount', [this.mountPoint]);
    await this.#mount();
  }

  async remove(): Promise<void> {
    for (const path of [this.mountPoint, this.#backing]) await run('umount', ['-l', path]).catch(() => undefined);
    await rm(this.#directory, { recursive: true, force: true });
  }

  async #mount(): Promise<void> {
    await run('mount', ['-o', 'loop', this.#image, this.mountPoint]);
  }
}

/** The reason why this process cannot mount a file system, or false if it can. */
export async function mountError(): Promise<string | false> {
  try {
    await (await LoopDisk.create(32 * 1024 ** 2)).remove();
    return false;
  } catch (error) {
    return `needs root and a loop device: ${(error as Error).message.split('\n')[0]}`;
  }
}
