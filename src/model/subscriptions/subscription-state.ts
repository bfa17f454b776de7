/** A subscription as every module knows it: its kind, settings, filters and status. */
import { isJsonObject } from '#lib/json/json-object.js';
import * as s from '#lib/json/schema.js';
import type { CustomerTransform } from '../topics/topic-state.js';
import { batchSettingsSchema, type BatchSettings } from './batch-settings.js';
import { flowOf, type FlowSettings } from './flow-settings.js';
import { queueSettingsSchema, type QueueSettings } from './queue-settings.js';
import { optionFields } from './subscription-options.js';
import { webhookSettingsSchema, type WebhookSettings } from './webhook-settings.js';

/** How Millrace delivers a subscription's events. */
export const subscriptionKinds = ['stream', 'queue', 'webhook', 'batch'] as const;
export type SubscriptionKind = (typeof subscriptionKinds)[number];

/** The delivery settings of each kind; null: it has none. */
export interface SettingsByKind {
  readonly stream: null;
  readonly queue: QueueSettings;
  readonly webhook: WebhookSettings;
  readonly batch: BatchSettings;
}

/** The schema of each kind's settings. */
export const settingsSchemas: Readonly<Record<SubscriptionKind, object>> = {
  stream: { type: 'null' },
  queue: queueSettingsSchema,
  webhook: webhookSettingsSchema,
  batch: batchSettingsSchema,
};

/** A subscription's kind and its settings. */
export type KindAndSettings = {
  [Kind in SubscriptionKind]: { readonly kind: Kind; readonly settings: SettingsByKind[Kind] };
}[SubscriptionKind];

const defaultSettings: Readonly<Record<SubscriptionKind, object>> = {
  stream: {},
  queue: s.defaultsOf(queueSettingsSchema.properties),
  webhook: s.defaultsOf(webhookSettingsSchema.properties),
  batch: s.defaultsOf(batchSettingsSchema.properties),
};

/**
 * A row or a state record lacks the settings that were added after its last change. This gives them
 * their defaults. The record may not be checked yet.
 */
export function addMissingSettings({ kind, settings }: Partial<KindAndSettings>): void {
  if (!isJsonObject(settings) || !subscriptionKinds.includes(kind!)) return;
  for (const [name, value] of Object.entries(defaultSettings[kind!]))
    if (value !== undefined && !(name in settings)) Reflect.set(settings, name, value);
}

/** The limits and the debounce of a subscription of any kind. */
export const flowSettingsOf = ({ kind, settings }: KindAndSettings): FlowSettings =>
  kind === 'queue' || kind === 'webhook' ? settings : {};

/** The same, with the limits that a queue's owner keeps. A webhook's owners share its `concurrency`. */
export const ownerLimitsOf = (subscription: KindAndSettings): FlowSettings =>
  subscription.kind === 'queue' ? subscription.settings : flowOf(flowSettingsOf(subscription));

/** `broken`: its topic was deleted; `disabled`: its receiver said that it is gone. */
export const subscriptionStatuses = ['active', 'paused', 'disabled', 'broken'] as const;
export type SubscriptionStatus = (typeof subscriptionStatuses)[number];

/** The `reason` of a subscription that Millrace has paused, because Postgres has lost its last change. */
export const PAUSED_BY_FAILOVER = 'failover';

/** The `reason` of a subscription that a restore has brought back, until an admin confirms it. */
export const PAUSED_BY_RESTORE = 'restore';

/** The same for one that was not active in the backup. It stays paused after the confirmation. */
export const STILL_PAUSED_BY_RESTORE = 'restore-paused';

/** Whether a subscription waits for the confirmation of a restore. */
export const awaitsConfirmation = ({ reason }: { readonly reason: string | null }): boolean =>
  reason === PAUSED_BY_RESTORE || reason === STILL_PAUSED_BY_RESTORE;

/** Offsets by partition number, as in JSON. */
const offsets = s.record(s.integer({ minimum: 0 }));
export type PartitionOffsets = s.Infer<typeof offsets>;

/** The leader epochs that belong to offsets, by partition number. See `Position.leaderEpoch`. */
export const leaderEpochsSchema = s.record(
  s.integer(),
  'The leader epochs of the offsets, by partition. They reveal a log that was truncated since.',
);
export type LeaderEpochs = s.Infer<typeof leaderEpochsSchema>;

/** The offsets of a partition that are finished: all before `until`, except some. */
export const finishedSchema = s.record(
  s.object({ until: s.integer(), except: s.array(s.integer()) }),
  'By partition: the jobs after `start` that a deleted queue of this id has finished.',
);
export type FinishedOffsets = s.Infer<typeof finishedSchema>;

/** A CloudEvents Subscriptions API filter expression; see src/model/events/filter. */
export type FilterExpression = Readonly<Record<string, unknown>>;

/** A filter and the first offsets where it applies. In partitions without one it applies from 0. */
const filterRevision = s.object({
  number: s.integer({ minimum: 1, description: '1 for the first filter. Each change adds 1.' }),
  from: offsets,
  leaderEpochs: s.optional(leaderEpochsSchema),
  filter: s.nullable(s.anyObject()),
});
export type FilterRevision = s.Infer<typeof filterRevision>;

/** One of a webhook's topics, and where each of the webhook's filters begins to apply in it. */
const subscribedTopic = s.object({
  topic: s.string(),
  topicUid: s.string(),
  kafkaTopicId: s.string(),
  start: offsets,
  startEpochs: s.optional(leaderEpochsSchema),
  revisions: s.array(
    s.object({
      number: s.integer({ minimum: 1, description: 'The number of one of `filters`.' }),
      from: offsets,
      leaderEpochs: s.optional(leaderEpochsSchema),
      isRemoved: s.optional(s.boolean('Whether no event matches from these offsets on.')),
    }),
    { minItems: 1 },
  ),
});
export type SubscribedTopic = s.Infer<typeof subscribedTopic>;

/** The fields of a subscription's state that do not depend on its kind. */
export const subscriptionBaseSchema = s.object({
  uid: s.string(),
  id: s.string(),
  name: s.optional(s.string()),
  topic: s.string(),
  topicUid: s.string(),
  kafkaTopicId: s.string("Kafka's id of the topic to which `start` belongs."),
  tenant: s.nullable(s.string()),
  // A record that was published before an option was added lacks that option.
  ...s.partial(optionFields),
  start: s.annotated(offsets, 'First offsets. Partitions that are added later start at 0.'),
  startEpochs: s.optional(leaderEpochsSchema),
  finished: s.optional(finishedSchema),
  filters: s.array(filterRevision, { minItems: 1, description: 'The last one is the present.' }),
  topics: s.optional(
    s.array(subscribedTopic, {
      minItems: 1,
      description: 'All topics of a webhook. They replace `topic` and all offsets beside it.',
    }),
  ),
  recordHeaders: s.array(s.string(), 'Record headers to deliver with events, in lower case.'),
  deletedTopics: s.optional(
    s.array(s.string(), 'Former `topics`, whose dead letters it may still have.'),
  ),
  followsPortal: s.optional(s.boolean('Whether its `topics` change with those of the portal.')),
  status: s.choice(subscriptionStatuses),
  reason: s.nullable(s.string()),
  since: s.time('When the present status began.'),
  createdAt: s.time(),
});

/** A subscription's definition, which every process knows. `hiddenFields` exists only in memory. */
export type SubscriptionState = s.Infer<typeof subscriptionBaseSchema> &
  KindAndSettings & { readonly hiddenFields?: ReadonlyMap<string, CustomerTransform> };

/** A subscription of one kind. */
export type SubscriptionOf<Kind extends SubscriptionKind> = SubscriptionState & {
  readonly kind: Kind;
};

/** The content of lifecycle events. */
export const lifecycleSchema = s.object({
  uid: s.string(),
  id: s.string(),
  topic: s.string(),
  kind: s.choice(subscriptionKinds),
  tenant: s.nullable(s.string()),
  status: s.choice(subscriptionStatuses),
  reason: s.optional(s.nullable(s.string('Why it has this status.'))),
  at: s.time(),
});
export type SubscriptionLifecycle = s.Infer<typeof lifecycleSchema>;

/** The Kafka consumer group whose members run a queue's jobs, if it has one. */
export const consumerGroupOf = ({ kind, settings }: KindAndSettings): string | undefined =>
  (kind === 'queue' && settings?.consumerGroup) || undefined;
