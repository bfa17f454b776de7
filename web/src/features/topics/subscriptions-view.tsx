import { TopicGroups } from '../groups/topic-groups';
import { useSession } from '../session/session';
import { SubscriptionList } from '../subscriptions/list/subscription-list';
import { useTopicName } from './queries';

/** Who reads the topic: its consumer groups and its subscriptions, with their figures. */
export function SubscriptionsView() {
  const topic = useTopicName();
  const { seesGroups } = useSession();
  return (
    <>
      <SubscriptionList topic={topic} />
      {seesGroups && <TopicGroups topic={topic} />}
    </>
  );
}
