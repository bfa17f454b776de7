import { Link } from '@tanstack/react-router';
import { Badge, Notice, Stat, Stats } from '../../components';
import { formatCompact, formatCount, plural } from '../../lib/format';
import { HEALTH, type Health } from '../subscriptions/health';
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

/** Each count leads to the list of exactly these subscriptions. */
function HealthCounts({ counts }: { counts: Overview['health'] }) {
  const states = (Object.keys(HEALTH) as Health['state'][]).filter((state) => counts[state] > 0);
  if (states.length === 0) return null;
  return (
    <p className="row">
      <span className="muted">Subscriptions</span>
      {states.map((health) => (
        <Link key={health} to="/subscriptions" search={{ health }}>
          <Badge tone={HEALTH[health].tone}>
            {formatCount(counts[health])} {health}
          </Badge>
        </Link>
      ))}
    </p>
  );
}

/** The totals, and the parts that they lack. */
export function OverviewFigures({ overview }: { overview: Overview }) {
  const { published, delivered, failed, deadLetters, lag, withGaps, withDeadLetters } = overview;
  // While a module is away, a zero would read as good news.
  const partial = overview.unavailable.some((part) => part !== 'kafka');
  const unknownIfZero = (count: number) =>
    partial && count === 0 && { value: '–', hint: 'not known now' };
  return (
    <>
      <Stats>
        <Stat label="Events in" value={figure(published, 'in', 'flows')} hint="last 15 minutes" />
        <Stat
          label="Events out"
          value={figure(delivered, 'out', 'flows')}
          hint={plural(failed, 'failed attempt')}
        />
        <Stat
          label="Subscriptions with losses"
          value={figure(withGaps.total, 'with gaps', 'gaps')}
          hint="last 7 days"
          tone={withGaps.total > 0 ? 'bad' : 'neutral'}
          {...unknownIfZero(withGaps.total)}
        />
        <Stat
          label="Dead letters"
          value={figure(deadLetters, 'dead', 'dead-letters')}
          hint={`in ${plural(withDeadLetters.total, 'subscription')}`}
          tone={deadLetters > 0 ? 'bad' : 'neutral'}
          {...unknownIfZero(deadLetters)}
        />
        {lag !== undefined && (
          <Stat
            label="Lag"
            value={figure(lag, 'waiting', 'unhealthy')}
            hint="events that wait"
            {...unknownIfZero(lag)}
          />
        )}
      </Stats>
      <HealthCounts counts={overview.health} />
      {overview.unavailable.map((part) => (
        <Notice key={part} tone="warn">
          {part === 'kafka'
            ? 'Kafka does not answer, so the newest events are missing here.'
            : `The module ${MODULES[part]} does not answer, so its lag, health and dead letters are missing here.`}
        </Notice>
      ))}
    </>
  );
}
