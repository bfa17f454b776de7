import { Inject, Injectable } from '@nestjs/common';

import type { AcceptedEvent } from '#kits/publishing/domain/accept-event.js';
import { isNew, type PublishOutcome } from '#kits/publishing/domain/stored-events.js';
import { PublishMetrics } from '#kits/publishing/writing/publish-metrics.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { FaultTally } from '../domain/fault-tally.js';
import { SchemaFaultStore } from '../persistence/schema-fault.store.js';

const SAVE_EVERY_MS = 500;
const LAST_SAVE_WITHIN_MS = 2_000;

/** Counts schema faults in memory and saves them in the background, so publishing never waits. */
@Injectable()
export class CountSchemaFaults {
  private readonly tally = new FaultTally();
  private readonly task = this.tasks.add({
    name: 'Saving schema faults',
    everyMs: SAVE_EVERY_MS,
    isNeeded: () => !this.tally.isEmpty,
    run: () => this.save(),
    lastSaveMs: LAST_SAVE_WITHIN_MS,
  });

  constructor(
    private readonly store: SchemaFaultStore,
    private readonly metrics: PublishMetrics,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly tasks: TaskRunner,
  ) {}

  /** Saves everything that was counted before this call, unless the last save has failed. */
  async flush(): Promise<void> {
    await this.task.idle();
    if (!this.task.isFailing) await this.task.run();
  }

  /** Counts the faults of those events that Kafka has stored. */
  execute(
    topic: TopicState,
    accepted: readonly AcceptedEvent[],
    outcomes: readonly PublishOutcome[],
  ): void {
    accepted.forEach(({ event, fault }, index) => {
      const position = outcomes[index];
      if (fault === undefined || !isNew(position)) return;
      const now = this.clock.now();
      this.metrics.countFault(fault.reason);
      this.tally.add({
        topicUid: topic.uid,
        tenant: event.tenant ?? null,
        type: event.type,
        reason: fault.reason,
        count: 1,
        firstAt: now,
        lastAt: now,
        detail: fault.detail,
        partition: position.partition,
        offset: position.offset,
      });
      this.task.start();
    });
  }

  /** After a failure, the counts wait for the next save. */
  private async save(): Promise<void> {
    const groups = this.tally.take();
    if (groups.length === 0) return;
    try {
      await this.store.add(groups);
    } catch (error) {
      for (const group of groups) this.tally.add(group);
      throw error;
    }
  }
}
