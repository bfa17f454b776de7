import { Injectable, Logger } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { messageOf } from '#lib/errors/message-of.js';
import { type Topic, differs, topicStateOf, withFacts } from '../domain/topic.js';
import { TopicStore } from '../persistence/topic.store.js';
import { KafkaTopics } from '../provisioning/kafka-topics.js';
import { TopicIntents } from '../provisioning/topic-intents.js';

/** Keeps the catalog in step with Kafka. */
@Injectable()
export class ReconcileTopics {
  private readonly logger = new Logger('Catalog');

  constructor(
    private readonly topics: TopicStore,
    private readonly intents: TopicIntents,
    private readonly kafka: KafkaTopics,
    @InjectUnitOfWork('catalog') private readonly unitOfWork: UnitOfWork,
  ) {}

  /**
   * Logs the error of a topic and continues with the next one.
   * @param shouldContinue called before each topic
   */
  async execute(shouldContinue: () => boolean = () => true): Promise<void> {
    for (const topic of await this.topics.unfinished()) {
      if (!shouldContinue()) return;
      await this.attempt(topic, () => this.intents.finish(topic));
    }
    for await (const topic of this.topics.all()) {
      if (!shouldContinue()) return;
      await this.attempt(topic, () => this.refresh(topic));
    }
  }

  private async attempt(topic: Topic, act: () => Promise<unknown>): Promise<void> {
    try {
      await act();
    } catch (error) {
      this.logger.warn(`Cannot compare topic ${topic.name} with Kafka: ${messageOf(error)}`);
    }
  }

  /**
   * Updates a topic's row from Kafka, where other programs may change, delete and create topics.
   * @returns the current topic
   * @throws LogUnavailable
   */
  async refresh(topic: Topic): Promise<Topic> {
    const seen = withFacts(topic, await this.kafka.facts(topic.name));
    return differs(topic, seen) ? this.store(topic) : topic;
  }

  /** Reads the facts again while the row is locked, because a request may be changing the topic. */
  private store(topic: Topic): Promise<Topic> {
    return this.unitOfWork.run(async ({ manager, publishState }) => {
      const locked = await this.topics.lock(manager, topic.uid);
      if (locked === undefined || locked.status !== 'active') return topic;
      const seen = withFacts(locked, await this.kafka.facts(locked.name));
      if (!differs(locked, seen)) return locked;
      const stored = { ...seen, version: locked.version + 1 };
      await this.topics.update(manager, stored);
      publishState(topicsState, stored.uid, stored.version, topicStateOf(stored));
      return stored;
    });
  }
}
