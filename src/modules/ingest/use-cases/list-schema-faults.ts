import { Inject, Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { requireTopic } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { HIDDEN_DETAIL } from '#kits/publishing/record-schemas.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import {
  schemaCheckingOf,
  type SchemaChecking,
  type TopicState,
} from '#model/topics/topic-state.js';
import { schemaHealthOf, type SchemaHealth } from '../domain/schema-health.js';
import { SchemaFaultStore, type ListedFaults } from '../persistence/schema-fault.store.js';
import { CountSchemaFaults } from './count-schema-faults.js';

/** A topic's faults. `checking` shows whether an empty list means that the events are valid. */
export interface SchemaFaultReport {
  readonly checking: SchemaChecking;
  readonly health: SchemaHealth;
  readonly faults: readonly ListedFaults[];
  readonly rejected: readonly Omit<ListedFaults, 'reason' | 'partition' | 'offset'>[];
}

/** Lists the schema faults of a topic. A tenant's key gets only those of its own events. */
@Injectable()
export class ListSchemaFaults {
  private readonly topics: StateIndex<TopicState>;

  constructor(
    private readonly store: SchemaFaultStore,
    private readonly counts: CountSchemaFaults,
    @Inject(CLOCK) private readonly clock: Clock,
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
  ) {
    this.topics = topics.indexBy(({ name }) => name);
  }

  /** @throws TopicForbidden, TopicNotFound, TransportUnavailable, DatabaseUnavailable */
  async execute(principal: Principal, name: string): Promise<SchemaFaultReport> {
    requireTopic(principal, name);
    const topic = await this.topics.lookup(name);
    if (topic === undefined) throw new TopicNotFound(name);
    await this.counts.flush();
    const stored = await this.store.list(topic.uid, principal.tenant);
    const hides = principal.tenant !== null && topic.customerTransform;
    const groups = hides ? stored.map((each) => ({ ...each, detail: HIDDEN_DETAIL })) : stored;
    return {
      checking: schemaCheckingOf(topic),
      health: schemaHealthOf(groups[0], await this.store.isSample(topic.uid), this.clock.now()),
      faults: groups.filter(({ reason }) => reason !== 'rejected'),
      rejected: groups
        .filter(({ reason }) => reason === 'rejected')
        .map(({ type, tenant, count, firstAt, lastAt, detail }) => ({
          type,
          tenant,
          count,
          firstAt,
          lastAt,
          detail,
        })),
    };
  }
}
