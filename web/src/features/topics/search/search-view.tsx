import { useQuery, useQueryClient } from '@tanstack/react-query';
import { Link, useSearch } from '@tanstack/react-router';
import { Empty, Loaded, Notice, Pager, Panel } from '../../../components';
import { useSetParams } from '../../../hooks/use-param';
import { formatCount, plural } from '../../../lib/format';
import { OfflineNotice } from '../../cluster/notices';
import { OpenedEvent } from '../../events/event-panel';
import { stringifySearch } from '../../../lib/search-params';
import { countOf, hasCounts, rowOf, unreadableOf, type EventPage } from '../event-page';
import { EventTable } from '../event-table';
import { readEvents, useTopicName } from '../queries';
import { SearchForm, type Search } from './search-form';

function reachOf(page: EventPage, direction: string): string {
  if (!hasCounts(page))
    return `This page found ${formatCount(page.data.length)}. There ${page.nextCursor ? 'may be' : 'are no'} ${direction} events.`;
  const remaining = countOf(page, 'remaining');
  const examined = plural(countOf(page, 'examined'), 'event');
  const rest =
    remaining > 0
      ? `Not searched yet: ${plural(remaining, `${direction} event`)}.`
      : `There are no ${direction} events.`;
  return `This page scanned ${examined} and found ${formatCount(page.data.length)}. ${rest}`;
}

function Results({ page }: { page: EventPage }) {
  const unreadable = unreadableOf(page);
  const empty = page.nextCursor ? (
    <Empty title="No match so far.">The next page scans further.</Empty>
  ) : (
    <Empty title="No event matches.">Try another start, or a wider filter.</Empty>
  );
  return (
    <>
      <OfflineNotice partitions={page.offlinePartitions} />
      {unreadable > 0 && (
        <Notice tone="warn">
          The search skipped{' '}
          {hasCounts(page) ? plural(unreadable, 'unreadable event') : 'unreadable events'}.
        </Notice>
      )}
      <EventTable rows={page.data.map(rowOf)} empty={empty} />
    </>
  );
}

/** Stored events from any offset or time, by key and filter. */
export function SearchView() {
  const topic = useTopicName();
  const { from, partition, key, keyBase64, filter, cursor } = useSearch({
    from: '/app/topics/$topic/search',
  });
  const setParams = useSetParams();
  const search = { from, partition, key, keyBase64, filter };
  const order = from ? 'oldest' : 'newest';
  const query = {
    ...search,
    partition: partition ? Number(partition) : undefined,
    order,
    cursor,
  } as const;
  const events = useQuery({
    queryKey: ['topic-events', topic, query],
    queryFn: ({ signal }) => readEvents(topic, query, signal),
    // A return from an event's page finds the same list.
    staleTime: Infinity,
    gcTime: 60_000,
  });
  const client = useQueryClient();
  function onSearch(next: Search) {
    client.removeQueries({ queryKey: ['topic-events'], type: 'inactive' });
    if (!cursor && stringifySearch(next) === stringifySearch(search)) void events.refetch();
    else setParams(next);
  }
  return (
    <>
      <Panel>
        <SearchForm search={search} onSearch={onSearch} />
      </Panel>
      <Panel
        title={`Results, ${order} first`}
        description={
          <output>{events.data && reachOf(events.data, from ? 'newer' : 'older')}</output>
        }
        actions={
          (filter || key || keyBase64) && (
            <Link
              className="button small"
              to="/topics/$topic"
              params={{ topic }}
              search={{ filter, key, keyBase64 }}
            >
              Follow new matches
            </Link>
          )
        }
      >
        <Loaded query={events} what="the events">
          {(page) => <Results page={page} />}
        </Loaded>
        <Pager nextCursor={events.data?.nextCursor} />
      </Panel>
      <OpenedEvent topic={topic} />
    </>
  );
}
