import * as s from '#lib/json/schema.js';
import {
  debounceRange,
  groupLimitSchema,
  type Debounce,
  type FlowInput,
  type FlowSettings,
  type GroupLimit,
  keyRuleOf,
  orderRulesOf,
} from '#model/subscriptions/flow-settings.js';
import { FlowControlInvalid } from './subscription.errors.js';

/** By default, a key that is never quiet waits this many times `debounce.seconds`. */
const QUIET_PERIODS = 10;

function designLimit(name: string, input: FlowInput['perKey']): GroupLimit | null {
  if (!input) return null;
  const limit = s.withDefaults(groupLimitSchema.properties, input);
  if (limit.concurrency !== null || limit.maxPerSecond !== null) return limit;
  throw new FlowControlInvalid(
    name,
    `needs \`concurrency\` or \`maxPerSecond\`. For no limit, set \`${name}\` to null.`,
  );
}

function designDebounce(input: FlowInput['debounce']): Debounce | null {
  if (!input) return null;
  const { seconds } = input;
  if (seconds == null)
    throw new FlowControlInvalid('debounce', 'needs `seconds`. To turn it off, set it to null.');
  const maxSeconds = input.maxSeconds ?? Math.min(seconds * QUIET_PERIODS, debounceRange.maximum);
  if (maxSeconds >= seconds) return { seconds, maxSeconds };
  throw new FlowControlInvalid(
    'debounce.maxSeconds',
    `is ${maxSeconds}, so no key could wait the ${seconds} s of \`debounce.seconds\`. Raise it, or set it to null for the default.`,
  );
}

/**
 * Completes the limits and the debounce of a queue or a webhook with the defaults.
 * @throws FlowControlInvalid if they are incomplete, or contradict each other or the ordering
 */
export function designFlow(
  input: FlowInput & { readonly ordering?: string | null },
): Required<FlowSettings> {
  const perTenant = designLimit('perTenant', input.perTenant);
  const perKey = designLimit('perKey', input.perKey);
  const debounce = designDebounce(input.debounce);
  if ((perKey || debounce) && input.ordering?.includes('partition'))
    throw new FlowControlInvalid(
      debounce ? 'debounce' : 'perKey',
      `cannot be combined with \`ordering: ${input.ordering}\`, which treats a partition like one key.`,
    );
  if ((perKey?.concurrency ?? 1) > 1 && (debounce || input.ordering === 'key'))
    throw new FlowControlInvalid(
      'perKey.concurrency',
      `cannot be above 1, because \`${debounce ? 'debounce' : 'ordering: key'}\` delivers one event of a key at a time.`,
    );
  for (const name of ['concurrency', 'maxPerSecond'] as const)
    if ((perKey?.[name] ?? 0) > (perTenant?.[name] ?? Infinity))
      throw new FlowControlInvalid(
        `perKey.${name}`,
        `is above \`perTenant.${name}\`. A key belongs to one tenant, so it could never reach its limit.`,
      );
  return { perTenant, perKey, debounce };
}

type OrderSettings = Parameters<typeof orderRulesOf>[0];

/**
 * Names the setting by which a change puts events into other lines, if it does. New events could not
 * tell which of the waiting ones to wait for.
 */
export function settingThatRegroups(
  present: OrderSettings,
  wanted: OrderSettings,
): string | undefined {
  const [before, after] = [orderRulesOf(present), orderRulesOf(wanted)];
  if (before.ordersByKafkaKey !== after.ordersByKafkaKey)
    return (['perTenant', 'perKey', 'debounce'] as const).find(
      (name) => present[name] ?? wanted[name],
    );
  // Giving up the order must stay possible, because it frees a partition that is stuck.
  const isOff = wanted.ordering === 'none' && !wanted.debounce;
  return isOff || keyRuleOf(before) === keyRuleOf(after) ? undefined : 'ordering';
}
