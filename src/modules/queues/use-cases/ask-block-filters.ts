import { Injectable, Logger } from '@nestjs/common';
import { LRUCache } from 'lru-cache';

import { messageOf } from '#common/errors/message-of.js';
import type { TopicDescription } from '#kafka/client/event-log.js';
import type { OffsetRange } from '#kafka/client/offset-ranges.js';
import { excludeBlocks, MIN_FILTERED_OFFSETS } from '#kafka/contracts/activity.contracts.js';
import { RequestClient } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { RequestTimedOut } from '#kafka/transport/transport.errors.js';

/** Asks the module `activity` which parts of a topic a search can skip (ADR 281). */
@Injectable()
export class AskBlockFilters {
  private readonly logger = new Logger('BlockFilters');
  private readonly askedLately = new LRUCache<string, true>({ max: 1_000, ttl: 3_600_000 });

  constructor(@InjectRequestClient('queues') private readonly client: RequestClient) {}

  /** Never rejects. @returns ranges without an event of this id; none if nobody answers */
  async execute(topic: TopicDescription, term: string): Promise<readonly OffsetRange[]> {
    this.askedLately.set(topic.id, true);
    try {
      const request = { topic: topic.name, topicId: topic.id, term };
      return (await this.client.request(excludeBlocks, request)).ranges;
    } catch (error) {
      // An installation may run without `activity`. The transport's metrics count the timeouts.
      const level = error instanceof RequestTimedOut ? 'debug' : 'warn';
      this.logger[level](`A search of ${topic.name} has no filters: ${messageOf(error)}`);
      return [];
    }
  }

  /** Recent messages need no filters. This has them built before the first search for an old one. */
  keepWarm(topic: TopicDescription, ends: ReadonlyMap<number, number>): void {
    const offsets = [...ends.values()].reduce((sum, end) => sum + end, 0);
    if (offsets >= MIN_FILTERED_OFFSETS && !this.askedLately.has(topic.id))
      void this.execute(topic, '');
  }
}
