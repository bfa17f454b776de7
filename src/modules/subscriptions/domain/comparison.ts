/** Says how a subscription differs from the queue that a program expects. Pure. */
import { isDeepStrictEqual } from 'node:util';

import { isJsonObject } from '#lib/json/json-object.js';
import * as s from '#lib/json/schema.js';
import { queueFields, queueRetrySchema } from '#model/subscriptions/queue-settings.js';
import { mergePatch, patchBetween } from './merge-patch.js';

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
  refusal: s.nullable(
    s.string(
      'Why a worker must not start: the queue has never had its ordering, filter or transform.',
    ),
  ),
  patch: s.nullable(s.anyObject('The body of a PATCH that changes them, if the key may send it.')),
  priorities: s.boolean('Whether it obeys the `priority` of its jobs.'),
  isDevelopment: s.boolean(
    'Whether this is `millrace dev`, where clients send the patch by default.',
  ),
});
export type Comparison = s.Infer<typeof comparisonSchema>;

type Fields = Readonly<Record<string, unknown>>;
type Definition = Partial<Record<'kind' | 'topic' | 'tenant' | 'filter' | 'transform', unknown>> & {
  readonly queue?: object | null;
};

/** In these settings, null selects the default. */
const DEFAULTS: Fields = s.defaultsOf({
  ...queueFields,
  backoffSeconds: queueRetrySchema.properties.backoffSeconds,
});

/** A group of settings, such as `perTenant`, may have more fields than the caller has named. */
const differences = (has: Fields, wanted: Fields, path = ''): string[] =>
  Object.entries(wanted).flatMap(([name, given]) => {
    const found = has[name] ?? null;
    const value = given === null && found !== null ? (DEFAULTS[name] ?? null) : given;
    if (value === undefined || isDeepStrictEqual(value, found)) return [];
    if (name !== 'filter' && name !== 'transform' && isJsonObject(found) && isJsonObject(value))
      return differences(found, value, `${name}.`);
    return `${path}${name} ${JSON.stringify(found)}, not ${JSON.stringify(value)}`;
  });

/** A filter and a transform replace the present ones. Merged, they would select other events. */
function patchOf(has: Definition, { filter, transform, queue }: Definition) {
  const hasNull = !isDeepStrictEqual(mergePatch({}, filter), filter);
  return {
    // A list is replaced whole, so it can carry a test for null.
    filter: isDeepStrictEqual(has.filter, filter)
      ? undefined
      : patchBetween(has.filter, hasNull ? { all: [filter] } : filter),
    // So is a template.
    transform: patchBetween(has.transform && { ...has.transform, body: null }, transform),
    queue,
  };
}

const sentence = (parts: readonly string[]): string | null => parts.join(', and ') || null;

/**
 * Compares only the fields that `wanted` has.
 * @param mayManage whether the caller may change the queue, and read its filter and transform. If
 *   not, it learns only whether its whole filter is the same.
 * @param neverHad the settings of `wanted` that a worker must not do without
 */
export function compareQueue(
  has: Definition & Readonly<Record<'id' | 'topic', string>>,
  { topic, tenant, filter, transform, queue }: Definition,
  mayManage: boolean,
  neverHad: readonly string[] = [],
): Omit<Comparison, 'tenant' | 'priorities' | 'isDevelopment'> {
  const isHidden = !mayManage && has.filter && !isDeepStrictEqual(has.filter, filter);
  const shown = { ...has, ...has.queue, filter: isHidden ? '(hidden)' : has.filter };
  const kept = sentence(differences(shown, { filter, ...(mayManage && { transform }), ...queue }));
  const patch = patchOf(mayManage ? has : {}, { filter, transform, queue });
  const cure = `With the scope manage, set update: true, or call subscriptions.update("${has.id}", ${JSON.stringify(patch)}).`;
  return {
    topic: has.topic,
    conflict: sentence(differences(shown, { kind: 'queue', topic, tenant: tenant ?? undefined })),
    warning: kept && `The queue "${has.id}" keeps ${kept}. ${cure}`,
    refusal:
      neverHad.length === 0
        ? null
        : `The queue "${has.id}" does not have the ${neverHad.join(' and the ')} that this worker names, so its jobs would run without. ${cure}`,
    patch: kept && mayManage ? patch : null,
  };
}
