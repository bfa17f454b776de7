/**
 * Subscriptions in version 1 of the commands, which must keep the settings' names of 0.2.0. A
 * command takes both names. A reply has only the former, so a program can change it and send it
 * back (ADR 314).
 */
import * as s from '#lib/json/schema.js';
import { formerQueueFields, queueSettingsSchema } from '#model/subscriptions/queue-settings.js';
import {
  definitionSchema,
  group,
  patchSchema,
  queueRequestFields,
  subscriptionExample,
  subscriptionSchema,
  webhookRequestFields,
} from '#model/subscriptions/subscription-shapes.js';
import {
  formerWebhookFields,
  webhookDefinitionSchema,
  webhookRetryInputFields,
} from '#model/subscriptions/webhook-settings.js';

const former = <Value>(schema: s.Schema<Value>, successor: string) =>
  s.optional(s.nullable(schema, { deprecated: true, description: `Use ${successor}.` }));

const withBothNames = {
  queue: group(
    {
      ...queueRequestFields,
      maxDeliveries: former(formerQueueFields.maxDeliveries, '`retry.maxAttempts`'),
      backoffSeconds: former(formerQueueFields.backoffSeconds, '`retry.backoffSeconds`'),
      maxOutstanding: former(formerQueueFields.maxOutstanding, '`concurrency`'),
    },
    'For kind `queue`.',
  ),
  webhook: group(
    {
      ...webhookRequestFields,
      maxInFlight: former(formerWebhookFields.maxInFlight, '`concurrency`'),
      retry: group({
        ...webhookRetryInputFields,
        scheduleSeconds: former(
          formerWebhookFields.retry.properties.scheduleSeconds,
          '`maxAttempts` and `backoffSeconds`',
        ),
      }),
    },
    'For kind `webhook`.',
  ),
};

/** The complete definition of a subscription in a command, or in a file of `millrace apply`. */
export const commandDefinitionSchema = s.closed({
  ...definitionSchema.properties,
  ...withBothNames,
});

/** A JSON Merge Patch in a command. */
export const commandPatchSchema = s.closed({ ...patchSchema.properties, ...withBothNames });

const { concurrency: _, ...webhookFields } = webhookDefinitionSchema.properties;

/** A subscription in a reply. */
export const subscriptionReplySchema = s.named('SubscriptionView', {
  ...subscriptionSchema.properties,
  queue: s.nullable(queueSettingsSchema, 'Only for kind `queue`.'),
  webhook: s.nullable(
    s.named('WebhookView', { ...webhookFields, ...formerWebhookFields }),
    'Only for kind `webhook`.',
  ),
});
export type SubscriptionReply = s.Infer<typeof subscriptionReplySchema>;

const { concurrency, retry, ...webhook } = subscriptionExample.webhook!;

/** For the examples of commands. */
export const replyExample: SubscriptionReply = {
  ...subscriptionExample,
  queue: null,
  webhook: {
    ...webhook,
    maxInFlight: concurrency,
    retry: { scheduleSeconds: retry.backoffSeconds, jitter: retry.jitter },
  },
};
