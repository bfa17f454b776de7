import { Inject, Injectable, Logger, type OnApplicationBootstrap } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { TaskRunner } from '#lib/async/task-runner.js';
import { storageConfig } from '#lib/config/storage.config.js';
import { messageOf } from '#lib/errors/message-of.js';
import { diskSpaceOf, diskStateOf, inMegabytes } from '#lib/health/disk-space.js';
import { HealthRegistry } from '#lib/health/health-registry.js';
import { StandingWarning } from '#lib/health/standing-warning.js';
import { MetricsRegistry, showGauge } from '#lib/metrics/metrics-registry.js';

const MEASURE_MS = 2_000;
const ADVICE = "Free disk space, shorten a topic's retention, or delete a topic.";

/**
 * Warns in the log, in `/readyz` and by metrics before the disk of the embedded servers is full. The
 * process stays ready: it must still deliver, and take the requests that free space.
 */
@Injectable()
export class DiskWatch implements OnApplicationBootstrap {
  private readonly warning = new StandingWarning(
    new Logger('Disk'),
    'The disk has enough free space again.',
  );
  private freeBytes = Number.NaN;

  constructor(
    @Inject(storageConfig.KEY) private readonly storage: ConfigType<typeof storageConfig>,
    private readonly health: HealthRegistry,
    private readonly metrics: MetricsRegistry,
    private readonly tasks: TaskRunner,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    const { reserveBytes } = this.storage;
    if (reserveBytes === undefined) return;
    await this.measure();
    this.tasks.add({
      name: 'Measuring the free disk space',
      everyMs: MEASURE_MS,
      run: () => this.measure(),
    });
    this.health.register('disk', async () => this.warning.health);
    showGauge(
      this.metrics,
      'millrace_disk_free_bytes',
      "Free space on the data directory's disk.",
      () => this.freeBytes,
    );
    showGauge(
      this.metrics,
      'millrace_disk_reserve_bytes',
      'Free space at which the embedded broker refuses events.',
      () => reserveBytes,
    );
  }

  private async measure(): Promise<void> {
    const { dataDir, reserveBytes = 0 } = this.storage;
    try {
      const space = await diskSpaceOf(dataDir);
      this.freeBytes = space.freeBytes;
      const state = diskStateOf(space, reserveBytes);
      const left = `${inMegabytes(space.freeBytes)} are free. The embedded broker takes no events at ${inMegabytes(reserveBytes)}.`;
      this.warning.report(
        state,
        `The disk is ${state === 'full' ? 'full' : 'nearly full'}: ${left} ${ADVICE}`,
      );
    } catch (error) {
      this.freeBytes = Number.NaN;
      this.warning.report('unknown', 'The free disk space is unknown.', ` ${messageOf(error)}`);
    }
  }
}
