import './topics.css';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useSearch } from '@tanstack/react-router';
import { api, reading, type RequestOptions } from '../../api/client';
import { steadyPageQuery } from '../../api/steady-page';
import {
  CreateButton,
  Empty,
  Failure,
  Loaded,
  PageHeader,
  Pager,
  SearchField,
} from '../../components';
import { useDebounced } from '../../hooks/use-debounced';
import { plural } from '../../lib/format';
import { useSession } from '../session/session';
import { AdoptableTopics } from './adoption';
import { topicCode } from './example-code';
import { NewTopicDialog } from './new-topic-dialog';
import { useChangesCatalog } from './queries';
import { FiguresTable, SettingsTable } from './topic-table';

type FiguresQuery = RequestOptions<'GET', '/v1/activity/topics'>['query'];

const TYPING_MS = 150;
const LARGEST_PAGE = 200;

const useFigures = (query: FiguresQuery, enabled: boolean) =>
  useQuery({
    ...steadyPageQuery(['topics', 'figures', query], (signal) =>
      api('GET', '/v1/activity/topics', { query, signal }),
    ),
    enabled,
  });

/** Only the catalog knows which topics Kafka has lost. It also stands in for missing figures. */
const useCatalog = (query: { q?: string; cursor?: string }) =>
  useQuery({
    queryKey: ['topics', 'page', query],
    queryFn: reading('/v1/topics', { query: { ...query, limit: LARGEST_PAGE } }),
    placeholderData: keepPreviousData,
    gcTime: 0,
  });

function NoTopics({ searched }: { searched: boolean }) {
  const code = useChangesCatalog() ? topicCode() : undefined;
  if (searched) return <Empty icon="search" title="No topic has this text in its name." />;
  return (
    <Empty icon="box" title="There are no topics that your key may see." code={code}>
      A topic stores events. Create one, publish to it, and subscribe to it.
    </Empty>
  );
}

function TopicList() {
  const { sort, cursor, ...search } = useSearch({ from: '/app/topics' });
  const q = useDebounced(search.q, TYPING_MS);
  const seesFigures = useSession().can('inspect');
  const order = sort?.startsWith('-') ? 'desc' : undefined;
  const query = { q, cursor, sort: sort?.replace(/^-/, ''), order } as FiguresQuery;
  const figures = useFigures(query, seesFigures);
  const catalog = useCatalog({ q, cursor: seesFigures ? undefined : cursor });
  const empty = <NoTopics searched={Boolean(q)} />;
  const plain = !seesFigures || (figures.errorUpdateCount > 0 && !figures.data);
  const total = figures.data?.total;
  return (
    <>
      <search className="toolbar">
        <SearchField label="Search by name" />
      </search>
      {plain ? (
        <>
          <Loaded query={catalog} what="the topics">
            {({ data }) => <SettingsTable rows={data} empty={empty} />}
          </Loaded>
          <Failure title="Could not load the figures." error={figures.error} />
        </>
      ) : (
        <Loaded query={figures} what="the topics">
          {({ data, view }) => (
            <FiguresTable latest={data} view={view} catalog={catalog.data?.data} empty={empty} />
          )}
        </Loaded>
      )}
      <div className="spread">
        <span className="muted small">
          {total ? `${plural(total, 'topic')}. Events are those of the last hour.` : null}
        </span>
        <Pager nextCursor={(seesFigures ? figures : catalog).data?.nextCursor} />
      </div>
      <AdoptableTopics q={q} />
    </>
  );
}

/** The topics that the key may see. */
export function TopicsPage() {
  const session = useSession();
  const create = useChangesCatalog() && session.topics?.length !== 0 && (
    <CreateButton dialog={(close) => <NewTopicDialog onClose={close} />}>New topic</CreateButton>
  );
  return (
    <>
      <PageHeader title="Topics" actions={create} />
      {session.can('inspect') || session.can('findEvents') ? (
        <TopicList />
      ) : (
        <Empty title="Your key is not allowed to list topics.">
          It needs the scope consume, manage or inspect.
        </Empty>
      )}
    </>
  );
}
