import { useQuery } from '@tanstack/react-query';
import { useSession } from '../session/session';
import { subscriptionQuery, type Subscription } from './queries';

type Titled = Pick<Subscription, 'id'> &
  Partial<Pick<Subscription, 'name' | 'webhook' | 'batch'>> & { target?: string | null };

const GENERATED_ID = /^sub-[\da-f]{8}-[\da-f-]{27}$/;

/** The host of a subscription that has no name, and only a generated id. Else its name or id. */
export function titleOf({ id, name, target, webhook, batch }: Titled): string {
  if (name || !GENERATED_ID.test(id)) return name || id;
  return target ?? (webhook ? new URL(webhook.url).host : batch?.files.url) ?? id;
}

/** The title for a row that lacks the host, because not every key may see that. */
export function useTitle(row: Titled): string {
  const enabled = useSession().can('inspect') && GENERATED_ID.test(titleOf(row));
  const { data } = useQuery({ ...subscriptionQuery(row.id), enabled, staleTime: 60_000 });
  return titleOf((enabled && data) || row);
}

/** `useTitle` for a table's cell. */
export const SubscriptionTitle = (row: Titled): string => useTitle(row);
