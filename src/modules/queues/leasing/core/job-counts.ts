import type { Delivery } from '#engine/core/delivery.js';
import type { LaneLimiter } from '#engine/core/limits/lane-limiter.js';
import type { JobCounts } from '#model/deliveries/lease-shapes.js';

/** A message waits for a worker, a worker's result, a time, or only an earlier one of its key. */
export type LaneJobState = 'ready' | 'leased' | 'delayed' | 'blocked';

/** The unfinished messages of one lane at one moment. */
export interface LaneCounts extends JobCounts {
  /** Ready and blocked messages that workers can get without waiting for a time or a limit. */
  readonly available: number;
  /** The delayed messages that have failed. */
  readonly retrying: number;
  /** The candidates for the oldest due message. The caller compares the times of their events. */
  readonly oldest: readonly Delivery[];
}

/** The limits that hold back messages. */
export interface QueueRoom {
  /** Whether workers get only messages that were delayed or returned. */
  readonly onlyScheduled: boolean;
  /** Whether workers get only messages that have a row, because the row budget is used up. */
  readonly onlyStored: boolean;
  /** Under `perTenant` and `perKey`, workers get only messages that wait for neither limit. */
  readonly limits: LaneLimiter;
}

type Jobs = readonly (readonly [Delivery, LaneJobState])[];

/** For each key, the offset from which its messages wait for a time. */
function delayedFrom(jobs: Jobs): ReadonlyMap<string | null, number> {
  const from = new Map<string, number>();
  for (const [delivery, state] of jobs) {
    const { orderKey } = delivery;
    if (orderKey === null || state !== 'delayed') continue;
    const offset = delivery.state === 'retrying' ? -Infinity : delivery.offset;
    from.set(orderKey, Math.min(offset, from.get(orderKey) ?? Infinity));
  }
  return from;
}

/** Whether a delayed message waits for a retry. Rows have the same rule. */
export const hasFailed = (delivery: Delivery): boolean =>
  delivery.hasFailed || delivery.error !== null;

/** Counts the messages of a lane. Pure. */
export function countJobs(jobs: Jobs, room: QueueRoom): LaneCounts {
  const counts = { ready: 0, leased: 0, delayed: 0, blocked: 0, available: 0, retrying: 0 };
  const heldFrom = delayedFrom(jobs);
  // A low offset may have been delayed until just now, so each state has its own oldest message.
  const oldest = new Map<string, Delivery>();
  for (const [delivery, state] of jobs) {
    counts[state] += 1;
    if (state === 'delayed' && hasFailed(delivery)) counts.retrying += 1;
    if (state === 'delayed') continue;
    const known = oldest.get(delivery.state);
    if (known === undefined || delivery.offset < known.offset) oldest.set(delivery.state, delivery);
    const isHeld = delivery.offset >= (heldFrom.get(delivery.orderKey) ?? Infinity);
    if (state === 'leased' || isHeld || delivery.state === 'deferring') continue;
    if (room.limits.isOn && (state === 'blocked' || room.limits.waitsFor(delivery))) continue;
    const hasRoom = !room.onlyScheduled && !(room.onlyStored && delivery.rowState === 'none');
    if (hasRoom || delivery.state === 'retrying') counts.available += 1;
  }
  return { ...counts, oldest: [...oldest.values()] };
}
