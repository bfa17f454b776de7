import { Injectable } from '@nestjs/common';

import { decodePageCursor, pageOf, type Page } from '#common/collections/paging.js';
import type { Principal } from '#shared/auth/principal.js';
import type { Source } from '../domain/source.js';
import { SourceStore } from '../persistence/source.store.js';

interface SourceQuery {
  readonly topic?: string;
  readonly tenant?: string;
  readonly limit: number;
  readonly cursor?: string;
}

/** Returns a page of the sources that the caller may see, sorted by id. */
@Injectable()
export class ListSources {
  constructor(private readonly store: SourceStore) {}

  /** @throws CursorInvalid */
  async execute(principal: Principal, query: SourceQuery): Promise<Page<Source>> {
    const { topic, tenant, limit, cursor } = query;
    const rows = await this.store.list({
      tenants: [principal.tenant, tenant].filter((each) => typeof each === 'string'),
      topic,
      amongTopics: principal.topics,
      afterId: cursor === undefined ? '' : String(decodePageCursor(cursor, 1)[0]),
      limit: limit + 1,
    });
    return pageOf(rows, limit, ({ id }) => [id]);
  }
}
