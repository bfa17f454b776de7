import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog, type OffsetAt } from '#kafka/client/event-log.js';
import { LogTopicGone } from '#kafka/client/log.errors.js';
import { GroupCommits } from '#lib/async/group-commit.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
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
