import { useQuery } from '@tanstack/react-query';
import { api } from '../../../api/client';
import { useSession } from '../../session/session';

async function typesWithSchemas(topic: string, signal: AbortSignal): Promise<string[]> {
  const types: string[] = [];
  let cursor: string | undefined;
  do {
    const query = { cursor, limit: 200 };
    const page = await api('GET', '/v1/topics/{topic}/schemas', {
      params: { topic },
      query,
      signal,
    });
    types.push(
      ...page.data.filter(({ newestVersion }) => newestVersion > 0).map(({ type }) => type),
    );
    cursor = page.nextCursor ?? undefined;
  } while (cursor);
  return types;
}

/** The types that have schemas, and the schema that applies to one type. */
export function useSchema(topic: string, eventType: string) {
  const readable = useSession().can('manage');
  const list = useQuery({
    queryKey: ['schemas', topic],
    queryFn: ({ signal }) => typesWithSchemas(topic, signal),
    enabled: readable,
  });
  const type = [eventType, '*'].find((name) => list.data?.includes(name));
  const one = useQuery({
    queryKey: ['schemas', topic, type],
    queryFn: ({ signal }) =>
      api('GET', '/v1/topics/{topic}/schemas/{type}', { params: { topic, type: type! }, signal }),
    enabled: type !== undefined,
  });
  return {
    readable,
    types: list.data?.filter((name) => name !== '*') ?? [],
    schema: one.data,
    loading: list.isLoading || one.isLoading,
    error: list.error ?? one.error,
  };
}
