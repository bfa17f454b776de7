import { Injectable } from '@nestjs/common';

import type { PeriodicTask } from '#lib/async/periodic-task.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { PAUSED_BY_FAILOVER, PAUSED_BY_RESTORE } from '#model/subscriptions/subscription-state.js';
import { KindStore } from '../persistence/kind.store.js';
import { SubscriptionDirectory } from '../subscription-directory.js';

const RETRY_MS = 1_000;

/**
 * Lets a subscription store rows again whose deletion a failover or a restore has undone. This module may have
 * learnt of that deletion all the same, and would then drop the subscription's retries in silence.
 */
@Injectable()
export class ReadmitSubscriptions {
  private readonly paused = new Set<string>();
  private due = new Set<string>();
  private readonly task: PeriodicTask = this.tasks.add({
    name: `Readmitting ${this.directory.kind} subscriptions after a failover`,
    pauseMs: () => RETRY_MS,
    isNeeded: () => this.due.size > 0,
    run: () => this.execute(),
  });

  constructor(
    private readonly directory: SubscriptionDirectory,
    private readonly store: KindStore,
    private readonly tasks: TaskRunner,
  ) {
    directory.onChange((uid, state) => {
      // The event about the deletion may arrive late, so the end of the pause counts too.
      const wasPaused = this.paused.delete(uid);
      if ([PAUSED_BY_FAILOVER, PAUSED_BY_RESTORE].includes(state?.reason ?? ''))
        this.paused.add(uid);
      else if (!wasPaused) return;
      this.due.add(uid);
      this.task.wake();
    });
  }

  private async execute(): Promise<void> {
    const { due } = this;
    this.due = new Set();
    try {
      await this.store.readmit([...due].filter((uid) => this.directory.find(uid)));
    } catch (error) {
      for (const uid of due) this.due.add(uid);
      throw error;
    }
  }
}
