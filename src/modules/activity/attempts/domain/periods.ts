import type { AttemptSettings } from '#lib/config/attempts.config.js';

/** A partition of the table of attempts: all that was stored in one period of time. */
export interface Period {
  readonly number: number;
  readonly openedAt: Date;
  /** When it got its last attempts; null: it is empty. */
  readonly writtenAt: Date | null;
  /** With its indexes. */
  readonly bytes: number;
}

type Limits = Pick<AttemptSettings, 'retentionSeconds' | 'maxBytes'>;

/** A period covers at most this share of the retention and of the size limit. */
const SHARE = 1 / 14;

/** Whether further attempts belong in a new period. */
export const isFull = (period: Period, limits: Limits, now: Date): boolean =>
  period.writtenAt !== null &&
  (period.bytes >= limits.maxBytes * SHARE ||
    now.getTime() - period.openedAt.getTime() >= limits.retentionSeconds * 1000 * SHARE);

/**
 * The periods to drop: expired ones, and the oldest ones until the open period has room to fill.
 * @param closed the periods that get no more attempts, oldest first
 */
export function outdated(closed: readonly Period[], limits: Limits, now: Date): readonly Period[] {
  const keptSince = now.getTime() - limits.retentionSeconds * 1000;
  let bytes = limits.maxBytes * SHARE;
  const newestOutdated = closed.findLastIndex((period) => {
    bytes += period.bytes;
    return bytes > limits.maxBytes || (period.writtenAt ?? period.openedAt).getTime() < keptSince;
  });
  return closed.slice(0, newestOutdated + 1);
}
