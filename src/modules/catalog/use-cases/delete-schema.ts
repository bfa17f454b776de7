import { Injectable } from '@nestjs/common';

import { requireIfMatch } from '#common/entities/etag.js';
import { schemasState } from '#kafka/contracts/catalog.contracts.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { auditEntry, topicSubject } from '#shared/telemetry/audit/audit-entry.js';
import { recordAction } from '#shared/telemetry/audit/record-action.js';
import type { Principal } from '#shared/auth/principal.js';
import { CatalogReadOnly, SchemaNotFound } from '../domain/catalog.errors.js';
import { SchemaStore } from '../persistence/schema.store.js';
import { TopicStore } from '../persistence/topic.store.js';
import { GetTopic } from './get-topic.js';

/** Removes an event type from its topic's catalogue, with all versions of its schema. */
@Injectable()
export class DeleteSchema {
  constructor(
    private readonly getTopic: GetTopic,
    private readonly topics: TopicStore,
    private readonly schemas: SchemaStore,
    @InjectUnitOfWork('catalog') private readonly unitOfWork: UnitOfWork,
  ) {}

  /** @throws TopicForbidden, TopicNotFound, CatalogReadOnly, SchemaNotFound, PreconditionFailed */
  async execute(principal: Principal, name: string, type: string, ifMatch?: string): Promise<void> {
    if (principal.tenant !== null) throw new CatalogReadOnly();
    const topic = await this.getTopic.stored(principal, name);
    await this.unitOfWork.run(async (tx) => {
      await this.topics.lock(tx.manager, topic.uid);
      const subject = await this.schemas.find(topic.uid, type, tx.manager);
      if (subject === undefined) throw new SchemaNotFound(name, type);
      requireIfMatch(ifMatch, subject);
      await this.schemas.remove(tx.manager, subject.uid);
      tx.publishState(schemasState, subject.uid, subject.version + 1, null);
      const details = { eventType: type, version: subject.newest };
      recordAction(tx, auditEntry(principal, 'schema.deleted', topicSubject(topic), details));
    });
  }
}
