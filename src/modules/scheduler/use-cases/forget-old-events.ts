import {
  Injectable,
  Logger,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
} from '@nestjs/common';

import { PeriodicTask } from '#common/async/periodic-task.js';
import { messageOf } from '#common/errors/message-of.js';
import { ScheduleStore } from '../persistence/schedule.store.js';
import { ScheduledEventStore } from '../persistence/scheduled-event.store.js';

const EVERY_MS = 60_000;

/** Deletes published events and idempotency keys after a day, and the older failed runs. */
@Injectable()
export class ForgetOldEvents implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly logger = new Logger('Scheduler');
  private readonly task = new PeriodicTask({
    pauseMs: () => EVERY_MS,
    run: (stopped) => this.execute(stopped),
    onError: (error, failures) => {
      if (failures === 1) this.logger.warn(`Old rows stay for now: ${messageOf(error)}`);
    },
  });

  constructor(
    private readonly store: ScheduledEventStore,
    private readonly schedules: ScheduleStore,
  ) {}

  onApplicationBootstrap(): void {
    this.task.start();
  }

  onModuleDestroy(): Promise<void> {
    return this.task.abandon();
  }

  /** @throws DatabaseUnavailable */
  async execute(stopped?: AbortSignal): Promise<void> {
    while (await this.store.sweep()) if (stopped?.aborted) return;
    while (await this.forgetFailedRuns()) if (stopped?.aborted) return;
  }

  /** @returns whether more may be left */
  private async forgetFailedRuns(): Promise<boolean> {
    const count = await this.schedules.forgetFailedRuns();
    if (count > 0)
      this.logger.warn(`Removed ${count} failed runs that were old, or whose schedule is deleted.`);
    return count > 0;
  }
}
