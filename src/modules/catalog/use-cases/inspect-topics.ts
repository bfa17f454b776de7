import { Injectable, Inject } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { LogUnavailable, LogTopicGone } from '#kafka/client/log.errors.js';
import { requireAnyScope, requireTopic } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { offlineOf } from '#kits/subscriptions/positions/topic-ends.js';
import { byText, mapPage, pageOf, readPage, type Page } from '#lib/collections/paging.js';
import { contains } from '#lib/collections/sorted-page.js';
import { kafkaConfig } from '#lib/config/kafka.config.js';
import { expecting } from '#lib/errors/error-code.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import { isOfferedName } from '#model/topics/topic-name-rules.js';
import type { Topic } from '../domain/topic.js';
import { TopicStore } from '../persistence/topic.store.js';
import { ReconcileTopics } from './reconcile-topics.js';

const NONE_NEEDED: readonly number[] = [];

/** A tenant does not learn the names of the hidden fields, nor of others' records. */
const shownTo = ({ tenant }: Principal, topic: Topic): Topic =>
  tenant === null
    ? topic
    : { ...topic, customerTransform: null, copiedHeaders: null, tenantFrom: null, typeFrom: null };

/** Reads the topics of the catalog, and those that it could adopt. */
@Injectable()
export class InspectTopics {
  constructor(
    private readonly topics: TopicStore,
    private readonly reconcile: ReconcileTopics,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(kafkaConfig.KEY) private readonly kafka: ConfigType<typeof kafkaConfig>,
  ) {}

  /** Reads a topic and refreshes it from Kafka. @throws TopicForbidden, TopicNotFound */
  async get(principal: Principal, name: string): Promise<Topic> {
    const topic = await this.stored(principal, name);
    const refreshed = await this.reconcile.refresh(topic).catch(expecting(LogUnavailable));
    // While Kafka is down, the last known state is better than an error.
    return shownTo(principal, refreshed ?? topic);
  }

  /**
   * Reads the last known state of a topic.
   * @throws TopicForbidden, TopicNotFound
   */
  async stored(principal: Principal, name: string): Promise<Topic> {
    requireTopic(principal, name);
    const topic = await this.topics.find(name);
    if (topic === undefined || topic.status !== 'active') throw new TopicNotFound(name);
    return topic;
  }

  /** Whether the topic with this uid still has its row. */
  async exists(name: string, uid: string): Promise<boolean> {
    return (await this.topics.find(name))?.uid === uid;
  }

  /**
   * Lists the topics that a key may access, sorted by name.
   * @throws ScopeMissing without `consume` or `manage`, CursorInvalid
   */
  async list(
    principal: Principal,
    limit: number,
    cursor: string | undefined,
    text?: string,
  ): Promise<Page<Topic>> {
    requireAnyScope(principal, 'consume', 'manage', 'inspect');
    const page = await readPage({ limit, cursor }, byText('name'), (count, afterName) =>
      this.topics.list({ names: principal.topics, text, afterName, limit: count }),
    );
    return mapPage(page, (topic) => shownTo(principal, topic));
  }

  /**
   * Lists the topics that Kafka has and the catalog lacks, without internal ones, sorted by name.
   * @throws CursorInvalid, LogUnavailable
   */
  async listAdoptable(
    limit: number,
    cursor?: string,
    text?: string,
  ): Promise<Page<{ name: string }>> {
    const after = cursor === undefined ? '' : byText('name').positionOf(cursor);
    const inKafka = await this.log.admin.listTopics();
    // Read later: the row of a topic that Millrace is creating exists before the topic.
    const known = new Set(await this.topics.names());
    const rows = inKafka
      .filter((name) => name > after && contains(name, text))
      .filter((name) => isOfferedName(name, this.kafka.prefix) && !known.has(name))
      .map((name) => ({ name }));
    return pageOf(rows, limit, ({ name }) => [name]);
  }

  /**
   * Reads where each partition of a topic begins and ends, and names those without a leader.
   * @throws TopicForbidden, TopicNotFound, LogUnavailable
   */
  async offsetRanges(principal: Principal, name: string) {
    await this.stored(principal, name);
    // In this order, so that no start is past its end.
    const starts = await this.offsets(name, 'earliest');
    const ends = await this.offsets(name, 'latest');
    const partitions = [...starts].flatMap(([partition, fromOffset]) => {
      const toOffset = ends.get(partition);
      return toOffset === undefined ? [] : [{ partition, fromOffset, toOffset }];
    });
    const found = new Set(partitions.map(({ partition }) => partition));
    return { partitions, offlinePartitions: offlineOf(this.log, name, found) };
  }

  private async offsets(name: string, at: 'earliest' | 'latest') {
    try {
      return await this.log.admin.offsets(name, at, NONE_NEEDED);
    } catch (error) {
      throw error instanceof LogTopicGone ? new TopicNotFound(name) : error;
    }
  }
}
