/** Says how a subscription differs from the queue that a program expects. Pure. */
import { isDeepStrictEqual } from 'node:util';

import { isJsonObject } from '#common/json/json-object.js';
import { stringifyKeepingDigits } from '#common/json/long-numbers.js';
import * as s from '#common/json/schema.js';

/** The response of POST /v1/subscriptions/{id}/compare. */
export const comparisonSchema = s.object({
  topic: s.string(),
  tenant: s.nullable(
    s.string(),
    "The tenant that its events must name. Null: any, or the key's own.",
  ),
  conflict: s.nullable(s.string('How its kind, topic or tenant differs. No change can mend that.')),
  warning: s.nullable(
    s.string('How its filter, transform or settings differ, and how to change them.'),
  ),
});
export type Comparison = s.Infer<typeof comparisonSchema>;

type Fields = Readonly<Record<string, unknown>>;
type Definition = Partial<Record<'kind' | 'topic' | 'tenant' | 'filter' | 'transform', unknown>> & {
  readonly queue?: object | null;
};

/** A group of settings, such as `perTenant`, may have more fields than the caller has named. */
const differences = (has: Fields, wanted: Fields, path = ''): string[] =>
  Object.entries(wanted).flatMap(([name, value]) => {
    const found = has[name] ?? null;
    // Null attempts mean no limit. Elsewhere, null asks for nothing.
    if (
      value === undefined ||
      (value === null && name !== 'maxAttempts') ||
      isDeepStrictEqual(value, found)
    )
      return [];
    if (name !== 'filter' && isJsonObject(found) && isJsonObject(value))
      return differences(found, value, `${name}.`);
    return `${path}${name} ${stringifyKeepingDigits(found)}, not ${stringifyKeepingDigits(value)}`;
  });

const sentence = (parts: readonly string[]): string | null => parts.join(', and ') || null;

/**
 * Compares only the fields that `wanted` has.
 * @param showsRules whether the caller may read the filter and the transform. If not, it learns only
 *   whether its whole filter is the same.
 */
export function compareQueue(
  has: Definition & Readonly<Record<'id' | 'topic', string>>,
  { topic, tenant, filter, transform, queue }: Definition,
  showsRules: boolean,
): Omit<Comparison, 'tenant'> {
  const isHidden = !showsRules && has.filter && !isDeepStrictEqual(has.filter, filter);
  const shown = { ...has, ...has.queue, filter: isHidden ? '(hidden)' : has.filter };
  const kept = sentence(differences(shown, { filter, ...(showsRules && { transform }), ...queue }));
  const patch = stringifyKeepingDigits({ filter, transform, queue });
  return {
    topic: has.topic,
    conflict: sentence(differences(shown, { kind: 'queue', topic, tenant })),
    warning:
      kept &&
      `The queue "${has.id}" keeps ${kept}. Change it with subscriptions.update("${has.id}", ${patch}).`,
  };
}
