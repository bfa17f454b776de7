import { Injectable } from '@nestjs/common';

import { TransportUnavailable } from '#kafka/transport/transport.errors.js';
import type { TopicReading } from '#kits/subscriptions/domain/backlog.js';
import { positionOf } from '#kits/subscriptions/domain/progress.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { CountUndelivered } from '#kits/subscriptions/use-cases/count-undelivered.js';
import { PAGE_SIZE, partsOf, ReadBacklogs } from '#kits/subscriptions/use-cases/read-backlogs.js';
import { chunksOf } from '#lib/collections/chunks-of.js';

const MOST_NAMED = 20;

/** The newest filter of a removed topic matches nothing, so only rows and earlier offsets count. */
const mayWait = ({ state, facts }: TopicReading): boolean =>
  Boolean(facts.waiting || facts.firstDue) ||
  Object.entries(state.filters.at(-1)!.from).some(
    ([partition, end]) => positionOf(state, facts, Number(partition)).offset < end,
  );

/** Finds webhooks that would lose events if a topic that they have removed were deleted. */
@Injectable()
export class FindUndelivered {
  constructor(
    private readonly directory: SubscriptionDirectory,
    private readonly backlogs: ReadBacklogs,
    private readonly counter: CountUndelivered,
  ) {}

  /**
   * @returns the ids of some, also of those whose count is unfinished. The next call continues it.
   * @throws TransportUnavailable, LogUnavailable, DatabaseUnavailable
   */
  async execute(topicUid: string): Promise<string[]> {
    if (!(await this.directory.caughtUp()))
      throw new TransportUnavailable('Kafka cannot confirm now what uses this topic.');
    const readers = [...this.directory.values()].filter(
      ({ status, topics }) =>
        status !== 'broken' && topics?.some((each) => each.topicUid === topicUid),
    );
    for (const page of chunksOf(readers, PAGE_SIZE)) {
      // A topic that is missing in Kafka has no ends, and nothing to lose.
      const open = (await this.backlogs.execute(page))
        .flatMap(partsOf)
        .filter((each) => each.state.topicUid === topicUid && each.bounds.ends && mayWait(each))
        .map((each) => ({ ...each, stored: undefined }));
      const ids = (await this.counter.execute(open, 'operator')).flatMap(({ undelivered }, at) =>
        undelivered.events > 0 || !undelivered.isExact ? open[at]!.state.id : [],
      );
      if (ids.length > 0) return ids.slice(0, MOST_NAMED);
    }
    return [];
  }
}
