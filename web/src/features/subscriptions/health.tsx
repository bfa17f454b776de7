import { Chip, Time, type Tone } from '../../components';
import { formatCount, formatTime, plural } from '../../lib/format';
import { withLabels } from '../labels/labels';
import type { Subscription } from './queries';

/** The health of a subscription. Millrace assesses it, and the console only shows it. */
export type Health = Subscription['health'];

/** The name and the colour of each state. */
export const HEALTH: Record<Health['state'], { label: string; tone: Tone }> = {
  healthy: { label: 'Healthy', tone: 'good' },
  behind: { label: 'Behind', tone: 'warn' },
  failing: { label: 'Failing', tone: 'bad' },
  stalled: { label: 'Stalled', tone: 'bad' },
  paused: { label: 'Paused', tone: 'neutral' },
  disabled: { label: 'Disabled', tone: 'bad' },
};

/** The state in one word. Its tooltip has the reason. Null: the state is unknown. */
export function HealthChip({ health }: { health: Health | null }) {
  if (!health) return <Chip title="The module that delivers it is not responding.">Unknown</Chip>;
  const { label, tone } = HEALTH[health.state];
  return (
    <Chip
      tone={tone}
      title={`Since ${formatTime(health.since)}. ${withLabels(health.message ?? '', 'any')}`.trim()}
    >
      {label}
    </Chip>
  );
}

/** Stands beside a state, because a healthy subscription can have dead letters too. */
export function DeadLetters({ count }: { count?: number | null }) {
  return count ? <Chip tone="bad">{formatCount(count)} dead</Chip> : null;
}

/** How many events a gap has, and why. */
export const lossText = ({ events, reasons }: NonNullable<Health['lastGap']>): string =>
  `${events === 0 ? 'Events' : `Up to ${plural(events, 'event')}`}: ${reasons.join(', ')}`;

/** How long lists show a loss, like the overview. */
const LOSS_LISTED_MS = 7 * 86_400_000;

/** The subscription's last loss, if it is recent. */
export function RecentLoss({ health: { lastGap } }: { health: Health }) {
  if (lastGap === null || Date.now() - Date.parse(lastGap.at) >= LOSS_LISTED_MS) return null;
  return (
    <Chip tone="warn" title={`${lossText(lastGap)}, at ${formatTime(lastGap.at)}`}>
      Lost events
    </Chip>
  );
}

/** When retention begins to delete waiting events. */
export function LosesAt({ time }: { time: string }) {
  if (Date.parse(time) <= Date.now()) return 'It may lose events at any moment.';
  return (
    <>
      It may begin to lose events <Time value={time} relative />.
    </>
  );
}
