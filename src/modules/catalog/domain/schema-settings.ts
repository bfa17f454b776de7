import type { SchemaSettings } from '#model/topics/topic-state.js';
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
