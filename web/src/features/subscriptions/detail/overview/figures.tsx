import { Link } from '@tanstack/react-router';
import { Sparkline, Stat, Stats } from '../../../../components';
import { formatBytes, formatCount, formatSeconds, formatShare } from '../../../../lib/format';
import { useRange, useSeries } from '../../../start/range';
import { toneOfErrors } from '../../shares';
import { formatUndelivered } from '../../undelivered';
import { useStats, useSubscription, type SubscriptionStats } from '../use-subscription';

const UNKNOWN = '–';

/** What the subscription has delivered in the time range of its plots. */
function Delivered() {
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
        label="Delivered"
        value={series.data ? formatCount(delivered) : UNKNOWN}
        hint={range.label}
        // The running minute would draw a drop.
        chart={<Sparkline values={points.slice(0, -1).map((point) => point.delivered)} />}
      />
    </>
  );
}

function Count({
  label,
  count,
  hint,
  tab,
  state,
  isExact = true,
}: {
  label: string;
  count: number;
  isExact?: boolean;
  hint?: string | false;
  tab?: 'messages' | 'waiting' | 'dead-letters';
  state?: string;
}) {
  const { id } = useSubscription();
  const text = formatUndelivered({ events: count, isExact });
  const link = tab && count > 0 && (
    <Link to={`/subscriptions/$id/${tab}`} params={{ id }} search={{ state }}>
      {text}
    </Link>
  );
  return (
    <Stat
      label={label}
      value={link || text}
      hint={hint}
      tone={link && tab === 'dead-letters' ? 'bad' : undefined}
    />
  );
}

/** What waits now. The figures depend on the kind. */
function Waiting({ stats }: { stats: SubscriptionStats }) {
  if ('backlog' in stats) {
    const { waiting, running, delayed, retrying, dead, limited = 0 } = stats;
    return (
      <>
        <Count
          label="Waiting"
          count={waiting}
          tab="messages"
          hint={limited > 0 && `${formatCount(limited)} by a limit`}
        />
        <Count label="Running" count={running} tab="messages" state="running" />
        <Count label="Delayed" count={delayed} tab="messages" state="delayed" />
        <Count label="Retrying" count={retrying} tab="messages" state="retrying" />
        <Count label="Dead letters" count={dead} tab="dead-letters" />
      </>
    );
  }
  return (
    <>
      {'readers' in stats && <Count label="Readers" count={stats.readers} />}
      {'written' in stats && (
        <Count
          label="Files"
          count={stats.written.files}
          hint={formatBytes(stats.written.sizeBytes)}
        />
      )}
      {'pending' in stats && <Count label="Dead letters" count={stats.dead} tab="dead-letters" />}
    </>
  );
}

/** The subscription's main figures. The panels below them report a request that fails. */
export function Figures() {
  const { data: stats } = useStats();
  return (
    <Stats>
      <Delivered />
      {stats && (
        <Count
          label="Undelivered"
          count={stats.undelivered.events}
          isExact={stats.undelivered.isExact}
          hint={
            'backlog' in stats &&
            stats.oldestAgeSeconds > 0 &&
            `The oldest is ${formatSeconds(stats.oldestAgeSeconds)} old`
          }
          tab={'pending' in stats ? 'waiting' : undefined}
        />
      )}
      {stats && <Waiting stats={stats} />}
    </Stats>
  );
}
