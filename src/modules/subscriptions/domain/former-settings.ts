/**
 * A worker relies on its queue's ordering, filter and transform. If the queue has another value now
 * but had the worker's before, that is a rollback or an operator's decision. If it never had it,
 * the code has changed and the queue has not. Pure.
 */
import { hash } from 'node:crypto';

import { canonicalJson } from '#lib/json/canonical-json.js';
import type { Subscription } from './subscription.js';

/** The values on which a worker relies; undefined: it names none. */
export type Reliance = Readonly<Record<'ordering' | 'filter' | 'transform', unknown>>;

const MOST_REMEMBERED = 300;

const digestOf = (name: string, value: unknown): string =>
  hash('sha1', canonicalJson([name, value]), 'base64url');

function digestsOf({ kind, settings, filters, options, formerSettings = [] }: Subscription) {
  return [
    ...formerSettings,
    ...filters.map(({ filter }) => digestOf('filter', filter)),
    digestOf('ordering', kind === 'queue' ? settings.ordering : null),
    digestOf('transform', options.transform),
  ];
}

/** A changed queue that remembers the values which it had before. */
export function withHistory(before: Subscription, after: Subscription): Subscription {
  if (after.kind !== 'queue') return after;
  return { ...after, formerSettings: [...new Set(digestsOf(before))].slice(-MOST_REMEMBERED) };
}

/** The names of the values that a queue has never had. */
export function neverHad(queue: Subscription, wanted: Reliance): readonly string[] {
  const had = new Set(digestsOf(queue));
  // A patch stores a filter that contains null inside of `all`.
  const hasHad = (name: string, value: unknown): boolean =>
    [value, { all: [value] }].some((form) => had.has(digestOf(name, form)));
  return Object.entries(wanted)
    .filter(([name, value]) => value !== undefined && !hasHad(name, value))
    .map(([name]) => name);
}
