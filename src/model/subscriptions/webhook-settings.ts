/** The delivery settings in a webhook subscription's definition. */
import * as s from '#lib/json/schema.js';
import { flowFields, orderingField } from './flow-settings.js';
import { storedUrlSchema, type StoredUrl } from './stored-url.js';
import { credentialFields, storedCredentialFields } from './webhook-credentials.js';

/** The format of a webhook's body. */
export const webhookPayloads = [
  'standard',
  'cloudevents-binary',
  'cloudevents-structured',
] as const;
export type WebhookPayload = (typeof webhookPayloads)[number];

/** Stands for a secret, such as the value of an extra header, wherever a reader could see it. */
export const HIDDEN_VALUE = '[hidden]';

/** Limits of a webhook's settings, the same for REST and Kafka. */
export const webhookLimits = {
  concurrency: { minimum: 1, maximum: 256 },
  maxPerSecond: { minimum: 0.01, maximum: 10_000 },
  timeoutSeconds: { minimum: 1, maximum: 60 },
  maxAttempts: { minimum: 1, maximum: 33 },
  backoffEntries: { minimum: 0, maximum: 32 },
  backoffSeconds: { minimum: 0, maximum: 604_800 },
  jitter: { minimum: 0, maximum: 1 },
} as const;

/** When failed attempts are repeated. The defaults are the schedule that Standard Webhooks proposes. */
export const webhookRetrySchema = s.named('RetryView', {
  maxAttempts: s.defaulted(
    s.integer({
      ...webhookLimits.maxAttempts,
      description: 'After this many failed attempts, a delivery is dead. 1: no retry.',
    }),
    10,
  ),
  backoffSeconds: s.defaulted(
    s.array(s.integer(webhookLimits.backoffSeconds), {
      maxItems: webhookLimits.backoffEntries.maximum,
      description:
        'The pause after the first, second, … failed attempt. The last one repeats. Empty: no pause.',
    }),
    [5, 300, 1_800, 7_200, 18_000, 36_000, 50_400, 72_000, 86_400],
  ),
  jitter: s.defaulted(
    s.number({
      ...webhookLimits.jitter,
      description: 'Share of a pause that is added at random.',
    }),
    0.1,
  ),
});

/** The first of these limits closes a batch of a webhook. */
export const webhookBatchSchema = s.named('WebhookBatchView', {
  maxEvents: s.defaulted(
    s.integer({ minimum: 1, maximum: 1_000, description: 'Events in one request.' }),
    100,
  ),
  // Common proxies accept a body of 1 MiB.
  maxBytes: s.defaulted(
    s.integer({
      minimum: 1_024,
      maximum: 4_194_304,
      description: 'Bytes of the body. A larger event is sent alone.',
    }),
    1_048_576,
  ),
  maxSeconds: s.defaulted(
    s.number({
      minimum: 0,
      maximum: 300,
      description: 'How long the first event waits for others.',
    }),
    1,
  ),
});
export type WebhookBatch = s.Infer<typeof webhookBatchSchema>;

/** The plain values among a webhook's settings. */
export const webhookFields = {
  ordering: orderingField,
  concurrency: s.defaulted(
    s.nullable(
      s.integer(webhookLimits.concurrency),
      'The maximum number of concurrent requests. Null: Millrace finds the limit.',
    ),
    null,
  ),
  maxPerSecond: s.defaulted(
    s.nullable(
      s.number(webhookLimits.maxPerSecond),
      'The maximum number of requests per second, retries included. Null: no limit.',
    ),
    null,
  ),
  timeoutSeconds: s.defaulted(s.integer(webhookLimits.timeoutSeconds), 15),
  payload: s.defaulted(s.choice(webhookPayloads), 'standard'),
  traceHeaders: s.defaulted(
    s.nullable(
      s.boolean(),
      "Whether requests have the headers `traceparent` and `tracestate`, and the event's correlation and causation ids. Null: yes, unless the subscription is a tenant's.",
    ),
    null,
  ),
  showInPortal: s.defaulted(
    s.boolean(
      "Whether the portal shows the whole URL, the receiver's responses and a body from a template. It does anyway if the customer has entered the URL.",
    ),
    false,
  ),
};

/** The settings that are no secret. */
const openWebhookFields = {
  ...webhookFields,
  ...flowFields,
  retry: webhookRetrySchema,
  batch: s.nullable(webhookBatchSchema, 'Null: one by one.'),
};

/** `retry` in a request. `maxAttempts` refuses null, which in a queue means "no limit". */
export const webhookRetryInputFields = {
  ...s.settings(webhookRetrySchema.properties),
  maxAttempts: s.optional(webhookRetrySchema.properties.maxAttempts),
};

/** The pause before each retry of a webhook, in seconds. */
export const pausesOf = ({ maxAttempts, backoffSeconds }: WebhookSettings['retry']): number[] =>
  Array.from(
    { length: maxAttempts - 1 },
    (_, at) => backoffSeconds[at] ?? backoffSeconds.at(-1) ?? 0,
  );

/** A signing secret, encrypted with the installation's encryption key for the subscription's uid. */
const secretSchema = s.object({
  encrypted: s.string(),
  expiresAt: s.nullable(s.time('Set: a former secret, which also signs until then.')),
});

/** A webhook's settings in rows and state records: as users write them, but with their secrets encrypted. */
export const webhookSettingsSchema = s.object({
  url: storedUrlSchema,
  ...openWebhookFields,
  encryptedHeaders: s.nullable(
    s.string(),
    'Extra request headers as a JSON object, encrypted like the secrets; null: none.',
  ),
  ...storedCredentialFields,
  secrets: s.array(secretSchema, { minItems: 1, description: 'Newest first.' }),
  customerUrlSince: s.optional(s.time('Set if the customer has entered `url`: since when.')),
});
export type WebhookSettings = s.Infer<typeof webhookSettingsSchema>;

/**
 * Whether the portal may show a webhook's URL and responses. The operator's own may hold secrets.
 * @param at when a request began, in Unix milliseconds; default: now
 */
export const isOpenToCustomer = (
  { showInPortal, customerUrlSince }: WebhookSettings,
  at = Infinity,
): boolean =>
  showInPortal || (customerUrlSince !== undefined && at >= Date.parse(customerUrlSince));

/** The settings with each of their URLs replaced. */
export const withUrls = (
  settings: WebhookSettings,
  replace: (url: StoredUrl) => StoredUrl,
): WebhookSettings => ({
  ...settings,
  url: replace(settings.url),
  ...(settings.oauth2 && {
    oauth2: { ...settings.oauth2, tokenUrl: replace(settings.oauth2.tokenUrl) },
  }),
});

/** The complete delivery settings of a webhook, without its secret. */
export const webhookDefinitionSchema = s.named('WebhookView', {
  url: s.string(),
  ...openWebhookFields,
  headers: s.record(
    s.string(),
    'Extra request headers by lower-case name. Each value is `[hidden]`.',
  ),
  ...credentialFields,
});

/** The fields of a webhook that only requests have. */
export const webhookInputFields = {
  headers: s.nullable(s.record(s.string()), {
    description:
      'Extra request headers, stored encrypted and never shown again. The value `[hidden]` keeps the stored one.',
  }),
  secret: s.string({
    example: 'whsec_…',
    description:
      'Only at creation. Default: a generated secret. Rotate it to change it. Responses do not contain it.',
  }),
};
