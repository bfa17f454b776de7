import { Link } from '@tanstack/react-router';
import { Time, type Column } from '../../components';
import { formatCount, plural } from '../../lib/format';
import { useSession } from '../session/session';
import { HealthSummary, lossText } from '../subscriptions/health';
import { FailingPublishers } from './failing-publishers';
import type { Concern, Overview } from './queries';
import { TopList } from './top-list';

type Flow = Overview['flows']['data'][number];

const subscription: Column<Concern> = {
  header: 'Subscription',
  cell: ({ id, name, kind, topic, tenant }) => (
    <div>
      <Link to="/subscriptions/$id" params={{ id }}>
        {name ?? id}
      </Link>
      {name && <div className="list-note muted small">{id}</div>}
      <div className="muted small">
        {kind} of {topic}
        {tenant && `, tenant ${tenant}`}
      </div>
    </div>
  ),
};

const healthColumns: Column<Concern>[] = [
  subscription,
  { header: 'Health', cell: ({ health }) => <HealthSummary health={health} /> },
  {
    header: 'Lag',
    numeric: true,
    cell: ({ id, lag, waiting, failed }) => (
      <div>
        {lag === undefined ? '–' : formatCount(lag)}
        {waiting > 0 && (
          <div className="small">
            <Link to="/subscriptions/$id/waiting" params={{ id }}>
              {plural(waiting, 'waiting event')}
            </Link>
          </div>
        )}
        {failed > 0 && (
          <div className="small">
            <Link to="/subscriptions/$id/attempts" params={{ id }}>
              {plural(failed, 'failed attempt')}
            </Link>
          </div>
        )}
      </div>
    ),
  },
];

const gapColumns: Column<Concern>[] = [
  subscription,
  {
    header: 'Last loss',
    cell: ({ id, health: { lastGap } }) =>
      lastGap && (
        <div>
          <Link to="/subscriptions/$id/gaps" params={{ id }}>
            {lossText(lastGap)}
          </Link>
          <div className="muted small">
            <Time value={lastGap.at} relative />
          </div>
        </div>
      ),
  },
];

const deadLetterColumns: Column<Concern>[] = [
  subscription,
  {
    header: 'Dead letters',
    numeric: true,
    cell: ({ id, deadLetters }) => (
      <Link
        to="/subscriptions/$id/dead-letters"
        params={{ id }}
        aria-label={plural(deadLetters, 'dead letter')}
      >
        {formatCount(deadLetters)}
      </Link>
    ),
  },
];

/** A key that is limited to subscriptions may not open their topics. */
function TopicName({ topic }: { topic: string }) {
  const mayOpen = useSession().topics?.includes(topic) ?? true;
  return mayOpen ? (
    <Link to="/topics/$topic" params={{ topic }}>
      {topic}
    </Link>
  ) : (
    topic
  );
}

const flowColumns: Column<Flow>[] = [
  { header: 'Topic', cell: ({ topic }) => <TopicName topic={topic} /> },
  { header: 'In', numeric: true, cell: ({ published }) => formatCount(published) },
  {
    header: 'Out',
    numeric: true,
    cell: ({ topic, delivered }) => (
      <Link
        to="/subscriptions"
        search={{ topic }}
        aria-label={`${formatCount(delivered)} to subscriptions`}
      >
        {formatCount(delivered)}
      </Link>
    ),
  },
];

const idOf = ({ id }: Concern) => id;

/** The causes of the overview's figures. */
export function OverviewLists({ overview }: { overview: Overview }) {
  const { unhealthy, withGaps, withDeadLetters, flows, unavailable } = overview;
  const none = (text: string) =>
    unavailable.length > 0 ? 'None is known, but some figures are missing.' : text;
  return (
    <>
      <TopList
        id="unhealthy"
        title="Not healthy"
        list={unhealthy}
        columns={healthColumns}
        rowKey={idOf}
        empty={none('All subscriptions are healthy.')}
      />
      <FailingPublishers />
      <div className="columns">
        <TopList
          id="gaps"
          title="Lost events"
          list={withGaps}
          columns={gapColumns}
          rowKey={idOf}
          empty={none('No subscription has lost events in the last 7 days.')}
        />
        <TopList
          id="dead-letters"
          title="Dead letters"
          list={withDeadLetters}
          columns={deadLetterColumns}
          rowKey={idOf}
          empty={none('No subscription has dead letters.')}
        />
      </div>
      <TopList
        id="flows"
        title="Busiest topics"
        list={flows}
        columns={flowColumns}
        rowKey={({ topic }) => topic}
        empty="No events in the last 15 minutes."
      />
    </>
  );
}
