import { useQuery, useQueryClient } from '@tanstack/react-query';
import { getRouteApi, Link } from '@tanstack/react-router';
import { useEffect } from 'react';
import { hasStatus, reading } from '../../api/client';
import {
  Button,
  CodeBlock,
  Crumb,
  Empty,
  Failure,
  Loaded,
  NONE,
  Notice,
  PageHeader,
  Panel,
  Stat,
  Stats,
  Table,
  Time,
  TopicLink,
  type Column,
} from '../../components';
import { useParam } from '../../hooks/use-param';
import { useSteadyRows } from '../../hooks/use-steady-rows';
import { formatCount, formatRate, plural } from '../../lib/format';
import { pageOf, stateOf, titleOf } from '../map/boxes';
import { mapQuery } from '../map/queries';
import { DeadLetters, LosesAt } from '../subscriptions/health';
import {
  FIGURE_COLUMNS,
  GroupChip,
  isAlarming,
  lagText,
  REFRESH_MS,
  statusOf,
  StoppedAt,
  type GroupDetails,
  type GroupTopic,
} from './group';
import { GroupActions, NeedsGroups } from './group-actions';
import { GroupDeadLetters, GroupFailures } from './group-failures';
import { KafkaPanels } from './kafka-panels';

const route = getRouteApi('/app/groups/$group');

const MAX_NOTICES = 3;
/** The map reads the newest events of each topic. */
const MAP_REFRESH_MS = 30_000;

const THE_LINE = {
  kafkajs: `import { withMillrace } from '@millrace/client/kafka';

const kafka = withMillrace(new Kafka(config));`,
  Nest: `import { MillraceServer } from '@millrace/nest/kafka';

app.connectMicroservice({ strategy: new MillraceServer(options) });`,
};

const crumbs = <Crumb to="/groups">Consumer groups</Crumb>;

/** The worst topics, which get a notice. The others have their reason in their row. */
const noticedIn = ({ topics, muted }: GroupDetails): GroupTopic[] =>
  topics.filter((topic) => isAlarming(statusOf({ ...topic, muted }).tone)).slice(0, MAX_NOTICES);

/** Says what is wrong in a topic, and at which record. */
function Trouble({ topic, muted }: { topic: GroupTopic; muted: boolean }) {
  const { label, tone, message } = statusOf({ ...topic, muted });
  const { since, losesAt, stoppedAt, lag } = topic;
  return (
    <Notice tone={tone} title={`${label} in ${topic.topic}.`}>
      <StoppedAt {...topic} />
      {message} {losesAt && <LosesAt time={losesAt} />}
      {stoppedAt.length > 0 &&
        lag! > stoppedAt.length &&
        ' The culprit can be a later event of the same batch.'}
      {stoppedAt.length > 0 && (
        <>
          {' '}
          It was found <Time value={since} relative />.
        </>
      )}
    </Notice>
  );
}

const listOf = (partitions: readonly number[]) =>
  partitions.length > 6 ? plural(partitions.length, 'partition') : partitions.join(', ');

function Source({ queue, partitions: { fromQueue, fromKafka } }: GroupTopic) {
  if (queue === null) return 'Kafka';
  const isMixed = fromQueue.length > 0 && fromKafka.length > 0;
  return (
    <div>
      <Link to="/subscriptions/$id" params={{ id: queue.id }} title={`The queue ${queue.id}`}>
        {fromQueue.length > 0
          ? 'Millrace'
          : fromKafka.length > 0
            ? 'Kafka, not its queue'
            : 'Not known'}
      </Link>
      {isMixed && `: ${listOf(fromQueue)}`}
      {isMixed && <div>Kafka: {listOf(fromKafka)}</div>}
    </div>
  );
}

const topicColumns = (noticed: readonly GroupTopic[]): Column<GroupTopic>[] => [
  {
    header: 'Topic',
    wide: true,
    cell: (row) => {
      const { message } = statusOf(row);
      return (
        <>
          <div className="whole-text">
            {row.since || row.queue ? <TopicLink topic={row.topic} /> : row.topic}
          </div>
          {message && !noticed.includes(row) && (
            <div className="whole-text muted">
              <StoppedAt {...row} />
              {message}
            </div>
          )}
        </>
      );
    },
  },
  ...FIGURE_COLUMNS.filter(({ header }) => header !== 'Dead').map((column) => ({
    ...column,
    sort: undefined,
  })),
  {
    header: 'Rate',
    numeric: true,
    cell: ({ perSecond }) => (perSecond ? formatRate(perSecond) : NONE),
  },
  { header: 'Comes from', cell: (row) => <Source {...row} /> },
  {
    header: 'Dead',
    numeric: true,
    cell: ({ queue, deadLetters }) =>
      queue && deadLetters ? (
        <Link to="/subscriptions/$id/jobs" params={{ id: queue.id }} search={{ state: 'dead' }}>
          {formatCount(deadLetters)}
        </Link>
      ) : (
        NONE
      ),
  },
];

function Topics(group: GroupDetails) {
  const { topics, deadLetters } = group;
  // A topic that comes or goes is a new view. Otherwise the rows stay in place.
  const view = topics.map(({ topic }) => topic).sort();
  const { rows } = useSteadyRows(topics, ({ topic }) => topic, view.join());
  return (
    <Panel
      title="Topics"
      description="Records come from Millrace while a queue retries them, and otherwise straight from Kafka."
    >
      <Table
        label="Topics"
        columns={topicColumns(noticedIn(group)).filter(
          ({ header }) => header !== 'Dead' || deadLetters !== null,
        )}
        rows={rows}
        rowKey={({ topic }) => topic}
        empty={<Empty title="The group has no commits and no partitions." />}
      />
    </Panel>
  );
}

/** The topics to which a service writes, and who reads those. It is absent if the map knows none. */
function Dependents({ id }: { id: string }) {
  const { data: map, error } = useQuery({ ...mapQuery, refetchInterval: MAP_REFRESH_MS });
  if (!map) return <Failure error={error} title="Could not load what depends on it." />;
  const after = (from: string) => {
    const ids = new Set(map.edges.filter((edge) => edge.from === from).map(({ to }) => to));
    return map.nodes.filter((node) => ids.has(node.id));
  };
  const topics = after(`group:${id}`);
  if (topics.length === 0) return null;
  const columns: Column<(typeof topics)[number]>[] = [
    { header: 'It writes to', cell: ({ name }) => <TopicLink topic={name!} /> },
    {
      header: 'Read by',
      cell: (topic) => (
        <div className="row">
          {after(topic.id).map((reader) => (
            <Link key={reader.id} {...pageOf(reader)}>
              {titleOf(reader)}
              {stateOf(reader) && ` (${stateOf(reader)!.label.toLowerCase()})`}
            </Link>
          ))}
          {after(topic.id).length === 0 && <span className="muted">Nobody</span>}
        </div>
      ),
    },
  ];
  return (
    <Panel title="What depends on it">
      <Table label="What depends on it" columns={columns} rows={topics} rowKey={(row) => row.id} />
    </Panel>
  );
}

function Details(group: GroupDetails) {
  const { id, owner, topics, members, deadLetters, kafka, omissions } = group;
  const [operation, setOperation] = useParam('operation');
  const client = useQueryClient();
  // The lists of failures refresh slowly, and must not show what has just been retried.
  useEffect(() => {
    void client.invalidateQueries({ queryKey: ['delivery'] });
  }, [client, deadLetters, operation]);
  const rate = topics.reduce((sum, { perSecond }) => sum + (perSecond ?? 0), 0);
  const hasMoved = topics.some(({ queue }) => queue);
  const isOnMap = topics.some(
    ({ state, since, queue }) => queue || (since && state !== 'inactive'),
  );
  return (
    <>
      <PageHeader
        title={id}
        crumbs={crumbs}
        badges={
          <>
            <GroupChip {...group} />
            <DeadLetters count={deadLetters} />
          </>
        }
        description={
          isOnMap && (
            <Link to="/map" search={{ around: `group:${id}` }}>
              Show it on the map
            </Link>
          )
        }
        actions={<GroupActions {...group} />}
      />
      {omissions.length > 0 && <Notice tone="warn">{omissions.join(' ')}</Notice>}
      {operation && (
        <Notice action={<Button onClick={() => setOperation()}>Hide</Button>}>
          Millrace has accepted your request. A retried record runs when the service takes jobs from
          its queue, and returns to this page if it fails again.
        </Notice>
      )}
      {noticedIn(group).map((topic) => (
        <Trouble key={topic.topic} topic={topic} muted={group.muted} />
      ))}
      <Stats>
        <Stat label="Lag" value={lagText(group)} hint={group.lag ? group.lagTrend : undefined} />
        <Stat label="Rate" value={rate ? formatRate(rate) : NONE} hint="over the last minutes" />
        <Stat label="Members" value={members ?? NONE} />
        <Stat label="Topics" value={topics.length} />
      </Stats>
      <GroupFailures topics={topics} />
      <Topics {...group} />
      {isOnMap && <Dependents id={id} />}
      <GroupDeadLetters topics={topics} />
      {!hasMoved && owner === 'other' && topics.length > 0 && (
        <Panel
          title="Retries and dead letters"
          description="In a Node service, this one line lets a bad record step aside while other keys go on. This page then also shows its errors, and what depends on it. The service keeps its group, and you go back by reverting the line."
        >
          <CodeBlock label="The line to add" code={THE_LINE} />
        </Panel>
      )}
      {kafka && <KafkaPanels id={id} kafka={kafka} />}
    </>
  );
}

function LoadedGroup({ id }: { id: string }) {
  const query = useQuery({
    queryKey: ['activity', 'group', id],
    queryFn: reading('/v1/activity/groups/{group}', { params: { group: id } }),
    refetchInterval: REFRESH_MS,
  });
  const isGone = hasStatus(query.error, 404);
  return (
    <>
      {(isGone || !query.data) && <PageHeader title={id} crumbs={crumbs} />}
      {isGone ? (
        <Empty title="There is no such consumer group.">
          Kafka may have removed it, or your key does not see its topics.
        </Empty>
      ) : (
        <Loaded query={query} what="the group">
          {(group) => <Details {...group} />}
        </Loaded>
      )}
    </>
  );
}

/** One service: its topics, its failures, what depends on it, and its members. */
export function GroupPage() {
  const { group } = route.useParams();
  return (
    <NeedsGroups what="consumer groups">
      <LoadedGroup id={group} />
    </NeedsGroups>
  );
}
