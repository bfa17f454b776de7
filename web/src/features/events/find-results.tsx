import { useInfiniteQuery } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import {
  Button,
  Empty,
  EventLink,
  Loaded,
  Notice,
  Panel,
  Table,
  Time,
  type Column,
} from '../../components';
import { plural } from '../../lib/format';
import { EventName } from './event-name';
import { searchQuery, type Search, type SearchPage } from './queries';

/** A forgotten tab must not read a whole log. */
const REQUESTS_PER_RUN = 30;

const COLUMNS: Column<SearchPage['data'][number]>[] = [
  {
    header: 'Event',
    wide: true,
    cell: (copy) => (
      <EventLink position={copy}>
        <EventName type={copy.type} id={copy.eventId} />
      </EventLink>
    ),
  },
  { header: 'Topic', cell: ({ topic }) => topic },
  { header: 'Stored', cell: ({ storedAt }) => <Time value={storedAt} /> },
];

function Findings({ pages, isRunning }: { pages: SearchPage[]; isRunning: boolean }) {
  const copies = pages.flatMap(({ data }) => data);
  const skipped = new Set(pages.flatMap(({ searched }) => searched.skippedTopics));
  const { searched, nextCursor } = pages.at(-1)!;
  const empty = nextCursor ? (
    <Empty title="Not found so far." />
  ) : (
    <Empty title="Not found in this time range.">
      Try an earlier range. A search finds only events that your key may read, and that have not
      expired.
    </Empty>
  );
  return (
    <>
      <Table
        label="Copies of the event"
        columns={COLUMNS}
        rows={copies}
        rowKey={({ partition, offset }) => `${partition}/${offset}`}
        empty={empty}
      />
      {copies.length > 1 && (
        <Notice>The event was published more than once. Each copy has its own fate.</Notice>
      )}
      {skipped.size > 0 && (
        <Notice tone="warn">
          Millrace could not read parts of these topics: {[...skipped].join(', ')}.
        </Notice>
      )}
      <output className="muted small">
        Searched {plural(searched.topics, 'topic')} from <Time value={searched.to} /> back to{' '}
        <Time value={searched.backTo} />.{' '}
        {nextCursor && (isRunning ? 'The search continues…' : 'The search has paused.')}
      </output>
    </>
  );
}

/** Runs a search request by request, and shows how far it has come. */
export function FindResults({ search }: { search: Search }) {
  const query = useInfiniteQuery(searchQuery(search));
  const { data, hasNextPage, isFetching, isError, fetchNextPage } = query;
  const [allowed, allow] = useState(REQUESTS_PER_RUN);
  const done = data?.pages.length ?? 0;
  const isRunning = hasNextPage && !isError && done < allowed;
  useEffect(() => {
    if (isRunning && !isFetching) void fetchNextPage({ cancelRefetch: false });
  }, [isRunning, isFetching, fetchNextPage, done]);
  const toggle = hasNextPage && !isError && (
    <Button onClick={() => allow(isRunning ? 0 : done + REQUESTS_PER_RUN)}>
      {isRunning ? 'Pause' : 'Search further'}
    </Button>
  );
  return (
    <Panel title="Result" actions={toggle}>
      <Loaded query={{ data, error: query.error, refetch: fetchNextPage }} what="the result">
        {({ pages }) => <Findings pages={pages} isRunning={isRunning} />}
      </Loaded>
    </Panel>
  );
}
