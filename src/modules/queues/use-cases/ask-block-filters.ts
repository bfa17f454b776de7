import { Injectable, Logger } from '@nestjs/common';

import type { TopicDescription } from '#kafka/client/event-log.js';
import type { OffsetRange } from '#kafka/client/offset-ranges.js';
import { excludeBlocks } from '#kafka/contracts/activity.contracts.js';
import { RequestClient } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { RequestTimedOut } from '#kafka/transport/transport.errors.js';
import { messageOf } from '#lib/errors/message-of.js';

/** Asks the module `activity` which parts of a topic a search can skip (ADR 281). */
@Injectable()
export class AskBlockFilters {
  private readonly logger = new Logger('BlockFilters');

  constructor(@InjectRequestClient('queues') private readonly client: RequestClient) {}

  /** Never rejects. @returns ranges without an event of this id; none if nobody answers */
  async execute(topic: TopicDescription, term: string): Promise<readonly OffsetRange[]> {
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
}
