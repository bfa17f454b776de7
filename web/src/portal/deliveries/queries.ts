import type { ResponseOf } from '@millrace/client';
import { keepPreviousData, useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { MESSAGE_ID } from '../../lib/search-text';
import { REFRESH_MS } from '../endpoints/queries';
import { firstFindings } from '../model/first-findings';
import { api } from '../session';
import { createStore, useStore } from '../store';

type AttemptPage = ResponseOf<'GET', '/v1/portal/attempts'>;
/** One request to an endpoint, with the names of its event. */
export type Attempt = AttemptPage['data'][number];
/** One event on its way to one endpoint. */
export type Delivery = ResponseOf<'GET', '/v1/portal/endpoints/{id}/deliveries/{deliveryId}'>;

/** A delivery in a list. */
export type ListedDelivery = ResponseOf<'GET', '/v1/portal/deliveries'>['data'][number];

/** The statuses that a filter can select, with their names. */
export const STATUSES = {
  completed: 'Completed',
  waiting: 'Waiting',
  retrying: 'Retrying',
  running: 'Running',
  dead: 'Dead',
};

/** Selects deliveries. Empty values select all. */
export interface Filter {
  readonly endpoint?: string;
  readonly status?: string;
  readonly type?: string;
  /** An event's id, key or `webhook-id`. */
  readonly q?: string;
  readonly since?: string;
  readonly until?: string;
}

const PAGE_SIZE = 25;
/** A list spends at most about a tenth of its time on refreshing. */
const REST_FACTOR = 10;

async function readPage({ status = '', ...filter }: Filter, from: string, signal: AbortSignal) {
  const startedAt = performance.now();
  const query = {
    ...filter,
    state: status in STATUSES ? (status as keyof typeof STATUSES) : undefined,
    limit: PAGE_SIZE,
  };
  const page = await firstFindings((cursor) => {
    signal.throwIfAborted();
    return api('GET', '/v1/portal/deliveries', { query: { ...query, cursor } });
  }, from);
  return { ...page, tookMs: performance.now() - startedAt };
}

/** The last attempt with a filter's id and type. Other customers' events do not slow this search. */
export function useLastAttempt({ status: _status, q, ...filter }: Filter): Attempt | undefined {
  const id = q && MESSAGE_ID.test(q) ? { messageId: q } : { eventId: q };
  const query = { ...filter, ...id, limit: 1 };
  return useQuery({
    queryKey: ['attempts', query],
    queryFn: () => api('GET', '/v1/portal/attempts', { query }),
  }).data?.data[0];
}

/** The log may hold an attempt back for 30 s. */
const EXPECT_MS = 60_000;
const expecting = createStore(false);
let expectation: ReturnType<typeof setTimeout> | undefined;

/** Tells the lists that the customer has asked for new attempts, and waits to see them. */
export function expectAttempts(): void {
  expecting.set(true);
  clearTimeout(expectation);
  expectation = setTimeout(() => expecting.set(false), EXPECT_MS);
}

/** Whether the customer has just asked for new attempts. */
export const useExpectsAttempts = (): boolean => useStore(expecting);

/** Deliveries. A list that takes long to read refreshes less often, except after `expectAttempts`. */
export function useDeliveries(filter: Filter) {
  const expected = useExpectsAttempts();
  return useInfiniteQuery({
    queryKey: ['deliveries', filter],
    queryFn: ({ pageParam, signal }) => readPage(filter, pageParam, signal),
    initialPageParam: '',
    getNextPageParam: ({ nextCursor }) => nextCursor,
    placeholderData: keepPreviousData,
    gcTime: 0,
    refetchInterval({ state }) {
      const tookMs = state.data?.pages.reduce((sum, page) => sum + page.tookMs, 0) ?? 0;
      return Math.max(REFRESH_MS, expected ? 0 : tookMs * REST_FACTOR);
    },
  });
}
