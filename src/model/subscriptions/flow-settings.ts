/** Flow control: the limits and the debounce that queues and webhooks share. */
import * as s from '#lib/json/schema.js';

/** The values of `ordering`. */
export const orderings = ['none', 'key', 'partition', 'key-or-partition'] as const;
export type Ordering = (typeof orderings)[number];

/** Which events go one at a time, in the order of the topic. */
export const orderingField = s.defaulted(
  s.choice(
    orderings,
    'Which events of a tenant go one at a time, in order: those of a `key`, or of a `partition`. With `key`, events without a key have no order. With `key-or-partition`, they keep the order of their partition.',
  ),
  'none',
);

/** The range of both times of a debounce, in seconds. */
export const debounceRange = { minimum: 0, maximum: 604_800 } as const;

/** The limits of each tenant, or of each key. At least one of the two is set. */
export const groupLimitSchema = s.named('GroupLimitView', {
  concurrency: s.defaulted(
    s.nullable(
      s.integer({ minimum: 1, maximum: 100_000 }),
      'Deliveries that run at the same time. Null: no limit.',
    ),
    null,
  ),
  maxPerSecond: s.defaulted(
    s.nullable(
      s.number({ minimum: 0.0001, maximum: 10_000 }),
      'Deliveries that start per second, retries included. Null: no limit.',
    ),
    null,
  ),
});
export type GroupLimit = s.Infer<typeof groupLimitSchema>;

/** When the newest event of a key is delivered. */
export const debounceSchema = s.named('DebounceView', {
  seconds: s.number({
    ...debounceRange,
    description: 'How long a key must be quiet. Required, except in a patch.',
  }),
  maxSeconds: s.number({
    ...debounceRange,
    description: 'The longest wait of a key that is never quiet. Default: ten times `seconds`.',
  }),
});
export type Debounce = s.Infer<typeof debounceSchema>;

/** The fields of flow control. A missing one means the same as null. */
export const flowFields = s.partial({
  perTenant: s.nullable(
    groupLimitSchema,
    'Limits for each tenant. They do not apply to events without a tenant. Null: none.',
  ),
  perKey: s.nullable(
    groupLimitSchema,
    'Limits for each key of a tenant. They do not apply to events without a key. Null: none.',
  ),
  debounce: s.nullable(
    debounceSchema,
    'Delivers only the newest event of a key, and implies order by key. It does not apply to events without a key. Null: off.',
  ),
});
export type FlowSettings = s.ObjectOf<typeof flowFields>;

const input = <Of extends s.Fields>({ properties }: s.ObjectSchema<Of>, field: s.Schema) =>
  s.optional(s.nullable(s.closed(s.settings(properties)), field.description));

/** The same fields in a request. */
export const flowInputFields = {
  perTenant: input(groupLimitSchema, flowFields.perTenant),
  perKey: input(groupLimitSchema, flowFields.perKey),
  debounce: input(debounceSchema, flowFields.debounce),
};
export type FlowInput = s.ObjectOf<typeof flowInputFields>;

/** Only the flow control among the settings of a queue or a webhook. */
export const flowOf = (settings: FlowSettings) => s.pick({ properties: flowFields }, settings);

/** The settings that decide which events wait for each other. */
export interface OrderRules {
  /**
   * Whether a whole partition is ordered like one key, either for all events or only for those
   * without a key. By default it is not.
   */
  readonly ordering?: Ordering;
  /** Whether only the record's Kafka key orders it, whatever tenant or unique key its headers name. */
  readonly ordersByKafkaKey?: boolean;
}

/** The order rules of a queue or a webhook. */
export const orderRulesOf = (
  settings: FlowSettings & { readonly ordering: Ordering; readonly consumerGroup?: string | null },
): Required<OrderRules> => ({
  ordering: settings.ordering,
  // These three treat tenants apart, so under them a key belongs to its tenant.
  ordersByKafkaKey:
    Boolean(settings.consumerGroup) &&
    !(settings.perKey ?? settings.perTenant ?? settings.debounce),
});

/** Names the way in which events get their order keys. Lanes store it. */
export const keyRuleOf = ({ ordering = 'none', ordersByKafkaKey }: OrderRules): string =>
  (ordersByKafkaKey ? 'kafka-' : '') + (ordering === 'none' ? 'key' : ordering);

/** Undoes `keyRuleOf`. */
export const orderRulesNamed = (keyRule: string): OrderRules => ({
  ordering: keyRule.replace('kafka-', '') as Ordering,
  ordersByKafkaKey: keyRule.startsWith('kafka-'),
});
