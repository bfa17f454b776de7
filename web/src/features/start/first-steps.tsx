import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';
import { api, type Schemas } from '../../api/client';
import { Chip, CodeBlock, Loaded, Panel } from '../../components';
import { curl } from '../../lib/curl';
import { useSession } from '../session/session';
import { REFRESH_MS, type Overview } from './queries';

interface Reached {
  topic?: Schemas['TopicFiguresView'];
  subscription?: Schemas['SubscriptionFiguresView'];
}

/** The only subscription, and its topic or else the busiest one. */
async function readReached(signal: AbortSignal): Promise<Reached> {
  const [subscription] = (await api('GET', '/v1/activity/subscriptions', { signal })).data;
  const query = { q: subscription?.topic, sort: 'published', order: 'desc' } as const;
  const { data } = await api('GET', '/v1/activity/topics', { query, signal });
  return { subscription, topic: data.find(({ name }) => name === (query.q ?? name)) };
}

function Step(props: { title: ReactNode; isDone: boolean; children: ReactNode }) {
  return (
    <li>
      {props.title} {props.isDone ? <Chip tone="good">Done</Chip> : props.children}
    </li>
  );
}

function Receive({ subscription }: Reached) {
  if (!subscription) return null;
  if (subscription.kind !== 'queue')
    return <div className="muted">The subscription's page shows what it is waiting for.</div>;
  const path = `/v1/queues/${subscription.id}`;
  return (
    <>
      <div className="muted">Fetch it from the queue. Then acknowledge it with its receipt.</div>
      <CodeBlock
        label="Receive"
        code={curl('POST', `${path}/receive`, { waitSeconds: 20, leaseSeconds: 300 })}
      />
      <CodeBlock
        label="Acknowledge"
        code={curl('POST', `${path}/ack`, { receipts: ['RECEIPT'] })}
      />
    </>
  );
}

function Steps({ topic, subscription }: Reached) {
  const isOperator = useSession().tenant === null;
  const name = subscription?.topic ?? topic?.name ?? 'orders';
  const allTenants = (isOperator && topic?.requireTenant) || undefined;
  const tenant = subscription?.tenant ?? (allTenants && 'acme');
  const events = `/v1/topics/${name}/events${tenant ? `?tenant=${encodeURIComponent(tenant).replaceAll("'", '%27')}` : ''}`;
  // A queue needs no receiver. The default start would skip the event of the step before.
  const queue = { topic: name, kind: 'queue', start: 'earliest' };
  const isDelivered = Boolean(subscription?.lastDeliveredAt);
  return (
    <ol className="first-steps">
      <Step
        title={
          isOperator ? <Link to="/topics">Create a topic</Link> : 'Ask the operator for a topic'
        }
        isDone={Boolean(topic ?? subscription)}
      >
        <div className="muted">A topic stores related events, such as those of orders.</div>
        {isOperator && (
          <CodeBlock label="Create a topic" code={curl('PUT', '/v1/topics/orders', {})} />
        )}
      </Step>
      <Step
        title={
          <Link to="/topics/$topic/publish" params={{ topic: name }} disabled={!topic}>
            Publish an event
          </Link>
        }
        isDone={isDelivered || Boolean(topic?.published)}
      >
        {topic && <CodeBlock label="Publish an event" code={curl('POST', events, { id: 'o-1' })} />}
      </Step>
      <Step
        title={
          <Link to="/new-subscription" search={queue} disabled={!topic}>
            Create a subscription
          </Link>
        }
        isDone={Boolean(subscription)}
      >
        <div className="muted">
          It starts at the oldest event, so it gets the one that you have published.
        </div>
        {topic && (
          <CodeBlock
            label="Create a subscription"
            code={curl('POST', '/v1/subscriptions', { ...queue, allTenants })}
          />
        )}
      </Step>
      <Step
        title={
          <Link
            to="/subscriptions/$id"
            params={{ id: subscription?.id ?? '-' }}
            disabled={!subscription}
          >
            Receive the event
          </Link>
        }
        isDone={isDelivered}
      >
        <Receive subscription={subscription} />
      </Step>
    </ol>
  );
}

/** Leads a newcomer to the first delivery. It then stays until they leave the page. */
export function FirstSteps({ overview }: { overview: Overview }) {
  const query = useQuery({
    queryKey: ['activity', 'first-steps'],
    queryFn: ({ signal }) => readReached(signal),
    refetchInterval: ({ state }) => !state.data?.subscription?.lastDeliveredAt && REFRESH_MS,
    gcTime: 0,
  });
  const deliveredAt = query.data?.subscription?.lastDeliveredAt;
  const [isShown, setShown] = useState(false);
  if (!isShown && (overview.subscriptions === 0 || deliveredAt === null)) setShown(true);
  if (!isShown) return null;
  return (
    <Panel
      title="First steps"
      description={
        deliveredAt ? 'Your first event has arrived.' : 'Nothing has been delivered yet.'
      }
    >
      <Loaded query={query} what="the steps">
        {(reached) => <Steps {...reached} />}
      </Loaded>
    </Panel>
  );
}
