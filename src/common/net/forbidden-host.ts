import { setTimeout as pause } from 'node:timers/promises';

import type { AddressGuard } from './address-guard.js';

/** How long a request waits for a name to resolve. */
const RESOLVED_WITHIN_MS = 3_000;

/**
 * Whether a host is a forbidden address, or resolves only to such addresses. False for a name that
 * does not resolve now. This is an early warning: each connection still needs its own check.
 */
export async function isForbiddenHost(guard: AddressGuard, host: string): Promise<boolean> {
  const verdict = guard.judgeHost(host);
  if (verdict !== 'name') return verdict === 'forbidden';
  const timer = new AbortController();
  const tooLong = pause(RESOLVED_WITHIN_MS, [], { signal: timer.signal, ref: false });
  const addresses = await Promise.race([guard.resolve(host).catch(() => []), tooLong]);
  timer.abort();
  return addresses.length > 0 && !addresses.some(({ permitted }) => permitted);
}
