import { randomUUID } from 'node:crypto';
import { lutimes, realpath, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { contentOf, linked, removeOnce, writeLock } from './lock-file.js';
import { hasEnded, parseHolder, isRemote, TOUCH_MS, describeThisProcess } from './lock-holder.js';
import { NamedError } from './named-error.js';

const FILE = 'broker.lock';
/** After this time, another broker may have taken the directory. */
const LATE_MS = 2 * TOUCH_MS;

/** Another broker uses the data directory. */
export class DataDirectoryInUse extends NamedError {
  constructor(
    readonly directory: string,
    readonly pid: number,
    /** Whether that process belongs to another container or machine. */
    readonly isElsewhere = false,
  ) {
    const where = isElsewhere ? ' of another container or machine' : '';
    super(`The data directory ${directory} is in use by process ${pid}${where}.`);
  }
}

/** The broker has lost its data directory, and can no longer change anything in it. */
export class DataDirectoryLost extends NamedError {
  constructor(readonly directory: string) {
    super(
      `This broker has lost the data directory ${directory}: another broker has taken it, ` +
        `such as during a long pause, or its ${FILE} was removed.`,
    );
  }
}

const heldDirectories = new Set<string>();

/**
 * Prevents two brokers from using the same data directory, with a file that names the process. The
 * file survives a kill -9, so it does not count if that process has ended. A process in another
 * container or on another machine cannot be checked: it counts as ended if it has not touched the
 * file for 6 s. The same applies if another program (off Linux) or thread may have its pid.
 *
 * A broker can therefore lose the directory during a longer pause. If the disk was full at its
 * start, the lock does not say where it runs, and a broker that cannot see its process can take the
 * directory. It detects the loss before its first change after a pause, and otherwise within a
 * second. Until then, both may write.
 */
export class DirectoryLock {
  private readonly loss = new AbortController();
  private readonly timer: NodeJS.Timeout;
  private checkedAt = performance.now();
  private isTouching = false;
  private hasFailed = false;
  private isReleased = false;

  private constructor(
    private readonly directory: string,
    private readonly file: string,
    /** The lock's content. It is unique, except for locks of the same process on a full disk. */
    private readonly content: string,
    private readonly onFailure: (error: unknown) => void,
  ) {
    this.timer = setInterval(() => void this.touch(), TOUCH_MS).unref();
  }

  /**
   * @param onFailure called when touching the lock starts to fail
   * @throws DataDirectoryInUse, HardLinksMissing
   */
  static async acquire(path: string, onFailure: (error: unknown) => void): Promise<DirectoryLock> {
    const directory = await realpath(path);
    if (heldDirectories.has(directory)) throw new DataDirectoryInUse(directory, process.pid);
    heldDirectories.add(directory);
    try {
      const file = join(directory, FILE);
      const content = await createLock(directory, file);
      const lock = new DirectoryLock(directory, file, content, onFailure);
      await lock.touch();
      return lock;
    } catch (error) {
      heldDirectories.delete(directory);
      throw error;
    }
  }

  /** Aborted with DataDirectoryLost if another broker has taken the directory. */
  get lost(): AbortSignal {
    return this.loss.signal;
  }

  /**
   * Call it before each change in the directory. Checks the lock again after a pause.
   * @throws DataDirectoryLost
   */
  requireHeld(): void {
    if (performance.now() - this.checkedAt > LATE_MS) this.check();
    this.lost.throwIfAborted();
  }

  /** Releases the directory, unless another broker has taken it. */
  async release(): Promise<void> {
    this.isReleased = true;
    clearInterval(this.timer);
    try {
      if (contentOf(this.file) === this.content) await rm(this.file, { force: true });
    } finally {
      heldDirectories.delete(this.directory);
    }
  }

  private check(): void {
    this.checkedAt = performance.now();
    let found: string | undefined;
    try {
      found = contentOf(this.file);
    } catch (error) {
      // An error such as too many open files does not mean that the lock is lost.
      this.report(error);
      return;
    }
    if (found !== this.content) this.markLost();
  }

  private markLost(): void {
    clearInterval(this.timer);
    this.loss.abort(new DataDirectoryLost(this.directory));
  }

  /** Runs once at a time: on a disk that hangs, the calls would occupy all threads. */
  private async touch(): Promise<void> {
    if (this.isTouching) return;
    this.isTouching = true;
    try {
      this.check();
      const now = new Date();
      if (this.lost.aborted) return;
      await lutimes(this.file, now, now);
      this.hasFailed = false;
    } catch (error) {
      this.report(error);
    } finally {
      this.isTouching = false;
    }
  }

  private report(error: unknown): void {
    if (this.hasFailed || this.isReleased) return;
    this.hasFailed = true;
    this.onFailure(error);
  }
}

/** Links a complete file to the lock's name, so that only one broker succeeds. */
async function createLock(directory: string, file: string): Promise<string> {
  const id = randomUUID();
  const own = `${file}.${id}`;
  try {
    // First, because the disk may have no space for another file.
    await removeStale(directory, file);
    const content = await writeLock(own, { ...(await describeThisProcess()), id });
    while (!(await linked(own, file))) await removeStale(directory, file);
    return content;
  } finally {
    await rm(own, { force: true });
  }
}

/** Removes the lock of a process that has ended. @throws DataDirectoryInUse */
async function removeStale(directory: string, file: string): Promise<void> {
  const found = contentOf(file);
  if (found === undefined) return;
  const holder = parseHolder(found);
  if (holder && !(await hasEnded(holder, file))) {
    throw new DataDirectoryInUse(directory, holder.pid, await isRemote(holder));
  }
  await removeOnce(file, found);
}
