import { useQuery } from '@tanstack/react-query';
import { Sparkline, Stat, Stats, Time } from '../../components/portable';
import { formatCount, formatSeconds, formatShare, plural } from '../../lib/format';
import type { Attempt } from '../deliveries/queries';
import { hrefOf } from '../route';
import { api } from '../session';
import { REFRESH_MS, useProgress } from './queries';

const BARS = 20;
const SAMPLE = 100;

/** An endpoint's last attempts, newest first. */
const useLastAttempts = (endpoint: string, limit: number, refetchInterval?: number) =>
  useQuery({
    queryKey: ['attempts', 'last', endpoint, limit],
    queryFn: async () =>
      (await api('GET', '/v1/portal/attempts', { query: { endpoint, limit } })).data,
    refetchInterval,
  });

const isDelivered = ({ status }: Attempt) => status === 'completed';

/** One bar per attempt, the newest on the right. A failure is red and short. */
function Bars({ attempts }: { attempts: readonly Attempt[] }) {
  const shown = attempts.slice(0, BARS);
  const label = `${shown.filter(isDelivered).length} of the last ${plural(shown.length, 'attempt')} succeeded`;
  return (
    // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role -- it is drawn with CSS
    <span className="attempt-bars" role="img" aria-label={label} title={label}>
      {Array.from({ length: BARS }, (_, place) => (
        <span key={place} className={shown[BARS - 1 - place]?.status} />
      ))}
    </span>
  );
}

/** The cell with an endpoint's last attempts. */
export function RecentAttempts({ id }: { id: string }) {
  const { data, error } = useLastAttempts(id, BARS);
  if (data?.length) return <Bars attempts={data} />;
  return <span className="muted">{error ? 'Not available' : '–'}</span>;
}

/** The cell with the time of an endpoint's last attempt. */
export function LastAttempt({ id }: { id: string }) {
  return <Time value={useLastAttempts(id, BARS).data?.[0]?.at} relative />;
}

/** The number of events that wait for an endpoint. It keeps the endpoint's progress fresh. */
export function Waiting({ id, refreshMs }: { id: string; refreshMs: number }) {
  const { data, error } = useProgress(id, refreshMs);
  if (!data) return <span className="muted">{error ? 'Not available' : '–'}</span>;
  return `${data.waiting.isExact ? '' : 'at least '}${formatCount(data.waiting.events)}`;
}

/** The events that an endpoint has not got, and the results of its last attempts. */
export function Figures({ id }: { id: string }) {
  const { data: attempts = [] } = useLastAttempts(id, SAMPLE, REFRESH_MS);
  const dead = useProgress(id).data?.dead;
  const deadList = hrefOf(`/endpoints/${id}`, { status: 'dead' });
  const [last] = attempts;
  const delivered = attempts.filter(isDelivered).length;
  const durations = attempts.flatMap(({ durationMs, responseStatus }) =>
    responseStatus === null ? [] : (durationMs ?? []),
  );
  const median = durations.toSorted((a, b) => a - b)[Math.floor(durations.length / 2)];
  return (
    <Stats>
      <Stat
        label="Waiting"
        value={<Waiting id={id} refreshMs={REFRESH_MS} />}
        hint="Including retries"
      />
      <Stat
        label="Dead"
        value={dead ? <a href={deadList}>{formatCount(dead)}</a> : (dead ?? '–')}
        tone={dead ? 'bad' : undefined}
        hint="No more automatic retries"
      />
      <Stat
        label="Success rate"
        value={last ? formatShare(delivered / attempts.length) : '–'}
        hint={last ? `Of the last ${plural(attempts.length, 'attempt')}` : 'No attempts yet'}
        chart={last && <Bars attempts={attempts} />}
      />
      <Stat
        label="Response time"
        value={median === undefined ? '–' : formatSeconds(median / 1000)}
        hint="Median"
        chart={durations.length > 1 && <Sparkline values={durations.slice(0, BARS).toReversed()} />}
      />
      <Stat
        label="Last attempt"
        value={<Time value={last?.at} relative />}
        hint={last && (isDelivered(last) ? 'Succeeded' : 'Failed')}
      />
    </Stats>
  );
}
