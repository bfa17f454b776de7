import type { ResponseOf } from '@millrace/client';
import { keepPreviousData, useInfiniteQuery } from '@tanstack/react-query';
import { REFRESH_MS } from '../endpoints/queries';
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
  delivered: 'Delivered',
  waiting: 'Waiting',
  retrying: 'Retrying',
  'given-up': 'Given up',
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
/** A request reads a limited part of the log, and may find nothing in it. */
const REQUESTS_PER_SEARCH = 10;
/** A list spends at most about a tenth of its time on refreshing. */
const REST_FACTOR = 10;

async function readPage({ status = '', ...filter }: Filter, from: string, signal: AbortSignal) {
  const startedAt = performance.now();
  const query = {
    ...filter,
    status: status in STATUSES ? (status as keyof typeof STATUSES) : undefined,
    limit: PAGE_SIZE,
  };
  for (let cursor = from, requests = 1; ; requests += 1) {
    signal.throwIfAborted();
    const page = await api('GET', '/v1/portal/deliveries', { query: { ...query, cursor } });
    if (page.data.length > 0 || !page.nextCursor || requests === REQUESTS_PER_SEARCH)
      return { ...page, tookMs: performance.now() - startedAt };
    cursor = page.nextCursor;
  }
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
