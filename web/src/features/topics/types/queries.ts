import { queryOptions } from '@tanstack/react-query';
import { api, getWithETag, type Schemas, type Tagged } from '../../../api/client';

/** An event type in a list. */
export type TypeSummary = Schemas['SchemaSummaryView'];

/** An event type with its newest schema, and the tag for `If-Match`. */
export type StoredType = Tagged<Schemas['SchemaView']>;

/** The path of one event type. */
export const TYPE_PATH = '/v1/topics/{topic}/schemas/{type}';

/** Stands for all types without a schema of their own. */
export const ANY_TYPE = '*';

/** Reads all pages of a topic's event types. */
export async function readTypes(topic: string, signal?: AbortSignal): Promise<TypeSummary[]> {
  const types: TypeSummary[] = [];
  let cursor: string | undefined;
  do {
    const query = { cursor, limit: 200 };
    const page = await api('GET', '/v1/topics/{topic}/schemas', {
      params: { topic },
      query,
      signal,
    });
    types.push(...page.data);
    cursor = page.nextCursor ?? undefined;
  } while (cursor);
  return types;
}

/** A topic's event types. Needs the ability `findEvents` or `inspect`. */
export const typesQuery = (topic: string) =>
  queryOptions({
    queryKey: ['schemas', topic],
    queryFn: ({ signal }) => readTypes(topic, signal),
    gcTime: 0,
  });

/** One event type. */
export const typeQuery = (topic: string, type: string) =>
  queryOptions({
    queryKey: ['schemas', topic, type],
    queryFn: ({ signal }): Promise<StoredType> =>
      getWithETag(TYPE_PATH, { params: { topic, type }, signal }),
    gcTime: 0,
  });
