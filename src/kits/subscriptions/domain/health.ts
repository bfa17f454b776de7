import { CONFIRM_RESTORE } from '#model/access/restore.js';
import type { DeliveryHealth, Health } from '#model/subscriptions/health.js';
import {
  PAUSED_BY_FAILOVER,
  PAUSED_BY_RESTORE,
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

const pausedByRestore = {
  state: 'paused',
  reason: PAUSED_BY_RESTORE,
  message: `It comes from a backup, and may have been deleted since. ${CONFIRM_RESTORE}`,
} as const;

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
  if (status === 'paused' && reason === PAUSED_BY_RESTORE)
    return { ...health, ...pausedByRestore, since };
  if (status !== 'active') return { ...health, ...haltedHealth[status], since };
  return health.since < since ? { ...health, since } : health;
}

/** A health's message for a key that may not read errors. These three reasons quote one. */
export const openMessageOf = ({ reason, message }: Health): string | null =>
  reason === 'endpoint' || reason === 'destination' || reason === 'workers'
    ? 'Its attempts fail.'
    : message;
