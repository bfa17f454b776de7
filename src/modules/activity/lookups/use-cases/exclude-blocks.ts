import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { without, type OffsetRange } from '#kafka/client/offset-ranges.js';
import type { excludeBlocks } from '#kafka/contracts/activity.contracts.js';
import type { RequestOf } from '#kafka/contracts/contract.js';
import { BlockFilters } from '../reading/block-filters.js';

/** Some brokers limit a reply to 100,000 bytes. */
const MAX_RANGES = 1_000;

/** Finds the longest ranges of a topic in which no event has a term. */
@Injectable()
export class ExcludeBlocks {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly filters: BlockFilters,
  ) {}

  /** @throws LogUnavailable */
  async execute(request: RequestOf<typeof excludeBlocks>): Promise<OffsetRange[]> {
    const topic = await this.log.admin.describeTopic(request.topic);
    if (topic?.id !== request.topicId) return [];
    const to = Number.MAX_SAFE_INTEGER;
    const all = topic.partitions.map(({ partition }) => ({ partition, from: 0, to }));
    return without(all, await this.filters.narrow(topic, all, request.term))
      .sort((a, b) => b.to - b.from - (a.to - a.from))
      .slice(0, MAX_RANGES);
  }
}
