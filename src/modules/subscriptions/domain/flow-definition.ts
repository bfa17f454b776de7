import * as s from '#lib/json/schema.js';
import {
  debounceRange,
  groupLimitSchema,
  type Debounce,
  type FlowInput,
  type FlowSettings,
  type GroupLimit,
  type Ordering,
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

/**
 * Waiting events stay in the line in which they have begun to wait. After a change between one line
 * for the partition and one for each key, a new event would overtake them.
 * @throws FlowControlInvalid
 */
export function requireSameLines(present: Ordering, wanted: Ordering): void {
  if (present === 'none' || wanted === 'none') return;
  if ((present === 'partition') === (wanted === 'partition')) return;
  throw new FlowControlInvalid(
    'ordering',
    `cannot change from ${present} to ${wanted}, because new events would overtake those that wait. When nothing waits, set it to none first.`,
  );
}
