import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { api, reading, type Schemas } from '../../api/client';
import {
  Button,
  Chip,
  ChoiceField,
  ConfirmRequest,
  Empty,
  Notice,
  PagedTable,
  Menu,
  DateTimeField,
  Time,
  type Closable,
  type Column,
} from '../../components';
import { useParam } from '../../hooks/use-param';
import { fromLocalInput, toLocalInput } from '../../lib/format';
import { EventName } from '../events/event-name';
import { useSession } from '../session/session';
import { NoEvents } from './no-events';
import { useTopicName } from './queries';

type Scheduled = Schemas['ScheduledEventView'];

const PATH = '/v1/topics/{topic}/scheduled-events/{id}';
const QUERY_KEY = 'scheduled-events';

const addressOf = ({ topic, id, source, tenant }: Scheduled) => ({
  params: { topic, id },
  query: { source, tenant: tenant ?? undefined },
});

function TimeDialog({ event, onClose }: Closable & { event: Scheduled }) {
  // The time of a failed event has passed, and Millrace would refuse it.
  const [time, setTime] = useState(() =>
    toLocalInput(new Date(Math.max(Date.parse(event.publishAt), Date.now())).toISOString()),
  );
  return (
    <ConfirmRequest
      title={`Reschedule ${event.id}`}
      action={event.status === 'failed' ? 'Try again at this time' : 'Change the time'}
      send={() =>
        api('PATCH', PATH, { ...addressOf(event), body: { publishAt: fromLocalInput(time) } })
      }
      changes={QUERY_KEY}
      onClose={onClose}
    >
      {event.error && (
        <Notice tone="warn" title="Publishing failed.">
          {event.error.message}
        </Notice>
      )}
      <DateTimeField
        label="Publish at"
        required
        hint="In your time zone. A time in the last 5 minutes means now."
        value={time}
        onChange={setTime}
      />
    </ConfirmRequest>
  );
}

/** For a key that may not choose an event's time. */
function RetryDialog({ event, onClose }: Closable & { event: Scheduled }) {
  return (
    <ConfirmRequest
      title={`Retry ${event.id}?`}
      action="Try again now"
      send={() => api('PATCH', PATH, { ...addressOf(event), body: { delaySeconds: 0 } })}
      changes={QUERY_KEY}
      onClose={onClose}
    >
      <Notice tone="warn" title="Publishing failed.">
        {event.error?.message}
      </Notice>
    </ConfirmRequest>
  );
}

function CancelDialog({ event, onClose }: Closable & { event: Scheduled }) {
  return (
    <ConfirmRequest
      title={`Cancel ${event.id}?`}
      action="Delete the event"
      danger
      send={() => api('DELETE', PATH, addressOf(event))}
      changes={QUERY_KEY}
      onClose={onClose}
    >
      <p>Millrace deletes the event, and never publishes it. You cannot undo this.</p>
    </ConfirmRequest>
  );
}

function Actions({ event }: { event: Scheduled }) {
  const { can } = useSession();
  if (!can('operate')) return null;
  const Dialog = can('manage') ? TimeDialog : RetryDialog;
  return (
    <Menu
      label={`Actions of ${event.id}`}
      items={[
        (can('manage') || event.status === 'failed') && {
          label: event.status === 'failed' ? 'Retry' : 'Move',
          icon: 'clock',
          dialog: (close) => <Dialog event={event} onClose={close} />,
        },
        {
          label: 'Cancel',
          icon: 'trash',
          danger: true,
          dialog: (close) => <CancelDialog event={event} onClose={close} />,
        },
      ]}
    />
  );
}

const COLUMNS: Column<Scheduled>[] = [
  { header: 'Event', wide: true, cell: ({ type, id }) => <EventName type={type} id={id} /> },
  {
    header: 'Status',
    cell: ({ status, error }) =>
      status === 'failed' ? (
        <Chip tone="bad" title={error?.message}>
          Failed
        </Chip>
      ) : (
        <Chip>Waiting</Chip>
      ),
  },
  { header: 'Tenant', cell: ({ tenant }) => tenant },
  { header: 'Key', secondary: true, cell: ({ key }) => key },
  {
    header: 'Due',
    cell: ({ publishAt }) => (
      <>
        <Time value={publishAt} />{' '}
        <span className="muted">
          <Time value={publishAt} relative />
        </span>
      </>
    ),
  },
  { header: 'Actions', hideHeader: true, cell: (event) => <Actions event={event} /> },
];

/** The events that wait for their time, after those that could not be published. */
export function ScheduledEvents({ topic, empty }: { topic: string; empty: ReactNode }) {
  const [cursor] = useParam('cursor');
  const [status] = useParam('status');
  const query = { cursor, status: status as 'waiting' | 'failed' | undefined, limit: 50 };
  const events = useQuery({
    queryKey: [QUERY_KEY, topic, query],
    queryFn: reading('/v1/topics/{topic}/scheduled-events', { params: { topic }, query }),
  });
  return (
    <>
      <div className="toolbar">
        <ChoiceField
          label="Status"
          param="status"
          options={{ waiting: 'Waiting', failed: 'Failed' }}
        />
        <Button className="toolbar-end" onClick={() => void events.refetch()}>
          Refresh
        </Button>
      </div>
      <PagedTable
        query={events}
        what="the scheduled events"
        label="Scheduled events"
        columns={COLUMNS}
        rowKey={({ tenant, source, id }) => JSON.stringify([tenant, source, id])}
        empty={status ? <Empty icon="search" title="No events found." /> : empty}
      />
    </>
  );
}

/** The scheduled events on a topic's page. */
export function ScheduledView() {
  const empty = (
    <NoEvents title="No events are scheduled." delaySeconds={3600}>
      Millrace can keep an event, and publish it later.
    </NoEvents>
  );
  return <ScheduledEvents topic={useTopicName()} empty={empty} />;
}
