import { getRouteApi } from '@tanstack/react-router';
import { api, type Schemas } from '../../../../api/client';
import {
  Badge,
  Empty,
  Panel,
  TextView,
  Time,
  type Column,
  type Tone,
} from '../../../../components';
import { formatSeconds } from '../../../../lib/format';
import { EventName } from '../event-name';
import { AttemptFilters } from './attempt-filters';
import { List, useList } from './list';

type Attempt = Schemas['AttemptView'];

const route = getRouteApi('/app/subscriptions/$id/attempts');
const TONES: Record<Attempt['status'], Tone> = {
  delivered: 'good',
  failed: 'warn',
  'dead-lettered': 'bad',
  released: 'neutral',
};
const TRIGGERS = { schedule: '', probe: ' (probe)', operation: ' (on request)' };

function resultOf({ error, responseStatus, file }: Attempt) {
  if (error)
    return error.answer ? (
      <details>
        <summary>{error.message}</summary>
        <TextView label="The receiver's answer" text={error.answer} />
      </details>
    ) : (
      error.message
    );
  if (file) return <span className="mono small">{file}</span>;
  return responseStatus && `The receiver answered ${responseStatus}.`;
}

const columns: Column<Attempt>[] = [
  {
    header: 'Event',
    cell: (attempt) => <EventName event={attempt} id={attempt.eventId} />,
  },
  { header: 'Time', cell: ({ at }) => <Time value={at} /> },
  { header: 'Status', cell: ({ status }) => <Badge tone={TONES[status]}>{status}</Badge> },
  {
    header: 'Attempt',
    numeric: true,
    cell: ({ number, trigger }) => `${number ?? '–'}${TRIGGERS[trigger]}`,
  },
  {
    header: 'Duration',
    numeric: true,
    cell: ({ durationMs }) => (durationMs === null ? '–' : formatSeconds(durationMs / 1000)),
  },
  { header: 'Result', cell: resultOf },
];

const keyOf = ({ at, partition, offset, number, status }: Attempt) =>
  [at, partition, offset, number, status].join();
const numberOf = (text?: string) => (text === undefined ? undefined : Number(text));

function NoAttempts({ off, narrowed }: { off: boolean; narrowed: boolean }) {
  if (off)
    return (
      <Empty title="The attempt log is switched off.">
        This installation does not record attempts.
      </Empty>
    );
  return (
    <Empty title={narrowed ? 'No attempt matches.' : 'No attempts are recorded.'}>
      An attempt appears here some seconds after it has ended.
    </Empty>
  );
}

/** The subscription's attempts, by status, time and event. */
export function AttemptsTab() {
  const { status, since, until, partition, offset } = route.useSearch();
  const chosen = { status, since, until, partition, offset };
  const filters = {
    ...chosen,
    status: status as Attempt['status'],
    partition: numberOf(partition),
    offset: numberOf(offset),
  };
  const list = useList(
    ['attempts', chosen],
    (request) =>
      api('GET', '/v1/subscriptions/{id}/attempts', {
        ...request,
        query: { ...request.query, ...filters },
      }),
    keyOf,
  );
  const complete = list.query.data?.completeSince;
  return (
    <Panel
      title="Attempts"
      description={
        <>
          Newest first.{' '}
          {complete && (
            <>
              Attempts before <Time value={complete} /> may be missing.
            </>
          )}
        </>
      }
    >
      <AttemptFilters chosen={chosen} />
      <List
        list={list}
        label="Attempts"
        columns={columns}
        empty={
          <NoAttempts off={complete === null} narrowed={Object.values(chosen).some(Boolean)} />
        }
      />
    </Panel>
  );
}
