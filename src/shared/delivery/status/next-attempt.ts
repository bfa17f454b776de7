import type { PendingRecord } from '../core/checkpoint.js';
import { dueUnder, type RetrySchedule } from '../core/retry-schedule.js';

/** The columns of a pending record that determine its next attempt. */
export type ScheduledRecord = Pick<PendingRecord, 'state' | 'attempts' | 'due' | 'pause'>;

/** The part of a subscription's policy that determines it. */
export interface SchedulingPolicy {
  readonly schedule: RetrySchedule;
  readonly keepsDueTimes?: boolean;
}

/**
 * The time of a pending record's next attempt, RFC 3339; null: none is scheduled. An event that never
 * failed is being sent. Its due time is for another owner.
 */
export function nextAttemptOf(
  policy: SchedulingPolicy,
  { state, attempts, due, pause }: ScheduledRecord,
): string | null {
  if ((state !== 'retry' && state !== 'delayed') || due === null) return null;
  if (policy.keepsDueTimes) return new Date(due).toISOString();
  // The failure of a batch starts a pause, but uses up no attempt.
  if (attempts === 0) return pause === null ? null : new Date(due).toISOString();
  const at = pause === null ? due : dueUnder(policy.schedule, attempts, { ...pause, due });
  return new Date(at).toISOString();
}
