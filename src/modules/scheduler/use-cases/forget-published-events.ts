import {
  Injectable,
  Logger,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
} from '@nestjs/common';

import { PeriodicTask } from '#common/async/periodic-task.js';
import { messageOf } from '#common/errors/message-of.js';
import { ScheduledEventStore } from '../persistence/scheduled-event.store.js';

const EVERY_MS = 60_000;

/** Deletes what the scheduler remembers for a day: published events and idempotency keys. */
@Injectable()
export class ForgetPublishedEvents implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly logger = new Logger('Scheduler');
  private readonly task = new PeriodicTask({
    pauseMs: () => EVERY_MS,
    run: (stopped) => this.execute(stopped),
    onError: (error, failures) => {
      if (failures === 1) this.logger.warn(`Old rows stay for now: ${messageOf(error)}`);
    },
  });

  constructor(private readonly store: ScheduledEventStore) {}

  onApplicationBootstrap(): void {
    this.task.start();
  }

  onModuleDestroy(): Promise<void> {
    return this.task.abandon();
  }

  /** @throws DatabaseUnavailable */
  async execute(stopped?: AbortSignal): Promise<void> {
    while (await this.store.sweep()) if (stopped?.aborted) return;
  }
}
