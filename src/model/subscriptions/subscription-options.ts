/** The plain settings that subscriptions of every kind have. */
import * as s from '#lib/json/schema.js';
import { transformSchema } from './transform-settings.js';

/**
 * The only declaration of each option. Requests, responses, the stored JSON, the state record and
 * the audit log all follow from it.
 */
export const optionFields = {
  allTenants: s.defaulted(
    s.boolean(
      'Confirms that it gets the events of all tenants. A topic with `requireTenant` needs this or `tenant`. So does a new webhook or batch subscription on any topic with customers.',
    ),
    false,
  ),
  raw: s.defaulted(
    s.boolean(
      'Gets the bytes of each record, even if the topic has `decode`. The filter then sees those bytes too.',
    ),
    false,
  ),
  transform: s.defaulted(transformSchema, null),
  deadLetterRetentionSeconds: s.defaulted(
    s.nullable(
      s.integer({ minimum: 1, maximum: 315_360_000 }),
      'A queue or webhook deletes letters that have been dead this long, also existing ones. Null: never.',
    ),
    null,
  ),
};
export type SubscriptionOptions = s.ObjectOf<typeof optionFields>;

/** The options in a request. Batch jobs and trials of a filter have some of them too. */
export const optionInputFields = s.settings(optionFields);
