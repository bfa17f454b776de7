import { Inject, Injectable } from '@nestjs/common';

import type { CloudEvent } from '#common/events/cloud-event.js';
import { TopicNotFound } from '#common/events/topic.errors.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import {
  schemaCheckingOf,
  topicsState,
  type TopicState,
} from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TenantDirectory } from '#shared/auth/tenant-directory.js';
import type { Admission } from './domain/accept-event.js';
import { CompiledSchemas } from './compiled-schemas.js';

/** Finds a topic and the rules for its events, in the state tables. */
@Injectable()
export class TopicRules {
  private readonly byName: StateIndex<TopicState>;
  private readonly byUid: StateIndex<TopicState>;

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly schemas: CompiledSchemas,
    private readonly tenants: TenantDirectory,
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
  ) {
    this.byName = topics.indexBy(({ name }) => name);
    this.byUid = topics.indexBy(({ uid }) => uid);
  }

  /**
   * The topic, once the schemas of these events are known.
   * @throws TopicNotFound
   * @throws TransportUnavailable if Kafka is not available to look up the topic or a schema
   */
  async topicFor(name: string, events: readonly Pick<CloudEvent, 'type'>[]): Promise<TopicState> {
    const topic = this.byName.get(name) ?? (await this.byName.lookup(name));
    if (topic === undefined) throw new TopicNotFound(name);
    if (topic.enforceSchemas) await this.schemas.awaitSchemasOf(topic.uid, typesOf(events));
    return topic;
  }

  /**
   * Waits until these topics are known, if they exist. One may just have replaced another of its name.
   * @throws TransportUnavailable
   */
  async awaitTopics(uids: Iterable<string>): Promise<void> {
    await Promise.all([...uids].map((uid) => this.byUid.lookup(uid)));
  }

  /** @param tenant the publisher's; null: it may publish for any tenant */
  admission(topic: TopicState, tenant: string | null): Admission {
    const checking = schemaCheckingOf(topic);
    let receivedAt: string | undefined;
    return {
      tenant,
      requireTenant: topic.requireTenant,
      isDeleted: (id) => this.tenants.isDeleted(id),
      maxEventBytes: topic.maxEventBytes,
      retentionSeconds: topic.retentionSeconds,
      receivedAt: () => (receivedAt ??= this.clock.now().toISOString()),
      schemas:
        checking === 'off'
          ? undefined
          : { checking, validatorOf: (type) => this.schemas.validatorOf(topic.uid, type) },
    };
  }
}

const typesOf = (events: readonly Pick<CloudEvent, 'type'>[]): readonly string[] =>
  events.map(({ type }) => type);
