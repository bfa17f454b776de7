import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import type { Schemas } from '../../../api/client';
import { Chip, Table, Time, type Column } from '../../../components';
import { formatSeconds } from '../../../lib/format';
import { ATTEMPTS } from '../../events/delivery-words';
import {
  EventName,
  PanelLink,
  positionText,
  readPlace,
  recordNameOf,
  usePanel,
  withTopic,
} from '../../events/event-name';
import { subscriptionQuery } from '../queries';
import { DeliveryPanel } from './delivery-panel';

/** An attempt in a list. */
export type Attempt = Schemas['ListedAttemptView'];

const TRIGGERS = { schedule: undefined, probe: 'A probe', operation: 'On request' };

/** Tells the attempts of a list apart. */
export const attemptKey = (attempt: Attempt): string =>
  [
    attempt.subscription,
    attempt.topic,
    positionText(attempt),
    attempt.at,
    attempt.number,
    attempt.status,
  ].join();

/** An attempt names its topic only if its subscription has several. A plain record's name needs it. */
function AttemptedEvent({ type, eventId, topic, subscription }: Attempt) {
  const enabled = !topic && recordNameOf(eventId) !== undefined;
  const { data } = useQuery({ ...subscriptionQuery(subscription), enabled, staleTime: 60_000 });
  return <EventName type={type} id={eventId} topic={topic ?? data?.topic} />;
}

const EVENT: Column<Attempt> = {
  header: 'Event',
  wide: true,
  cell: (attempt) => (
    <PanelLink
      param="delivery"
      value={withTopic(`${positionText(attempt)}.${attempt.subscription}`, attempt.topic)}
    >
      <AttemptedEvent {...attempt} />
    </PanelLink>
  ),
};

const STATUS: Column<Attempt> = {
  header: 'Status',
  cell: ({ status, responseStatus, error }) => (
    <Chip tone={ATTEMPTS[status][1]} title={error?.message}>
      {status === 'dead' ? 'Dead' : ATTEMPTS[status][0]}
      {responseStatus && ` ${responseStatus}`}
    </Chip>
  ),
};

const subscriptionColumn = (titles: ReadonlyMap<string, string>): Column<Attempt> => ({
  header: 'Subscription',
  cell: ({ subscription: id }) => <span title={id}>{titles.get(id) ?? id}</span>,
});

const FIGURES: Column<Attempt>[] = [
  {
    header: 'Attempt',
    numeric: true,
    secondary: true,
    cell: ({ number, trigger }) => <span title={TRIGGERS[trigger]}>{number ?? '–'}</span>,
  },
  {
    header: 'Duration',
    numeric: true,
    secondary: true,
    cell: ({ durationMs }) => (durationMs === null ? '–' : formatSeconds(durationMs / 1000)),
  },
];

const timeColumn = (relative: boolean): Column<Attempt> => ({
  header: 'Time',
  numeric: true,
  cell: ({ at }) => <Time value={at} relative={relative} />,
});

/** The columns of a list of one subscription's attempts. */
export const attemptColumns = [EVENT, STATUS, ...FIGURES, timeColumn(false)];

/** The panel of the delivery that the search parameter `delivery` names, if any. */
export function OpenedDelivery() {
  const [opened = '', close] = usePanel('delivery');
  const [text = '', topic, messageId] = opened.split('~');
  const place = readPlace(text);
  const id = place && text.slice(positionText(place).length + 1);
  return (
    place &&
    id && (
      <DeliveryPanel
        key={opened}
        id={id}
        place={{ ...place, topic: topic || undefined }}
        messageId={messageId}
        onClose={close}
      />
    )
  );
}

/** Recent attempts, each of which opens its delivery in an `OpenedDelivery`. */
export function DeliveryTable(props: {
  label: string;
  rows: readonly Attempt[];
  empty: ReactNode;
  /** For the attempts of several subscriptions: their titles by id, as far as they are known. */
  titles?: ReadonlyMap<string, string>;
}) {
  const { titles, ...table } = props;
  const owner = titles ? [subscriptionColumn(titles)] : [];
  const columns = [EVENT, STATUS, ...owner, ...FIGURES, timeColumn(true)];
  return <Table columns={columns} rowKey={attemptKey} {...table} />;
}
