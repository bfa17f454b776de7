import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { api } from '../../api/client';
import {
  DialogButton,
  Empty,
  Loaded,
  PageHeader,
  Pager,
  Panel,
  SearchField,
  Table,
  Time,
  TopicLink,
  type Column,
} from '../../components';
import { useParam } from '../../hooks/use-param';
import { NeedsScope } from '../session/needs-scope';
import { useSession } from '../session/session';
import { QUERY_KEY, SourceBadge, SourceUrl, type Source } from './source';
import { SourceDialog } from './source-dialog';

const COLUMNS: Column<Source>[] = [
  {
    header: 'Source',
    cell: ({ id, name, provider, tenant }) => (
      <div className="whole-words">
        <Link to="/sources/$id" params={{ id }}>
          {name ?? id}
        </Link>
        <div className="muted small">{tenant ? `${provider}, of ${tenant}` : provider}</div>
      </div>
    ),
  },
  { header: 'Topic', cell: ({ topic }) => <TopicLink topic={topic} /> },
  {
    header: 'Health',
    cell: (source) => (
      <>
        <SourceBadge {...source} />
        <div className="muted small">{source.health.message}</div>
      </>
    ),
  },
  {
    header: 'Last accepted',
    cell: ({ lastAcceptedAt }) => <Time value={lastAcceptedAt} relative />,
  },
  { header: 'URL', cell: (source) => <SourceUrl {...source} /> },
];

function Sources() {
  const [topic] = useParam('topic');
  const [cursor] = useParam('cursor');
  const sources = useQuery({
    queryKey: [QUERY_KEY, 'list', topic, cursor],
    queryFn: ({ signal }) =>
      api('GET', '/v1/sources', { query: { topic, cursor, limit: 50 }, signal }),
    placeholderData: keepPreviousData,
  });
  return (
    <Panel>
      <div className="toolbar">
        <SearchField
          label="Of the topic"
          param="topic"
          placeholder="Filter by a topic’s whole name"
        />
      </div>
      <Loaded query={sources} what="the sources">
        {({ data }) => (
          <Table
            label="Sources"
            columns={COLUMNS}
            rows={data}
            rowKey={({ uid }) => uid}
            empty={
              <Empty
                title={topic || cursor ? 'There are no such sources.' : 'There are no sources yet.'}
              />
            }
          />
        )}
      </Loaded>
      <Pager nextCursor={sources.data?.nextCursor} />
    </Panel>
  );
}

/** The sources that the key may see. To write one, it must also be able to publish. */
export function SourcesPage() {
  const { can } = useSession();
  return (
    <>
      <PageHeader
        title="Sources"
        description="A source receives the webhooks of a provider such as Stripe, and stores them in a topic."
        actions={
          can('manage') &&
          can('publish') && (
            <DialogButton variant="primary" dialog={(close) => <SourceDialog onClose={close} />}>
              New source
            </DialogButton>
          )
        }
      />
      <NeedsScope scope="manage">
        <Sources />
      </NeedsScope>
    </>
  );
}
