import { Inject, Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable, InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { LogPositions } from '#kits/subscriptions/positions/log-positions.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { expecting } from '#lib/errors/error-code.js';
import { messageOf } from '#lib/errors/message-of.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import type { RuleStart, TopicState } from '#model/topics/topic-state.js';
import type { SchemaSubject } from '../domain/event-schema.js';
import { schemaStarts, startsWithout } from '../domain/schema-settings.js';
import { topicStateOf, type Topic } from '../domain/topic.js';
import { TopicStore } from '../persistence/topic.store.js';

const EVERY_MS = 2_000;

/** Fixes the offsets from which readers judge a topic's records by its schemas. */
@Injectable()
export class SchemaStarts {
  constructor(
    private readonly store: TopicStore,
    private readonly positions: LogPositions,
    @InjectUnitOfWork('catalog') private readonly unitOfWork: UnitOfWork,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    @Inject(CLOCK) private readonly clock: Clock,
    tasks: TaskRunner,
  ) {
    tasks.add({ name: 'Starting schema checks', everyMs: EVERY_MS, run: () => this.startOlder() });
  }

  /** Where a topic ends now. If Kafka lacks it, all its future records come later. */
  async end(name: string): Promise<RuleStart> {
    const end = await this.positions.fixStart(name, 'latest').catch(expecting(TopicNotFound));
    const time = this.clock.now().getTime();
    return { ...(end ?? { kafkaTopicId: '', offsets: {}, leaderEpochs: {} }), time };
  }

  /** A topic's `schemasSince` after a change of its settings. */
  async of(topic: Topic): Promise<Topic['schemasSince']> {
    return topic.checkSchemas ? schemaStarts(topic, await this.end(topic.name)) : null;
  }

  /** Lets readers pass the records of a schema that is deleted. The transaction must have locked the topic. */
  async forget(tx: UnitOfWorkTransaction, topic: Topic, subject: SchemaSubject): Promise<void> {
    if (topic.checkSchemas)
      await this.save(tx, topic, startsWithout(topic, subject, await this.end(topic.name)));
  }

  /** A topic of an earlier release has the settings without a start. @throws AggregateError */
  async startOlder(): Promise<void> {
    const older = [...this.topics.values()].filter(
      (each) => each.checkSchemas && !each.schemasSince,
    );
    const failures: string[] = [];
    for (const { uid, name } of older) {
      await this.unitOfWork
        .run(async (tx) => {
          const topic = await this.store.lock(tx.manager, uid);
          if (topic?.status === 'active' && topic.checkSchemas && !topic.schemasSince)
            await this.save(tx, topic, await this.of(topic));
        })
        .catch((error: unknown) => failures.push(`${name}: ${messageOf(error)}`));
    }
    if (failures.length > 0) throw new AggregateError(failures, failures.join(' '));
  }

  private async save(tx: UnitOfWorkTransaction, topic: Topic, schemasSince: Topic['schemasSince']) {
    const hiddenChanges = (topic.hiddenChanges ?? 0) + 1;
    const stored = { ...topic, schemasSince, hiddenChanges, version: topic.version + 1 };
    await this.store.update(tx.manager, stored);
    tx.publishState(topicsState, topic.uid, stored.version, topicStateOf(stored));
  }
}
