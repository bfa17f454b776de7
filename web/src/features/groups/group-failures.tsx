import { useQueries, useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { api, type ResponseOf, type Schemas } from '../../api/client';
import { EventLink, Failure, Panel, Table, Time, type Column } from '../../components';
import { formatCount, plural } from '../../lib/format';
import { keyTextOf } from '../events/event-key';
import { PanelLink, positionText, usePanel } from '../events/event-name';
import { useSession } from '../session/session';
import { LetterPanel } from '../subscriptions/detail/dead-letters/letter-panel';
import { FaultText } from '../subscriptions/detail/fault';
import { causeOf, FailureActions } from '../subscriptions/detail/overview/failures-panel';
import { SubscriptionContext } from '../subscriptions/detail/use-subscription';
import { subscriptionQuery } from '../subscriptions/queries';
import type { GroupTopic } from './group';

/** Each topic costs requests of its own. The worst topics come first. */
const MAX_TOPICS = 20;
const CAUSES_PER_TOPIC = 5;
const LETTERS_PER_TOPIC = 5;
/** Each request counts all failures of a queue. */
const REFRESH_MS = 10_000;

type InQueue<Row> = Row & { topic: string; queue: string };
type Cause = InQueue<Schemas['FailureGroupView']>;
type Letter = InQueue<ResponseOf<'GET', '/v1/subscriptions/{id}/dead-letters'>['data'][number]>;

/** Gives its children a queue, as the queue's own page does. */
function WithQueue({ id, children }: { id: string; children: ReactNode }) {
  const { data, error } = useQuery(subscriptionQuery(id));
  if (!data) return <Failure error={error} />;
  return <SubscriptionContext value={data}>{children}</SubscriptionContext>;
}

/** Reads a list from the queue of each topic, and joins them. */
function useRowsOf<Row>(
  name: string,
  topics: readonly GroupTopic[],
  load: (id: string, signal: AbortSignal) => Promise<{ data: Row[] }>,
) {
  const results = useQueries({
    queries: topics
      .slice(0, MAX_TOPICS)
      .flatMap(({ topic, queues }) => queues.map(({ id }) => ({ topic, id })))
      .map(({ topic, id }) => ({
        queryKey: ['delivery', id, name],
        queryFn: async ({ signal }: { signal: AbortSignal }) => {
          const { data } = await load(id, signal);
          return data.map((row): InQueue<Row> => ({ ...row, topic, queue: id }));
        },
        refetchInterval: REFRESH_MS,
      })),
  });
  return {
    rows: results.flatMap(({ data }) => data ?? []),
    error: results.find(({ error }) => error)?.error,
  };
}

const CAUSE_COLUMNS: Column<Cause>[] = [
  {
    header: 'Cause',
    wide: true,
    cell: (cause) => {
      const { id, queue, topic, example, debug } = cause;
      return (
        <>
          <div className="whole-text">
            <Link to="/subscriptions/$id/jobs" params={{ id: queue }} search={{ group: id }}>
              <FaultText code={cause.code} message={causeOf(cause)} kind="queue" />
            </Link>
          </div>
          <div className="whole-text muted">
            In {topic}, such as{' '}
            <EventLink position={example} subscription={queue}>
              record {example.partition}:{example.offset}
            </EventLink>
            {debug?.stack && `, ${debug.stack.trim()}`}
          </div>
        </>
      );
    },
  },
  { header: 'Retrying', numeric: true, cell: ({ retrying }) => formatCount(retrying) },
  { header: 'Dead', numeric: true, cell: ({ deadLetters }) => formatCount(deadLetters) },
  { header: 'Last', secondary: true, cell: (row) => <Time relative value={row.lastFailedAt} /> },
  {
    header: 'Actions',
    hideHeader: true,
    cell: (cause) => (
      <WithQueue id={cause.queue}>
        <FailureActions {...cause} />
      </WithQueue>
    ),
  },
];

/** The retries and dead letters of all of a service's queues, by their cause. */
export function GroupFailures({ topics }: { topics: readonly GroupTopic[] }) {
  const { can } = useSession();
  const failing = topics.filter(
    ({ queue, deadLetters }) => queue && (deadLetters || queue.state !== 'healthy'),
  );
  const { rows, error } = useRowsOf('failure-groups', failing, (id, signal) =>
    api('GET', '/v1/subscriptions/{id}/failure-groups', {
      params: { id },
      query: { limit: CAUSES_PER_TOPIC },
      signal,
    }),
  );
  if (rows.length === 0 && !error) return null;
  // New causes come last, so that no button moves under the pointer.
  const oldestFirst = (one: Cause, other: Cause) =>
    one.firstFailedAt.localeCompare(other.firstFailedAt);
  const reach = failing.length > MAX_TOPICS ? `its ${MAX_TOPICS} worst topics` : 'each topic';
  return (
    <Panel
      title="Failures"
      description={`Retrying and dead records by their cause: up to ${CAUSES_PER_TOPIC} causes of ${reach}.`}
    >
      <Failure error={error} title="Could not load all failures." />
      <Table
        label="Failures"
        columns={CAUSE_COLUMNS.filter(({ header }) => header !== 'Actions' || can('operate'))}
        rows={rows.toSorted(oldestFirst)}
        rowKey={({ queue, id }) => `${queue} ${id}`}
      />
    </Panel>
  );
}

const LETTER_COLUMNS: Column<Letter>[] = [
  {
    header: 'Record',
    wide: true,
    cell: (letter) => (
      <>
        <div className="whole-text">
          <PanelLink param="letter" value={`${letter.id}~${positionText(letter)}~${letter.queue}`}>
            {letter.topic} {letter.partition}:{letter.offset}
          </PanelLink>
        </div>
        <div className="whole-text muted">
          <FaultText {...letter.error} subscription={letter.queue} />
        </div>
      </>
    ),
  },
  { header: 'Key', secondary: true, cell: (letter) => keyTextOf(letter)?.slice(0, 40) },
  { header: 'Attempts', numeric: true, secondary: true, cell: ({ attempts }) => attempts },
  { header: 'Dead since', cell: ({ deadAt }) => <Time relative value={deadAt} /> },
];

/** Some dead letters of each of a service's queues. One opens in a side panel. */
export function GroupDeadLetters({ topics }: { topics: readonly GroupTopic[] }) {
  const withLetters = topics.filter(({ queue, deadLetters }) => queue && deadLetters);
  const { rows, error } = useRowsOf('dead-letters', withLetters, (id, signal) =>
    api('GET', '/v1/subscriptions/{id}/dead-letters', {
      params: { id },
      query: { limit: LETTERS_PER_TOPIC },
      signal,
    }),
  );
  const [opened, close] = usePanel('letter');
  const queue = opened?.split('~')[2];
  const total = withLetters.reduce((sum, { deadLetters }) => sum + deadLetters!, 0);
  return (
    <>
      {(rows.length > 0 || error) && (
        <Panel
          title="Dead letters"
          description={
            total > rows.length &&
            `${rows.length} of ${plural(total, 'dead letter')}. The number beside a topic leads to all of its own.`
          }
        >
          <Failure error={error} title="Could not load all dead letters." />
          <Table
            label="Dead letters"
            columns={LETTER_COLUMNS}
            rows={rows.toSorted((one, other) => other.deadAt.localeCompare(one.deadAt))}
            rowKey={(letter) => `${letter.queue} ${positionText(letter)}`}
          />
        </Panel>
      )}
      {opened && queue && (
        <WithQueue id={queue}>
          <LetterPanel key={opened} id={opened} onClose={close} />
        </WithQueue>
      )}
    </>
  );
}
