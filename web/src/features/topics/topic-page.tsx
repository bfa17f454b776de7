import './topics.css';
import { useQuery } from '@tanstack/react-query';
import { Link, Outlet, useMatches } from '@tanstack/react-router';
import { hasStatus, type Schemas } from '../../api/client';
import { Empty, Failure, PageHeader, Tabs } from '../../components';
import { formatSeconds, plural } from '../../lib/format';
import { NeedsScope } from '../session/needs-scope';
import { useSession } from '../session/session';
import { AdoptButton, offersAdoption } from './adoption';
import { topicQuery, useTopicName } from './queries';
import { TopicBadges } from './topic-badges';
import { checkingOf, retentionOf } from './topic-words';

const SCHEDULED = '/topics/$topic/scheduled';

/** One of a view's scopes is enough. */
const VIEWS = [
  { to: '/topics/$topic', label: 'Live', scopes: ['consume'] },
  { to: '/topics/$topic/search', label: 'Search', scopes: ['consume'] },
  { to: '/topics/$topic/subscriptions', label: 'Subscriptions', scopes: ['manage'] },
  { to: '/topics/$topic/activity', label: 'Activity', scopes: ['manage'] },
  { to: '/topics/$topic/types', label: 'Event types', scopes: ['consume', 'manage'] },
  { to: '/topics/$topic/publish', label: 'Publish', scopes: ['publish'] },
  { to: SCHEDULED, label: 'Scheduled', scopes: ['manage'] },
  { to: '/topics/$topic/settings', label: 'Settings', scopes: ['manage'] },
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
  const { scopes } = VIEWS.find(({ to }) => to === path) ?? VIEWS[0];
  return (
    <>
      <Tabs label="Views of the topic">
        {VIEWS.filter((view) => view.scopes.some(session.can)).map(({ to, label }) => (
          <Link
            key={to}
            to={to}
            params={{ topic }}
            activeOptions={{ exact: true, includeSearch: false }}
          >
            {label}
          </Link>
        ))}
      </Tabs>
      <NeedsScope scope={scopes.find(session.can) ?? scopes[0]}>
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
    enabled: allowed && session.can('manage'),
  });
  return (
    <>
      <PageHeader
        title={name}
        crumbs={
          <Link to="/topics" activeOptions={{ exact: true }}>
            Topics
          </Link>
        }
        badges={data && <TopicBadges topic={data} />}
        description={data ? summaryOf(data) : isLoading && '…'}
      />
      {!allowed ? (
        <Empty title="Your key may not see this topic." />
      ) : hasStatus(error, 404) ? (
        <>
          <Missing topic={name} isAdoptable={offersAdoption(error)} />
          {path === SCHEDULED && <Outlet />}
        </>
      ) : (
        <>
          <Failure title="Could not load the topic's settings." error={error} onRetry={refetch} />
          <Views topic={name} path={path} />
        </>
      )}
    </>
  );
}
