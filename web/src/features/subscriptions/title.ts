import { useQuery } from '@tanstack/react-query';
import { useSession } from '../session/session';
import { subscriptionQuery, type Subscription } from './queries';

type Titled = Pick<Subscription, 'id'> &
  Partial<Pick<Subscription, 'name' | 'webhook' | 'batch' | 'queue'>> & {
    target?: string | null;
    consumerGroup?: string;
  };

const GENERATED_ID = /^sub-[\da-f]{8}-[\da-f-]{27}$/;

/** A subscription's name, or its service's. Else its id, or its host if that id is generated. */
export function titleOf({ id, name, target, webhook, batch, ...row }: Titled): string {
  const given = name || row.consumerGroup || row.queue?.consumerGroup;
  if (given || !GENERATED_ID.test(id)) return given || id;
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

/** A subscription in a question. The id of a service's queue is generated, and means nothing. */
export const subjectOf = ({
  id,
  queue,
  consumerGroup = queue?.consumerGroup ?? undefined,
}: Titled): string => (consumerGroup ? `the queue of ${consumerGroup}` : id);
