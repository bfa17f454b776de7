import { Navigate } from '@tanstack/react-router';
import { api, type Schemas } from '../../../../api/client';
import {
  Button,
  ChoiceField,
  Empty,
  Facts,
  Failure,
  Notice,
  Panel,
  Section,
  Time,
  type Column,
} from '../../../../components';
import { useParam } from '../../../../hooks/use-param';
import { keyTextOf } from '../../../events/event-key';
import {
  EventName,
  PanelLink,
  placeText,
  readPlace,
  usePanel,
  withTopic,
} from '../../../events/event-name';
import { EventPanel } from '../../../events/event-panel';
import { isNone, waitingText } from '../../undelivered';
import { retryNow, useOperation } from '../actions/use-operation';
import { FaultCell, FaultView } from '../fault';
import { useStats, useSubscription } from '../use-subscription';
import { List, useList } from './list';

type Waiting = Schemas['DeliveryView'];

const OTHER_STATES = { waiting: 'Waiting', delayed: 'Delayed', running: 'Running' };
const STATES = Object.keys(OTHER_STATES) as (keyof typeof OTHER_STATES)[];
const asRetries = (search: object) => ({ ...search, state: 'retrying' });
const keyOf = (event: Waiting) => `${placeText(event)}.${event.id}`;

function NextAttempt({ event }: { event: Waiting }) {
  const { status } = useSubscription();
  if (status !== 'active') return `None while ${status}`;
  if (event.reason === 'ordering') return 'After an earlier event';
  if (event.nextAttemptAt) return <Time relative planned value={event.nextAttemptAt} />;
  return event.state === 'running' ? 'Being sent' : 'Soon';
}

/** The event that the URL names. It may have left the list. */
function OpenedWaiting({ rows }: { rows: readonly Waiting[] }) {
  const { id, topic: only } = useSubscription();
  const [opened = '', close] = usePanel('event');
  const [text, topic = only] = opened.split('~');
  const place = readPlace(text);
  if (!place) return null;
  const event = rows.find((each) => each.topic === topic && placeText(each) === text);
  return (
    <EventPanel
      key={opened}
      position={{ ...place, topic }}
      known={event && { type: event.type!, eventId: event.eventId!, messageId: event.id }}
      subscription={id}
      onClose={close}
    >
      {event && (
        <Section title="Waiting">
          <Facts
            facts={{
              'Next attempt': <NextAttempt event={event} />,
              Attempts: event.attempts,
              Key: keyTextOf(event),
            }}
          />
          {event.error && <FaultView fault={event.error} />}
        </Section>
      )}
    </EventPanel>
  );
}

/** The events that wait for another attempt. A queue has them among its messages. */
export function WaitingTab() {
  const { id, kind } = useSubscription();
  if (kind !== 'queue') return <WaitingEvents />;
  return <Navigate replace to="/subscriptions/$id/messages" params={{ id }} search={asRetries} />;
}

function WaitingEvents() {
  const { id, status, topics } = useSubscription();
  const [chosen] = useParam('state');
  const state = STATES.find((each) => each === chosen) ?? 'retrying';
  const list = useList(
    ['waiting', state],
    (request) =>
      api('GET', '/v1/subscriptions/{id}/deliveries', {
        ...request,
        query: { ...request.query, state },
      }),
    keyOf,
  );
  const retry = useOperation((messageIds?: string[]) => retryNow(id, { ids: messageIds }));
  const retryButton = (label: string, disabled: boolean, messageIds?: string[]) =>
    status === 'active' && (
      <Button small disabled={disabled} busy={retry.busy} onClick={() => retry.start(messageIds)}>
        {label}
      </Button>
    );
  const columns: Column<Waiting>[] = [
    {
      header: 'Event',
      wide: true,
      cell: (event) => (
        <PanelLink param="event" value={withTopic(placeText(event), topics && event.topic)}>
          <EventName type={event.type} id={event.eventId} />
        </PanelLink>
      ),
    },
    { header: 'Last error', wide: true, cell: ({ error }) => error && <FaultCell fault={error} /> },
    { header: 'Attempts', numeric: true, cell: ({ attempts }) => attempts },
    {
      header: 'Next attempt',
      cell: (event) => (list.isGone(event) ? 'Has left this page' : <NextAttempt event={event} />),
    },
    {
      header: 'Actions',
      hideHeader: true,
      cell: (event) => retryButton('Retry now', list.isGone(event), [event.id]),
    },
  ];
  const undelivered = useStats().data?.undelivered;
  const isIdle = list.rows.length === 0 && (!undelivered || isNone(undelivered));
  return (
    <Panel
      title="Waiting events"
      description={undelivered && waitingText(undelivered)}
      actions={retryButton('Retry all now', isIdle)}
    >
      <Failure error={retry.error} title="Could not start the retry." />
      <search className="toolbar">
        <ChoiceField label="State" param="state" options={{ '': 'Retrying', ...OTHER_STATES }} />
      </search>
      <List
        list={list}
        label="Waiting events"
        columns={columns}
        empty={<Empty icon="clock" title={`No delivery is ${state}.`} />}
      />
      {list.query.data?.isPartial && (
        <Notice>Some deliveries could not be read, and may be missing.</Notice>
      )}
      <OpenedWaiting rows={list.rows.filter((event) => !list.isGone(event))} />
    </Panel>
  );
}
