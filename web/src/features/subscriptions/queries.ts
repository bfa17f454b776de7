import { queryOptions } from '@tanstack/react-query';
import { reading, type Schemas } from '../../api/client';

/** A subscription as Millrace returns it. */
export type Subscription = Schemas['SubscriptionView'];

/** One subscription. Invalidate `['subscriptions']` to refresh the lists too. */
export const subscriptionQuery = (id: string) =>
  queryOptions({
    queryKey: ['subscriptions', id],
    queryFn: reading('/v1/subscriptions/{id}', { params: { id } }),
  });
