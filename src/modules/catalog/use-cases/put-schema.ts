import { Inject, Injectable } from '@nestjs/common';

import { schemasState } from '#kafka/contracts/catalog.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { requireTopic } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { auditEntry, topicSubject } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { requireIfMatch } from '#lib/entities/etag.js';
import { newUid } from '#lib/entities/ids.js';
import { MemoryGuard } from '#lib/health/memory-guard.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { compileSchema } from '#model/events/schema/compile-schema.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import { keptVersions } from '#model/topics/schema-history.js';
import { schemaCheckingOf } from '#model/topics/topic-state.js';
import { CatalogReadOnly, SchemaVersionConflict } from '../domain/catalog.errors.js';
import { requireDecidable } from '../domain/compatibility/compatibility.js';
import type { Fits } from '../domain/compatibility/inclusion.js';
import {
  ANY_TYPE,
  requireEventType,
  requireSchemaWithinLimits,
  schemaStateOf,
  type SchemaSubject,
} from '../domain/event-schema.js';
import { jsonEqual } from '../domain/json-equal.js';
import {
  blankSubject,
  nextRevision,
  versionConflict,
  type SchemaRequest,
} from '../domain/schema-revision.js';
import {
  changedDocumentation,
  requireMatchingExamples,
  requireUsableExamples,
} from '../domain/type-documentation.js';
import { SchemaStore } from '../persistence/schema.store.js';
import { TopicStore } from '../persistence/topic.store.js';
import { SchemaStarts } from '../provisioning/schema-starts.js';
import type { FoundSchema } from './manage-schemas.js';

/** Input of PutSchema. */
export interface PutSchemaInput extends SchemaRequest {
  readonly topic: string;
  readonly type: string;
  readonly ifMatch?: string;
  /** Whether to check the request, and to store nothing. */
  readonly dryRun?: boolean;
}

/** The version that contains the schema, and whether it or the type is new. */
export interface PutSchemaResult extends FoundSchema {
  readonly created: boolean;
}

type Registered = Omit<PutSchemaResult, 'checking'>;

const fits: Fits = (schema, document) => compileSchema(schema)(document).length === 0;

/** Creates or changes an event type of a topic. Repeating the request changes nothing. */
@Injectable()
export class PutSchema {
  constructor(
    private readonly topics: TopicStore,
    private readonly schemas: SchemaStore,
    @InjectUnitOfWork('catalog') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly memory: MemoryGuard,
    private readonly starts: SchemaStarts,
  ) {}

  /** @throws the errors of the catalog and of src/kits/auth, SchemaInvalid, PreconditionFailed */
  async execute(principal: Principal, input: PutSchemaInput): Promise<PutSchemaResult> {
    requireEventType(input.type);
    requireTopic(principal, input.topic);
    if (principal.tenant !== null) throw new CatalogReadOnly();
    requireUsableExamples(input.type, input.examples ?? []);
    const { schema } = input;
    if (schema !== undefined) {
      requireSchemaWithinLimits(schema);
      requireMatchingExamples(input, compileSchema(schema));
    }
    // Last, so that a dry run checks the schema also for a topic that does not exist yet.
    const topic = await this.topics.find(input.topic);
    if (topic === undefined) {
      if (schema !== undefined) requireDecidable(input.compatibility ?? 'NONE', schema);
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
    const identity = { uid: newUid(), topicUid, topic: topic.name, type: input.type };
    const current = subject ?? blankSubject({ ...identity, createdAt: this.clock.now() });
    const revised = nextRevision(current, input, fits);
    if (revised !== current) {
      await this.checkExamples(tx, revised);
      await this.save(tx, current, await this.withStart(current, revised));
      const fields = changedDocumentation(current, input);
      const details = {
        eventType: input.type,
        version: revised.newest,
        ...(fields.length > 0 && { fields }),
      };
      recordAction(tx, auditEntry(principal, 'schema.changed', topicSubject(topic), details));
    }
    const version = await this.schemas.findVersion(revised.uid, revised.newest, tx.manager);
    return { subject: revised, version, checking, created: revised.newest !== subject?.newest };
  }

  /** Examples must match the schema that publishing would use: their type's, or else that of `*`. */
  private async checkExamples({ manager }: UnitOfWorkTransaction, subject: SchemaSubject) {
    const { topicUid, type } = subject;
    const schema = subject.schema ?? (await this.schemas.find(topicUid, ANY_TYPE, manager))?.schema;
    if (schema === undefined || schema === null) return;
    const affected =
      type === ANY_TYPE ? await this.schemas.withoutSchema(manager, topicUid) : [subject];
    if (affected.every(({ examples }) => examples.length === 0)) return;
    const validate = compileSchema(schema);
    for (const each of affected) requireMatchingExamples(each, validate);
  }

  /** A new version applies to the records that are written from now on. */
  private async withStart(current: SchemaSubject, revised: SchemaSubject): Promise<SchemaSubject> {
    const { newest: version, schema, since, earlier } = current;
    if (revised.newest === version) return revised;
    const former = schema === null ? [] : [{ version, schema, since }, ...(earlier ?? [])];
    const end = await this.starts.end(revised.topic);
    return { ...revised, since: end, earlier: keptVersions(former) };
  }

  private async save(tx: UnitOfWorkTransaction, current: SchemaSubject, revised: SchemaSubject) {
    if (current.version === 0) this.memory.admit(revised);
    if (current.version === 0) await this.schemas.insert(tx.manager, revised);
    else await this.schemas.update(tx.manager, revised);
    const { uid, newest: number, schema, version } = revised;
    if (schema === null) return;
    if (number !== current.newest) {
      const createdAt = this.clock.now();
      await this.schemas.addVersion(tx.manager, { subjectUid: uid, number, schema, createdAt });
    }
    // Also if only the documentation has changed, because the state has the version of the row.
    tx.publishState(schemasState, uid, version, schemaStateOf(revised));
  }

  /** Earlier versions never change, so a request for one must contain the same schema. */
  private async repeat(
    { manager }: UnitOfWorkTransaction,
    subject: SchemaSubject,
    input: PutSchemaInput,
  ): Promise<Registered> {
    const { newest } = subject;
    const { schema, version: number = newest } = input;
    const version = await this.schemas.findVersion(subject.uid, number, manager);
    if (!jsonEqual(version?.schema, schema)) throw versionConflict(number, newest);
    const [field] = changedDocumentation(subject, input);
    if (field !== undefined)
      throw new SchemaVersionConflict(
        `Version ${number} is not the newest one, so this request cannot change "${field}".`,
        { version: number, newest },
      );
    return { subject, version, created: false };
  }
}
