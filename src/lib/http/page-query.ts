import { DEFAULT_PAGE_LIMIT, MAX_PAGE_LIMIT } from '#lib/collections/paging.js';
import { orders } from '#lib/collections/sorted-page.js';
import * as s from '#lib/json/schema.js';
import { OptionalField, OptionalText, QueryInteger } from './fields.js';

/** The query of every list. Lists with more parameters extend it. */
export class PageQuery {
  @QueryInteger({ minimum: 1, maximum: MAX_PAGE_LIMIT, default: DEFAULT_PAGE_LIMIT })
  readonly limit: number = DEFAULT_PAGE_LIMIT;

  @OptionalText(2048, '`nextCursor` of the previous page.')
  readonly cursor?: string;
}

/** The query of a list that can be sorted. Each list adds its own `sort`. */
export class SortedQuery extends PageQuery {
  @OptionalField(s.choice(orders, { default: 'asc' }))
  readonly order: 'asc' | 'desc' = 'asc';
}
