import { Injectable } from '@nestjs/common';

import { schemasState } from '#kafka/contracts/catalog.contracts.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import type { Principal } from '#kits/auth/principal.js';
import { auditEntry, topicSubject } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { byText, readPage, type Page } from '#lib/collections/paging.js';
import { requireIfMatch } from '#lib/entities/etag.js';
import { EventData } from '#model/events/event-data.js';
import { shapeEvent } from '#model/events/transform/transform.js';
import {
  schemaCheckingOf,
  type CustomerTransform,
  type SchemaChecking,
} from '#model/topics/topic-state.js';
import { SchemaNotFound, CatalogReadOnly } from '../domain/catalog.errors.js';
import type { SchemaSubject, SchemaVersion, SubjectSummary } from '../domain/event-schema.js';
import { SchemaStore } from '../persistence/schema.store.js';
import { TopicStore } from '../persistence/topic.store.js';
import { SchemaStarts } from '../provisioning/schema-starts.js';
import { InspectTopics } from './inspect-topics.js';

/** An event type with a version of its schema, and how its topic uses schemas. */
export interface FoundSchema {
  readonly subject: SchemaSubject;
  /** Undefined: the type has no schema. */
  readonly version: SchemaVersion | undefined;
  readonly checking: SchemaChecking;
}

/** The examples as customers would get them. One that cannot be cut is left out. */
const cutExamples = (hidden: CustomerTransform, examples: readonly unknown[]): unknown[] =>
  examples.flatMap((example) => {
    const event = { specversion: '1.0', id: '', source: '', type: '', extensions: {} } as const;
    const { data } = shapeEvent(hidden, { ...event, data: EventData.json(example) });
    return data === undefined ? [] : [data.exactValue];
  });

/** Reads and deletes a topic's event types. `PutSchema` creates and changes them. */
@Injectable()
export class ManageSchemas {
  constructor(
    private readonly inspectTopics: InspectTopics,
    private readonly schemas: SchemaStore,
    private readonly topics: TopicStore,
    @InjectUnitOfWork('catalog') private readonly unitOfWork: UnitOfWork,
    private readonly starts: SchemaStarts,
  ) {}

  /** The topic of the portal that describes a type. @throws SchemaNotFound */
  async topicWith({ topics }: Principal, type: string): Promise<string> {
    const topic = await this.schemas.topicWith(type, topics ?? []);
    if (topic === undefined) throw new SchemaNotFound('portal', type);
    return topic;
  }

  /**
   * Reads an event type with the newest version of its schema, or with a given one. If the topic
   * hides fields, a tenant gets the examples without them, and no schema: any keyword may name them.
   * @throws TopicForbidden, TopicNotFound, SchemaNotFound
   */
  async get(
    principal: Principal,
    topic: string,
    type: string,
    number?: number,
  ): Promise<FoundSchema> {
    const stored = await this.inspectTopics.stored(principal, topic);
    const subject = await this.schemas.find(stored.uid, type);
    const hidden = principal.tenant === null ? null : stored.customerTransform;
    const version =
      subject && !hidden
        ? await this.schemas.findVersion(subject.uid, number ?? subject.newest)
        : undefined;
    if (subject === undefined || (number !== undefined && version === undefined))
      throw new SchemaNotFound(topic, type, number);
    const examples = hidden ? cutExamples(hidden, subject.examples) : subject.examples;
    return { subject: { ...subject, examples }, version, checking: schemaCheckingOf(stored) };
  }

  /**
   * Lists the event types of a topic, sorted by name.
   * @throws TopicForbidden, TopicNotFound, CursorInvalid
   */
  async list(
    principal: Principal,
    topic: string,
    limit: number,
    cursor: string | undefined,
  ): Promise<Page<SubjectSummary>> {
    const { uid } = await this.inspectTopics.stored(principal, topic);
    return readPage({ limit, cursor }, byText('type'), (count, afterType) =>
      this.schemas.list(uid, count, afterType),
    );
  }

  /**
   * Removes an event type from its topic's catalogue, with all versions of its schema.
   * @throws TopicForbidden, TopicNotFound, CatalogReadOnly, SchemaNotFound, PreconditionFailed
   */
  async delete(principal: Principal, name: string, type: string, ifMatch?: string): Promise<void> {
    if (principal.tenant !== null) throw new CatalogReadOnly();
    const topic = await this.inspectTopics.stored(principal, name);
    await this.unitOfWork.run(async (tx) => {
      const locked = await this.topics.lock(tx.manager, topic.uid);
      const subject = await this.schemas.find(topic.uid, type, tx.manager);
      if (subject === undefined) throw new SchemaNotFound(name, type);
      requireIfMatch(ifMatch, subject);
      // Otherwise the type's older records would be judged by `*`, or count as having no schema.
      if (locked && subject.schema !== null) await this.starts.forget(tx, locked, subject);
      await this.schemas.remove(tx.manager, subject.uid);
      tx.publishState(schemasState, subject.uid, subject.version + 1, null);
      const details = { eventType: type, version: subject.newest };
      recordAction(tx, auditEntry(principal, 'schema.deleted', topicSubject(topic), details));
    });
  }
}
