import { useQuery } from '@tanstack/react-query';
import { Link, useSearch } from '@tanstack/react-router';
import { useRef, useState } from 'react';
import { MillraceError } from '../../../api/client';
import { Badge, Button, Empty, Failure, Loading, Notice, Panel } from '../../../components';
import { plural } from '../../../lib/format';
import { OfflineNotice } from '../../cluster/notices';
import { useSession } from '../../session/session';
import { EventTable } from '../event-table';
import { readEvents, useTopicName } from '../queries';
import { advance, TAIL_ROWS, type Tail } from './tail';
import { useReading } from './use-reading';

interface TailProps {
  topic: string;
  search: { filter?: string; key?: string };
}

/** Asks once a second for the newest events, so a busy topic costs no more than one page. */
const useTail = ({ topic, search }: TailProps) =>
  useQuery({
    queryKey: ['tail', topic, search],
    queryFn: async ({ client, queryKey, signal }) => {
      const tail = client.getQueryData<Tail>(queryKey);
      const query = { ...search, order: 'newest', limit: TAIL_ROWS, from: tail?.from } as const;
      return advance(tail, await readEvents(topic, query, signal));
    },
    refetchInterval: ({ state: { error } }) =>
      error instanceof MillraceError && !error.transient ? false : 1000,
    gcTime: 0,
  });

/** A tenant's key is not told how many offsets were skipped. */
function statusOf({ received, skipped }: Tail, tenant: string | null): string {
  const fetched = `Fetched ${plural(received, 'new event')}`;
  if (tenant !== null) return `${fetched}. The tail may skip events to keep up.`;
  return skipped === 0
    ? `${fetched}, skipped none.`
    : `${fetched}, skipped ${plural(skipped, 'event')} to keep up.`;
}

function LiveTail({ topic, search }: TailProps) {
  const { data: latest, error, refetch } = useTail({ topic, search });
  const { tenant } = useSession();
  const list = useRef<HTMLDivElement>(null);
  const reading = useReading(list);
  const [paused, setPaused] = useState(false);
  const [rows, setRows] = useState(latest?.rows);
  const held = paused || (reading && Boolean(rows?.length));
  if (rows !== latest?.rows && !(held && rows)) setRows(latest?.rows);
  const state = paused ? 'Paused' : held ? 'Held while you read' : 'Following';
  return (
    <Panel
      title="Live tail"
      description={
        <div className="tail-status">
          <p>
            The newest {TAIL_ROWS} events at most.{' '}
            <Link to="/topics/$topic/search" params={{ topic }} search={search}>
              Search older and skipped events
            </Link>
          </p>
          <p>{latest && statusOf(latest, tenant)}</p>
        </div>
      }
      actions={
        <>
          <Badge tone={error ? 'bad' : held ? 'warn' : 'good'}>
            {error ? 'Interrupted' : state}
          </Badge>
          <Button onClick={() => setPaused(!paused)}>{paused ? 'Resume' : 'Pause'}</Button>
        </>
      }
    >
      <OfflineNotice partitions={latest?.offline} />
      {!rows && !error && <Loading what="the newest events" />}
      {rows && (
        <div ref={list}>
          <EventTable
            topic={topic}
            rows={rows}
            empty={<Empty title="No recent events.">New events appear here as they arrive.</Empty>}
          />
        </div>
      )}
      <Failure title="Could not read the topic." error={error} onRetry={refetch} />
    </Panel>
  );
}

/** The newest events of the topic, as they arrive. */
export function TailView() {
  const topic = useTopicName();
  const { filter, key } = useSearch({ from: '/app/topics/$topic/' });
  return (
    <>
      {(filter || key) && (
        <Notice
          title="This tail shows only some events."
          action={
            <Link to="/topics/$topic" params={{ topic }}>
              Show all events
            </Link>
          }
        >
          {key && (
            <p>
              Key: <code>{key}</code>
            </p>
          )}
          {filter && (
            <p>
              Filter: <code>{filter}</code>
            </p>
          )}
        </Notice>
      )}
      <LiveTail key={`${filter} ${key}`} topic={topic} search={{ filter, key }} />
    </>
  );
}
