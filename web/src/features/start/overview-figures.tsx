import { Link } from '@tanstack/react-router';
import { Notice, Stat, Stats } from '../../components';
import { formatCompact, formatCount, plural } from '../../lib/format';
import type { Overview } from './queries';

const MODULES = { stream: 'streams', queue: 'queues', webhook: 'webhooks', batch: 'batches' };

/** A figure that links to the list of its causes. */
function figure(count: number, what: string, hash: string) {
  const text = count < 1e6 ? formatCount(count) : formatCompact(count);
  return (
    <Link
      from="/"
      to="/"
      search
      hash={hash}
      activeOptions={{ includeHash: true }}
      aria-label={`${text} ${what}`}
    >
      {text}
    </Link>
  );
}

/** The totals, and the parts that they lack. */
export function OverviewFigures({ overview }: { overview: Overview }) {
  const { published, delivered, failed, deadLetters, lag, failing, lagging, withDeadLetters } =
    overview;
  // While a module is away, a zero would read as good news.
  const partial = overview.unavailable.some((part) => part !== 'kafka');
  const unknownIfZero = (count: number) =>
    partial && count === 0 && { value: '–', hint: 'not known now' };
  return (
    <>
      <Stats>
        <Stat label="Events in" value={figure(published, 'in', 'flows')} hint="last 15 minutes" />
        <Stat label="Events out" value={figure(delivered, 'out', 'flows')} hint="last 15 minutes" />
        <Stat
          label="Failing subscriptions"
          value={figure(failing.total, 'failing', 'failing')}
          hint={plural(failed, 'failed attempt')}
          tone={failing.total > 0 ? 'bad' : 'neutral'}
          {...unknownIfZero(failing.total)}
        />
        <Stat
          label="Dead letters"
          value={figure(deadLetters, 'dead', 'dead-letters')}
          hint={`in ${plural(withDeadLetters.total, 'subscription')}`}
          tone={deadLetters > 0 ? 'bad' : 'neutral'}
          {...unknownIfZero(deadLetters)}
        />
        <Stat
          label="Lag"
          value={figure(lag, 'behind', 'lagging')}
          hint={`${plural(lagging.total, 'subscription')} behind`}
          tone={lagging.total > 0 ? 'warn' : 'neutral'}
          {...unknownIfZero(lag)}
        />
      </Stats>
      {overview.unavailable.map((part) => (
        <Notice key={part} tone="warn">
          {part === 'kafka'
            ? 'Kafka does not answer, so the newest events are missing here.'
            : `The module ${MODULES[part]} does not answer, so its lag, failures and dead letters are missing here.`}
        </Notice>
      ))}
    </>
  );
}
