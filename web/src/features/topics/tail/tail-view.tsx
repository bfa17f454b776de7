import { useQuery } from '@tanstack/react-query';
import { Link, useSearch } from '@tanstack/react-router';
import { useRef, useState } from 'react';
import { MillraceError } from '../../../api/client';
import { Button, Chip, Empty, Failure, Loading, Notice } from '../../../components';
import { useParam } from '../../../hooks/use-param';
import { plural } from '../../../lib/format';
import { OfflineNotice } from '../../cluster/notices';
import { keyTextOf } from '../../events/event-key';
import { OpenedEvent } from '../../events/event-panel';
import { Hidden, NeedsScope } from '../../session/needs-scope';
import { useSession } from '../../session/session';
import { EventTable } from '../event-table';
import { NoEvents } from '../no-events';
import { readEvents, useTopicName } from '../queries';
import { advance, TAIL_ROWS, type Tail } from './tail';
import { useReading } from './use-reading';

interface TailProps {
  topic: string;
  search: { filter?: string; key?: string; keyBase64?: string };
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
  const { can, tenant } = useSession();
  const list = useRef<HTMLDivElement>(null);
  const reading = useReading(list);
  const [paused, setPaused] = useState(false);
  const [rows, setRows] = useState(latest?.rows);
  const [opened] = useParam('event');
  const held = paused || ((reading || opened !== undefined) && Boolean(rows?.length));
  if (rows !== latest?.rows && !(held && rows)) setRows(latest?.rows);
  const state = paused ? 'Paused' : held ? 'Held while you read' : 'Following';
  const empty =
    search.filter || keyTextOf(search) ? (
      <Empty title="No recent events.">New matches appear here as they arrive.</Empty>
    ) : (
      <NoEvents title="No recent events.">New events appear here as they arrive.</NoEvents>
    );
  return (
    <>
      <div className="toolbar tail-bar">
        <Button icon={paused ? 'play' : 'pause'} onClick={() => setPaused(!paused)}>
          {paused ? 'Resume' : 'Pause'}
        </Button>
        <p className="tail-status muted small">
          {latest && statusOf(latest, tenant)}{' '}
          <Link
            to="/topics/$topic/search"
            params={{ topic }}
            search={{ q: search.key ?? search.keyBase64, filter: search.filter }}
          >
            Search older events
          </Link>
        </p>
        <Chip tone={error ? 'bad' : held ? 'warn' : 'good'}>{error ? 'Interrupted' : state}</Chip>
      </div>
      {!can('browse') && <Hidden what="Payloads" />}
      <OfflineNotice partitions={latest?.offline} />
      {!rows && !error && <Loading what="the newest events" />}
      {rows && (
        <div ref={list}>
          <EventTable rows={rows} empty={empty} />
        </div>
      )}
      <Failure title="Could not read the topic." error={error} onRetry={refetch} />
    </>
  );
}

/** The newest events of the topic, as they arrive. */
export function TailView() {
  const topic = useTopicName();
  const { filter, key, keyBase64 } = useSearch({ from: '/app/topics/$topic/' });
  const shownKey = keyTextOf({ key, keyBase64 });
  return (
    <>
      {(filter || shownKey) && (
        <Notice
          title="This tail shows only some events."
          action={
            <Link to="/topics/$topic" params={{ topic }}>
              Show all events
            </Link>
          }
        >
          {shownKey && (
            <p>
              Key: <code>{shownKey}</code>
            </p>
          )}
          {filter && (
            <p>
              Filter: <code>{filter}</code>
            </p>
          )}
        </Notice>
      )}
      <NeedsScope to={filter ? 'browse' : 'findEvents'}>
        <LiveTail key={`${filter} ${shownKey}`} topic={topic} search={{ filter, key, keyBase64 }} />
      </NeedsScope>
      <OpenedEvent topic={topic} />
    </>
  );
}
