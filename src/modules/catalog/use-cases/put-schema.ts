import { Inject, Injectable } from '@nestjs/common';

import { requireIfMatch } from '#common/entities/etag.js';
import { newUid } from '#common/entities/ids.js';
import { compileSchema } from '#common/events/schema/compile-schema.js';
import { TopicNotFound } from '#common/events/topic.errors.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import { schemaCheckingOf, schemasState } from '#kafka/contracts/catalog.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { auditEntry, topicSubject } from '#shared/audit/audit-entry.js';
import { recordAction } from '#shared/audit/record-action.js';
import { requireTopic } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';
import { CatalogReadOnly } from '../domain/catalog.errors.js';
import { requireDecidable } from '../domain/compatibility/compatibility.js';
import type { Fits } from '../domain/compatibility/inclusion.js';
import {
  requireEventType,
  requireSchemaWithinLimits,
  schemaStateOf,
  type SchemaSubject,
} from '../domain/event-schema.js';
import { jsonEqual } from '../domain/json-equal.js';
import {
  firstRevision,
  nextRevision,
  versionConflict,
  type SchemaRequest,
} from '../domain/schema-revision.js';
import { SchemaStore } from '../persistence/schema.store.js';
import { TopicStore } from '../persistence/topic.store.js';
import type { FoundSchema } from './get-schema.js';

/** Input of PutSchema. */
export interface PutSchemaInput extends SchemaRequest {
  readonly topic: string;
  readonly type: string;
  readonly ifMatch?: string;
  /** Whether to check the request, and to store nothing. */
  readonly dryRun?: boolean;
}

/** The version that contains the schema, and whether it is new. */
export interface PutSchemaResult extends FoundSchema {
  readonly created: boolean;
}

type Registered = Omit<PutSchemaResult, 'checking'>;

const fits: Fits = (schema, document) => compileSchema(schema)(document).length === 0;

/** Registers a schema for an event type of a topic. Repeating the newest schema changes nothing. */
@Injectable()
export class PutSchema {
  constructor(
    private readonly topics: TopicStore,
    private readonly schemas: SchemaStore,
    @InjectUnitOfWork('catalog') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /** @throws the errors of the catalog and of src/shared/auth, SchemaInvalid, PreconditionFailed */
  async execute(principal: Principal, input: PutSchemaInput): Promise<PutSchemaResult> {
    requireEventType(input.type);
    requireTopic(principal, input.topic);
    if (principal.tenant !== null) throw new CatalogReadOnly();
    requireSchemaWithinLimits(input.schema);
    compileSchema(input.schema);
    // Last, so that a dry run checks the schema also for a topic that does not exist yet.
    const topic = await this.topics.find(input.topic);
    if (topic === undefined) {
      requireDecidable(input.compatibility ?? 'NONE', input.schema);
      throw new TopicNotFound(input.topic);
    }
    const put = (tx: UnitOfWorkTransaction) => this.put(tx, principal, topic.uid, input);
    return input.dryRun ? this.unitOfWork.rehearse(put) : this.unitOfWork.run(put);
  }

  private async put(
    tx: UnitOfWorkTransaction,
    principal: Principal,
    topicUid: string,
    input: PutSchemaInput,
  ): Promise<PutSchemaResult> {
    const topic = await this.topics.lock(tx.manager, topicUid);
    if (topic === undefined || topic.status !== 'active') throw new TopicNotFound(input.topic);
    const subject = await this.schemas.find(topicUid, input.type, tx.manager);
    requireIfMatch(input.ifMatch, subject);
    const checking = schemaCheckingOf(topic);
    if (subject !== undefined && (input.version ?? subject.newest) < subject.newest)
      return { ...(await this.repeat(tx, subject, input)), checking };
    const registered = await this.revise(tx, subject, topicUid, input);
    if (registered.subject !== subject) {
      const details = { eventType: input.type, version: registered.subject.newest };
      recordAction(tx, auditEntry(principal, 'schema.changed', topicSubject(topic), details));
    }
    return { ...registered, checking };
  }

  private async revise(
    tx: UnitOfWorkTransaction,
    subject: SchemaSubject | undefined,
    topicUid: string,
    input: PutSchemaInput,
  ): Promise<Registered> {
    const createdAt = this.clock.now();
    const { topic, type } = input;
    const revised = subject
      ? nextRevision(subject, input, fits)
      : firstRevision({ uid: newUid(), topicUid, topic, type, createdAt }, input);
    if (subject === undefined) await this.schemas.insert(tx.manager, revised);
    else if (revised !== subject) await this.schemas.update(tx.manager, revised);
    const { uid, newest, schema, version } = revised;
    const created = newest !== subject?.newest;
    if (created)
      await this.schemas.addVersion(tx.manager, {
        subjectUid: uid,
        number: newest,
        schema,
        createdAt,
      });
    if (revised !== subject) tx.publishState(schemasState, uid, version, schemaStateOf(revised));
    return { subject: revised, version: await this.version(tx, revised, newest), created };
  }

  /** Earlier versions never change, so a request for one must contain the same schema. */
  private async repeat(
    tx: UnitOfWorkTransaction,
    subject: SchemaSubject,
    { schema, version: number = subject.newest }: PutSchemaInput,
  ): Promise<Registered> {
    const version = await this.version(tx, subject, number);
    if (!jsonEqual(version.schema, schema)) throw versionConflict(number, subject.newest);
    return { subject, version, created: false };
  }

  private async version(
    { manager }: UnitOfWorkTransaction,
    subject: SchemaSubject,
    number: number,
  ) {
    const version = await this.schemas.findVersion(subject.uid, number, manager);
    if (version === undefined) throw versionConflict(number, subject.newest);
    return version;
  }
}
