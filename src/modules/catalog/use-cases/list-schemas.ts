import { Injectable } from '@nestjs/common';

import { decodePageCursor, pageOf, type Page } from '#common/collections/paging.js';
import type { Principal } from '#shared/auth/principal.js';
import type { SubjectSummary } from '../domain/event-schema.js';
import { SchemaStore } from '../persistence/schema.store.js';
import { GetTopic } from './get-topic.js';

/** Lists the event types of a topic, sorted by name. */
@Injectable()
export class ListSchemas {
  constructor(
    private readonly getTopic: GetTopic,
    private readonly schemas: SchemaStore,
  ) {}

  /** @throws TopicForbidden, TopicNotFound, CursorInvalid */
  async execute(
    principal: Principal,
    topic: string,
    limit: number,
    cursor: string | undefined,
  ): Promise<Page<SubjectSummary>> {
    const { uid } = await this.getTopic.stored(principal, topic);
    const afterType = cursor === undefined ? undefined : String(decodePageCursor(cursor, 1)[0]);
    const rows = await this.schemas.list(uid, limit + 1, afterType);
    return pageOf(rows, limit, ({ type }) => [type]);
  }
}
