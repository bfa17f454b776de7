import { Link } from '@tanstack/react-router';
import { Sparkline, Stat, Stats } from '../../../../components';
import { formatBytes, formatCount, formatSeconds, formatShare } from '../../../../lib/format';
import { STATES } from '../../../events/delivery-words';
import { useRange, useSeries } from '../../../start/range';
import { nounsOf } from '../../kinds';
import { toneOfErrors } from '../../shares';
import { formatUndelivered } from '../../undelivered';
import { COUNTED, countText, undeliveredOf } from '../totals';
import { useStats, useSubscription, type SubscriptionStats } from '../use-subscription';

const UNKNOWN = '–';

/** What the subscription has delivered in the time range of its plots. */
function Completed() {
  const { id, kind } = useSubscription();
  const series = useSeries({ subscription: id });
  const range = useRange();
  const points = series.data?.data ?? [];
  const sum = (figure: 'delivered' | 'failed') =>
    points.reduce((total, point) => total + point[figure], 0);
  const [delivered, failed] = [sum('delivered'), sum('failed')];
  const errors = failed / (delivered + failed);
  return (
    <>
      {kind !== 'stream' && (
        <Stat
          label="Success rate"
          value={Number.isNaN(errors) ? UNKNOWN : formatShare(1 - errors)}
          tone={toneOfErrors(errors)}
          hint={failed > 0 ? `${range.label}, ${formatCount(failed)} failed` : range.label}
        />
      )}
      <Stat
        label="Completed"
        value={series.data ? `≈\u00a0${formatCount(delivered)}` : UNKNOWN}
        hint={range.label}
        // The running minute would draw a drop.
        chart={<Sparkline values={points.slice(0, -1).map((point) => point.delivered)} />}
      />
    </>
  );
}

/** The count of each state, which leads to its list. */
function States({ stats }: { stats: Extract<SubscriptionStats, { dead: number }> }) {
  const { id, kind } = useSubscription();
  const { limited = 0 } = stats;
  return COUNTED.map((state) => (
    <Stat
      key={state}
      label={STATES[state][0]}
      value={
        stats[state] > 0 ? (
          <Link to={`/subscriptions/$id/${nounsOf(kind).many}`} params={{ id }} search={{ state }}>
            {countText(stats, state)}
          </Link>
        ) : (
          countText(stats, state)
        )
      }
      hint={state === 'waiting' && limited > 0 && `${formatCount(limited)} for a limit`}
      tone={state === 'dead' && stats.dead > 0 ? 'bad' : undefined}
    />
  ));
}

/** A worker without a free slot asks for nothing, so running jobs are a sign of life too. */
function Workers({
  workers = 0,
  running,
  waiting,
}: Extract<SubscriptionStats, { backlog: number }>) {
  if (workers > 0) return <Stat label="Workers" value={formatCount(workers)} hint="Connected" />;
  if (running > 0) return <Stat label="Workers" value="Busy" hint="None asks for more" />;
  return (
    <Stat
      label="Workers"
      value="0"
      hint="None is connected"
      tone={waiting > 0 ? 'bad' : undefined}
    />
  );
}

function OfKind({ stats }: { stats: SubscriptionStats }) {
  if ('dead' in stats) return <States stats={stats} />;
  if ('readers' in stats) return <Stat label="Readers" value={formatCount(stats.readers)} />;
  const { files, sizeBytes } = stats.written;
  return <Stat label="Files" value={formatCount(files)} hint={formatBytes(sizeBytes)} />;
}

/** The subscription's main figures. The panels below them report a request that fails. */
export function Figures() {
  const { data: stats } = useStats();
  // A service polls only for the partitions that it takes from the queue, so it may count as none.
  const hasWorkers = !useSubscription().queue?.consumerGroup;
  return (
    <Stats>
      {stats && 'backlog' in stats && hasWorkers && <Workers {...stats} />}
      <Completed />
      {stats && (
        <Stat
          label="Undelivered"
          value={formatUndelivered(undeliveredOf(stats))}
          hint={
            'backlog' in stats &&
            undeliveredOf(stats).events > 0 &&
            stats.oldestAgeSeconds > 0 &&
            `Oldest: ${formatSeconds(stats.oldestAgeSeconds)}`
          }
        />
      )}
      {stats && <OfKind stats={stats} />}
    </Stats>
  );
}
