import { open, readdir, stat, type FileHandle } from 'node:fs/promises';
import { basename, join } from 'node:path';

import { errorCode } from '#common/errors/error-code.js';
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
  readonly totalBytes: number;
}

/** A file or a directory to copy. Paths are relative to the data directory. */
export interface Source {
  readonly path: string;
  /** Where to read it; default: `path`. */
  readonly from?: string;
  /** Only this many bytes are copied. Undefined for a directory. */
  readonly sizeBytes?: number;
  readonly modifiedMs?: number;
}

/** What may happen to the files of a step without harm. */
export interface Tolerance {
  readonly mayVanish?: boolean;
  /** Zeros then stand for the missing bytes. */
  readonly mayShrink?: boolean;
}

/** For `catch`: turns the error of a missing file into undefined. */
export function unlessMissing(error: unknown): undefined {
  if (errorCode(error) !== 'ENOENT') throw error;
}

const changed = (path: string): BackupFailed =>
  new BackupFailed(`${path} changed while it was copied: run the backup again.`);

/** Lists the files of a data directory, and adds them to an archive. */
export class Copier {
  constructor(
    readonly dataDir: string,
    readonly add: EntrySink,
    private readonly onProgress: (progress: Progress) => void,
  ) {}

  /** A file, or a directory with all below it. It follows symbolic links, and leaves sockets out. */
  async list(path: string, skip?: RegExp): Promise<readonly Source[]> {
    if (skip?.test(path) || basename(path) === LOST_AND_FOUND) return [];
    const found = await stat(join(this.dataDir, path)).catch(unlessMissing);
    if (found?.isFile()) return [{ path, sizeBytes: found.size, modifiedMs: found.mtimeMs }];
    if (!found?.isDirectory()) return [];
    const names = (await readdir(join(this.dataDir, path)).catch(unlessMissing)) ?? [];
    const below: (readonly Source[])[] = [];
    for (const name of names.toSorted()) below.push(await this.list(join(path, name), skip));
    return [{ path }, ...below.flat()];
  }

  /** @throws BackupFailed if a file changes in a way that the step does not tolerate */
  async copy(step: string, sources: readonly Source[], tolerance: Tolerance = {}): Promise<void> {
    const totalBytes = sources.reduce((sum, { sizeBytes = 0 }) => sum + sizeBytes, 0);
    let doneBytes = 0;
    const count = (bytes: number): void => {
      doneBytes += bytes;
      this.onProgress({ step, doneBytes, totalBytes });
    };
    for (const { path, from = path, sizeBytes } of sources) {
      const handle = await open(join(this.dataDir, from)).catch(unlessMissing);
      if (handle === undefined && tolerance.mayVanish) continue;
      if (handle === undefined) throw changed(path);
      try {
        const { mode, mtime } = await handle.stat();
        const chunks = chunksOf(handle, { path, sizeBytes }, tolerance, count);
        const content = sizeBytes === undefined ? undefined : { sizeBytes, chunks };
        await this.add({ path, mode: mode & 0o777, modifiedAt: mtime, content });
      } finally {
        await handle.close();
      }
    }
  }
}

async function* chunksOf(
  handle: FileHandle,
  { path, sizeBytes = 0 }: Source,
  { mayShrink }: Tolerance,
  count: (bytes: number) => void,
): AsyncGenerator<Buffer> {
  for (let position = 0; position < sizeBytes;) {
    const buffer = Buffer.alloc(Math.min(CHUNK_BYTES, sizeBytes - position));
    const { bytesRead } = await handle.read(buffer, 0, buffer.length, position);
    if (bytesRead === 0 && !mayShrink) throw changed(path);
    const chunk = bytesRead === 0 ? buffer : buffer.subarray(0, bytesRead);
    position += chunk.length;
    count(chunk.length);
    yield chunk;
  }
}
