import { useInfiniteQuery } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import {
  Button,
  Empty,
  Failure,
  Loaded,
  marked,
  Notice,
  Panel,
  Table,
  Time,
  type Column,
} from '../../components';
import { useParam } from '../../hooks/use-param';
import { plural } from '../../lib/format';
import { Hidden } from '../session/needs-scope';
import { useSession } from '../session/session';
import { keyTextOf } from './event-key';
import { EventName, PanelLink, positionText } from './event-name';
import { Deliveries, OpenEventButton, TimelineButton } from './event-panel';
import { rowsOf, searchQuery, type Search, type SearchPage } from './queries';

type Row = SearchPage['data'][number];

/** A run ends after so many requests or rows. A forgotten tab must not read a whole log. */
const RUN = { requests: 30, rows: 50 };
/** Below so few matches, the screen has room for the deliveries of the newest. */
const FEW_ROWS = 5;

const keyOf = (row: Row) => `${positionText(row)}.${row.topic}`;

const columnsOf = ({ q = '', topic }: Search): Column<Row>[] => [
  {
    header: 'Event',
    wide: true,
    cell: (row) => (
      <>
        <PanelLink param="event" value={keyOf(row)}>
          <EventName type={row.type} id={row.eventId} topic={row.topic} />
        </PanelLink>
        {!topic && <div className="whole-text muted">{row.topic}</div>}
      </>
    ),
  },
  { header: 'Tenant', cell: ({ tenant }) => tenant },
  { header: 'Key', cell: (row) => marked(keyTextOf(row) ?? '', q) },
  {
    header: 'Payload',
    cell: ({ tombstone, excerpt }) => (
      <code className="muted">
        {marked(excerpt || (tombstone ? 'Tombstone' : (excerpt ?? 'Binary data')), q)}
      </code>
    ),
  },
  { header: 'Chain', cell: ({ messageId }) => <TimelineButton messageId={messageId} /> },
  { header: 'Stored', cell: ({ storedAt }) => <Time value={storedAt} /> },
];

function NewestDeliveries({ row: { topic, partition, offset, type, eventId } }: { row: Row }) {
  const position = { topic, partition, offset };
  return (
    <Panel
      title="What happened to the newest match"
      description={<EventName type={type} id={eventId} topic={topic} />}
      actions={<OpenEventButton position={position} />}
    >
      <Deliveries position={position} />
    </Panel>
  );
}

function Findings({
  pages,
  search,
  hasMore,
}: {
  pages: SearchPage[];
  search: Search;
  hasMore: boolean;
}) {
  const { can } = useSession();
  const [opened] = useParam('event');
  const text = search.q ?? search.exact;
  const rows = rowsOf(pages);
  const skipped = new Set(pages.flatMap(({ searched }) => searched.skippedTopics));
  const isShown: Record<string, boolean> = {
    Tenant: rows.some(({ tenant }) => tenant),
    Key: rows.some(keyTextOf),
    Payload: can('browse'),
  };
  const empty =
    hasMore || skipped.size > 0 ? (
      <Empty title="No match so far." />
    ) : (
      <Empty icon="search" title="No event matches.">
        Tenant and type must match exactly. A search finds only events that your key may read, and
        that have not expired.
      </Empty>
    );
  return (
    <>
      {skipped.size > 0 && (
        <Notice tone="warn" title={`Millrace could not read all of: ${[...skipped].join(', ')}.`}>
          Events may be missing here. Perhaps a partition has no leader, or the schema registry is
          down.
        </Notice>
      )}
      {!can('browse') && <Hidden what="Payloads" />}
      <div className="event-table found-events">
        <Table
          label="Events"
          columns={columnsOf(search).filter(({ header }) => isShown[header] ?? true)}
          rows={rows}
          rowKey={keyOf}
          selectedKey={opened}
          empty={empty}
        />
      </div>
      {text && new Set(rows.map(({ messageId }) => messageId)).size < rows.length && (
        <Notice>An event was published more than once. Each copy has its own deliveries.</Notice>
      )}
      {text && rows[0] && rows.length <= FEW_ROWS && can('inspect') && (
        <NewestDeliveries row={rows[0]} />
      )}
    </>
  );
}

/** Looks the text up as a whole id or key, which is quick at any age. */
function useExactLookup({ q, ...search }: Search, isNeeded: boolean, isRunning: boolean) {
  const { data, error, hasNextPage, isFetching, fetchNextPage } = useInfiniteQuery({
    ...searchQuery({ ...search, q, exact: q ?? '' }),
    enabled: Boolean(q) && isNeeded,
  });
  const pages = data?.pages ?? [];
  const goesOn = isRunning && hasNextPage && !error && rowsOf(pages).length < RUN.rows;
  useEffect(() => {
    if (goesOn && !isFetching) void fetchNextPage({ cancelRefetch: false });
  }, [goesOn, isFetching, fetchNextPage, pages.length]);
  return { pages, error, retry: fetchNextPage, isComplete: pages.length > 0 && !hasNextPage };
}

/** Runs a search request by request, and shows how far it has come. */
export function SearchResults({ search }: { search: Search }) {
  const { data, error, hasNextPage, isFetching, fetchNextPage } = useInfiniteQuery(
    searchQuery(search),
  );
  const [allowed, allow] = useState(RUN);
  const pages = data?.pages ?? [];
  const requests = pages.length;
  const rows = pages.reduce((sum, page) => sum + page.data.length, 0);
  const canGoOn = hasNextPage && !error;
  const isRunning = canGoOn && requests < allowed.requests && rows < allowed.rows;
  useEffect(() => {
    if (isRunning && !isFetching) void fetchNextPage({ cancelRefetch: false });
  }, [isRunning, isFetching, fetchNextPage, requests]);
  const exact = useExactLookup(search, hasNextPage, isRunning);
  const all = [...pages, ...exact.pages];
  const further = { requests: requests + RUN.requests, rows: rows + RUN.rows };
  const searched = pages.at(-1)?.searched;
  return (
    <>
      {searched && (
        <output className="muted small">
          Found {plural(rowsOf(all).length, 'event')}. Searched {plural(searched.topics, 'topic')}{' '}
          back to{' '}
          {hasNextPage || search.from ? <Time value={searched.backTo} /> : 'the oldest event'}.{' '}
          {hasNextPage &&
            (isRunning ? 'Still searching…' : 'Older events have not been searched yet.')}
          {hasNextPage &&
            exact.isComplete &&
            ' Older events with exactly this id or key are included.'}
        </output>
      )}
      <Loaded query={{ data, error, refetch: fetchNextPage }} what="the events">
        {() => <Findings pages={all} search={search} hasMore={hasNextPage} />}
      </Loaded>
      {canGoOn && exact.error && (
        <Failure
          error={exact.error}
          title="Could not look up older events with exactly this id or key."
          onRetry={exact.retry}
        />
      )}
      {canGoOn && (
        <div>
          <Button onClick={() => allow(isRunning ? { requests, rows } : further)}>
            {isRunning ? 'Pause' : 'Search further back'}
          </Button>
        </div>
      )}
    </>
  );
}
