import { Inject, Injectable, Logger } from '@nestjs/common';

import { ConfigFallback } from '#kafka/client/admin/config-fallback.js';
import {
  EVENT_LOG,
  type EventLog,
  type LogAdmin,
  type CreateTopicOptions,
  type ValidatedTopic,
} from '#kafka/client/event-log.js';
import { LogTopicExists, LogTopicGone, LogUnavailable } from '#kafka/client/log.errors.js';
import { expecting } from '#lib/errors/error-code.js';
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

const creationOf = (topic: Topic): CreateTopicOptions => ({
  name: topic.name,
  partitions: topic.partitions,
  replicationFactor: topic.replicationFactor ?? undefined,
  configs: configsOfNew(topic),
});

/** The other configs are required: the caller has asked for them, or publishing depends on them. */
const preferred = {
  'segment.ms':
    "Events can outlast their topic's retention by a whole segment. A lost topic counts as adopted if Millrace crashes while it creates the topic again.",
  'segment.bytes': 'An event topic can exceed its retentionBytes by a whole segment.',
};

/** Reads and changes topics in Kafka. */
@Injectable()
export class KafkaTopics {
  private readonly logger = new Logger('Catalog');
  private readonly admin: LogAdmin;
  private readonly fallback: ConfigFallback;

  constructor(@Inject(EVENT_LOG) log: EventLog) {
    this.admin = log.admin;
    this.fallback = new ConfigFallback(log.admin, { preferred }, (text) => this.logger.warn(text));
  }

  /** The current facts of a topic; undefined if Kafka does not have it. */
  async facts(name: string): Promise<KafkaFacts | undefined> {
    const topic = await this.admin.describeTopic(name);
    if (topic === undefined) return undefined;
    const found = await this.admin.fetchTopicConfigs(name).catch(expecting(LogTopicGone));
    if (found === undefined) return undefined;
    const { configs, own } = found;
    const replicationFactor = topic.partitions[0]?.replicas.length ?? 1;
    return {
      ...factsOf(topic.id, { partitions: topic.partitions.length, replicationFactor, configs }),
      inheritsSegmentMs: !('segment.ms' in own),
    };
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
    try {
      await this.fallback.createTopic(creationOf(topic));
      return true;
    } catch (error) {
      if (error instanceof LogTopicExists) return false;
      throw error;
    }
  }

  /** Lets Kafka check `make`. @returns the facts that the topic would have, with an empty id */
  async tryToMake(topic: Topic): Promise<KafkaFacts> {
    const valid = await this.fallback
      .validateTopic(creationOf(topic))
      .catch(expecting(LogTopicExists));
    return valid ? factsOf('', valid) : this.factsOfExisting(topic.name);
  }

  /** The broker's `num.partitions`, or the partitions of a topic that somebody has just created. */
  async defaultPartitions(name: string): Promise<number> {
    const valid = await this.admin.validateTopic({ name }).catch(expecting(LogTopicExists));
    // Kafka returns -1 to a user who may not read the new topic's configs.
    return valid ? Math.max(1, valid.partitions) : (await this.factsOfExisting(name)).partitions;
  }

  /** Lets Kafka check `change`. */
  async tryToChange(name: string, { configs, partitions }: KafkaChange): Promise<void> {
    const options = { validateOnly: true };
    await this.fallback.setTopicConfigs(name, configs, options);
    if (partitions !== undefined) await this.admin.addPartitions(name, partitions, options);
  }

  /** Fits a new topic's segments to a retention that comes from the broker's defaults. */
  async fitSegments(name: string, facts: KafkaFacts): Promise<void> {
    await this.change(name, { configs: segmentConfigs(facts, facts) });
  }

  /** Adds partitions last, so that a failed change can be repeated as a whole. */
  async change(name: string, { configs, partitions }: KafkaChange): Promise<void> {
    await this.fallback.setTopicConfigs(name, configs);
    if (partitions !== undefined) await this.admin.addPartitions(name, partitions);
  }

  /** Deletes a topic, unless it was created again under another id. */
  async remove(name: string, kafkaTopicId: string): Promise<void> {
    const topic = await this.admin.describeTopic(name);
    if (topic?.id !== kafkaTopicId) return;
    await this.admin.deleteTopic(name).catch(expecting(LogTopicGone));
  }
}
