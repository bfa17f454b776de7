import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, type Schemas } from '../../api/client';
import {
  Badge,
  Button,
  ChoiceField,
  ConfirmRequest,
  DialogButton,
  Empty,
  Loaded,
  Pager,
  Panel,
  Table,
  DateTimeField,
  Time,
  type Closable,
  type Column,
} from '../../components';
import { useParam } from '../../hooks/use-param';
import { fromLocalInput, toLocalInput } from '../../lib/format';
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
      title={`Another time for ${event.id}`}
      action={event.status === 'failed' ? 'Try again at this time' : 'Change the time'}
      send={() =>
        api('PATCH', PATH, { ...addressOf(event), body: { publishAt: fromLocalInput(time) } })
      }
      changes={QUERY_KEY}
      onClose={onClose}
    >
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

function Actions({ event }: { event: Scheduled }) {
  return (
    <div className="row">
      <DialogButton dialog={(close) => <TimeDialog event={event} onClose={close} />}>
        {event.status === 'failed' ? 'Retry…' : 'Move…'}
      </DialogButton>
      <DialogButton
        dialog={(close) => (
          <ConfirmRequest
            title={`Cancel ${event.id}?`}
            action="Delete the event"
            danger
            send={() => api('DELETE', PATH, addressOf(event))}
            changes={QUERY_KEY}
            onClose={close}
          >
            <p>Millrace deletes the event, and never publishes it. You cannot undo this.</p>
          </ConfirmRequest>
        )}
      >
        Cancel…
      </DialogButton>
    </div>
  );
}

const COLUMNS: Column<Scheduled>[] = [
  { header: 'Id', cell: ({ id }) => <strong>{id}</strong> },
  { header: 'Type', cell: ({ type }) => <span className="whole-words">{type}</span> },
  { header: 'Key', cell: ({ key }) => key },
  { header: 'Tenant', cell: ({ tenant }) => tenant },
  {
    header: 'Due',
    cell: ({ publishAt }) => (
      <div className="nowrap">
        <Time value={publishAt} />
        <div className="muted small">
          <Time value={publishAt} relative />
        </div>
      </div>
    ),
  },
  {
    header: 'Status',
    cell: ({ status, error }) => (
      <>
        <Badge tone={status === 'failed' ? 'bad' : 'neutral'}>{status}</Badge>
        {error && <div className="muted small">{error.message}</div>}
      </>
    ),
  },
  { header: 'Actions', hideHeader: true, cell: (event) => <Actions event={event} /> },
];

/** The events that wait for their time, after those that could not be published. */
export function ScheduledView() {
  const topic = useTopicName();
  const [cursor] = useParam('cursor');
  const [status] = useParam('status');
  const query = { cursor, status: status as 'waiting' | 'failed' | undefined, limit: 50 };
  const events = useQuery({
    queryKey: [QUERY_KEY, topic, query],
    queryFn: ({ signal }) =>
      api('GET', '/v1/topics/{topic}/scheduled-events', { params: { topic }, query, signal }),
  });
  return (
    <Panel
      title="Scheduled events"
      description="Failed ones come first, and stay until you retry or cancel them."
      actions={<Button onClick={() => events.refetch()}>Refresh</Button>}
    >
      <div className="toolbar">
        <ChoiceField
          label="Status"
          param="status"
          options={{ waiting: 'Waiting', failed: 'Failed' }}
        />
      </div>
      <Loaded query={events} what="the scheduled events">
        {({ data }) => (
          <Table
            label="Scheduled events"
            columns={COLUMNS}
            rows={data}
            rowKey={({ tenant, source, id }) => JSON.stringify([tenant, source, id])}
            empty={
              <Empty title="There are no such events.">
                To publish one later, post it to <code>/v1/topics/{topic}/scheduled-events</code>.
              </Empty>
            }
          />
        )}
      </Loaded>
      <Pager nextCursor={events.data?.nextCursor} />
    </Panel>
  );
}
