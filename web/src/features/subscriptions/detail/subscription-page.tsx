import { useQuery } from '@tanstack/react-query';
import { getRouteApi, Link, Outlet } from '@tanstack/react-router';
import { hasStatus } from '../../../api/client';
import { Badge, Crumb, Empty, Loaded, PageHeader, Panel } from '../../../components';
import { GuardedUrl } from '../../session/needs-scope';
import { useSession } from '../../session/session';
import { OpenedDelivery } from '../deliveries/delivery-table';
import { DeadLetters, HealthChip } from '../health';
import { KINDS } from '../kinds';
import { subscriptionQuery } from '../queries';
import { titleOf } from '../title';
import { Actions } from './actions/actions';
import { OperationPanel } from './actions/operation-panel';
import { SubscriptionTabs } from './subscription-tabs';
import { deadLettersOf } from './totals';
import { REFRESH_MS, SubscriptionContext, useStats, useSubscription } from './use-subscription';
import './detail.css';

const route = getRouteApi('/app/subscriptions/$id');
const crumbs = <Crumb to="/subscriptions">Subscriptions</Crumb>;

function Header() {
  const { id, name, kind, topic, health, webhook, batch, queue } = useSubscription();
  const { data: stats } = useStats({ poll: true });
  const url = webhook?.url ?? batch?.files.url;
  return (
    <PageHeader
      title={titleOf({ id, name, webhook, batch, queue })}
      crumbs={
        kind === 'queue' || kind === 'webhook' ? (
          <Link to={`/${kind}s`}>{KINDS[kind].label}s</Link>
        ) : (
          crumbs
        )
      }
      badges={
        <>
          <HealthChip health={health} />
          <DeadLetters count={stats && deadLettersOf(stats)} />
          <Badge>{KINDS[kind].label}</Badge>
        </>
      }
      description={url ? <GuardedUrl value={url} label="Copy the URL" /> : `Events of ${topic}`}
      actions={<Actions />}
    />
  );
}

function Unavailable({ id, title, children }: { id: string; title: string; children: string }) {
  return (
    <>
      <PageHeader title={id} crumbs={crumbs} />
      <Panel>
        <Empty title={title}>{children}</Empty>
      </Panel>
    </>
  );
}

/** One subscription of any kind: its actions, a running operation, and the open tab. */
export function SubscriptionPage() {
  const { id } = route.useParams();
  const { operation } = route.useSearch();
  const session = useSession();
  const allowed = session.can('inspect') && (session.subscriptions?.includes(id) ?? true);
  const query = useQuery({
    ...subscriptionQuery(id),
    enabled: allowed,
    refetchInterval: ({ state }) =>
      state.data && !hasStatus(state.error, 404) ? REFRESH_MS : false,
  });
  if (!allowed)
    return (
      <Unavailable id={id} title="Your key is not allowed to open this subscription.">
        Sign in with a key that has the scope manage or inspect, and is not limited to other
        subscriptions.
      </Unavailable>
    );
  if (hasStatus(query.error, 404))
    return (
      <Unavailable id={id} title="There is no such subscription.">
        It may have been deleted, or your key does not see it.
      </Unavailable>
    );
  return (
    <>
      {!query.data && <PageHeader title={id} crumbs={crumbs} />}
      <Loaded query={query} what="the subscription">
        {(subscription) => (
          // A subscription that was created again must not inherit open dialogs.
          <SubscriptionContext key={subscription.uid} value={subscription}>
            <Header />
            {operation && <OperationPanel key={operation} id={operation} />}
            <SubscriptionTabs operation={operation} />
            <Outlet />
            <OpenedDelivery />
          </SubscriptionContext>
        )}
      </Loaded>
    </>
  );
}
