import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { TaskRunner } from '#lib/async/task-runner.js';
import { attemptsConfig } from '#lib/config/attempts.config.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { PeriodStore } from '../persistence/period.store.js';

const EVERY_MS = 600_000;
/** The size is checked whenever reports of this share of its limit have arrived. */
const UNCHECKED_SHARE = 1 / 256;

/** Keeps the attempt log within its retention and its size. */
@Injectable()
export class ExpireAttempts {
  private readonly task = this.tasks.add({
    name: 'Deleting old attempts',
    pauseMs: () => EVERY_MS,
    run: () => this.expire(),
    runsAtStart: true,
  });
  private uncheckedBytes = 0;

  constructor(
    @Inject(attemptsConfig.KEY) private readonly settings: ConfigType<typeof attemptsConfig>,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly periods: PeriodStore,
    private readonly tasks: TaskRunner,
  ) {}

  /** Call it with the size of reports that were stored. */
  noteGrowth(bytes: number): void {
    this.uncheckedBytes += bytes;
    if (this.uncheckedBytes >= this.settings.maxBytes * UNCHECKED_SHARE) this.task.wake();
  }

  private async expire(): Promise<void> {
    this.uncheckedBytes = 0;
    await this.periods.apply(this.settings, this.clock.now());
  }
}
