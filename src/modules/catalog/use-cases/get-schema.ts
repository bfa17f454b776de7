import { Injectable } from '@nestjs/common';

import { schemaCheckingOf, type SchemaChecking } from '#kafka/contracts/catalog.contracts.js';
import type { Principal } from '#shared/auth/principal.js';
import { SchemaNotFound } from '../domain/catalog.errors.js';
import type { SchemaSubject, SchemaVersion } from '../domain/event-schema.js';
import { SchemaStore } from '../persistence/schema.store.js';
import { GetTopic } from './get-topic.js';

/** An event type with a version of its schema, and how its topic uses schemas. */
export interface FoundSchema {
  readonly subject: SchemaSubject;
  /** Undefined: the type has no schema. */
  readonly version: SchemaVersion | undefined;
  readonly checking: SchemaChecking;
}

/** Reads an event type with the newest version of its schema, or with a given one. */
@Injectable()
export class GetSchema {
  constructor(
    private readonly getTopic: GetTopic,
    private readonly schemas: SchemaStore,
  ) {}

  /** @throws TopicForbidden, TopicNotFound, SchemaNotFound */
  async execute(
    principal: Principal,
    topic: string,
    type: string,
    number?: number,
  ): Promise<FoundSchema> {
    const stored = await this.getTopic.stored(principal, topic);
    const subject = await this.schemas.find(stored.uid, type);
    const version =
      subject && (await this.schemas.findVersion(subject.uid, number ?? subject.newest));
    if (subject === undefined || (number !== undefined && version === undefined))
      throw new SchemaNotFound(topic, type, number);
    return { subject, version, checking: schemaCheckingOf(stored) };
  }
}
