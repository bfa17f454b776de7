import type { DeliveryHealth, Health } from '#model/subscriptions/health.js';
import {
  cutOverReasons,
  PAUSED_BY_FAILOVER,
  type CutOverReason,
  type SubscriptionStatus,
} from '#model/subscriptions/subscription-state.js';

/** The health of each status that stops delivery. */
export const haltedHealth = {
  paused: { state: 'paused', reason: 'requested', message: 'Somebody has paused it.' },
  disabled: { state: 'disabled', reason: 'gone', message: 'Its endpoint answered 410 Gone.' },
  broken: { state: 'disabled', reason: 'topic-deleted', message: 'Its topic was deleted.' },
} as const;

const failedTooLong = {
  state: 'disabled',
  reason: 'failing',
  message: 'Its endpoint has failed for too long.',
} as const;

const pausedByFailover = {
  state: 'paused',
  reason: PAUSED_BY_FAILOVER,
  message:
    'A failover of Postgres has lost its last change, or its deletion. Repeat that, and resume it.',
} as const;

/** What a queue waits for while it is paused for its `replacesGroup`. */
export const cutOverMessages: Readonly<Record<CutOverReason, string>> = {
  'cut-over':
    'It starts when no member of the consumer group that it replaces subscribes to its topic, and a worker asks for jobs. It then skips the events that the group has handled.',
  'group-returned':
    'The consumer group that it replaces reads its topic again, and repeats the jobs since its last commit. The queue goes on when that has stopped, and a worker asks for jobs.',
  'handed-back':
    'Its topic was handed back to the consumer group. Deploy the former version of the service, or resume the queue.',
};

/** The fields of a subscription that its health depends on. */
interface Status {
  readonly status: SubscriptionStatus;
  readonly reason?: string | null | undefined;
  readonly since: string;
}

/** The health of a subscription about which there is nothing to report. */
export const healthySince = (since: string): DeliveryHealth => ({
  state: 'healthy',
  reason: null,
  message: null,
  since,
  losesAt: null,
  lastGap: null,
});

/**
 * The health of a subscription: its status wins over the last report of its delivery kind, so a
 * pause shows at once. Every interface gets a health from here. Pure.
 */
export function healthOf(
  { status, reason, since }: Status,
  reported: DeliveryHealth | null | undefined,
): Health {
  const health = reported ?? healthySince(since);
  if (status === 'disabled' && reason === 'failing') return { ...health, ...failedTooLong, since };
  if (status === 'paused' && reason === PAUSED_BY_FAILOVER)
    return { ...health, ...pausedByFailover, since };
  const awaited = status === 'paused' && cutOverReasons.find((each) => each === reason);
  if (awaited)
    return {
      ...health,
      // Nobody has asked for the pause after a group's return, so it needs attention.
      state: awaited === 'group-returned' ? 'stalled' : 'paused',
      reason: awaited,
      message: cutOverMessages[awaited],
      since,
    };
  if (status !== 'active') return { ...health, ...haltedHealth[status], since };
  return health.since < since ? { ...health, since } : health;
}
