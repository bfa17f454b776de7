import type { Scope } from '#model/access/key-state.js';
import { readsOnly } from '#model/events/filter/compile-filter.js';
import { requireAnyScope } from '../permissions.js';
import type { Principal } from '../principal.js';

/** The attributes of an event that `inspect` sees. All others count as payload. */
export const OPEN_ATTRIBUTES: ReadonlySet<string> = new Set([
  'specversion',
  'id',
  'source',
  'type',
  'subject',
  'time',
  'datacontenttype',
  'tenant',
  'partitionkey',
  'correlationid',
  'causationid',
  'scheduledid',
  'millracemessageid',
  'millracetombstone',
]);

/**
 * Call this before a caller's filter is applied, because its matches reveal what it tests.
 * @param wide the scope that allows every filter on this route, beside `browse`
 * @throws ScopeMissing, and the errors of `compileFilter`
 */
export function requireRightToFilter(principal: Principal, filter: unknown, wide: Scope): void {
  if (!readsOnly(filter, OPEN_ATTRIBUTES)) requireAnyScope(principal, 'browse', wide);
}
