import { Link } from '@tanstack/react-router';
import { Badge, Panel } from '../../components';
import { useSession } from '../session/session';
import type { Overview } from './queries';

const done = <Badge tone="good">done</Badge>;

/** Leads a newcomer to the first delivery. */
export function FirstSteps({ overview: { topics, published } }: { overview: Overview }) {
  const { tenant } = useSession();
  return (
    <Panel title="First steps" description="There is no subscription yet, so nothing is delivered.">
      <ol className="first-steps">
        <li>
          {tenant === null ? (
            <Link to="/topics">Create a topic</Link>
          ) : (
            'Ask the operator for a topic'
          )}{' '}
          {topics > 0 && done}
          <div className="muted">A topic stores related events, such as those of orders.</div>
        </li>
        <li>
          <Link to="/topics">Publish an event</Link> {published > 0 && done}
          <div className="muted">
            The page of each topic can publish one. It appears here within seconds.
          </div>
        </li>
        <li>
          <Link to="/new-subscription">Create a subscription</Link>
          <div className="muted">
            It delivers the events as a stream, a queue, webhooks or files.
          </div>
        </li>
      </ol>
    </Panel>
  );
}
