import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Link, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import { api, type Schemas } from '../../api/client';
import {
  Button,
  Empty,
  Loaded,
  PageHeader,
  Pager,
  Panel,
  SearchField,
  Table,
  type Column,
} from '../../components';
import { useDebounced } from '../../hooks/use-debounced';
import { useSession } from '../session/session';
import { NewTopicDialog } from './new-topic-dialog';
import { TopicBadges } from './topic-badges';
import { checkingOf, retentionOf } from './topic-words';

const COLUMNS: Column<Schemas['TopicView']>[] = [
  {
    header: 'Topic',
    cell: (topic) => (
      <span className="row">
        <Link to="/topics/$topic" params={{ topic: topic.name }}>
          {topic.name}
        </Link>
        <TopicBadges topic={topic} />
      </span>
    ),
  },
  { header: 'Keeps events', cell: retentionOf },
  { header: 'Schemas', cell: checkingOf },
  { header: 'Partitions', numeric: true, cell: ({ partitions }) => partitions },
  { header: 'Replicas', numeric: true, cell: ({ replicationFactor }) => replicationFactor },
];

function TopicList() {
  const { q, cursor } = useSearch({ from: '/app/topics' });
  const query = { q: useDebounced(q, 150), cursor };
  const topics = useQuery({
    queryKey: ['topics', 'page', query],
    queryFn: ({ signal }) => api('GET', '/v1/topics', { query, signal }),
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  const empty = query.q ? (
    <Empty title="No topic has this text in its name." />
  ) : (
    <Empty title="There are no topics that your key may see.">
      A topic stores events. Create one, publish to it, and subscribe to it.
    </Empty>
  );
  return (
    <>
      <div className="toolbar">
        <SearchField label="Search by name" />
      </div>
      <Loaded query={topics} what="the topics">
        {({ data }) => (
          <Table
            label="Topics"
            columns={COLUMNS}
            rows={data}
            rowKey={({ uid }) => uid}
            empty={empty}
          />
        )}
      </Loaded>
      <Pager nextCursor={topics.data?.nextCursor} />
    </>
  );
}

/** The topics that the key may see. */
export function TopicsPage() {
  const session = useSession();
  const [creating, setCreating] = useState(false);
  const mayCreate =
    session.can('manage') && session.tenant === null && session.topics?.length !== 0;
  return (
    <>
      <PageHeader
        title="Topics"
        description="Open a topic to watch, search and publish its events."
        actions={
          mayCreate && (
            <Button variant="primary" onClick={() => setCreating(true)}>
              New topic
            </Button>
          )
        }
      />
      <Panel>
        {session.can('manage') || session.can('consume') ? (
          <TopicList />
        ) : (
          <Empty title="Your key may not list topics.">It needs the scope consume or manage.</Empty>
        )}
      </Panel>
      {creating && <NewTopicDialog onClose={() => setCreating(false)} />}
    </>
  );
}
