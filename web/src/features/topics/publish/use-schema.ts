import { useQuery } from '@tanstack/react-query';
import { useSession } from '../../session/session';
import { ANY_TYPE, typeQuery, typesQuery } from '../types/queries';

/** The types of the catalogue, and the schema and the first example of one type. */
export function useSchema(topic: string, eventType: string) {
  const { can } = useSession();
  const readable = can('inspect') || can('findEvents');
  const list = useQuery({ ...typesQuery(topic), enabled: readable });
  const find = (name: string) => list.data?.find(({ type }) => type === name);
  const checked = [eventType, ANY_TYPE].find((name) => find(name)?.newestVersion);
  const one = useQuery({ ...typeQuery(topic, checked ?? ''), enabled: checked !== undefined });
  const own = useQuery({
    ...typeQuery(topic, eventType),
    enabled: Boolean(find(eventType)?.exampleCount),
  });
  return {
    readable,
    types: list.data?.map(({ type }) => type).filter((type) => type !== ANY_TYPE) ?? [],
    schema: one.data?.body,
    example: own.data?.body.examples[0],
    loading: list.isLoading || one.isLoading,
    error: list.error ?? one.error,
  };
}
