import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { reading, type Schemas } from '../../../api/client';
import {
  Icon,
  ListNotice,
  Name,
  Sparkline,
  Table,
  Time,
  TopicLink,
  type Column,
} from '../../../components';
import { useSteadyRows } from '../../../hooks/use-steady-rows';
import { formatCompact, formatCount, formatShare } from '../../../lib/format';
import { STATES } from '../../events/delivery-words';
import { TenantLink } from '../../tenants/tenant-access';
import { countText } from '../detail/totals';
import { DeadLetters, HealthChip, RecentLoss } from '../health';
import { KINDS } from '../kinds';
import { toneOfErrors } from '../shares';
import { titleOf } from '../title';
import { formatUndelivered, isNone } from '../undelivered';

type Row = Schemas['SubscriptionFiguresView'];

/** What all rows of a list have in common. */
export interface Scope {
  topic?: string;
  tenant?: string;
  kind?: 'queue' | 'webhook';
}

/** The order of a list whose URL names none. */
export const WORST_FIRST = '-health';

const NOTHING = <span className="list-nothing muted">–</span>;

function Topics({ topic, currentTopics = [topic] }: Row) {
  if (currentTopics.length === 1) return <TopicLink topic={currentTopics[0]!} />;
  return <span title={currentTopics.join(', ')}>{currentTopics.length} topics</span>;
}

function Title({ row, withTopic }: { row: Row; withTopic: boolean }) {
  const { id, kind, target } = row;
  const title = titleOf(row);
  const link = (
    <>
      <span className="list-kind muted" title={KINDS[kind].label}>
        <Icon name={KINDS[kind].icon} />
        <span className="visually-hidden">{KINDS[kind].label}</span>
      </span>
      <Link to="/subscriptions/$id" params={{ id }} title={id}>
        {title}
      </Link>
    </>
  );
  return (
    <Name
      title={link}
      detail={title === target ? id : target}
      below={withTopic && <Topics {...row} />}
    />
  );
}

const nameColumn = ({ kind, topic }: Scope): Column<Row> => ({
  header: kind ? KINDS[kind].label : 'Subscription',
  sort: 'id',
  wide: true,
  cell: (row) => <Title row={row} withTopic={!topic} />,
});

const HEALTH: Column<Row> = {
  header: 'Health',
  sort: 'health',
  descending: true,
  cell: ({ health, deadLetters }) => (
    <>
      <HealthChip health={health} /> <DeadLetters count={deadLetters} />{' '}
      {health && <RecentLoss health={health} />}
    </>
  ),
};

const TENANT: Column<Row> = {
  header: 'Tenant',
  cell: ({ tenant }) =>
    tenant ? <TenantLink className="list-tenant truncate" id={tenant} /> : NOTHING,
};

const FIGURES: Column<Row>[] = [
  {
    header: 'Completed',
    sort: 'delivered',
    numeric: true,
    cell: ({ delivered, trend }) => (
      <>
        <span title={formatCount(delivered)}>
          {delivered ? `${formatCompact(delivered)}/h` : NOTHING}
        </span>
        {/* The running step would draw a drop. */}
        <Sparkline values={trend.slice(0, -1)} />
      </>
    ),
  },
  {
    header: 'Errors',
    sort: 'errorRate',
    numeric: true,
    cell: ({ errorRate }) =>
      errorRate ? (
        <span className={`list-share tone-${toneOfErrors(errorRate)}`}>
          {formatShare(errorRate)}
        </span>
      ) : (
        NOTHING
      ),
  },
  {
    header: 'Undelivered',
    sort: 'backlog',
    numeric: true,
    cell: ({ undelivered }) =>
      !undelivered || isNone(undelivered) ? NOTHING : formatUndelivered(undelivered),
  },
  {
    header: 'Last success',
    sort: 'lastDelivery',
    numeric: true,
    secondary: true,
    cell: ({ lastDeliveredAt }) => <Time value={lastDeliveredAt} relative />,
  },
];

const COUNTS_REFRESH_MS = 10_000;

/** Only a queue's owners can count its jobs, so this asks just for the queues that have some. */
function JobCount({ row, state }: { row: Row; state: 'waiting' | 'running' | 'retrying' }) {
  const enabled = row.undelivered !== null && !isNone(row.undelivered);
  const { data, error } = useQuery({
    queryKey: ['delivery', row.uid, 'stats'],
    queryFn: reading('/v1/subscriptions/{id}/stats', { params: { id: row.id } }),
    enabled,
    refetchInterval: COUNTS_REFRESH_MS,
  });
  if (!enabled) return NOTHING;
  if (error || !data) return <span title={error?.message}>{error ? '?' : '…'}</span>;
  return 'dead' in data && data[state] > 0 ? countText(data, state) : NOTHING;
}

const JOB_COUNTS = (['waiting', 'running', 'retrying'] as const).map((state): Column<Row> => ({
  header: STATES[state][0],
  // Nearly all of a large backlog waits.
  sort: state === 'waiting' ? 'backlog' : undefined,
  numeric: true,
  cell: (row) => <JobCount row={row} state={state} />,
}));

/** In the list of queues, the states replace their sum. */
const QUEUE_FIGURES = FIGURES.flatMap((column) =>
  column.sort === 'backlog' ? JOB_COUNTS : column,
);

const uidOf = ({ uid }: Row) => uid;

/** One page of subscriptions. Their figures stay current, and the rows stay in place. */
export function SubscriptionTable(props: {
  latest: readonly Row[];
  view: string;
  scope: Scope;
  empty: ReactNode;
}) {
  const { latest, view, scope, empty } = props;
  const { rows, ...changes } = useSteadyRows(latest, uidOf, view);
  const hasTenants = !scope.tenant && rows.some(({ tenant }) => tenant);
  const name = nameColumn(scope);
  const figures = scope.kind === 'queue' ? QUEUE_FIGURES : FIGURES;
  const columns = [name, HEALTH, hasTenants && TENANT, ...figures];
  return (
    <>
      <Table
        label={`${name.header}s`}
        columns={columns.filter((column) => column !== false)}
        defaultSort={WORST_FIRST}
        rows={rows}
        rowKey={uidOf}
        empty={empty}
      />
      <ListNotice {...changes} />
    </>
  );
}
