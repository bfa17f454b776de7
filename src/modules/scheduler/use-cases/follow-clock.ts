import { Injectable, Logger } from '@nestjs/common';

import { TaskRunner } from '#lib/async/task-runner.js';
import { rewound } from '../domain/schedule.js';
import { DueEventStore } from '../persistence/due-event.store.js';
import { ScheduleStore } from '../persistence/schedule.store.js';
import { RunSchedules } from './run-schedules.js';

const EVERY_MS = 5_000;

/** Lets due lists and schedules continue after the clock of Postgres has been set back. */
@Injectable()
export class FollowClock {
  private readonly logger = new Logger('Scheduler');

  constructor(
    private readonly events: DueEventStore,
    private readonly schedules: ScheduleStore,
    private readonly runner: RunSchedules,
    tasks: TaskRunner,
  ) {
    tasks.add({
      name: 'Checking the clock of Postgres',
      pollEveryMs: EVERY_MS,
      run: () => this.execute(),
    });
  }

  /** @throws DatabaseUnavailable */
  async execute(): Promise<void> {
    const [lists, schedules] = await Promise.all([
      this.events.releaseAhead(),
      this.schedules.replanAhead(rewound),
    ]);
    if (lists + schedules === 0) return;
    this.runner.wake();
    this.logger.warn(
      'The clock of Postgres was set back. Scheduling continues from the present time. Events that were scheduled while it was ahead keep their publishAt.',
    );
  }
}
