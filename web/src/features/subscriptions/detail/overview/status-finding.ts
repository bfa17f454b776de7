import { formatTime } from '../../../../lib/format';
import type { Subscription } from '../../queries';
import { finding, type Finding } from './findings';

/** Why a subscription that is not active gets no events. */
export function statusFinding({ status, since }: Subscription): Finding | undefined {
  const kept = 'Events wait for as long as the topic keeps them.';
  return {
    active: undefined,
    paused: finding(
      'warn',
      `It was paused at ${formatTime(since)}.`,
      `${kept} Resume it to continue.`,
    ),
    disabled: finding(
      'bad',
      'It is disabled, because the receiver answered 410 Gone.',
      `${kept} Fix the receiver or change the URL, then enable it.`,
    ),
    broken: finding(
      'bad',
      'Its topic was deleted.',
      'It cannot get events again. Delete it, and create another subscription.',
    ),
  }[status];
}
