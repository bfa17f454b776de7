/** Subscriptions as REST and commands take and show them. */
import * as s from '#lib/json/schema.js';
import * as sample from '../samples.js';
import { batchFields, batchViewSchema, filesInputFields, s3InputFields } from './batch-settings.js';
import { filterSchema, storedStartSchema, subscriptionStartSchema } from './event-shapes.js';
import { flowInputFields } from './flow-settings.js';
import { healthSchema, healthStates } from './health.js';
import { queueFields, queueRetrySchema, queueSettingsSchema } from './queue-settings.js';
import { optionFields, optionInputFields } from './subscription-options.js';
import { subscriptionKinds, subscriptionStatuses } from './subscription-state.js';
import { MAX_TOPICS } from './subscription-topics.js';
import { clientCertificateSchema, oauth2Schema } from './webhook-credentials.js';
import {
  webhookBatchSchema,
  webhookDefinitionSchema,
  webhookFields,
  webhookInputFields,
  webhookRetryInputFields,
} from './webhook-settings.js';

/** The maximum length of the name of a topic or a tenant. */
export const MAX_NAME = 249;

/** Limits on the number of headers and the length of their names. */
export const recordHeaderLimits = { names: 32, nameLength: 128 } as const;

/** The optional fields of a subscription that do not depend on its kind. */
export const commonFields = {
  name: s.optional(
    s.nullable(s.string('For people. Several subscriptions can have the same name.')),
  ),
  filter: s.optional(s.nullable(filterSchema, { example: { prefix: { type: 'order.' } } })),
  recordHeaders: s.optional(
    s.nullable(s.array(s.string()), {
      maxItems: recordHeaderLimits.names,
      description:
        'Headers of Kafka records to deliver with events: as request headers of a webhook, or as `headers` beside an event in a stream, a queue or a file.',
      example: ['x-request-id'],
    }),
  ),
  tenant: s.optional(s.nullable(s.string('Immutable.'))),
  ...optionInputFields,
  start: s.optional(
    s.annotated(subscriptionStartSchema, {
      default: 'latest',
      description: 'Where the subscription starts. Converted to offsets at creation. Immutable.',
    }),
  ),
};

/** A group of settings in a request; null: the defaults. */
const group = <Of extends s.Fields>(fields: Of, description?: string) =>
  s.optional(s.nullable(s.closed(fields), description));

/** The fields of `queue` in a request. */
const queueRequestFields = {
  ...s.settings(queueFields),
  ...flowInputFields,
  retry: group(s.settings(queueRetrySchema.properties)),
};

/** The fields of `webhook` in a request. */
const webhookRequestFields = {
  url: s.optional(s.string({ format: 'uri', description: 'Required, except in a patch.' })),
  ...s.settings(webhookFields),
  ...flowInputFields,
  retry: group(webhookRetryInputFields),
  batch: group(s.settings(webhookBatchSchema.properties), 'Null: one by one.'),
  headers: s.optional(webhookInputFields.headers),
  oauth2: group(s.settings(oauth2Schema.properties), 'Null: no bearer token.'),
  clientCertificate: group(s.settings(clientCertificateSchema.properties), 'Null: none.'),
  secret: s.optional(webhookInputFields.secret),
};

const kindFields = {
  queue: group(queueRequestFields, 'For kind `queue`.'),
  webhook: group(webhookRequestFields, 'For kind `webhook`.'),
  batch: group(
    {
      ...s.settings(batchFields),
      files: group(
        { ...s.settings(filesInputFields), s3: group(s.settings(s3InputFields)) },
        'Required, except in a patch.',
      ),
    },
    'For kind `batch`.',
  ),
};

const topicsSchema = s.oneOf(
  [
    s.array(s.string({ maxLength: MAX_NAME }), { minItems: 1, maxItems: MAX_TOPICS }),
    s.choice(['portal']),
  ],
  'For a webhook, in place of `topic`: a list of topics, or `portal` for all present and future topics of the portal.',
);

/** The complete definition of a subscription. */
export const definitionSchema = s.closed({
  id: s.optional(s.string("Default at creation: generated. A tenant's key cannot choose it.")),
  topic: s.optional(s.string({ maxLength: MAX_NAME, description: 'Required without `topics`.' })),
  topics: s.optional(topicsSchema),
  kind: s.choice(subscriptionKinds),
  ...commonFields,
  ...kindFields,
});
/** A request with a definition. The domain still has to check its values, including `kind`. */
export type SubscriptionInput = s.Infer<typeof definitionSchema>;

/** The field `queue` of such a request. */
export type QueueInput = NonNullable<SubscriptionInput['queue']>;

/** A JSON Merge Patch of a subscription. */
export const patchSchema = s.closed({
  id: s.optional(s.string('Immutable.')),
  topic: s.optional(s.string('Immutable.')),
  topics: s.optional(topicsSchema),
  kind: s.optional(s.choice(subscriptionKinds, 'Immutable.')),
  ...commonFields,
  ...kindFields,
});
export type SubscriptionPatch = s.Infer<typeof patchSchema>;

/** The descriptions of the texts that a list can be limited to. */
export const searchTexts = {
  topic: 'Only subscriptions of this topic.',
  q: 'Only those whose id, name, topic, tenant, webhook host or URL of files contains this text, in any case.',
  name: 'Only those with this name.',
  tenant: 'Only those of this tenant.',
};

/** The other conditions of a list. */
export const searchChoices = {
  kind: s.optional(s.choice(subscriptionKinds, 'Only those of this kind.')),
  status: s.optional(s.choice(subscriptionStatuses, 'Only those with this status.')),
  health: s.optional(s.choice(healthStates, 'Only those whose health has this state.')),
};

/** A subscription in a response. */
export const subscriptionSchema = s.named('SubscriptionView', {
  uid: s.string(),
  id: s.string(),
  name: s.nullable(s.string()),
  topic: s.string('With `topics`: one of them.'),
  topics: s.optional(topicsSchema),
  currentTopics: s.optional(s.array(s.string(), 'With `topics`: those whose new events it gets.')),
  kind: s.choice(subscriptionKinds),
  filter: s.nullable(s.anyObject()),
  tenant: s.nullable(s.string()),
  ...s.undescribed(optionFields),
  start: s.annotated<unknown>(storedStartSchema, 'As requested.'),
  startOffsets: s.record(s.integer(), 'The start as offsets by partition.'),
  recordHeaders: s.array(s.string(), 'Kafka headers that events are delivered with.'),
  queue: s.nullable(queueSettingsSchema, 'Only for kind `queue`.'),
  webhook: s.nullable(webhookDefinitionSchema, 'Only for kind `webhook`.'),
  batch: s.nullable(batchViewSchema, 'Only for kind `batch`.'),
  status: s.choice(subscriptionStatuses),
  reason: s.nullable(s.string()),
  since: s.time(),
  createdAt: s.time(),
  health: healthSchema,
});
export type SubscriptionView = s.Infer<typeof subscriptionSchema>;

const filter = { exact: { type: 'order.created' } };

const webhook = {
  url: 'https://mail.example/hooks/orders',
  ordering: 'key',
  timeoutSeconds: 10,
  retry: { maxAttempts: 4, backoffSeconds: [5, 60, 3600], jitter: 0.1 },
} as const;

/** For the examples of routes and commands. */
export const definitionExample = {
  topic: 'orders',
  kind: 'webhook',
  filter,
  start: 'earliest',
  webhook,
} as const;

/** For the examples of routes and commands. */
export const subscriptionExample: SubscriptionView = {
  uid: sample.uid,
  id: 'mail',
  name: null,
  ...definitionExample,
  tenant: null,
  ...s.defaultsOf(optionFields),
  startOffsets: { 0: 0 },
  recordHeaders: [],
  queue: null,
  webhook: {
    ...webhook,
    ...s.withDefaults(webhookFields, webhook),
    batch: null,
    headers: {},
    oauth2: null,
    clientCertificate: null,
  },
  batch: null,
  status: 'active',
  reason: null,
  since: sample.at,
  createdAt: sample.at,
  health: sample.healthy,
};
