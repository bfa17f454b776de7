import { useQuery, useQueryClient } from '@tanstack/react-query';
import { createContext, use } from 'react';
import { api, type ResponseOf } from '../../../api/client';
import type { Subscription } from '../queries';

/** How often the page reads status, progress and lists again. */
export const REFRESH_MS = 3_000;

/** A subscription's progress. Its fields depend on the kind. */
export type SubscriptionStats = ResponseOf<'GET', '/v1/subscriptions/{id}/stats'>;

/** Gives the page's subscription to its tabs and dialogs. */
export const SubscriptionContext = createContext<Subscription | null>(null);

/** The page's subscription. */
export const useSubscription = (): Subscription => use(SubscriptionContext)!;

/** The subscription's progress. A broken one has none. Only one caller polls. */
export function useStats({ poll = false } = {}) {
  const { id, uid, status } = useSubscription();
  return useQuery({
    queryKey: ['delivery', uid, 'stats'],
    queryFn: ({ signal }) => api('GET', '/v1/subscriptions/{id}/stats', { params: { id }, signal }),
    enabled: status !== 'broken',
    staleTime: REFRESH_MS,
    refetchInterval: ({ state }) => (poll && state.data ? REFRESH_MS : false),
  });
}

/** Returns a function that reads the progress and the open list again. */
export function useRefresh(): () => void {
  const { uid } = useSubscription();
  const client = useQueryClient();
  return () => void client.invalidateQueries({ queryKey: ['delivery', uid] });
}
