import { Injectable, Logger } from '@nestjs/common';

import { TaskRunner } from '#lib/async/task-runner.js';
import { ScheduleStore } from '../persistence/schedule.store.js';
import { ScheduledEventStore } from '../persistence/scheduled-event.store.js';
import { ClearDeletedTopics } from './clear-deleted-topics.js';

const EVERY_MS = 60_000;

/**
 * Deletes published events and idempotency keys after a day, the older failed runs, and the rows of
 * deleted topics.
 */
@Injectable()
export class ForgetOldEvents {
  private readonly logger = new Logger('Scheduler');

  constructor(
    private readonly store: ScheduledEventStore,
    private readonly schedules: ScheduleStore,
    private readonly deletedTopics: ClearDeletedTopics,
    tasks: TaskRunner,
  ) {
    tasks.add({
      name: 'Deleting old scheduled events',
      pauseMs: () => EVERY_MS,
      run: (stopped) => this.execute(stopped),
    });
  }

  /** @throws the errors of `ClearDeletedTopics` */
  async execute(stopped?: AbortSignal): Promise<void> {
    while (await this.store.sweep()) if (stopped?.aborted) return;
    while (await this.forgetFailedRuns()) if (stopped?.aborted) return;
    await this.deletedTopics.execute(stopped);
  }

  /** @returns whether more may be left */
  private async forgetFailedRuns(): Promise<boolean> {
    const count = await this.schedules.forgetFailedRuns();
    if (count > 0)
      this.logger.warn(`Removed ${count} failed runs that were old, or whose schedule is deleted.`);
    return count > 0;
  }
}
