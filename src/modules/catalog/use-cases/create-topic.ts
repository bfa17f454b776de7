import { Inject, Injectable } from '@nestjs/common';

import { LogRequestInvalid, LogTopicExists } from '#kafka/client/log.errors.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import type { Principal } from '#kits/auth/principal.js';
import { LogPositions } from '#kits/subscriptions/positions/log-positions.js';
import { auditEntry, topicSubject } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { newUid } from '#lib/entities/ids.js';
import { MemoryGuard } from '#lib/health/memory-guard.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { TopicInput } from '#model/topics/topic-state.js';
import { TopicBusy } from '../domain/catalog.errors.js';
import { requireUsableHeaders } from '../domain/header-mode.js';
import { newTopicSettings, requireSameInKafka } from '../domain/topic-change.js';
import { requireNewTopicName } from '../domain/topic-name.js';
import { topicStateOf, withFacts, type KafkaFacts, type Topic } from '../domain/topic.js';
import { TopicStore } from '../persistence/topic.store.js';
import { KafkaTopics } from '../provisioning/kafka-topics.js';
import { SchemaStarts } from '../provisioning/schema-starts.js';
import { TopicIntents } from '../provisioning/topic-intents.js';

/** See `PutTopicOptions`. */
type CreateOptions = Partial<Readonly<Record<'adopt' | 'brokerPartitions', boolean>>>;

/** Creates a topic, or adopts an existing one from Kafka. */
@Injectable()
export class CreateTopic {
  constructor(
    private readonly topics: TopicStore,
    private readonly intents: TopicIntents,
    private readonly kafka: KafkaTopics,
    private readonly positions: LogPositions,
    @InjectUnitOfWork('catalog') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly memory: MemoryGuard,
    private readonly schemaStarts: SchemaStarts,
  ) {}

  /**
   * @throws TopicNameInvalid if a new topic cannot have this name
   * @throws TopicBusy if another request is creating the topic
   * @throws TopicNotManaged if the settings differ from those of the existing topic
   * @throws LogTopicExists if Kafka has the topic, and the caller has ruled out its adoption
   */
  async execute(
    principal: Principal,
    name: string,
    input: TopicInput,
    options: CreateOptions = {},
  ): Promise<Topic> {
    const facts = await this.factsToAdopt(name, options.adopt ?? true);
    return facts === undefined
      ? this.make(principal, name, await this.withPartitions(name, input, options))
      : this.adopt(principal, name, input, facts);
  }

  /** The result that `execute` would have. @throws its errors */
  async dryRun(name: string, input: TopicInput, options: CreateOptions = {}): Promise<Topic> {
    const facts = await this.factsToAdopt(name, options.adopt ?? true);
    if (facts !== undefined) return this.adopted(name, input, facts);
    requireNewTopicName(name);
    const intent = this.newTopic(name, await this.withPartitions(name, input, options));
    return withFacts(intent, await this.kafka.tryToMake(intent));
  }

  private async withPartitions(
    name: string,
    input: TopicInput,
    { brokerPartitions }: CreateOptions,
  ): Promise<TopicInput> {
    if (!brokerPartitions || input.partitions != null) return input;
    requireNewTopicName(name);
    return { ...input, partitions: await this.kafka.defaultPartitions(name) };
  }

  private async factsToAdopt(name: string, mayAdopt: boolean): Promise<KafkaFacts | undefined> {
    const facts = await this.kafka.facts(name);
    if (facts === undefined || mayAdopt) return facts;
    // Another request may have created it since the caller looked into the catalog.
    if (await this.topics.find(name)) throw new TopicBusy(name);
    throw new LogTopicExists(
      `Kafka has a topic "${name}" that Millrace has not created. Choose another name, or adopt it: millrace topics adopt ${name}`,
      { topic: name },
    );
  }

  /** The audit log gets the intent, because a later request or the reconciler may finish it. */
  private async make(principal: Principal, name: string, input: TopicInput): Promise<Topic> {
    requireNewTopicName(name);
    const intent = this.newTopic(name, input);
    await this.unitOfWork.runWithoutWaiting(async (tx) => {
      await this.topics.insert(tx.manager, intent);
      recordAction(tx, auditEntry(principal, 'topic.created', topicSubject(intent)));
    });
    const topic = await this.intents.finish(intent).catch(async (error: unknown) => {
      if (error instanceof LogRequestInvalid) await this.recordRejection(principal, intent);
      throw error;
    });
    return topic ?? this.make(principal, name, input);
  }

  private recordRejection(principal: Principal, intent: Topic): Promise<void> {
    const entry = auditEntry(principal, 'topic.rejected', topicSubject(intent));
    return this.unitOfWork.runWithoutWaiting(async (tx) => recordAction(tx, entry));
  }

  private async adopt(
    principal: Principal,
    name: string,
    input: TopicInput,
    facts: KafkaFacts,
  ): Promise<Topic> {
    const portalBoundary = input.portal ? await this.positions.fixStart(name, 'latest') : null;
    const adopted = this.adopted(name, input, facts);
    const topic = { ...adopted, portalBoundary, schemasSince: await this.schemaStarts.of(adopted) };
    return this.unitOfWork.run(async (tx) => {
      await this.topics.insert(tx.manager, topic);
      tx.publishState(topicsState, topic.uid, topic.version, topicStateOf(topic));
      recordAction(tx, auditEntry(principal, 'topic.created', topicSubject(topic)));
      return topic;
    });
  }

  private adopted(name: string, input: TopicInput, facts: KafkaFacts): Topic {
    requireSameInKafka(name, input, facts);
    return { ...withFacts(this.newTopic(name, input), facts), status: 'active', managed: false };
  }

  private newTopic(name: string, input: TopicInput): Topic {
    this.memory.admit(input);
    const settings = newTopicSettings(input);
    requireUsableHeaders(settings);
    return {
      ...settings,
      copiedHeaders: null,
      uid: newUid(),
      name,
      status: 'creating',
      managed: true,
      kafkaTopicId: null,
      missing: false,
      version: 1,
      createdAt: this.clock.now(),
    };
  }
}
