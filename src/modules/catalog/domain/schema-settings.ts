import { schemaSteps } from '#model/topics/schema-history.js';
import type { RuleStart, SchemaSettings, TopicState } from '#model/topics/topic-state.js';
import { SchemaSettingsConflict } from './catalog.errors.js';

/** Each step includes those before it. */
const steps = ['checkSchemas', 'enforceSchemas', 'requireSchemas'] as const;

/**
 * Applies a request to a topic's schema settings. `true` also turns the milder ones on, and `false`
 * also turns the stricter ones off.
 * @throws SchemaSettingsConflict
 */
export function schemaSettings(
  input: Partial<SchemaSettings>,
  current: Partial<SchemaSettings> = {},
): Required<SchemaSettings> {
  const valueOf = (step: keyof SchemaSettings): boolean => {
    const at = steps.indexOf(step);
    const on = steps.slice(at).find((name) => input[name] === true);
    const off = steps.slice(0, at + 1).find((name) => input[name] === false);
    if (on && off) throw new SchemaSettingsConflict(on, off);
    return on !== undefined || (off === undefined && current[step] === true);
  };
  return {
    checkSchemas: valueOf('checkSchemas'),
    enforceSchemas: valueOf('enforceSchemas'),
    requireSchemas: valueOf('requireSchemas'),
  };
}

/** Where each setting that is on has begun. One that is new begins at `end`. */
export const schemaStarts = (
  topic: SchemaSettings & Pick<TopicState, 'schemasSince'>,
  end: RuleStart,
): TopicState['schemasSince'] => ({
  ...Object.fromEntries(
    schemaSteps
      .filter((step) => topic[`${step}Schemas`])
      .map((step) => [step, topic.schemasSince?.[step] ?? end]),
  ),
  ...(topic.schemasSince?.deleted && { deleted: topic.schemasSince.deleted }),
});

/** Bounds a topic's state, which every process keeps. */
const DELETED_BYTES = 64 * 1024;

/** The starts after a schema was deleted at `end`. If too many were, all checks begin anew. */
export function startsWithout(
  topic: SchemaSettings & Pick<TopicState, 'schemasSince'>,
  { uid, type }: { readonly uid: string; readonly type: string },
  end: RuleStart,
): TopicState['schemasSince'] {
  const others = topic.schemasSince?.deleted?.filter((each) => each.type !== type) ?? [];
  const fits = Buffer.byteLength(JSON.stringify(others)) <= DELETED_BYTES;
  const kept = fits ? { ...topic.schemasSince, deleted: others } : null;
  const starts = schemaStarts({ ...topic, schemasSince: kept }, end);
  return { ...starts, deleted: [...(kept?.deleted ?? []), { uid, type, end }] };
}
