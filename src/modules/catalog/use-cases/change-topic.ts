import { Injectable } from '@nestjs/common';

import { requireIfMatch } from '#common/entities/etag.js';
import { delayProblem } from '#common/events/delay.js';
import { topicsState, type TopicInput } from '#kafka/contracts/catalog.contracts.js';
import {
  subscriptionsState,
  type SubscriptionState,
} from '#kafka/contracts/subscriptions.contracts.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable, InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { auditEntry, topicSubject } from '#shared/audit/audit-entry.js';
import { recordAction } from '#shared/audit/record-action.js';
import type { Principal } from '#shared/auth/principal.js';
import { RetentionBelowDelay, TopicBusy, TopicMissingInKafka } from '../domain/catalog.errors.js';
import { schemaSettings } from '../domain/schema-settings.js';
import { planKafkaChange, requireSameInKafka } from '../domain/topic-change.js';
import { differs, topicStateOf, withFacts, type KafkaFacts, type Topic } from '../domain/topic.js';
import { TopicStore } from '../persistence/topic.store.js';
import { KafkaTopics } from '../provisioning/kafka-topics.js';

/**
 * Changes an active topic first in Kafka, then in Postgres, while its row is locked. After a crash
 * in between, the next read of the topic updates the row.
 */
@Injectable()
export class ChangeTopic {
  constructor(
    private readonly topics: TopicStore,
    private readonly kafka: KafkaTopics,
    @InjectUnitOfWork('catalog') private readonly unitOfWork: UnitOfWork,
    @InjectStateTable(subscriptionsState)
    private readonly subscriptions: StateTable<SubscriptionState>,
  ) {}

  /**
   * @throws PreconditionFailed, TopicNotManaged, TopicMissingInKafka, PartitionsCannotShrink,
   *   ReorderNotAllowed, ReplicationFixed, RetentionBelowDelay, SchemaSettingsConflict
   * @throws TopicBusy if the topic was deleted meanwhile
   */
  async execute(
    principal: Principal,
    uid: string,
    input: TopicInput,
    ifMatch: string | undefined,
  ): Promise<Topic> {
    return this.unitOfWork.run(async (tx) => {
      const topic = await this.topics.lock(tx.manager, uid);
      if (topic === undefined || topic.status !== 'active') throw new TopicBusy(topic?.name ?? uid);
      requireIfMatch(ifMatch, topic);
      this.requireTimeForDelays(topic, input);
      const wanted: Topic = {
        ...topic,
        ...schemaSettings(input, topic),
        maxEventBytes: input.maxEventBytes ?? topic.maxEventBytes,
      };
      const changed = withFacts(wanted, await this.changeInKafka(wanted, input));
      if (!differs(topic, changed)) return topic;
      const stored = { ...changed, version: topic.version + 1 };
      await this.topics.update(tx.manager, stored);
      tx.publishState(topicsState, uid, stored.version, topicStateOf(stored));
      const fields = (Object.keys(topic) as (keyof Topic)[]).filter(
        (name) => topic[name] !== changed[name],
      );
      recordAction(tx, auditEntry(principal, 'topic.changed', topicSubject(topic), { fields }));
      return stored;
    });
  }

  private requireTimeForDelays(topic: Topic, { retentionSeconds }: TopicInput): void {
    if (retentionSeconds === topic.retentionSeconds) return;
    for (const { id, topicUid, kind, settings } of this.subscriptions.values()) {
      if (topicUid !== topic.uid || kind !== 'queue') continue;
      if (delayProblem(settings.delaySeconds, retentionSeconds) !== undefined)
        throw new RetentionBelowDelay(id, settings.delaySeconds);
    }
  }

  private async changeInKafka(topic: Topic, input: TopicInput): Promise<KafkaFacts> {
    const { name } = topic;
    const facts = (await this.kafka.facts(name)) ?? (await this.recreate(topic, input));
    if (!topic.managed) {
      requireSameInKafka(name, input, facts);
      return facts;
    }
    const change = planKafkaChange(name, input, facts, topic.maxEventBytes);
    if (change.partitions === undefined && Object.keys(change.configs).length === 0) return facts;
    await this.kafka.change(name, change);
    return this.kafka.factsOfExisting(name);
  }

  /**
   * PUT creates a managed topic again that was deleted in Kafka, or that a new Kafka lacks. Only now
   * can its replication factor change.
   */
  private async recreate(topic: Topic, input: TopicInput): Promise<KafkaFacts> {
    if (!topic.managed)
      throw new TopicMissingInKafka(
        `"${topic.name}" was deleted in Kafka. Create it there again, or delete it here.`,
        { topic: topic.name },
      );
    const { replicationFactor = topic.replicationFactor } = input;
    await this.kafka.make({ ...topic, replicationFactor });
    return this.kafka.factsOfExisting(topic.name);
  }
}
