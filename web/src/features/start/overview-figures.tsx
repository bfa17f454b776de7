import { Link } from '@tanstack/react-router';
import { Chip, Notice, Stat, Stats } from '../../components';
import { formatCompact, formatCount, formatShare, plural } from '../../lib/format';
import { HEALTH, type Health } from '../subscriptions/health';
import type { Overview } from './queries';
import { useRange, useSeries } from './range';

const MODULES = { stream: 'streams', queue: 'queues', webhook: 'webhooks', batch: 'batches' };

/** A figure that links to the list of its causes. */
function figure(count: number | undefined, what: string, hash: string, isExact = true) {
  if (count === undefined) return '–';
  const text = `${isExact ? '' : 'at least '}${count < 1e6 ? formatCount(count) : formatCompact(count)}`;
  if (count === 0) return text;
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
export function HealthCounts({ counts }: { counts: Overview['health'] }) {
  const states = (Object.keys(HEALTH) as Health['state'][]).filter((state) => counts[state] > 0);
  if (states.length === 0) return null;
  return (
    <div className="row small">
      <span className="muted">Subscriptions</span>
      {states.map((health) => (
        <Link key={health} to="/subscriptions" search={{ health }}>
          <Chip tone={HEALTH[health].tone}>
            {formatCount(counts[health])} {health}
          </Chip>
        </Link>
      ))}
    </div>
  );
}

/** The sums of the very minutes that the plots show. */
function Flows() {
  const range = useRange();
  const series = useSeries();
  const points = series.isPlaceholderData ? undefined : series.data?.data;
  const [published, delivered, failed] = (['published', 'delivered', 'failed'] as const).map(
    (field) => points?.reduce((sum, point) => sum + point[field], 0),
  );
  const share = failed ? `${formatShare(failed / (failed + delivered!))} of all attempts` : '';
  return (
    <>
      <Stat label="Published" value={figure(published, 'published', 'flows')} hint={range.label} />
      <Stat label="Completed" value={figure(delivered, 'delivered', 'flows')} hint={range.label} />
      <Stat
        label="Failed attempts"
        value={figure(failed, 'failed', 'unhealthy')}
        hint={share || range.label}
      />
    </>
  );
}

/** The totals, and the parts that they lack. */
export function OverviewFigures({ overview }: { overview: Overview }) {
  const { deadLetters, undelivered, withGaps, withDeadLetters } = overview;
  // While a module is away, a zero would read as good news.
  const partial = overview.unavailable.some((part) => part !== 'kafka');
  const unknownIfZero = (count: number) =>
    partial && count === 0 && { value: '–', hint: 'Currently unknown' };
  return (
    <>
      <Stats>
        <Flows />
        <Stat
          label="Undelivered"
          value={figure(
            undelivered.events,
            'undelivered',
            'unhealthy',
            undelivered.isExact && !partial,
          )}
          hint={overview.groups > 0 ? 'Now, without consumer groups' : 'Now'}
          {...unknownIfZero(undelivered.events)}
        />
        <Stat
          label="Dead"
          value={figure(deadLetters, 'dead', 'dead-letters')}
          hint={
            deadLetters > 0 ? `Now, in ${plural(withDeadLetters.total, 'subscription')}` : 'Now'
          }
          tone={deadLetters > 0 ? 'bad' : 'neutral'}
          {...unknownIfZero(deadLetters)}
        />
        {withGaps.total > 0 && (
          <Stat
            label="With lost events"
            value={figure(withGaps.total, 'with gaps', 'gaps')}
            hint="Last 7 days"
            tone="bad"
          />
        )}
      </Stats>
      {overview.unavailable.map((part) => (
        <Notice key={part} tone="warn">
          {part === 'kafka'
            ? 'Kafka is not responding, so the newest events are missing here.'
            : `The module ${MODULES[part]} is not responding, so its health and its undelivered and dead counts are missing here.`}
        </Notice>
      ))}
    </>
  );
}
