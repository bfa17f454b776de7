import { Injectable } from '@nestjs/common';

import { LogRequestInvalid } from '#kafka/client/log.errors.js';
import { schemasState, topicDeleted, topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { schemaStarts } from '../domain/schema-settings.js';
import { isAsIntended } from '../domain/topic-change.js';
import { topicStateOf, withFacts, type Topic } from '../domain/topic.js';
import { SchemaStore } from '../persistence/schema.store.js';
import { TopicStore } from '../persistence/topic.store.js';
import { KafkaTopics } from './kafka-topics.js';

/**
 * Finishes the creation or deletion of a topic. Both change Postgres and Kafka, which share no
 * transaction. A first transaction therefore stores the intent. A second one locks the row, changes
 * Kafka and updates the row. After a failure, the next request for the topic or `ReconcileTopics`
 * repeats the second transaction.
 */
@Injectable()
export class TopicIntents {
  constructor(
    private readonly topics: TopicStore,
    private readonly schemas: SchemaStore,
    private readonly kafka: KafkaTopics,
    @InjectUnitOfWork('catalog') private readonly unitOfWork: UnitOfWork,
  ) {}

  /**
   * Finishes an intent.
   * @returns the active topic, or undefined if it was deleted
   */
  async finish(topic: Topic): Promise<Topic | undefined> {
    if (topic.status === 'active') return topic;
    try {
      return await this.finishLocked(topic.uid);
    } catch (error) {
      if (!(error instanceof LogRequestInvalid)) throw error;
      await this.giveUp(topic);
      if (topic.status === 'creating') throw error;
      const outcome = 'Millrace has removed it from its catalog, but its records stay in Kafka.';
      throw new LogRequestInvalid(`${error.message} ${outcome}`, {}, { cause: error });
    }
  }

  /** Marks a topic for deletion and hides it from callers. */
  async beginDeleting(tx: UnitOfWorkTransaction, topic: Topic): Promise<void> {
    const deleting: Topic = { ...topic, status: 'deleting', version: topic.version + 1 };
    await this.topics.update(tx.manager, deleting);
    await this.withdraw(tx, deleting);
  }

  /** Removes a topic's row and publishes the deletion. */
  async forget(tx: UnitOfWorkTransaction, topic: Topic, dataDeleted: boolean): Promise<void> {
    const { uid, name } = topic;
    await this.topics.remove(tx.manager, uid);
    tx.publishEvent(topicDeleted, uid, { uid, name, dataDeleted });
  }

  /** Removes a topic and its schemas from the tables of every process. */
  async withdraw(tx: UnitOfWorkTransaction, topic: Topic): Promise<void> {
    for (const subject of await this.schemas.ofTopic(tx.manager, topic.uid))
      tx.publishState(schemasState, subject.uid, subject.version + 1, null);
    await this.schemas.removeOfTopic(tx.manager, topic.uid);
    tx.publishState(topicsState, topic.uid, topic.version, null);
  }

  private finishLocked(uid: string): Promise<Topic | undefined> {
    return this.unitOfWork.run(async (tx) => {
      const topic = await this.topics.lock(tx.manager, uid);
      switch (topic?.status) {
        case 'creating':
          return this.finishCreating(tx, topic);
        case 'deleting':
          await this.kafka.remove(topic.name, topic.kafkaTopicId ?? '');
          await this.forget(tx, topic, true);
          return undefined;
        case undefined:
        case 'active':
          return topic;
      }
    });
  }

  private async finishCreating(tx: UnitOfWorkTransaction, topic: Topic): Promise<Topic> {
    const isNew = await this.kafka.make(topic);
    const facts = await this.kafka.factsOfExisting(topic.name);
    const managed = isNew || isAsIntended(topic, facts);
    if (managed) await this.kafka.fitSegments(topic.name, facts);
    const beginning = { kafkaTopicId: facts.kafkaTopicId, offsets: {}, leaderEpochs: {} };
    const portalBoundary = managed && topic.portal ? beginning : null;
    const schemasSince = managed && topic.checkSchemas ? schemaStarts(topic, beginning) : null;
    const active: Topic = {
      ...withFacts(topic, facts),
      status: 'active',
      managed,
      portalBoundary,
      schemasSince,
    };
    await this.topics.update(tx.manager, active);
    tx.publishState(topicsState, active.uid, active.version, topicStateOf(active));
    return active;
  }

  /** Removes an intent that Kafka rejects. A deletion has already removed the topic's schemas. */
  private giveUp({ uid, status }: Topic): Promise<void> {
    return this.unitOfWork.run(async (tx) => {
      const topic = await this.topics.lock(tx.manager, uid);
      if (topic?.status !== status) return;
      if (status === 'creating') await this.topics.remove(tx.manager, uid);
      else await this.forget(tx, topic, false);
    });
  }
}
