import { Badge, type Tone } from '../../components';
import type { Subscription } from './queries';

const TONES: Record<Subscription['status'], Tone> = {
  active: 'good',
  paused: 'warn',
  disabled: 'bad',
  broken: 'bad',
};

/** The status in one word. An active subscription whose deliveries fail shows "failing". */
export function StatusBadge(props: {
  subscription: Pick<Subscription, 'status' | 'failingSince'>;
}) {
  const { status, failingSince } = props.subscription;
  if (status === 'active' && failingSince) return <Badge tone="bad">failing</Badge>;
  return <Badge tone={TONES[status]}>{status}</Badge>;
}
