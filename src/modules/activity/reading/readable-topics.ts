import { Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { requireTopic, seesTopic } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import type { TopicState } from '#model/topics/topic-state.js';

/** The registered topics that a key may read. */
@Injectable()
export class ReadableTopics {
  private readonly byName: StateIndex<TopicState>;

  constructor(@InjectStateTable(topicsState) private readonly table: StateTable<TopicState>) {
    this.byName = table.indexBy(({ name }) => name);
  }

  /** @throws TopicForbidden, TopicNotFound, TransportUnavailable */
  async require(principal: Principal, name: string): Promise<TopicState> {
    requireTopic(principal, name);
    const topic = await this.byName.lookup(name);
    if (topic === undefined) throw new TopicNotFound(name);
    return topic;
  }

  /** Their names, sorted. Waits for topics that were created before the call. */
  async names(principal: Principal): Promise<readonly string[]> {
    await this.table.caughtUp();
    const names = [...this.table.values()].map(({ name }) => name);
    return names.filter((name) => seesTopic(principal, name)).sort();
  }
}
