import { schemaSteps } from '#model/topics/schema-history.js';
import type { PortalBoundary, SchemaSettings, TopicState } from '#model/topics/topic-state.js';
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
  end: PortalBoundary,
): TopicState['schemasSince'] =>
  Object.fromEntries(
    schemaSteps
      .filter((step) => topic[`${step}Schemas`])
      .map((step) => [step, topic.schemasSince?.[step] ?? end]),
  );
