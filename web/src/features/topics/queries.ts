import { queryOptions } from '@tanstack/react-query';
import { useParams } from '@tanstack/react-router';
import { api, reading, type RequestOptions } from '../../api/client';
import { useSession } from '../session/session';
import type { EventPage } from './event-page';

type Path = '/v1/topics/{topic}/events';

/** The name of the topic in the URL. */
export const useTopicName = (): string => useParams({ from: '/app/topics/$topic' }).topic;

/** Whether the key may change topics and event types. A tenant's key may not. */
export function useChangesCatalog(): boolean {
  const { can, tenant } = useSession();
  return can('manage') && tenant === null;
}

/** A topic's settings. Needs the ability `inspect`. */
export const topicQuery = (topic: string) =>
  queryOptions({
    queryKey: ['topic', topic],
    queryFn: reading('/v1/topics/{topic}', { params: { topic } }),
  });

/** Reads a page of events. Needs the ability `findEvents`. */
export const readEvents = (
  topic: string,
  query: RequestOptions<'GET', Path>['query'],
  signal: AbortSignal,
): Promise<EventPage> =>
  api('GET', '/v1/topics/{topic}/events', { params: { topic }, query, signal });
