import {
  closeSync,
  createReadStream,
  fsync,
  futimesSync,
  lchownSync,
  openSync,
  writeFileSync,
} from 'node:fs';
import {
  mkdir,
  open,
  readdir,
  readFile,
  rename,
  rm,
  rmdir,
  stat,
  writeFile,
} from 'node:fs/promises';
import { dirname, join, resolve, sep } from 'node:path';
import { addAbortSignal, Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { promisify } from 'node:util';

import { errorCode } from '#lib/errors/error-code.js';
import { syncDirectory } from '#lib/files/durable-directory.js';
import { RESTORING } from '../data-format.js';
import { unprivilegedUser, type SystemUser } from '../postgres/unprivileged-user.js';
import { RESTORED } from './after-restore.js';
import { entryOf, readArchive, type Entry, type EntrySink } from './archive.js';
import type { Backup, Watch } from './back-up.js';
import { BackupFailed } from './backup.errors.js';
import { LOST_AND_FOUND, unlessMissing } from './copier.js';

const CHUNK_BYTES = 256 * 1024;
/** Files stay open until they are synced. Concurrent syncs share the commits of the disk's journal. */
const MAX_OPEN_SYNCS = 16;
const syncFile = promisify(fsync);

/** Who must own a restored path; undefined: this process. */
type Owners = (path: string) => SystemUser | undefined;

/** Root restores for the owner of the directory. If that is root, Postgres runs as another user. */
async function ownersIn(dataDir: string): Promise<Owners> {
  if (process.getuid?.() !== 0) return () => undefined;
  const { uid, gid } = await stat(dataDir);
  if (uid !== 0) return () => ({ uid, gid });
  const postgres = await unprivilegedUser();
  return (path) => (path.split(sep)[0] === 'postgres' ? postgres : undefined);
}

const notEmpty = (dataDir: string): BackupFailed =>
  new BackupFailed(
    `${dataDir} is not empty, and a restore never overwrites: move it away, or choose another --data-dir.`,
  );

/** A data directory that a restore fills. Until `complete`, its file `format` refuses each start. */
class NewDirectory {
  /** Relative to the data directory. */
  private readonly folders = new Set(['.']);
  private readonly topNames = new Set<string>();
  private readonly syncs: Promise<void>[] = [];
  private ownerOf: Owners = () => undefined;
  private firstCreated: string | undefined;
  private isOccupied = false;

  constructor(private readonly dataDir: string) {}

  /** Only one restore or start can create `format`. @throws BackupFailed unless it is empty */
  async occupy(): Promise<void> {
    const { dataDir } = this;
    const format = join(dataDir, 'format');
    if ((await readFile(format, 'utf8').catch(unlessMissing)) === RESTORING)
      throw new BackupFailed(
        `${dataDir} has an unfinished restore: unless that one still runs, delete the directory.`,
      );
    this.firstCreated = await mkdir(dataDir, { recursive: true, mode: 0o700 });
    if ((await readdir(dataDir)).some((name) => name !== LOST_AND_FOUND)) throw notEmpty(dataDir);
    this.ownerOf = await ownersIn(dataDir);
    const handle = await open(format, 'wx', 0o600).catch((error: unknown) => {
      throw errorCode(error) === 'EEXIST' ? notEmpty(dataDir) : error;
    });
    this.isOccupied = true;
    await handle.close();
    await writeFile(format, RESTORING, { flush: true });
    this.setOwner('format');
    await syncDirectory(dataDir);
  }

  /** The file is on the disk only after `complete`. */
  async add({ path, mode, modifiedAt, content }: Entry): Promise<void> {
    this.topNames.add(path.split(sep)[0]!);
    if (content === undefined) return this.makeFolder(path, mode);
    await this.makeFolder(dirname(path), 0o700);
    // For Postgres's many small files, a trip to the thread pool costs more than each of these calls.
    const fd = openSync(join(this.dataDir, path), 'wx', mode);
    try {
      for await (const chunk of content.chunks) writeFileSync(fd, chunk);
      futimesSync(fd, modifiedAt, modifiedAt);
      this.setOwner(path);
    } catch (error) {
      closeSync(fd);
      throw error;
    }
    const synced = syncFile(fd).finally(() => closeSync(fd));
    // A later `add`, or `complete`, throws its error.
    synced.catch(() => undefined);
    if (this.syncs.push(synced) > MAX_OPEN_SYNCS) await this.syncs.shift();
  }

  /** Brings all files and names to the disk, and then allows a start. */
  async complete(format: string): Promise<void> {
    const { dataDir } = this;
    await this.add(entryOf(RESTORED, Buffer.alloc(0)));
    await this.add(entryOf('format.new', Buffer.from(`${format}\n`)));
    await Promise.all(this.syncs);
    for (const folder of this.folders) await syncDirectory(join(dataDir, folder));
    await rename(join(dataDir, 'format.new'), join(dataDir, 'format'));
    await syncDirectory(dataDir);
    for (const created of this.createdDirectories()) await syncDirectory(dirname(created));
  }

  /** Removes all that this restore has created, and nothing else. */
  async undo(): Promise<void> {
    if (!this.isOccupied) return;
    await Promise.allSettled(this.syncs);
    this.topNames.delete(LOST_AND_FOUND);
    for (const name of [...this.topNames, 'format'])
      await rm(join(this.dataDir, name), { recursive: true, force: true });
    for (const created of this.createdDirectories()) await rmdir(created);
  }

  /** The data directory and its parents, as far as they were missing. */
  private *createdDirectories(): Generator<string> {
    const { dataDir, firstCreated } = this;
    if (firstCreated === undefined) return;
    for (let path = dataDir; path.startsWith(firstCreated); path = dirname(path)) yield path;
  }

  private async makeFolder(path: string, mode: number): Promise<void> {
    if (this.folders.has(path)) return;
    await this.makeFolder(dirname(path), 0o700);
    await mkdir(join(this.dataDir, path), { mode: mode | 0o700 });
    this.setOwner(path);
    this.folders.add(path);
  }

  private setOwner(path: string): void {
    const owner = this.ownerOf(path);
    if (owner !== undefined) lchownSync(join(this.dataDir, path), owner.uid, owner.gid);
  }
}

/** The size of a pipe is unknown. */
async function openArchive(from: string | Readable) {
  if (typeof from !== 'string') return { file: '-', name: 'The input', stream: from };
  const found = await stat(from).catch(unlessMissing);
  if (found === undefined || found.isDirectory()) throw new BackupFailed(`${from} is not a file.`);
  const stream = createReadStream(from, { highWaterMark: CHUNK_BYTES });
  const totalBytes = found.isFile() ? found.size : undefined;
  return { file: resolve(from), name: from, stream, totalBytes };
}

async function read(
  from: string | Readable,
  step: string,
  watch: Watch,
  sink: EntrySink,
): Promise<{ backup: Backup; directoryFormat: string }> {
  const { file, name, stream, totalBytes } = await openArchive(from);
  let doneBytes = 0;
  async function* chunks(): AsyncGenerator<Buffer> {
    for await (const chunk of addAbortSignal(watch.signal, stream)) {
      doneBytes += (chunk as Buffer).length;
      watch.onProgress({ step, doneBytes, totalBytes });
      yield chunk as Buffer;
    }
  }
  const { startedAt, directoryFormat } = await readArchive(name, chunks(), sink).finally(() => {
    // An abort is no damage.
    watch.signal.throwIfAborted();
  });
  return { backup: { file, sizeBytes: doneBytes, startedAt }, directoryFormat };
}

/** Reads a whole backup, and writes nothing. @throws BackupFailed, and the errors of the file system */
export const check = (file: string | Readable, watch: Watch): Promise<Backup> =>
  read(file, 'Checking', watch, async ({ content }) => {
    if (content !== undefined) await finished(Readable.from(content.chunks).resume());
  }).then(({ backup }) => backup);

/**
 * Checks a backup, and unpacks it into a data directory that is missing or empty. After a failure
 * or an abort, the directory is as before.
 * @param dataDir absolute
 * @throws BackupFailed, and the errors of the file system
 */
export async function restore(
  file: string | Readable,
  dataDir: string,
  watch: Watch,
): Promise<Backup> {
  const directory = new NewDirectory(dataDir);
  try {
    await directory.occupy();
    const { backup, directoryFormat } = await read(file, 'Restoring', watch, (entry) =>
      directory.add(entry),
    );
    await directory.complete(directoryFormat);
    return backup;
  } catch (error) {
    await directory.undo();
    throw error;
  }
}
