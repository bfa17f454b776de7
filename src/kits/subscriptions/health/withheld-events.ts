import { Injectable } from '@nestjs/common';

import type { PeriodicTask } from '#lib/async/periodic-task.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { EventToMatch } from '../domain/subscription-matcher.js';
import { HealthStore, type UnreadGap } from '../persistence/health.store.js';

const SAVE_EVERY_MS = 1_000;

/**
 * Records a gap for the events that a tenant's subscription does not get, because their headers
 * look copied. One gap spans all that a partition has had in a second.
 */
@Injectable()
export class WithheldEvents {
  private readonly gaps = new Map<string, UnreadGap>();
  private readonly task: PeriodicTask;

  constructor(
    private readonly store: HealthStore,
    tasks: TaskRunner,
  ) {
    this.task = tasks.add({
      name: 'Recording withheld events',
      everyMs: SAVE_EVERY_MS,
      run: () => this.save(),
      isNeeded: () => this.gaps.size > 0,
      lastSaveMs: SAVE_EVERY_MS,
    });
  }

  note(
    { uid, topic }: SubscriptionState,
    topicId: string,
    { partition, offset }: EventToMatch,
  ): void {
    const name = `${uid}/${topicId}/${partition}`;
    const { from = offset, to = offset } = this.gaps.get(name)?.gap ?? {};
    const range = { from: Math.min(from, offset), to: Math.max(to, offset + 1) };
    const gap = { reason: 'withheld', topicId, ...range } as const;
    this.gaps.set(name, { subscriptionUid: uid, topic, partition, gap });
    this.task.start();
  }

  private async save(): Promise<void> {
    const saved = new Map(this.gaps);
    await this.store.recordUnread([...saved.values()]);
    for (const [name, gap] of saved) if (this.gaps.get(name) === gap) this.gaps.delete(name);
  }
}
