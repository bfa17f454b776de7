import { createHash, randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { link, lstat, mkdir, open, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { directoryPathOf, type DirectoryPath } from '#kits/file-settings/domain/files-url.js';
import { PathOutsideRoot } from '#kits/file-settings/domain/files.errors.js';
import { errorCode, expecting } from '#lib/errors/error-code.js';
import { makeDurableDirectory, syncDirectory } from '#lib/files/durable-directory.js';
import type { Destination, LocalFile } from '../../domain/ports.js';
import { DirectoryUnwritable, MarkerMissing } from './destination.errors.js';
import { OWN_FOLDER } from './probed-destination.js';

/** Steps in a file system that survive a power cut, and follow no symbolic link below the root. */

/** Whether a path exists. @throws PathOutsideRoot if one of `names` is a symbolic link */
async function existsBelow(base: string, names: readonly string[]): Promise<boolean> {
  let path = base;
  for (const name of names) {
    path = join(path, name);
    const found = await lstat(path).catch(expecting('ENOENT'));
    if (found === undefined) return false;
    if (found.isSymbolicLink()) throw new PathOutsideRoot();
  }
  return true;
}

/** Creates nested folders. @returns the path of the last one @throws PathOutsideRoot */
async function makeFolders(base: string, folders: readonly string[]): Promise<string> {
  let path = base;
  for (const folder of folders) {
    await mkdir(join(path, folder)).catch(expecting('EEXIST'));
    await existsBelow(path, [folder]);
    // Also for an existing folder: its creator may have died before this line.
    await syncDirectory(path);
    path = join(path, folder);
  }
  return path;
}

/** Creates a file, and makes its content durable. @param source null: an empty file */
async function createFile(
  path: string,
  source: LocalFile | null,
  signal?: AbortSignal,
): Promise<void> {
  await using handle = await open(path, 'wx');
  if (source !== null) {
    for await (const chunk of createReadStream(source.path, { signal }))
      await handle.appendFile(chunk as Buffer);
    if ((await handle.stat()).size !== source.bytes)
      throw new DirectoryUnwritable('the file in the spool has changed');
  }
  await handle.sync();
}

const TEMPORARY = '.tmp';
/** A temporary file that has not changed for this long has no writer. */
const ABANDONED_MS = 3_600_000;

/** The names of marker files, by owner and URL. All processes share them. */
export interface Markers {
  find(uid: string, url: string): Promise<string | undefined>;
  /** Stores a name unless there is one. @returns the stored name */
  record(uid: string, url: string, name: string): Promise<string>;
}

/** A directory below MILLRACE_FILES_DIR. Its marker file proves that all processes share it. */
export class DirectoryFolder implements Destination {
  private marker: string | undefined;

  constructor(
    private readonly markers: Markers,
    private readonly filesDir: string | undefined,
    private readonly owner: { readonly uid: string; readonly id: string },
    private readonly url: string,
  ) {}

  urlOf(name: string): string {
    const { root, folders } = this.path;
    return pathToFileURL(join(root, ...folders, name)).href;
  }

  async probe(): ReturnType<Destination['probe']> {
    await this.write(`${OWN_FOLDER}/probe`, null);
    return { conditionalWrites: true };
  }

  async write(name: string, file: LocalFile | null, signal?: AbortSignal): Promise<number> {
    this.marker ??= (await this.markers.find(this.owner.uid, this.url)) ?? (await this.mark());
    const { root, folders } = this.path;
    const marker = [...folders, OWN_FOLDER, this.marker];
    if (!(await onDisk(existsBelow(root, marker)))) throw new MarkerMissing(marker.join('/'));
    return onDisk(store(join(root, ...folders), name, file, signal));
  }

  /** Checked at each use, because this process may have another root than the URL's author. */
  private get path(): DirectoryPath {
    const { root, folders } = directoryPathOf(this.url, this.filesDir);
    return { root, folders: [...folders, this.owner.id] };
  }

  /**
   * The file precedes its record, so a crash cannot leave a record without a file. Its name is
   * unique, so of two processes with different disks only one finds the recorded marker.
   */
  private async mark(): Promise<string> {
    const name = `marker-${randomUUID()}`;
    const path = await onDisk(createMarker(this.path, name));
    const recorded = await this.markers.record(this.owner.uid, this.url, name);
    if (recorded !== name) await onDisk(rm(path));
    return recorded;
  }
}

const onDisk = <T>(work: Promise<T>): Promise<T> =>
  work.catch((cause: NodeJS.ErrnoException) => {
    if (cause.syscall === undefined) throw cause;
    throw new DirectoryUnwritable(`${errorCode(cause)} in ${cause.syscall}`, { cause });
  });

async function createMarker({ root, folders }: DirectoryPath, name: string): Promise<string> {
  await makeDurableDirectory(root);
  const own = await makeFolders(root, [...folders, OWN_FOLDER]);
  await createFile(join(own, name), null);
  await syncDirectory(own);
  return join(own, name);
}

/** Unlike a rename, a link never replaces a file. @returns the size of the file with the name */
async function store(
  base: string,
  name: string,
  file: LocalFile | null,
  signal?: AbortSignal,
): Promise<number> {
  const folder = await makeFolders(base, name.split('/').slice(0, -1));
  const [own, target] = [join(base, OWN_FOLDER), join(base, name)];
  const prefix = `.${createHash('sha256').update(name).digest('hex').slice(0, 32)}-`;
  const temporary = join(own, prefix + randomUUID() + TEMPORARY);
  try {
    await createFile(temporary, file, signal);
    // ENOENT: a faster writer of this name has removed our temporary file.
    await link(temporary, target).catch(expecting('EEXIST', 'ENOENT'));
  } finally {
    await rm(temporary, { force: true });
  }
  const stored = await lstat(target);
  if (!stored.isFile()) throw new DirectoryUnwritable(`${name} exists, but is not a file`);
  await syncDirectory(folder);
  await removeLeftovers(own, prefix);
  return stored.size;
}

/** Removes the temporary files of a name that is written, and all abandoned ones. */
async function removeLeftovers(own: string, prefix: string): Promise<void> {
  for (const name of (await readdir(own)).filter((each) => each.endsWith(TEMPORARY))) {
    const found = await lstat(join(own, name)).catch(expecting('ENOENT'));
    if (found && (name.startsWith(prefix) || found.mtimeMs < Date.now() - ABANDONED_MS))
      await rm(join(own, name), { force: true });
  }
}
