import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { api } from '../../api/client';
import { Empty, Loaded, Pager, Panel } from '../../components';
import { useParam } from '../../hooks/use-param';
import { SubscriptionTable } from '../subscriptions/list/subscription-table';
import { useRights } from '../subscriptions/use-rights';
import { useTopicName } from './queries';

/** The topic's subscriptions with their health. */
export function SubscriptionsView() {
  const topic = useTopicName();
  const [cursor] = useParam('cursor');
  const list = useQuery({
    queryKey: ['topic-subscriptions', topic, cursor],
    queryFn: ({ signal }) => api('GET', '/v1/subscriptions', { query: { topic, cursor }, signal }),
    refetchInterval: 5_000,
    gcTime: 0,
  });
  const create = useRights().creates && (
    <Link className="button primary" to="/new-subscription" search={{ topic }}>
      New subscription
    </Link>
  );
  const empty = (
    <Empty title="This topic has no subscriptions that your key may see.">
      A new subscription can start with the events that the topic still keeps.
    </Empty>
  );
  return (
    <Panel title="Subscriptions" actions={create}>
      <Loaded query={list} what="the subscriptions">
        {({ data }) => <SubscriptionTable latest={data} view={cursor ?? ''} empty={empty} />}
      </Loaded>
      <Pager nextCursor={list.data?.nextCursor} />
    </Panel>
  );
}
