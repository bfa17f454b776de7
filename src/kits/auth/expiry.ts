import type { Clock } from '#lib/time/clock.js';
import { KeyExpired } from './auth.errors.js';
import type { Principal } from './principal.js';

/** Whether the caller's key has expired. It reads the clock only for a key that can expire. */
export const hasExpired = ({ keyExpiresAt }: Principal, clock: Clock): boolean =>
  keyExpiresAt !== undefined && keyExpiresAt.getTime() <= clock.now().getTime();

/** @throws KeyExpired */
export function requireUnexpired(principal: Principal, clock: Clock): void {
  if (hasExpired(principal, clock)) throw new KeyExpired(principal.keyExpiresAt!);
}

/** The end of a new session or read token. It outlives neither the caller's key nor its session. */
export function expiryOfToken(caller: Principal, now: Date, wantedSeconds: number): Date {
  const limits = [caller.keyExpiresAt, caller.sessionExpiresAt].map(
    (limit) => limit?.getTime() ?? Infinity,
  );
  return new Date(Math.min(now.getTime() + wantedSeconds * 1_000, ...limits));
}
