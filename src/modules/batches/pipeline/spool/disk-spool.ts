import { Logger, type OnApplicationShutdown, type OnModuleInit } from '@nestjs/common';
import { setFlagsFromString } from 'node:v8';
import pLimit from 'p-limit';

import { messageOf } from '#lib/errors/message-of.js';
import type { Quota } from '#lib/quota/quota.js';
import type { Draft, DraftOptions, Spool } from '../../domain/ports.js';
import { DiskDraft, type SpoolParts } from './disk-draft.js';
import { Encoder } from './encoder.js';
import { RowBuffer } from './row-buffer.js';
import { SpoolDirectory } from './spool-directory.js';
import { SpoolQuota } from './spool-quota.js';

let isTuned = false;

/**
 * Sets V8's flags for a process that collects files. Only memory depends on them: see
 * docs/design/files.md.
 */
function tuneHeaps(): void {
  if (isTuned) return;
  isTuned = true;
  // The sizes of `npm start` would win over the limits of the encoder's thread. V8 reads them when
  // it creates a heap, so the main thread keeps its own.
  setFlagsFromString('--max-semi-space-size=0');
  setFlagsFromString('--initial-old-space-size=16');
}

const logger = new Logger('Spool');
const onFailure = (error: unknown): void => logger.warn(`The spool failed: ${messageOf(error)}`);

/** The spool of one process, below the directory `root`: see docs/design/files.md. */
export class DiskSpool implements Spool, OnModuleInit, OnApplicationShutdown {
  private readonly parts: SpoolParts;

  constructor(root: string, bytes: Quota, encoder = new Encoder(onFailure)) {
    const directory = new SpoolDirectory(root);
    this.parts = {
      directory,
      quota: new SpoolQuota(bytes),
      encoder,
      writes: pLimit(1),
      buffer: new RowBuffer(),
      onFailure,
    };
  }

  /** The size of all drafts and finished files. */
  get usedBytes(): number {
    return this.parts.quota.usedBytes;
  }

  open(options: DraftOptions): Draft {
    tuneHeaps();
    return new DiskDraft(this.parts, options);
  }

  /** A directory that cannot be written stops only files, not the start. */
  async onModuleInit(): Promise<void> {
    await this.parts.directory.sweep().catch(onFailure);
  }

  async onApplicationShutdown(): Promise<void> {
    await this.parts.encoder.rest();
    await this.parts.directory.close().catch(onFailure);
  }
}
