import { Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable, InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { LogPositions } from '#kits/subscriptions/positions/log-positions.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import type { PortalBoundary, TopicState } from '#model/topics/topic-state.js';
import { schemaStarts } from '../domain/schema-settings.js';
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
    tasks: TaskRunner,
  ) {
    tasks.add({ name: 'Starting schema checks', everyMs: EVERY_MS, run: () => this.startOlder() });
  }

  /** Where a topic ends now. If Kafka lacks it, all its future records come later. */
  async end(name: string): Promise<PortalBoundary> {
    try {
      return await this.positions.fixStart(name, 'latest');
    } catch (error) {
      if (error instanceof TopicNotFound)
        return { kafkaTopicId: '', offsets: {}, leaderEpochs: {} };
      throw error;
    }
  }

  /** A topic's `schemasSince` after a change of its settings. */
  async of(topic: Topic): Promise<Topic['schemasSince']> {
    return topic.checkSchemas ? schemaStarts(topic, await this.end(topic.name)) : null;
  }

  /** Lets readers judge only the records from now on. The transaction must have locked the topic. */
  async restart(tx: UnitOfWorkTransaction, topic: Topic): Promise<void> {
    if (!topic.checkSchemas) return;
    const schemasSince = await this.of({ ...topic, schemasSince: null });
    const stored = { ...topic, schemasSince, version: topic.version + 1 };
    await this.store.update(tx.manager, stored);
    tx.publishState(topicsState, topic.uid, stored.version, topicStateOf(stored));
  }

  /** A topic of an earlier release has the settings without a start. */
  private async startOlder(): Promise<void> {
    const older = [...this.topics.values()].filter(
      (each) => each.checkSchemas && !each.schemasSince,
    );
    for (const { uid } of older) {
      await this.unitOfWork.run(async (tx) => {
        const topic = await this.store.lock(tx.manager, uid);
        if (topic?.status === 'active' && !topic.schemasSince) await this.restart(tx, topic);
      });
    }
  }
}
