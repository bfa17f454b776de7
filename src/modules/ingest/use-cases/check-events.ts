import { Injectable } from '@nestjs/common';

import type { TopicState } from '#kafka/contracts/catalog.contracts.js';
import { acceptAll } from '#shared/publishing/domain/accept-event.js';
import { TopicRules } from '#shared/publishing/topic-rules.js';
import type { Publication } from './publish-events.js';

/** Checks events that another module will publish later. It stores nothing. */
@Injectable()
export class CheckEvents {
  constructor(private readonly rules: TopicRules) {}

  /**
   * @param tenant the publisher's; null: it may publish for any tenant
   * @returns the topic, which accepts all events now
   * @throws TopicNotFound, TransportUnavailable, BatchTooLarge, EventError
   */
  async execute(
    { topic: name, events, batch }: Pick<Publication, 'topic' | 'events' | 'batch'>,
    tenant: string | null,
  ): Promise<TopicState> {
    const topic = await this.rules.topicFor(name, events);
    acceptAll(events, batch, this.rules.admission(topic, tenant));
    return topic;
  }
}
