import { createHash, randomUUID } from 'node:crypto';
import { fstatSync, fsyncSync, type Stats } from 'node:fs';
import { link, lstat, open, readdir, realpath, rename, rm, stat } from 'node:fs/promises';
import { hostname } from 'node:os';
import { basename, dirname, join, resolve, sep } from 'node:path';
import type { Writable } from 'node:stream';

import { unlessAborted } from '#lib/async/wait.js';
import type { StorageSettings } from '#lib/config/storage.config.js';
import { errorCode } from '#lib/errors/error-code.js';
import { syncDirectory } from '#lib/files/durable-directory.js';
import { defaultReserveOf, diskSpaceOf, inMegabytes } from '#lib/health/disk-space.js';
import { BackupFailed } from './backup.errors.js';
import { unlessMissing } from './copier.js';

/** Small steps also keep the syncs of the servers from waiting behind one long sync. */
const SYNC_EVERY_BYTES = 16_000_000;
/** What a backup leaves free above the reserve: some of its own steps, and room for events. */
const MARGIN_BYTES = 4 * SYNC_EVERY_BYTES;
const PARTIAL = '.partial';

const nameFor = (startedAt: Date): string =>
  `millrace-${startedAt.toISOString().replaceAll(/[-:]|\.\d+/g, '')}.tar.gz`;

async function requireFreeName(path: string): Promise<void> {
  if ((await lstat(path).catch(unlessMissing)) !== undefined)
    throw new BackupFailed(`${path} exists, and a backup never replaces a file.`);
}

/** The broker would refuse events if the archive took the last space of its disk. */
async function spareTheReserve({ dataDir, reserveBytes }: StorageSettings, target: Stats) {
  if (target.dev !== (await stat(dataDir)).dev) return;
  const space = await diskSpaceOf(dataDir);
  if (space.freeBytes >= (reserveBytes ?? defaultReserveOf(space)) + MARGIN_BYTES) return;
  throw new BackupFailed(
    `Millrace needs the last ${inMegabytes(space.freeBytes)} of the disk of ${dataDir}: write the backup to another disk.`,
  );
}

/** Standard output as the target of a backup. After a failure, the archive lacks its checksums. */
export class ArchiveStream {
  readonly path = '-';
  sizeBytes = 0;

  constructor(
    private readonly output: Writable & { readonly fd?: number },
    private readonly storage: StorageSettings,
    private readonly signal: AbortSignal,
  ) {}

  /** @throws BackupFailed, and the errors of the stream */
  async write(chunks: AsyncIterable<Buffer>): Promise<void> {
    const { fd } = this.output;
    // The shell may have redirected the output to a file.
    const isFile = fd !== undefined && fstatSync(fd).isFile();
    for await (const chunk of chunks) {
      if (isFile) await spareTheReserve(this.storage, fstatSync(fd));
      const written = new Promise<void>((done, fail) => {
        this.output.write(chunk, (error) => (error ? fail(error) : done()));
      });
      await unlessAborted(written, this.signal);
      this.sizeBytes += chunk.length;
    }
    if (isFile) fsyncSync(fd);
  }
}

/** The file of a new backup. It has mode 0600, and gets its name only when it is whole and on disk. */
export class ArchiveFile {
  sizeBytes = 0;
  private readonly folder: string;
  private readonly draft: string;

  private constructor(
    readonly path: string,
    private readonly storage: StorageSettings,
    /** The beginning of the names of this installation's drafts. */
    private readonly prefix: string,
  ) {
    this.folder = dirname(path);
    this.draft = join(this.folder, `${prefix}${randomUUID().slice(0, 8)}${PARTIAL}`);
  }

  /**
   * Checks the place, and writes nothing.
   * @param target a new file, or a directory for a file that is named after the time
   * @throws BackupFailed
   */
  static async at(target: string, storage: StorageSettings, startedAt: Date): Promise<ArchiveFile> {
    const isDirectory = (await stat(target).catch(unlessMissing))?.isDirectory();
    const path = resolve(target, isDirectory || target.endsWith(sep) ? nameFor(startedAt) : '');
    const folder = await realpath(dirname(path)).catch(unlessMissing);
    if (folder === undefined)
      throw new BackupFailed(`The directory ${dirname(path)} does not exist.`);
    const dataDir = await realpath(storage.dataDir);
    if (join(folder, basename(path)).startsWith(dataDir + sep))
      throw new BackupFailed(`${path} is inside the data directory: choose a place outside it.`);
    await requireFreeName(path);
    const installation = createHash('sha256').update(`${hostname()} ${dataDir}`).digest('hex');
    return new ArchiveFile(path, storage, `.millrace-${installation.slice(0, 12)}-`);
  }

  /**
   * Writes the draft, and removes those of killed backups. Call it only while no other backup of
   * the installation can run. @throws BackupFailed, and the errors of the file system
   */
  async write(chunks: AsyncIterable<Buffer>): Promise<void> {
    for (const name of await readdir(this.folder))
      if (name.startsWith(this.prefix)) await rm(join(this.folder, name), { force: true });
    await spareTheReserve(this.storage, await stat(this.folder));
    await using handle = await open(this.draft, 'wx', 0o600);
    let syncedBytes = 0;
    for await (const chunk of chunks) {
      await handle.appendFile(chunk);
      this.sizeBytes += chunk.length;
      if (this.sizeBytes - syncedBytes < SYNC_EVERY_BYTES) continue;
      syncedBytes = this.sizeBytes;
      await handle.datasync();
      await spareTheReserve(this.storage, await stat(this.folder));
    }
    await handle.sync();
  }

  /** Gives the written draft its name. @throws BackupFailed if another file has it */
  async publish(): Promise<void> {
    // Unlike a rename, a link never replaces a file. But exFAT and many network drives have none.
    await link(this.draft, this.path).catch(async (error: unknown) => {
      if (errorCode(error) === 'ENOENT') throw error;
      await requireFreeName(this.path);
      await rename(this.draft, this.path);
    });
    await this.removeDraft();
    await syncDirectory(this.folder);
  }

  removeDraft(): Promise<void> {
    return rm(this.draft, { force: true });
  }
}
