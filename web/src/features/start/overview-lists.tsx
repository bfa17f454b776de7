import { Link } from '@tanstack/react-router';
import { Time, type Column } from '../../components';
import { formatCount, plural } from '../../lib/format';
import { useSession } from '../session/session';
import type { Concern, Overview } from './queries';
import { failureText, lagTexts } from './reasons';
import { TopList } from './top-list';

type Flow = Overview['flows']['data'][number];

const subscription: Column<Concern> = {
  header: 'Subscription',
  cell: ({ id, kind, topic }) => (
    <div>
      <Link to="/subscriptions/$id" params={{ id }}>
        {id}
      </Link>
      <div className="muted small">
        {kind} of {topic}
      </div>
    </div>
  ),
};

const failingColumns: Column<Concern>[] = [
  subscription,
  {
    header: 'Why',
    cell: (concern) => (
      <div>
        {failureText(concern)}
        {concern.failure && (
          <div className="muted small">
            began <Time value={concern.failure.since} relative />
          </div>
        )}
      </div>
    ),
  },
  {
    header: 'Failed',
    numeric: true,
    cell: ({ id, failed }) =>
      failed === 0 ? (
        0
      ) : (
        <Link
          to="/subscriptions/$id/attempts"
          params={{ id }}
          aria-label={plural(failed, 'failed attempt')}
        >
          {formatCount(failed)}
        </Link>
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

const laggingColumns: Column<Concern>[] = [
  subscription,
  {
    header: 'Why',
    cell: ({ id, lagReason, waiting }) => (
      <div>
        {lagReason && lagTexts[lagReason]}
        {waiting > 0 && (
          <div className="small">
            <Link to="/subscriptions/$id/waiting" params={{ id }}>
              {plural(waiting, 'waiting event')}
            </Link>
          </div>
        )}
      </div>
    ),
  },
  { header: 'Lag', numeric: true, cell: ({ lag }) => formatCount(lag) },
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
  const { failing, lagging, withDeadLetters, flows, unavailable } = overview;
  const none = (text: string) =>
    unavailable.length > 0 ? 'None is known, but some figures are missing.' : text;
  return (
    <>
      <div className="columns">
        <TopList
          id="failing"
          title="Failing"
          list={failing}
          columns={failingColumns}
          rowKey={idOf}
          empty={none('No subscription fails.')}
        />
        <TopList
          id="lagging"
          title="Lagging"
          list={lagging}
          columns={laggingColumns}
          rowKey={idOf}
          empty={none('No subscription is falling behind.')}
        />
      </div>
      <div className="columns">
        <TopList
          id="dead-letters"
          title="Dead letters"
          list={withDeadLetters}
          columns={deadLetterColumns}
          rowKey={idOf}
          empty={none('No subscription has dead letters.')}
        />
        <TopList
          id="flows"
          title="Busiest topics"
          list={flows}
          columns={flowColumns}
          rowKey={({ topic }) => topic}
          empty="No events in the last 15 minutes."
        />
      </div>
    </>
  );
}
