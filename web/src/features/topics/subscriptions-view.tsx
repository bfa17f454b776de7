import { SubscriptionList } from '../subscriptions/list/subscription-list';
import { useTopicName } from './queries';

/** The topic's subscriptions with their figures. */
export function SubscriptionsView() {
  return <SubscriptionList topic={useTopicName()} />;
}
