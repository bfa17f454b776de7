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

/** Selects attempts. Empty values select all. */
export interface Filter {
  readonly endpoint?: string;
  readonly status?: string;
  readonly type?: string;
  /** An event's id, or its `webhook-id`. */
  readonly id?: string;
}

const PAGE_SIZE = 25;
const MESSAGE_ID = /^msg_[a-z2-7]{26}$/;
/** A search reads a limited part of the log with each request, and may find nothing in it. */
const REQUESTS_PER_SEARCH = 10;

async function readPage({ id = '', status, ...filter }: Filter, from: string) {
  const query = {
    ...filter,
    status: (['delivered', 'failed'] as const).find((each) => each === status),
    [MESSAGE_ID.test(id) ? 'messageId' : 'eventId']: id,
    limit: PAGE_SIZE,
  };
  for (let cursor = from, requests = 1; ; requests += 1) {
    const page = await api('GET', '/v1/portal/attempts', { query: { ...query, cursor } });
    if (page.data.length > 0 || !page.nextCursor || requests === REQUESTS_PER_SEARCH) return page;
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

/** Attempts, newest first. A search or a longer list refreshes only after `expectAttempts`. */
export function useAttempts(filter: Filter) {
  const expected = useExpectsAttempts();
  return useInfiniteQuery({
    queryKey: ['attempts', filter],
    queryFn: ({ pageParam }) => readPage(filter, pageParam),
    initialPageParam: '',
    getNextPageParam: ({ nextCursor }) => nextCursor,
    placeholderData: keepPreviousData,
    gcTime: 0,
    refetchInterval({ state }) {
      const isCheap = !filter.id && !filter.type && (state.data?.pages.length ?? 0) <= 1;
      return (isCheap || expected) && REFRESH_MS;
    },
  });
}
