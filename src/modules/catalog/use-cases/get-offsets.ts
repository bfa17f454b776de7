import { Inject, Injectable } from '@nestjs/common';

import { TopicNotFound } from '#common/events/topic.errors.js';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { LogTopicGone } from '#kafka/client/log.errors.js';
import type { Principal } from '#shared/auth/principal.js';
import { offlineOf } from '#shared/subscriptions/positions/topic-ends.js';
import { GetTopic } from './get-topic.js';

const NONE_NEEDED: readonly number[] = [];

/** Reads where each partition of a topic begins and ends, and names those without a leader. */
@Injectable()
export class GetOffsets {
  constructor(
    private readonly getTopic: GetTopic,
    @Inject(EVENT_LOG) private readonly log: EventLog,
  ) {}

  /** @throws TopicForbidden, TopicNotFound, LogUnavailable */
  async execute(principal: Principal, name: string) {
    await this.getTopic.stored(principal, name);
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
