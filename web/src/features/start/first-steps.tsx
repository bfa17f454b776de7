import { Link } from '@tanstack/react-router';
import { Chip, CodeBlock, Panel } from '../../components';
import { curl } from '../../lib/curl';
import { useSession } from '../session/session';
import type { Overview } from './queries';

const done = <Chip tone="good">Done</Chip>;

const SUBSCRIPTION = {
  topic: 'orders',
  kind: 'webhook',
  start: 'earliest',
  webhook: { url: 'https://example.com/webhooks' },
};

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
          {tenant === null && topics === 0 && (
            <CodeBlock label="Create a topic" code={curl('PUT', '/v1/topics/orders', {})} />
          )}
        </li>
        <li>
          <Link to="/topics">Publish an event</Link> {published > 0 && done}
          <div className="muted">
            The page of each topic can publish one. It appears here within seconds.
          </div>
          {published === 0 && (
            <CodeBlock
              label="Publish an event"
              code={curl('POST', '/v1/topics/orders/events', { id: 'o-1' })}
            />
          )}
        </li>
        <li>
          <Link to="/new-subscription">Create a subscription</Link>
          <div className="muted">
            It delivers the events as a stream, a queue, webhooks or files.
          </div>
          <CodeBlock
            label="Create a subscription"
            code={curl('POST', '/v1/subscriptions', SUBSCRIPTION)}
          />
        </li>
      </ol>
    </Panel>
  );
}
