import { infiniteQueryOptions, queryOptions } from '@tanstack/react-query';
import { api, reading, type ResponseOf } from '../../api/client';

const EVENT = '/v1/topics/{topic}/events/{partition}/{offset}';
const DELIVERIES = '/v1/topics/{topic}/events/{partition}/{offset}/deliveries';
const TIMELINE = '/v1/timelines/{correlationId}';
const REFRESH_MS = 3000;

/** Where an event is stored. */
export type EventPosition = { topic: string; partition: number; offset: number };
/** An event with its record's time and headers. */
export type StoredEvent = ResponseOf<'GET', typeof EVENT>;
/** A page of an event's deliveries. */
export type EventDeliveries = ResponseOf<'GET', typeof DELIVERIES>;
/** What became of an event in one subscription. */
export type EventDelivery = EventDeliveries['data'][number];
/** Selects the subscriptions whose deliveries of an event are shown. */
export type DeliveriesView = {
  match?: EventDelivery['match']['result'];
  subscription?: string;
  cursor?: string;
};
/** What to search for, and where. */
export type Search = Partial<
  Record<'q' | 'exact' | 'tenant' | 'type' | 'topic' | 'from' | 'to' | 'filter', string>
>;
/** The result of one request of a search. */
export type SearchPage = ResponseOf<'GET', '/v1/events'>;

/** One event. With `raw` it is not decoded, and with `record` it has its record's exact bytes. */
export const eventQuery = (params: EventPosition, query: { raw?: true; record?: true } = {}) =>
  queryOptions({
    queryKey: ['event', params, query],
    queryFn: reading(EVENT, { params, query }),
  });

/**
 * A page of an event's deliveries. It is not cached, because the page holds on to its first result.
 */
export const deliveriesQuery = (params: EventPosition, view: DeliveriesView) =>
  queryOptions({
    queryKey: ['event deliveries', params, view],
    queryFn: ({ signal }) =>
      api('GET', DELIVERIES, { params, query: { ...view, limit: 25 }, signal }),
    refetchInterval: ({ state }) => state.data !== undefined && REFRESH_MS,
    gcTime: 0,
  });

/** A search for events. Its requests are costly, so it never repeats them unasked. */
export const searchQuery = (search: Search) =>
  infiniteQueryOptions({
    queryKey: ['event-search', search],
    queryFn: ({ pageParam: cursor, signal }) =>
      api('GET', '/v1/events', { query: { ...search, cursor }, signal }),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (page) => page.nextCursor,
    staleTime: Infinity,
    gcTime: 0,
  });

/** The events of pages, each once. A search for a text and an exact lookup may find the same ones. */
export function rowsOf(pages: SearchPage[]): SearchPage['data'] {
  const rows = pages.flatMap(({ data }) => data);
  return [
    ...new Map(rows.map((row) => [[row.topic, row.partition, row.offset].join(), row])).values(),
  ];
}

/** A page of a timeline. */
export type Timeline = ResponseOf<'GET', typeof TIMELINE>;

/** Asks until Millrace has finished its search. Only a small timeline refreshes. */
export const timelineQuery = (
  correlationId: string,
  view: Record<string, string | undefined>,
  onProgress: (events: number) => void,
) =>
  queryOptions({
    queryKey: ['timeline', correlationId, view],
    queryFn: async ({ signal, client, queryKey }): Promise<Timeline> => {
      // A cursor accepts the survey of its first page, so a refresh names its first event instead.
      const from = view['cursor'] && client.getQueryData<Timeline>(queryKey)?.data[0]?.messageId;
      for (let query: typeof view = from ? { ...view, from, cursor: undefined } : view; ;) {
        const page = await api('GET', TIMELINE, { params: { correlationId }, query, signal });
        if (page.complete) return page;
        onProgress(page.totals.events);
        query = { ...view, cursor: page.nextCursor! };
      }
    },
    enabled: correlationId !== '',
    refetchInterval({ state: { data } }) {
      if (!data?.totals.events || data.totals.events >= 1000) return false;
      // An ended timeline can go on, for example from an application's outbox.
      return data.ended ? 5 * REFRESH_MS : REFRESH_MS;
    },
    gcTime: 0,
  });
