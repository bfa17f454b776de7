import { Chip, Time, type Tone } from '../../components/portable';
import type { Delivery, ListedDelivery } from './queries';

/** The result of an attempt, with the endpoint's HTTP status. */
export function Outcome({ attempt }: { attempt: Delivery['attempts'][number] }) {
  const { status, responseStatus, error } = attempt;
  return (
    <Chip tone={status === 'delivered' ? 'good' : 'bad'} title={error?.message}>
      {responseStatus} {status === 'delivered' ? 'Delivered' : 'Failed'}
    </Chip>
  );
}

const STATUSES: Record<ListedDelivery['status'], [Tone, string, string?]> = {
  delivered: ['good', 'Delivered'],
  waiting: ['neutral', 'Waiting'],
  retrying: ['warn', 'Retrying'],
  'given-up': ['bad', 'Given up'],
  skipped: ['neutral', 'Skipped', 'It was replaced, removed or too old, and will not be sent.'],
  unknown: ['neutral', 'Unknown'],
};

/** The status of an event. */
export function DeliveryStatus({ status }: Pick<ListedDelivery, 'status'>) {
  const [tone, word, meaning] = STATUSES[status];
  return (
    <Chip tone={tone} title={meaning}>
      {word}
    </Chip>
  );
}

const WAITS_FOR = {
  activation: 'When the endpoint is active',
  recovery: 'When the endpoint works',
  'earlier-event': 'After an earlier event',
  turn: 'Soon',
};

/** When an event is sent, or what it waits for. */
export function NextStep({
  nextAttemptAt,
  waitsFor,
}: Pick<ListedDelivery, 'nextAttemptAt' | 'waitsFor'>) {
  if (nextAttemptAt) return <Time relative planned value={nextAttemptAt} />;
  return waitsFor ? WAITS_FOR[waitsFor] : <span className="muted">–</span>;
}
