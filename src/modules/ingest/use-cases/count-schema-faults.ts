import { Inject, Injectable } from '@nestjs/common';

import type { AcceptedEvent, Admission } from '#kits/publishing/domain/accept-event.js';
import type { SchemaRules } from '#kits/publishing/domain/check-schema.js';
import { isNew, type PublishOutcome } from '#kits/publishing/domain/stored-events.js';
import { PublishMetrics } from '#kits/publishing/writing/publish-metrics.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { FaultTally, groupOf } from '../domain/fault-tally.js';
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
      this.metrics.countFault(fault.reason);
      this.tally.add(groupOf(topic.uid, event, fault, position, this.clock.now()));
      this.task.start();
    });
  }

  /**
   * The same rules, which also report each event that a schema rejects.
   * @param defer gets the function that counts it. The event may yet succeed as a repeat.
   */
  watching(
    { uid }: TopicState,
    admission: Admission,
    defer: (count: () => void) => void,
  ): Admission {
    const onRejected: SchemaRules['onRejected'] = (event, { detail }) =>
      defer(() => {
        const fault = { reason: 'rejected', detail: `${detail} Its id is "${event.id}".` } as const;
        this.tally.add(groupOf(uid, event, fault, { partition: -1, offset: -1 }, this.clock.now()));
        this.task.start();
      });
    const { schemas } = admission;
    return schemas ? { ...admission, schemas: { ...schemas, onRejected } } : admission;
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
