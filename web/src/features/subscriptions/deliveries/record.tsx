import type { Schemas } from '../../../api/client';
import { Chip, Facts, Section, Time } from '../../../components';
import { formatSeconds } from '../../../lib/format';
import { meaningOf, STATES } from '../../events/delivery-words';
import { FaultText } from '../detail/fault';

/** A job or a delivery. */
export type WorkRecord = Schemas['DeliveryView'] &
  Pick<Schemas['JobView'], 'progress' | 'result' | 'resultError' | 'debug'>;

/** How long the last attempt took. A cancellation can come long after that has ended. */
export function durationOf({ state, startedAt, finishedAt }: WorkRecord): string | undefined {
  if (!startedAt || !finishedAt || (state !== 'completed' && state !== 'dead')) return undefined;
  return formatSeconds(Math.max(0, Date.parse(finishedAt) - Date.parse(startedAt)) / 1000);
}

/** The state in one word. */
export const StateChip = ({ state }: Pick<WorkRecord, 'state'>) => (
  <Chip tone={STATES[state][1]}>{STATES[state][0]}</Chip>
);

const time = (value: string | null) => value && <Time value={value} />;

/** The part of a side panel with a record's state and times. */
export function RecordSummary({ record }: { record: WorkRecord }) {
  return (
    <Section title="Summary">
      <Facts
        facts={{
          State: <StateChip state={record.state} />,
          Reason: meaningOf(record) || undefined,
          'Last error': record.error && <FaultText {...record.error} />,
          Attempts: record.attempts,
          Created: time(record.createdAt),
          Started: time(record.startedAt),
          Ended: time(record.finishedAt),
          Duration: durationOf(record),
          'Next attempt': time(record.nextAttemptAt),
        }}
      />
    </Section>
  );
}
