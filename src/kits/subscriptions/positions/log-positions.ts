import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog, type OffsetAt } from '#kafka/client/event-log.js';
import { LogTopicGone } from '#kafka/client/log.errors.js';
import { GroupCommits } from '#lib/async/group-commit.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import type { PartitionRange } from '#model/log/position.js';
import type { LeaderEpochs, PartitionOffsets } from '#model/subscriptions/subscription-state.js';
import {
  explicitStart,
  startTimestamp,
  type LogBounds,
  type StartPosition,
} from './start-position.js';
import { leaderEpochsOf } from './topic-ends.js';

/** A start as offsets in one incarnation of a topic. */
export interface FixedStart {
  readonly kafkaTopicId: string;
  readonly offsets: PartitionOffsets;
  readonly leaderEpochs: LeaderEpochs;
}

/**
 * Reads a topic's offsets directly from Kafka, not from a cache: events that are acknowledged after
 * a subscription's 201 must follow its start.
 */
@Injectable()
export class LogPositions {
  private readonly lookups = new GroupCommits<[string, StartPosition], FixedStart>(([first]) =>
    this.lookUp(...first!),
  );

  constructor(@Inject(EVENT_LOG) private readonly log: EventLog) {}

  /**
   * Concurrent callers share a lookup, but only one that begins after their calls.
   * @throws TopicNotFound if Kafka has no such topic
   * @throws PositionInvalid for offsets that the topic cannot have
   * @throws LogUnavailable
   */
  fixStart(topic: string, start: StartPosition): Promise<FixedStart> {
    return this.lookups.run(JSON.stringify([topic, start]), [topic, start], 1);
  }

  /**
   * Converts both ends of a range to offsets. A partition that offsets do not name begins at its
   * oldest event, and ends after its newest.
   * @throws the errors of `fixStart`
   */
  async fixRange(
    topic: string,
    from: StartPosition,
    to: StartPosition,
  ): Promise<{ topicId: string; ranges: PartitionRange[] }> {
    const start = await this.fixStart(topic, from);
    const named = typeof to === 'object' && 'offsets' in to ? to.offsets : undefined;
    const end = await this.fixStart(
      topic,
      named ? { offsets: { ...(await this.fixStart(topic, 'latest')).offsets, ...named } } : to,
    );
    if (end.kafkaTopicId !== start.kafkaTopicId) throw new TopicNotFound(topic);
    const ranges = Object.entries(end.leaderEpochs).map(([partition, leaderEpoch]) => ({
      partition: Number(partition),
      leaderEpoch,
      from: start.offsets[partition] ?? 0,
      to: end.offsets[partition] ?? 0,
    }));
    return { topicId: end.kafkaTopicId, ranges };
  }

  private async lookUp(topic: string, start: StartPosition): Promise<FixedStart> {
    const described = await this.log.admin.describeTopic(topic);
    if (described === undefined) throw new TopicNotFound(topic);
    const offsets = await this.concrete(topic, start);
    const leaderEpochs = await leaderEpochsOf(this.log, topic);
    return { kafkaTopicId: described.id, offsets, leaderEpochs };
  }

  private async concrete(topic: string, start: StartPosition): Promise<PartitionOffsets> {
    if (typeof start === 'string') return Object.fromEntries(await this.offsets(topic, start));
    if ('time' in start) {
      const at = { timestamp: startTimestamp(start.time) };
      return Object.fromEntries(await this.offsets(topic, at));
    }
    return explicitStart(start.offsets, await this.bounds(topic));
  }

  private async bounds(topic: string): Promise<ReadonlyMap<number, LogBounds>> {
    const [starts, ends] = await Promise.all([
      this.offsets(topic, 'earliest'),
      this.offsets(topic, 'latest'),
    ]);
    return new Map(
      [...ends].map(([partition, end]) => [partition, { start: starts.get(partition) ?? 0, end }]),
    );
  }

  private async offsets(topic: string, at: OffsetAt): Promise<ReadonlyMap<number, number>> {
    try {
      return await this.log.admin.offsets(topic, at);
    } catch (error) {
      throw error instanceof LogTopicGone ? new TopicNotFound(topic) : error;
    }
  }
}
