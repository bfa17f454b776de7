import { appendFile, rm } from 'node:fs/promises';
import pLimit from 'p-limit';

import type { Draft, DraftOptions, FileEvent, LocalFile } from '../../domain/ports.js';
import { SpoolFailed } from '../../domain/writer.errors.js';
import { isNear, NOTHING_ENCODED, sizeOf, worstCase } from '../formats/format.js';
import type { Encoder, EncoderResult } from './encoder.js';
import type { RowBuffer } from './row-buffer.js';
import type { SpoolDirectory } from './spool-directory.js';
import type { SpoolQuota, Share } from './spool-quota.js';

/** Rows of this size become a block. It bounds the encoder's memory. */
const BLOCK_BYTES = 4 * 1024 * 1024;

/** The parts of a spool that its drafts share. */
export interface SpoolParts {
  readonly directory: SpoolDirectory;
  readonly quota: SpoolQuota;
  readonly encoder: Encoder;
  /** Drafts take turns to write, so they share the memory for their rows. */
  readonly writes: ReturnType<typeof pLimit>;
  readonly buffer: RowBuffer;
  readonly onFailure: (error: unknown) => void;
}

/**
 * A draft in two files: its encoded blocks, and the rows that will be the next block. Rows stay
 * unencoded only while the file has space for their worst case.
 */
export class DiskDraft implements Draft {
  private readonly serially = pLimit(1);
  private readonly share: Share;
  private readonly maxBytes: number;
  private path = '';
  private encoded = NOTHING_ENCODED;
  private rowBytes = 0;
  private file: LocalFile | undefined;
  /** After a failure the content is unknown, so the draft must never become a file. */
  private failure: unknown;

  constructor(
    private readonly spool: SpoolParts,
    private readonly options: DraftOptions,
  ) {
    this.share = {
      holder: options.holder,
      bytes: 0,
      isClosed: false,
      onCrowded: options.limit?.onCrowded,
    };
    this.maxBytes = options.limit?.maxBytes ?? Infinity;
  }

  /** @throws SpoolFailed, or the reason of the signal */
  append(events: readonly FileEvent[]): Promise<number> {
    return this.call(async () => {
      let taken = 0;
      while (taken < events.length) {
        await this.spool.quota.wait(this.share, this.options.signal);
        if (this.share.isClosed) break;
        taken += await this.appendPiece(events.slice(taken));
      }
      return taken;
    });
  }

  /** @throws SpoolFailed, or the reason of the signal */
  finish(): Promise<LocalFile> {
    return this.call(async () => {
      this.share.isClosed = true;
      return (this.file ??= (await this.encode(this.rowBytes, true)).file!);
    });
  }

  discard(): Promise<void> {
    this.share.isClosed = true;
    this.failure ??= new Error('The draft was discarded.');
    return this.serially(async () => {
      for (const path of this.path === '' ? [] : [this.path, this.rowsPath])
        await rm(path, { force: true }).catch(this.spool.onFailure);
      this.spool.quota.resize(this.share, 0);
    });
  }

  private get rowsPath(): string {
    return `${this.path}.rows`;
  }

  private call<Result>(work: () => Promise<Result>): Promise<Result> {
    const { signal } = this.options;
    return this.serially(async () => {
      if (this.failure !== undefined) throw this.failure;
      try {
        signal.throwIfAborted();
        this.path ||= await this.spool.directory.newPath();
        return await work();
      } catch (error) {
        if (!signal.aborted) this.spool.onFailure(error);
        this.failure = signal.aborted ? signal.reason : new SpoolFailed(error);
        throw this.failure;
      }
    });
  }

  /** @returns how many events it has taken */
  private async appendPiece(events: readonly FileEvent[]): Promise<number> {
    // The first event is taken whatever its size, so it is a piece of its own.
    const isFirst = this.share.bytes === 0;
    const promisedBytes = this.rowBytes;
    const count = await this.spool.writes(() => this.write(isFirst ? events.slice(0, 1) : events));
    if (isFirst || count === 0) return count;
    const atMost = sizeOf(this.encoded) + worstCase(this.options.format, this.rowBytes);
    if (atMost <= this.maxBytes && this.rowBytes < BLOCK_BYTES) return count;
    const { taken } = await this.encode(promisedBytes, false);
    if (taken < count || isNear(this.encoded, this.maxBytes)) this.share.isClosed = true;
    return taken;
  }

  /** Writes the rows of the first events. @returns their number; 0: others took the space first */
  private async write(events: readonly FileEvent[]): Promise<number> {
    if (!this.spool.quota.admits(this.share)) return 0;
    const { rows, count } = this.spool.buffer.write(events, this.options);
    await appendFile(this.rowsPath, rows);
    this.rowBytes += rows.length;
    this.spool.quota.resize(this.share, sizeOf(this.encoded) + this.rowBytes);
    return count;
  }

  private async encode(promisedBytes: number, isLast: boolean): Promise<EncoderResult> {
    const { path, rowsPath, rowBytes, maxBytes, encoded: before } = this;
    const { format, compression, signal } = this.options;
    const result = await this.spool.encoder.run(
      { format, compression, path, rowsPath, rowBytes, before, promisedBytes, maxBytes, isLast },
      signal,
    );
    await rm(rowsPath, { force: true });
    this.rowBytes = 0;
    this.encoded = result.encoded;
    this.spool.quota.resize(this.share, result.file?.bytes ?? sizeOf(result.encoded));
    return result;
  }
}
