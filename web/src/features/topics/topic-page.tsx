import './topics.css';
import { useQuery } from '@tanstack/react-query';
import { Link, Outlet, useMatches } from '@tanstack/react-router';
import { hasStatus, type Schemas } from '../../api/client';
import { Crumb, Empty, Failure, PageHeader, Tabs } from '../../components';
import { formatSeconds, plural } from '../../lib/format';
import { NeedsScope } from '../session/needs-scope';
import { useSession } from '../session/session';
import { AdoptButton, offersAdoption } from './adoption';
import { topicQuery, useTopicName } from './queries';
import { SchemaHealth } from './schema-health';
import { TopicBadges } from './topic-badges';
import { checkingOf, retentionOf } from './topic-words';

const SCHEDULED = '/topics/$topic/scheduled';

/** One of a view's abilities is enough. */
const VIEWS = [
  { to: '/topics/$topic', label: 'Live', needs: ['findEvents'] },
  { to: '/topics/$topic/search', label: 'Search', needs: ['findEvents'] },
  { to: '/topics/$topic/subscriptions', label: 'Subscriptions', needs: ['inspect'] },
  { to: '/topics/$topic/activity', label: 'Activity', needs: ['inspect'] },
  { to: '/topics/$topic/types', label: 'Event types', needs: ['findEvents', 'inspect'] },
  { to: '/topics/$topic/publish', label: 'Publish', needs: ['publish'] },
  { to: SCHEDULED, label: 'Scheduled', needs: ['inspect'] },
  { to: '/topics/$topic/settings', label: 'Settings', needs: ['inspect'] },
] as const;

const summaryOf = (topic: Schemas['TopicView']) =>
  [
    plural(topic.partitions, 'partition'),
    `keeps events ${retentionOf(topic)}`,
    topic.checkSchemas && `schemas are ${checkingOf(topic)}`,
    topic.deduplicationSeconds > 0 &&
      `drops duplicates for ${formatSeconds(topic.deduplicationSeconds)}`,
  ]
    .filter(Boolean)
    .join(' · ');

function Views({ topic, path }: { topic: string; path?: string }) {
  const session = useSession();
  const { needs } = VIEWS.find(({ to }) => to === path) ?? VIEWS[0];
  return (
    <>
      <Tabs label="Views of the topic">
        {VIEWS.filter((view) => view.needs.some(session.can)).map(({ to, label }) => (
          <Link
            key={to}
            to={to}
            params={{ topic }}
            activeOptions={{ exact: true, includeSearch: false }}
          >
            {label}
            {label === 'Subscriptions' && session.seesGroups && ' and groups'}
          </Link>
        ))}
      </Tabs>
      <NeedsScope to={needs.find(session.can) ?? needs[0]}>
        <Outlet key={topic} />
      </NeedsScope>
    </>
  );
}

function Missing({ topic, isAdoptable }: { topic: string; isAdoptable: boolean }) {
  if (isAdoptable)
    return (
      <Empty
        icon="box"
        title="Kafka has this topic, but the catalog does not."
        action={<AdoptButton topic={topic} variant="primary" />}
      >
        Adopt it to browse it and to subscribe to it.
      </Empty>
    );
  return (
    <Empty title="This topic does not exist.">Check the name. Someone may have deleted it.</Empty>
  );
}

/** The frame around the views of one topic. It opens only those that the key may use. */
export function TopicPage() {
  const name = useTopicName();
  const session = useSession();
  const path = useMatches().at(-1)?.fullPath;
  const allowed = session.topics?.includes(name) ?? true;
  const { data, error, refetch, isLoading } = useQuery({
    ...topicQuery(name),
    enabled: allowed && session.can('inspect'),
  });
  return (
    <>
      <PageHeader
        title={name}
        crumbs={<Crumb to="/topics">Topics</Crumb>}
        badges={data && <TopicBadges topic={data} />}
        description={data ? summaryOf(data) : isLoading && '…'}
      />
      {!allowed ? (
        <Empty title="Your key is not allowed to see this topic." />
      ) : hasStatus(error, 404) ? (
        <>
          <Missing topic={name} isAdoptable={session.can('manage') && offersAdoption(error)} />
          {path === SCHEDULED && <Outlet />}
        </>
      ) : (
        <>
          <Failure title="Could not load the topic's settings." error={error} onRetry={refetch} />
          {data?.checkSchemas && <SchemaHealth topic={name} />}
          <Views topic={name} path={path} />
        </>
      )}
    </>
  );
}
