import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { reading } from '../../api/client';
import { Empty, Name, PagedTable, Time, TopicLink, type Column } from '../../components';
import { useParam } from '../../hooks/use-param';
import { curl } from '../../lib/curl';
import { PublishersPage } from '../topics/publishers-page';
import { PROVIDERS, QUERY_KEY, SourceChip, SourceUrl, type Source } from './source';
import { SourceDialog } from './source-dialog';

const COLUMNS: Column<Source>[] = [
  {
    header: 'Source and topic',
    wide: true,
    cell: ({ id, name, tenant, topic }) => (
      <Name
        title={
          <Link to="/sources/$id" params={{ id }}>
            {name ?? id}
          </Link>
        }
        detail={tenant}
        below={<TopicLink topic={topic} />}
      />
    ),
  },
  { header: 'Health', cell: (source) => <SourceChip {...source} /> },
  { header: 'Provider', cell: ({ provider }) => PROVIDERS[provider] },
  {
    header: 'Last accepted',
    cell: ({ lastAcceptedAt }) => <Time value={lastAcceptedAt} relative />,
  },
  { header: 'URL', wide: true, cell: (source) => <SourceUrl {...source} /> },
];

const EXAMPLE = { provider: 'stripe', topic: 'payments', secrets: ['whsec_example'] };

const NoSources = () => (
  <Empty
    title="There are no sources yet."
    icon="inbound"
    code={curl('PUT', '/v1/sources/stripe', EXAMPLE)}
  >
    A source receives the webhooks of a provider such as Stripe, and stores them in a topic.
  </Empty>
);

function Sources() {
  const [topic] = useParam('topic');
  const [cursor] = useParam('cursor');
  const sources = useQuery({
    queryKey: [QUERY_KEY, 'list', topic, cursor],
    queryFn: reading('/v1/sources', { query: { topic, cursor, limit: 50, sort: 'health' } }),
    placeholderData: keepPreviousData,
  });
  return (
    <PagedTable
      query={sources}
      what="the sources"
      label="Sources"
      columns={COLUMNS}
      rowKey={({ uid }) => uid}
      empty={topic || cursor ? <Empty title="No sources found." /> : <NoSources />}
    />
  );
}

/** The sources that the key may see. */
export function SourcesPage() {
  return (
    <PublishersPage
      title="Sources"
      action="New source"
      dialog={(close) => <SourceDialog onClose={close} />}
    >
      <Sources />
    </PublishersPage>
  );
}
