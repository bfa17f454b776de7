import { Inject, Injectable, Logger } from '@nestjs/common';

import {
  EVENT_LOG,
  type EventLog,
  type LogAdmin,
  type CreateTopicOptions,
  type ValidatedTopic,
} from '#kafka/client/event-log.js';
import {
  LogError,
  LogTopicExists,
  LogTopicGone,
  LogUnavailable,
} from '#kafka/client/log.errors.js';
import { segmentConfigs } from '../domain/segments.js';
import { configsOfNew, type KafkaChange } from '../domain/topic-change.js';
import type { KafkaFacts, Topic } from '../domain/topic.js';

const retention = (milliseconds: number): number =>
  milliseconds < 0 ? -1 : Math.floor(milliseconds / 1000);

function factsOf(kafkaTopicId: string, { configs, ...layout }: ValidatedTopic): KafkaFacts {
  // Kafka reports a retention also for a topic that it only compacts, but does not apply it.
  const expires = configs['cleanup.policy']?.includes('delete') ?? true;
  return {
    kafkaTopicId,
    ...layout,
    retentionSeconds: expires ? retention(Number(configs['retention.ms'] ?? -1)) : -1,
    retentionBytes: expires ? Number(configs['retention.bytes'] ?? -1) : -1,
    maxMessageBytes: Number(configs['max.message.bytes'] ?? Infinity),
    segmentMs: Number(configs['segment.ms']),
    segmentBytes: Number(configs['segment.bytes']),
  };
}

const creationOf = (
  { name, partitions, replicationFactor }: Topic,
  configs: KafkaChange['configs'],
): CreateTopicOptions => ({
  name,
  partitions,
  replicationFactor: replicationFactor ?? undefined,
  configs,
});

const withoutSegments = (configs: KafkaChange['configs']): KafkaChange['configs'] =>
  Object.fromEntries(Object.entries(configs).filter(([key]) => !key.startsWith('segment.')));

/** Reads and changes topics in Kafka. */
@Injectable()
export class KafkaTopics {
  private readonly logger = new Logger('Catalog');
  private readonly admin: LogAdmin;

  constructor(@Inject(EVENT_LOG) log: EventLog) {
    this.admin = log.admin;
  }

  /** The current facts of a topic; undefined if Kafka does not have it. */
  async facts(name: string): Promise<KafkaFacts | undefined> {
    const topic = await this.admin.describeTopic(name);
    if (topic === undefined) return undefined;
    const configs = await this.configs(name);
    if (configs === undefined) return undefined;
    const replicationFactor = topic.partitions[0]?.replicas.length ?? 1;
    return factsOf(topic.id, { partitions: topic.partitions.length, replicationFactor, configs });
  }

  /** @throws LogUnavailable if Kafka does not return the facts of a new topic yet */
  async factsOfExisting(name: string): Promise<KafkaFacts> {
    const facts = await this.facts(name);
    if (facts === undefined)
      throw new LogUnavailable(`Kafka does not return the new topic "${name}" yet.`);
    return facts;
  }

  /** Creates a topic. @returns false if it already exists */
  async make(topic: Topic): Promise<boolean> {
    let isNew = false;
    await this.withSegmentsIfAllowed(topic.name, configsOfNew(topic), async (configs) => {
      try {
        await this.admin.createTopic(creationOf(topic, configs));
        isNew = true;
      } catch (error) {
        if (!(error instanceof LogTopicExists)) throw error;
      }
    });
    return isNew;
  }

  /** Lets Kafka check `make`. @returns the facts that the topic would have, with an empty id */
  async tryToMake(topic: Topic): Promise<KafkaFacts> {
    const creation = creationOf(topic, withoutSegments(configsOfNew(topic)));
    try {
      return factsOf('', await this.admin.validateTopic(creation));
    } catch (error) {
      if (error instanceof LogTopicExists) return this.factsOfExisting(topic.name);
      throw error;
    }
  }

  /** Lets Kafka check `change`. */
  async tryToChange(name: string, { configs, partitions }: KafkaChange): Promise<void> {
    const [needed, options] = [withoutSegments(configs), { validateOnly: true }];
    if (Object.keys(needed).length > 0) await this.admin.setTopicConfigs(name, needed, options);
    if (partitions !== undefined) await this.admin.addPartitions(name, partitions, options);
  }

  /** Fits a new topic's segments to a retention that comes from the broker's defaults. */
  async fitSegments(name: string, facts: KafkaFacts): Promise<void> {
    await this.change(name, { configs: segmentConfigs(facts, facts) });
  }

  /** Adds partitions last, so that a failed change can be repeated as a whole. */
  async change(name: string, { configs, partitions }: KafkaChange): Promise<void> {
    await this.withSegmentsIfAllowed(name, configs, async (allowed) => {
      if (Object.keys(allowed).length > 0) await this.admin.setTopicConfigs(name, allowed);
    });
    if (partitions !== undefined) await this.admin.addPartitions(name, partitions);
  }

  /** Deletes a topic, unless it was created again under another id. */
  async remove(name: string, kafkaTopicId: string): Promise<void> {
    const topic = await this.admin.describeTopic(name);
    if (topic?.id !== kafkaTopicId) return;
    try {
      await this.admin.deleteTopic(name);
    } catch (error) {
      if (!(error instanceof LogTopicGone)) throw error;
    }
  }

  /** Hosted clusters forbid small segments, or these configs altogether. Topics work without them. */
  private async withSegmentsIfAllowed(
    name: string,
    configs: KafkaChange['configs'],
    apply: (configs: KafkaChange['configs']) => Promise<void>,
  ): Promise<void> {
    const others = withoutSegments(configs);
    try {
      await apply(configs);
    } catch (error) {
      const isRefusal = error instanceof LogError && !(error instanceof LogUnavailable);
      if (!isRefusal || Object.keys(others).length === Object.keys(configs).length) throw error;
      await apply(others);
      this.logger.warn(
        `Topic ${name} can exceed its retention by a whole segment: ${error.message}`,
      );
    }
  }

  private async configs(name: string): Promise<Readonly<Record<string, string>> | undefined> {
    try {
      return await this.admin.topicConfigs(name);
    } catch (error) {
      if (error instanceof LogTopicGone) return undefined;
      throw error;
    }
  }
}
