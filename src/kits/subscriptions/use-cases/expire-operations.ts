import { Injectable } from '@nestjs/common';

import { TaskRunner } from '#lib/async/task-runner.js';
import { OperationStore } from '../persistence/operations.js';
import { SubscriptionDirectory } from '../subscription-directory.js';

/** The row keeps a repeated request from running again, so it must outlast any confirmation. */
const KEEP_DAYS = 7;
const EVERY_MS = 600_000;

/** Regularly deletes the operations that finished more than seven days ago. */
@Injectable()
export class ExpireOperations {
  constructor(
    private readonly operations: OperationStore,
    { kind }: SubscriptionDirectory,
    tasks: TaskRunner,
  ) {
    tasks.add({
      name: `Deleting old operations of ${kind} subscriptions`,
      everyMs: EVERY_MS,
      run: () => this.execute(),
    });
  }

  /** @throws DatabaseUnavailable */
  async execute(): Promise<void> {
    while ((await this.operations.deleteOld(KEEP_DAYS)) > 0) continue;
  }
}
