import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { Loaded, Panel, Table, Time, type Column } from '../../components';
import { readEvents } from '../topics/queries';

type Event = Awaited<ReturnType<typeof readEvents>>['data'][number];

const QUERY = { order: 'newest', limit: 5 } as const;
const REFRESH_MS = 15_000;

/** Anybody who may publish can put other events into the topic. */
function textOf({ event }: Event): string {
  const { text } = (event.data ?? {}) as { text?: unknown };
  return typeof text === 'string' ? text : String(event.type);
}

const COLUMNS: Column<Event>[] = [
  { header: 'Time', cell: ({ event }) => <Time value={event.time as string} relative /> },
  {
    header: 'Notification',
    wide: true,
    cell: (row) => <div className="whole-text">{textOf(row).slice(0, 400)}</div>,
  },
];

/** The newest of Millrace's notifications. It needs the ability `findEvents`. */
export function Notifications({ topic }: { topic: string }) {
  const query = useQuery({
    queryKey: ['notifications', topic],
    queryFn: ({ signal }) => readEvents(topic, QUERY, signal),
    refetchInterval: REFRESH_MS,
  });
  if (query.data?.data.length === 0) return null;
  const all = (
    <Link to="/topics/$topic" params={{ topic }}>
      All notifications
    </Link>
  );
  return (
    <Panel title="Notifications" actions={all}>
      <Loaded query={query} what="the notifications">
        {({ data }) => (
          <Table
            label="Notifications"
            columns={COLUMNS}
            rows={data}
            rowKey={({ messageId }) => messageId}
          />
        )}
      </Loaded>
    </Panel>
  );
}
