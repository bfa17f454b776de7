import { randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { DirectoryLock } from './directory-lock.js';
import { epochAfter, outlastEpoch } from './leader-epoch.js';
import { NamedError } from './named-error.js';
import { nodeFiles } from './storage/files.js';
import { readJsonFile } from './topics/damaged-file.js';
import { replaceSmallFile } from './topics/write-file-atomically.js';

const FILE = 'broker.json';
/** The format of all files in the directory. Raise it when this code cannot read the present one. */
const FORMAT = 1;

/** The data directory has a format that this broker cannot read. */
export class DataFormatUnsupported extends NamedError {
  constructor(path: string) {
    super(
      `The data in ${path} has a format that this broker cannot read, so it is left unchanged: move it away, or choose another data directory.`,
    );
  }
}

interface Identity {
  readonly format: number;
  readonly clusterId: string;
  readonly leaderEpoch: number;
}

/** The locked data directory of a running broker, with the cluster id and the leader epoch. */
export class DataDirectory {
  private constructor(
    readonly clusterId: string,
    /** Rises at each start, also of a restored copy, so that clients detect a truncated log. */
    readonly leaderEpoch: number,
    private readonly lock: DirectoryLock,
  ) {}

  /**
   * @param onFailure called when other brokers may no longer see that this one runs
   * @throws DataDirectoryInUse if another broker uses it; DataFormatUnsupported,
   * HardLinksMissing, DamagedFile
   */
  static async open(
    path: string,
    durable: boolean,
    onFailure: (error: unknown) => void,
  ): Promise<DataDirectory> {
    const file = join(path, FILE);
    // Before the lock, which writes to the directory.
    const stored = await readJsonFile<Identity>(file, isIdentity);
    if (stored !== undefined && stored.format !== FORMAT) throw new DataFormatUnsupported(path);
    await make(resolve(path), durable);
    const lock = await DirectoryLock.acquire(path, onFailure);
    try {
      const former = await readJsonFile<Identity>(file, isIdentity);
      const identity: Identity = {
        format: FORMAT,
        clusterId: former?.clusterId ?? randomBytes(16).toString('base64url'),
        leaderEpoch: former === undefined ? 0 : epochAfter(former.leaderEpoch, Date.now()),
      };
      lock.requireHeld();
      await replaceSmallFile(file, JSON.stringify(identity), durable);
      return new DataDirectory(identity.clusterId, identity.leaderEpoch, lock);
    } catch (error) {
      await lock.release();
      throw error;
    }
  }

  /** Aborted with DataDirectoryLost if another broker takes the directory. */
  get lost(): AbortSignal {
    return this.lock.lost;
  }

  /** Call it before each change in the directory. @throws DataDirectoryLost */
  requireHeld(): void {
    this.lock.requireHeld();
  }

  /** Releases the directory, unless another broker has taken it. */
  async release(): Promise<void> {
    await outlastEpoch(this.leaderEpoch);
    await this.lock.release();
  }
}

/**
 * Creates a directory and its missing parents. If durable, syncs all their names, even those from
 * an earlier, failed start.
 */
async function make(path: string, durable: boolean): Promise<void> {
  const first = await mkdir(path, { recursive: true });
  if (!durable) return;
  for (let made = path; ; made = dirname(made)) {
    await nodeFiles.syncPath(dirname(made)).catch((error: unknown) => {
      // An existing directory may be a mount point, which this user cannot sync.
      if (first !== undefined) throw error;
    });
    if (made === (first ?? path)) return;
  }
}

const isIdentity = ({ clusterId, leaderEpoch }: Partial<Identity>): boolean =>
  typeof clusterId === 'string' && clusterId !== '' && isCount(leaderEpoch);

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) >= 0;
