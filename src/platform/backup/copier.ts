import { closeSync, constants, fstatSync, openSync, readSync, statSync, type Stats } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';

import { expecting } from '#lib/errors/error-code.js';
import type { EntrySink } from './archive.js';
import { BackupFailed } from './backup.errors.js';

const CHUNK_BYTES = 256 * 1024;
/** A mounted disk has this directory, and only root may read it. */
export const LOST_AND_FOUND = 'lost+found';

/** How far a backup or a restore is. */
export interface Progress {
  /** For people: `Copying Postgres`. */
  readonly step: string;
  readonly doneBytes: number;
  /** Undefined for a pipe. */
  readonly totalBytes?: number;
}

/** A file or a directory to copy. Paths are relative to the data directory. */
export interface Source {
  readonly path: string;
  /** Where to read it; default: `path`. */
  readonly from?: string;
  /** Only this many bytes are copied. Undefined for a directory. */
  readonly sizeBytes?: number;
}

/** What may happen to the files of a step without harm. */
export interface Tolerance {
  readonly mayVanish?: boolean;
  /** Zeros then stand for the missing bytes. */
  readonly mayShrink?: boolean;
}

/** For `catch`: turns the error of a missing file into undefined. */
export const unlessMissing = expecting('ENOENT');

const changed = (path: string): BackupFailed =>
  new BackupFailed(`${path} changed while it was copied: run the backup again.`);

/**
 * The directory's owner can link to any file, and gets it at a restore. So root copies only what
 * that user may read.
 */
function requireReadable(path: string, file: Stats, dataDir: Stats): void {
  if (process.getuid?.() !== 0 || dataDir.uid === 0 || file.uid === dataDir.uid) return;
  if (file.mode & (file.gid === dataDir.gid ? constants.S_IRGRP : constants.S_IROTH)) return;
  throw new BackupFailed(
    `The owner of the data directory may not read ${path}: give it to that user, or move it away.`,
  );
}

function openUnlessMissing(path: string): (Disposable & { readonly fd: number }) | undefined {
  try {
    const fd = openSync(path, 'r');
    return { fd, [Symbol.dispose]: () => closeSync(fd) };
  } catch (error) {
    return unlessMissing(error);
  }
}

/**
 * Lists the files of a data directory, and adds them to an archive. It blocks its thread, because for
 * Postgres's many small files a trip to the thread pool costs more than the call itself.
 */
export class Copier {
  constructor(
    readonly dataDir: string,
    readonly add: EntrySink,
    private readonly onProgress: (progress: Progress) => void,
  ) {}

  /** A file, or a directory with all below it. It follows symbolic links, and leaves sockets out. */
  async list(path: string, skip?: RegExp): Promise<readonly Source[]> {
    if (skip?.test(path) || basename(path) === LOST_AND_FOUND) return [];
    const found = statSync(join(this.dataDir, path), { throwIfNoEntry: false });
    if (found?.isFile()) return [{ path, sizeBytes: found.size }];
    if (!found?.isDirectory()) return [];
    const names = (await readdir(join(this.dataDir, path)).catch(unlessMissing)) ?? [];
    const below: (readonly Source[])[] = [];
    for (const name of names.toSorted()) below.push(await this.list(join(path, name), skip));
    return [{ path }, ...below.flat()];
  }

  /** @throws BackupFailed if a file changes beyond the tolerance, or is another user's secret */
  async copy(step: string, sources: readonly Source[], tolerance: Tolerance = {}): Promise<void> {
    const totalBytes = sources.reduce((sum, { sizeBytes = 0 }) => sum + sizeBytes, 0);
    const directory = await stat(this.dataDir);
    let doneBytes = 0;
    const count = (bytes: number): void => {
      doneBytes += bytes;
      this.onProgress({ step, doneBytes, totalBytes });
    };
    for (const { path, from = path, sizeBytes } of sources) {
      using handle = openUnlessMissing(join(this.dataDir, from));
      if (handle === undefined && tolerance.mayVanish) continue;
      if (handle === undefined) throw changed(path);
      const file = fstatSync(handle.fd);
      requireReadable(path, file, directory);
      const chunks = chunksOf(handle.fd, { path, sizeBytes }, tolerance, count);
      const content = sizeBytes === undefined ? undefined : { sizeBytes, chunks };
      await this.add({ path, mode: file.mode & 0o777, modifiedAt: file.mtime, content });
    }
  }
}

async function* chunksOf(
  fd: number,
  { path, sizeBytes = 0 }: Source,
  { mayShrink }: Tolerance,
  count: (bytes: number) => void,
): AsyncGenerator<Buffer> {
  for (let position = 0; position < sizeBytes;) {
    const buffer = Buffer.alloc(Math.min(CHUNK_BYTES, sizeBytes - position));
    const bytesRead = readSync(fd, buffer, 0, buffer.length, position);
    if (bytesRead === 0 && !mayShrink) throw changed(path);
    const chunk = bytesRead === 0 ? buffer : buffer.subarray(0, bytesRead);
    position += chunk.length;
    count(chunk.length);
    yield chunk;
  }
}
