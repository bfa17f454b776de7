import { FieldInvalid } from '#lib/http/request-errors.js';
import { parseTimestamp } from '#lib/time/timestamp.js';
import { KeyOutlivesCreator } from './access.errors.js';
import type { ApiKeyRecord } from './api-key-record.js';

/** `expiring`: it still works, but should be replaced now. */
export const keyStatuses = ['active', 'expiring', 'expired', 'suspended'] as const;
export type KeyStatus = (typeof keyStatuses)[number];

/** A key is `expiring` for this long, or for NOTICE_SHARE of its life if that is shorter. */
export const LONGEST_NOTICE_MS = 7 * 86_400_000;
const NOTICE_SHARE = 1 / 4;
/** An offset can move a time into a year that RFC 3339 cannot write in UTC. */
const YEAR_10000 = Date.UTC(10_000, 0);

/** The status of a key at a time. */
export function statusOf(
  { createdAt, expiresAt }: Pick<ApiKeyRecord, 'createdAt' | 'expiresAt'>,
  now: Date,
): KeyStatus {
  if (expiresAt === null) return 'active';
  const leftMs = expiresAt.getTime() - now.getTime();
  if (leftMs <= 0) return 'expired';
  const lifeMs = expiresAt.getTime() - createdAt.getTime();
  return leftMs <= Math.min(LONGEST_NOTICE_MS, lifeMs * NOTICE_SHARE) ? 'expiring' : 'active';
}

/**
 * The expiry of a new key; null: never.
 * @param wanted an RFC 3339 time, or null
 * @param creatorExpiresAt the expiry of the key that creates it
 * @throws FieldInvalid, KeyOutlivesCreator
 */
export function checkedExpiry(
  wanted: string | null,
  creatorExpiresAt: Date | undefined,
  now: Date,
): Date | null {
  const expiresAt = wanted === null ? null : futureTime(wanted, now);
  if (creatorExpiresAt !== undefined && (expiresAt === null || expiresAt > creatorExpiresAt))
    throw new KeyOutlivesCreator(creatorExpiresAt);
  return expiresAt;
}

function futureTime(text: string, now: Date): Date {
  const time = parseTimestamp(text);
  if (time === undefined || time >= YEAR_10000)
    throw new FieldInvalid(
      'expiresAt',
      'expiresAt must be an RFC 3339 time, such as 2031-01-31T12:00:00Z.',
    );
  if (time <= now.getTime())
    throw new FieldInvalid(
      'expiresAt',
      `expiresAt must be in the future. It is ${now.toISOString()} now.`,
    );
  return new Date(time);
}
