import { Inject, Injectable } from '@nestjs/common';

import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { DELIVERY_OPTIONS, type DeliveryModuleOptions } from '../delivery-module.options.js';
import { NewDeadLetters } from '../persistence/new-dead-letters.js';

const LOOK_EVERY_MS = 3_000;

/** Publishes a domain event about new dead letters, at most once a minute per subscription. */
@Injectable()
export class AnnounceDeadLetters {
  constructor(
    @Inject(DELIVERY_OPTIONS) private readonly options: DeliveryModuleOptions,
    private readonly unitOfWork: UnitOfWork,
    private readonly letters: NewDeadLetters,
    tasks: TaskRunner,
  ) {
    tasks.add({
      name: `Announcing the dead letters of ${options.module}`,
      run: () => this.execute(),
      pollEveryMs: LOOK_EVERY_MS,
    });
  }

  /**
   * Publishes the announcements that are due.
   * @throws DatabaseUnavailable
   */
  async execute(): Promise<void> {
    if (!(await this.letters.areDue())) return;
    await this.unitOfWork.runWithoutWaiting(async (tx) => {
      for (const added of await this.letters.take(tx.manager))
        tx.publishEvent(this.options.deadLettersAdded, added.subscriptionUid, added);
    });
  }
}
