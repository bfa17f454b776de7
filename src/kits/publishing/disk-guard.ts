import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { LogDiskFull } from '#kafka/client/log.errors.js';
import { CachedReading } from '#lib/async/cached-reading.js';
import { storageConfig } from '#lib/config/storage.config.js';
import { diskSpaceOf, diskStateOf } from '#lib/health/disk-space.js';

/** Senders can write only a few megabytes in this time. */
const MAX_AGE_MS = 100;

/**
 * Keeps events out of the disk's reserve. The embedded broker does that for event topics, but
 * Postgres and the topics between modules may use the reserve.
 */
@Injectable()
export class DiskGuard {
  private readonly space = new CachedReading(() => diskSpaceOf(this.storage.dataDir));

  constructor(
    @Inject(storageConfig.KEY) private readonly storage: ConfigType<typeof storageConfig>,
  ) {}

  /** Passes if the free space is unknown, which `DiskWatch` reports. @throws LogDiskFull */
  async requireSpace(): Promise<void> {
    const { reserveBytes = 0 } = this.storage;
    if (reserveBytes === 0) return;
    const space = await this.space.peek(MAX_AGE_MS);
    if (space !== undefined && diskStateOf(space, reserveBytes) === 'full') throw new LogDiskFull();
  }
}
