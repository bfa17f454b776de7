import { Link } from '@tanstack/react-router';
import { GroupLink } from '../groups/group';
import { useSession } from '../session/session';
import { SubscriptionTitle } from '../subscriptions/title';
import type { EventDelivery } from './queries';

/** Names who gets an event: a subscription, or the service to which a queue gives its retries. */
export function ReaderLink({ id, consumerGroup }: EventDelivery['subscription']) {
  if (useSession().seesGroups && consumerGroup) return <GroupLink id={consumerGroup} />;
  return (
    <Link to="/subscriptions/$id" params={{ id }}>
      <SubscriptionTitle id={id} consumerGroup={consumerGroup} />
    </Link>
  );
}
