import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { reading } from '../../api/client';
import { Chip, Name, NONE, Time, TopicLink, type Column } from '../../components';
import { formatCount, formatRelative } from '../../lib/format';
import { GroupChip, GroupLink, StoppedAt, type Group } from '../groups/group';
import { withLabels } from '../labels/labels';
import { useSession } from '../session/session';
import { HEALTH, lossText } from '../subscriptions/health';
import { nounsOf } from '../subscriptions/kinds';
import { SubscriptionTitle } from '../subscriptions/title';
import { formatUndelivered } from '../subscriptions/undelivered';
import { FailingPublishers } from './failing-publishers';
import type { Concern, Overview } from './queries';
import { TopList } from './top-list';

type Flow = Overview['flows']['data'][number];

/** A team knows a queue of a consumer group as its service, whose page has the failures too. */
function SubscriptionName({ concern, view }: { concern: Concern; view?: 'gaps' | 'dead' }) {
  const { id, kind, name, topic, currentTopics = [topic], tenant, consumerGroup } = concern;
  const { seesGroups } = useSession();
  const topics = currentTopics.length === 1 ? currentTopics[0] : `${currentTopics.length} topics`;
  if (consumerGroup && seesGroups && view !== 'gaps')
    return <Name title={<GroupLink id={consumerGroup} />} below={topics} />;
  const tab = view === 'dead' ? nounsOf(kind).many : view;
  const link = (
    <Link
      to={tab ? `/subscriptions/$id/${tab}` : '/subscriptions/$id'}
      params={{ id }}
      search={view === 'dead' ? { state: view } : {}}
    >
      <SubscriptionTitle id={id} name={name} consumerGroup={consumerGroup} />
    </Link>
  );
  return <Name title={link} below={tenant ?? topics} />;
}

/** A row leads to the view of the subscription that has the cause. */
const subscription = (view?: 'gaps' | 'dead'): Column<Concern> => ({
  header: 'Subscription',
  cell: (concern) => <SubscriptionName concern={concern} view={view} />,
});

const count = (value: number) => (value > 0 ? formatCount(value) : NONE);

/** A loss that is nearer than this gets a chip. */
const URGENT_MS = 86_400_000;

function reasonOf({ message, losesAt }: Concern['health']): string {
  if (!losesAt) return message ?? '';
  const now = Date.now();
  const when = formatRelative(Math.max(Date.parse(losesAt), now), now);
  return `${message ?? ''} May lose events ${when}.`;
}

/** Each request counts all failures of a queue. */
const FAILURES_REFRESH_MS = 30_000;

/** A handler's error can quote a payload, so health lacks it, and only some keys may ask for it. */
function Reason({ id, kind, health }: Concern) {
  const isOfHandler =
    kind === 'queue' && (health.reason === 'workers' || health.reason === 'retrying');
  const enabled = useSession().can('readOutcomes') && isOfHandler;
  const { data } = useQuery({
    queryKey: ['activity', 'commonest failure', id],
    queryFn: reading('/v1/subscriptions/{id}/failure-groups', {
      params: { id },
      query: { limit: 1 },
    }),
    enabled,
    refetchInterval: FAILURES_REFRESH_MS,
  });
  const error = enabled ? data?.data[0]?.example?.error.message : undefined;
  const message = error ? `Jobs fail with “${error}”.` : withLabels(health.message ?? '', kind);
  return <div className="whole-text muted">{shortened(reasonOf({ ...health, message }))}</div>;
}

/** A handler's error can be very long. */
const shortened = (text: string) => (text.length > 400 ? `${text.slice(0, 400)}…` : text);

function GroupReason(group: Group) {
  return (
    <div className="whole-text muted">
      <StoppedAt {...group} limit={1} />
      {withLabels(group.message ?? '', 'queue')}
    </div>
  );
}

/** A subscription, or a consumer group. */
type Reader = Concern | Group;

const isGroup = (reader: Reader): reader is Group => 'lagTrend' in reader;

const healthColumns: Column<Reader>[] = [
  {
    header: 'Subscription or group',
    cell: (row) =>
      isGroup(row) ? (
        <Name title={<GroupLink id={row.id} />} below={row.topic} />
      ) : (
        subscription().cell(row)
      ),
  },
  {
    header: 'Health',
    cell: (row) => {
      if (isGroup(row)) return <GroupChip {...row} />;
      const { state, losesAt } = row.health;
      return (
        <>
          <Chip tone={HEALTH[state].tone}>{HEALTH[state].label}</Chip>{' '}
          {losesAt && Date.parse(losesAt) - Date.now() < URGENT_MS && (
            <Chip tone="bad">At risk</Chip>
          )}
        </>
      );
    },
  },
  {
    header: 'Reason',
    wide: true,
    cell: (row) => (isGroup(row) ? <GroupReason {...row} /> : <Reason {...row} />),
  },
  {
    header: 'Since',
    secondary: true,
    cell: (row) => <Time value={(isGroup(row) ? row : row.health).since} relative />,
  },
  {
    header: 'Undelivered',
    numeric: true,
    cell: (row) => (isGroup(row) ? count(row.lag ?? 0) : formatUndelivered(row.undelivered)),
  },
];

const gapColumns: Column<Concern>[] = [
  subscription('gaps'),
  {
    header: 'Last loss',
    wide: true,
    cell: ({ health: { lastGap } }) => lastGap && lossText(lastGap),
  },
  { header: 'When', cell: ({ health: { lastGap } }) => <Time value={lastGap?.at} relative /> },
];

const deadLetterColumns: Column<Concern>[] = [
  { ...subscription('dead'), wide: true },
  { header: 'Dead', numeric: true, cell: ({ deadLetters }) => count(deadLetters) },
];

/** A key that is limited to subscriptions may not open their topics. */
function TopicName({ topic }: { topic: string }) {
  const mayOpen = useSession().topics?.includes(topic) ?? true;
  return mayOpen ? <TopicLink topic={topic} /> : topic;
}

const flowColumns: Column<Flow>[] = [
  { header: 'Topic', cell: ({ topic }) => <TopicName topic={topic} /> },
  { header: 'Published', numeric: true, cell: ({ published }) => count(published) },
  { header: 'Completed', numeric: true, cell: ({ delivered }) => count(delivered) },
];

const idOf = ({ id }: Concern) => id;

const serviceOf = (row: Reader) => (isGroup(row) ? row.id : row.consumerGroup);
const readerKey = (row: Reader) => (serviceOf(row) ? `group ${serviceOf(row)}` : row.id);

/** Joins a service's rows, of which the first is the worst. It has a queue for each topic. */
function byService<Row extends Reader>({ total, data }: { total: number; data: readonly Row[] }) {
  const rows = [...Map.groupBy(data, readerKey).values()].map((own): Row => {
    if (own.length === 1 || isGroup(own[0]!)) return own[0]!;
    const queues = own as Concern[];
    const sum = (of: (queue: Concern) => number) => queues.reduce((all, each) => all + of(each), 0);
    const isExact = queues.every(({ undelivered }) => undelivered.isExact);
    return {
      ...own[0]!,
      currentTopics: queues.map(({ topic }) => topic),
      deadLetters: sum(({ deadLetters }) => deadLetters),
      undelivered: { events: sum(({ undelivered }) => undelivered.events), isExact },
    };
  });
  return { data: rows, total, listed: data.length };
}

/** Everything that somebody must act on. */
export function Trouble({ overview }: { overview: Overview }) {
  const { unhealthy, unhealthyGroups: groups, withGaps, withDeadLetters, unavailable } = overview;
  const readers = {
    total: groups.total + unhealthy.total,
    data: [...groups.data, ...unhealthy.data],
  };
  return (
    <>
      <TopList
        id="unhealthy"
        title="Needs attention"
        list={byService(readers)}
        columns={healthColumns}
        rowKey={readerKey}
        empty={unavailable.length > 0 ? 'None found, but some data is unavailable.' : undefined}
      />
      <TopList id="gaps" title="Lost events" list={withGaps} columns={gapColumns} rowKey={idOf} />
      <FailingPublishers />
      <TopList
        id="dead-letters"
        title="Dead jobs and deliveries"
        list={byService(withDeadLetters)}
        columns={deadLetterColumns}
        rowKey={readerKey}
      />
    </>
  );
}

/** The topics with the most events. */
export function BusiestTopics({ flows }: Pick<Overview, 'flows'>) {
  return (
    <TopList
      id="flows"
      title="Busiest topics"
      actions={<span className="muted small">Last 15 minutes</span>}
      list={flows}
      columns={flowColumns}
      rowKey={({ topic }) => topic}
      empty="No events."
    />
  );
}
