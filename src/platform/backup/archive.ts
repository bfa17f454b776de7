/**
 * The format of a backup: a tar file in gzip. It has `millrace-backup.json`, then the data directory
 * below `data/`, and last `SHA256SUMS`, as `sha256sum` writes it.
 */
import { createHash, type Hash } from 'node:crypto';
import { addAbortSignal, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import tar from 'tar-stream';

import { errorCode } from '#lib/errors/error-code.js';
import { messageOf } from '#lib/errors/message-of.js';
import { READABLE_FORMATS } from '../data-format.js';
import { ArchiveDamaged, BackupFailed } from './backup.errors.js';

const DESCRIPTION = 'millrace-backup.json';
const DATA = 'data/';
const CHECKSUMS = 'SHA256SUMS';
const FORMAT = 1;
const MAX_DESCRIPTION_BYTES = 4_096;
/** The fastest level, because a backup shares the cores with Millrace. */
const GZIP = { level: 1, chunkSize: 256 * 1024 };

/** A file or a directory of the data directory. */
export interface Entry {
  /** Relative to the data directory. */
  readonly path: string;
  readonly mode: number;
  readonly modifiedAt: Date;
  /** Undefined for a directory. */
  readonly content?: { readonly sizeBytes: number; readonly chunks: AsyncIterable<Buffer> };
}

/** Takes an entry, and reads all of its content. Await each call before the next one. */
export type EntrySink = (entry: Entry) => Promise<void>;

/** A file that exists only in memory. */
export const entryOf = (path: string, bytes: Buffer): Entry => ({
  path,
  mode: 0o600,
  modifiedAt: new Date(),
  content: { sizeBytes: bytes.length, chunks: Readable.from([bytes]) },
});

async function* hashed(chunks: AsyncIterable<Buffer>, hash: Hash): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) {
    hash.update(chunk);
    yield chunk;
  }
}

const checksumLine = (name: string, hash: Hash): string => `${hash.digest('hex')}  ${name}\n`;

/** @returns the entry's line for the checksums */
async function pack(archive: tar.Pack, { path, mode, modifiedAt, content }: Entry) {
  const header = { name: path, mode, mtime: modifiedAt };
  if (content === undefined) {
    await new Promise<void>((resolve, reject) => {
      const done = (error?: Error | null): void => (error ? reject(error) : resolve());
      archive.entry({ ...header, type: 'directory' }, done).on('error', done);
    });
    return '';
  }
  const hash = createHash('sha256');
  const file = archive.entry({ ...header, type: 'file', size: content.sizeBytes });
  await pipeline(Readable.from(hashed(content.chunks, hash)), file);
  return checksumLine(path, hash);
}

/** The metadata of an archive. */
export interface Description {
  readonly startedAt: Date;
  /** That of the data, so that an older Millrace can use a backup from before its upgrade. */
  readonly directoryFormat: string;
}

/** The content and the destination of an archive. */
export interface ArchivePlan extends Description {
  readonly fill: (add: EntrySink) => Promise<void>;
  readonly store: (chunks: AsyncIterable<Buffer>) => Promise<void>;
  readonly signal: AbortSignal;
}

async function packAll(
  archive: tar.Pack,
  { startedAt, directoryFormat, fill }: ArchivePlan,
): Promise<void> {
  const description = { format: FORMAT, directoryFormat, startedAt };
  let checksums = await pack(
    archive,
    entryOf(DESCRIPTION, Buffer.from(JSON.stringify(description))),
  );
  await fill(async (entry) => {
    checksums += await pack(archive, { ...entry, path: DATA + entry.path });
  });
  await pack(archive, entryOf(CHECKSUMS, Buffer.from(checksums)));
  archive.finalize();
}

/** Joins the headers and contents of small files, because gzip takes each chunk to the thread pool. */
async function* joined(chunks: AsyncIterable<unknown>): AsyncGenerator<Buffer> {
  const held: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of chunks as AsyncIterable<Buffer>) {
    held.push(chunk);
    bytes += chunk.length;
    if (bytes < GZIP.chunkSize) continue;
    yield Buffer.concat(held.splice(0));
    bytes = 0;
  }
  yield Buffer.concat(held);
}

/** Writes an archive. @throws the first error of `fill` or `store`, once both have ended */
export async function writeArchive(plan: ArchivePlan): Promise<void> {
  // Each error travels down these streams, and `store` gets it while it reads.
  const archive = tar.pack().on('error', () => undefined);
  const packing = packAll(archive, plan).catch((error: unknown) => archive.destroy(error as Error));
  const gzip = addAbortSignal(plan.signal, createGzip(GZIP));
  pipeline(Readable.from(joined(archive)), gzip).catch(() => undefined);
  try {
    await plan.store(gzip);
  } finally {
    gzip.destroy();
    archive.destroy();
    await packing;
  }
}

type TarEntry = tar.ExtractEvents['entry'][1];

/** Reads one archive, and checks it on the way. */
class ArchiveReader {
  private readonly checksums = createHash('sha256');
  private description: Description | undefined;
  private isComplete = false;

  constructor(
    private readonly file: string,
    private readonly sink: EntrySink,
  ) {}

  async take(entry: TarEntry): Promise<void> {
    const { name } = entry.header;
    if (this.description === undefined) this.description = await this.describe(entry);
    else if (this.isComplete) throw this.damaged(`${JSON.stringify(name)} follows its checksums`);
    else if (name === CHECKSUMS) await this.compare(entry);
    else await this.passOn(entry);
  }

  finish(): Description {
    if (!this.isComplete || this.description === undefined) throw this.damaged('it ends too early');
    return this.description;
  }

  private async describe(entry: TarEntry): Promise<Description> {
    const { name, size = 0 } = entry.header;
    if (name !== DESCRIPTION || size > MAX_DESCRIPTION_BYTES)
      throw this.damaged(`it does not begin with ${DESCRIPTION}`);
    const json = await text(entry);
    this.checksums.update(checksumLine(name, createHash('sha256').update(json)));
    const { format, directoryFormat, startedAt } = JSON.parse(json) as Record<string, unknown>;
    if (format !== FORMAT || !READABLE_FORMATS.includes(String(directoryFormat)))
      throw new BackupFailed(
        `${this.file} has a format that this Millrace cannot read: use the version that wrote it.`,
      );
    return { startedAt: new Date(String(startedAt)), directoryFormat: String(directoryFormat) };
  }

  private async passOn(entry: TarEntry): Promise<void> {
    const { name, type, size = 0, mode = 0, mtime = new Date() } = entry.header;
    const path = name.slice(DATA.length).replace(/\/$/, '');
    const staysInside = path.split('/').every((part) => !['', '.', '..'].includes(part));
    if (!name.startsWith(DATA) || !staysInside || (type !== 'file' && type !== 'directory'))
      throw this.damaged(`it has the foreign entry ${JSON.stringify(name)}`);
    const facts = { path, mode: mode & 0o777, modifiedAt: mtime };
    if (type === 'directory') return this.sink(facts);
    const hash = createHash('sha256');
    const chunks = hashed(entry as AsyncIterable<Buffer>, hash);
    await this.sink({ ...facts, content: { sizeBytes: size, chunks } });
    this.checksums.update(checksumLine(name, hash));
  }

  private async compare(entry: TarEntry): Promise<void> {
    const stored = createHash('sha256');
    for await (const chunk of entry) stored.update(chunk as Buffer);
    if (stored.digest('hex') !== this.checksums.digest('hex'))
      throw this.damaged('its files do not match their checksums');
    this.isComplete = true;
  }

  private damaged(reason: string): ArchiveDamaged {
    return new ArchiveDamaged(this.file, reason);
  }
}

/**
 * Passes the entries of an archive to `sink`. They can be trusted only once this has resolved.
 * @param file for messages
 * @throws ArchiveDamaged, BackupFailed for another format, and the errors of the file system
 */
export async function readArchive(
  file: string,
  chunks: AsyncIterable<Buffer>,
  sink: EntrySink,
): Promise<Description> {
  const archive = tar.extract();
  const reader = new ArchiveReader(file, sink);
  const takeAll = async (): Promise<void> => {
    for await (const entry of archive) await reader.take(entry);
  };
  const unpacking = pipeline(Readable.from(chunks), createGunzip(GZIP), archive);
  const errors = (await Promise.allSettled([takeAll(), unpacking])).flatMap((outcome) =>
    outcome.status === 'rejected' ? [outcome.reason as NodeJS.ErrnoException] : [],
  );
  if (errors.length === 0) return reader.finish();
  // The error of one side also ends the other one, with an error that says less.
  const clear = errors.find((error) => error instanceof BackupFailed || error.syscall);
  const cause = errors.find((error) => errorCode(error)?.startsWith('Z_')) ?? errors[0];
  throw clear ?? new ArchiveDamaged(file, messageOf(cause).split('. ')[0]!, { cause });
}
