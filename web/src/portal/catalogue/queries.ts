import type { ResponseOf } from '@millrace/client';
import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { api } from '../session';

/** All event types that the company offers. */
export type Catalogue = ResponseOf<'GET', '/v1/portal/event-types'>;
/** An event type without its schema and examples. */
export type TypeSummary = Catalogue['data'][number];
/** An event type with its schema and examples. */
export type EventType = ResponseOf<'GET', '/v1/portal/event-types/{type}'>;

const FRESH_MS = 60_000;

/** The catalogue. */
export const useCatalogue = (): UseQueryResult<Catalogue> =>
  useQuery({
    queryKey: ['event-types'],
    queryFn: () => api('GET', '/v1/portal/event-types'),
    staleTime: FRESH_MS,
  });

/** One type of the catalogue. */
export const useEventType = (type: string): UseQueryResult<EventType> =>
  useQuery({
    queryKey: ['event-types', type],
    queryFn: () => api('GET', '/v1/portal/event-types/{type}', { params: { type } }),
    staleTime: FRESH_MS,
  });
