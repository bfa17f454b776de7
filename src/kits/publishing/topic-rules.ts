import { Inject, Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { StateTables } from '#kafka/transport/state/state-tables.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TransportUnavailable } from '#kafka/transport/transport.errors.js';
import { TenantDirectory } from '#kits/auth/tenant-directory.js';
import { within } from '#lib/async/wait.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import { ignoresHeaders, schemaCheckingOf, type TopicState } from '#model/topics/topic-state.js';
import { CompiledSchemas } from './compiled-schemas.js';
import type { Admission } from './domain/accept-event.js';

const COMPLETE_WITHIN_MS = 5_000;

/** Finds a topic and the rules for its events, in the state tables. */
@Injectable()
export class TopicRules {
  private readonly byName: StateIndex<TopicState>;
  private readonly byUid: StateIndex<TopicState>;
  private areTablesComplete = false;

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly schemas: CompiledSchemas,
    private readonly tenants: TenantDirectory,
    private readonly tables: StateTables,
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
    if (!this.areTablesComplete) await this.awaitTables();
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
      ignoresHeaders: ignoresHeaders(topic),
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

  /** Tasks start while the tables still hold former rules, which could refuse an event for good. */
  private async awaitTables(): Promise<void> {
    const late = () => new TransportUnavailable('The process has not read all rules yet.');
    await within(COMPLETE_WITHIN_MS, this.tables.complete(), late);
    this.areTablesComplete = true;
  }
}

const typesOf = (events: readonly Pick<CloudEvent, 'type'>[]): readonly string[] =>
  events.map(({ type }) => type);
