import * as s from '#lib/json/schema.js';
import * as sample from '#model/samples.js';
import {
  definitionExample,
  definitionSchema,
  MAX_NAME,
  patchSchema,
  searchChoices,
  searchTexts,
  subscriptionExample,
  subscriptionSchema,
} from '#model/subscriptions/subscription-shapes.js';
import type { SubscriptionStatus } from '#model/subscriptions/subscription-state.js';
import { defineChange, defineQuery } from './contract.js';
import {
  dryRun,
  emptyReply,
  ifMatch,
  pageFields,
  subscriptionErrors,
  urlText,
} from './request-schemas.js';

const base = { owner: 'subscriptions', scopes: ['manage'] } as const;
const id = urlText("The subscription's id.");

const definitionErrors = [
  'AUTH.KEY_LIMITED',
  'AUTH.TOPIC_FORBIDDEN',
  'CATALOG.TOPIC_NOT_FOUND',
  'CATALOG.TENANT_REQUIRED',
  'AUTH.SUBSCRIPTION_FORBIDDEN',
  'REQUEST.FORBIDDEN_KEY',
  'EVENTS.POSITION_INVALID',
  'FILTER.INVALID',
  'FILTER.TOO_LARGE',
  'FILTER.UNKNOWN_DIALECT',
  'FILES.ACCESS_DENIED',
  'FILES.ADDRESS_FORBIDDEN',
  'FILES.COMPRESSION_UNSUPPORTED',
  'FILES.CREDENTIALS_MISSING',
  'FILES.DIRECTORIES_DISABLED',
  'FILES.DIRECTORY_FORBIDDEN',
  'FILES.FIELD_INVALID',
  'FILES.PATH_OUTSIDE_ROOT',
  'FILES.SCHEME_UNSUPPORTED',
  'FILES.URL_INVALID',
  'REQUEST.ALL_TENANTS_CONFLICT',
  'SUBSCRIPTIONS.DEAD_LETTER_TOPIC_INVALID',
  'SUBSCRIPTIONS.DEAD_LETTER_TOPIC_MISSING',
  'SUBSCRIPTIONS.PORTAL_EMPTY',
  'QUEUES.DELAY_INVALID',
  'SUBSCRIPTIONS.RECORD_HEADERS_FORBIDDEN',
  'SUBSCRIPTIONS.TOPICS_INVALID',
  'SUBSCRIPTIONS.WEBHOOK_CREDENTIALS_INVALID',
  'SUBSCRIPTIONS.WEBHOOK_HEADERS_INVALID',
  'TRANSFORM.INVALID',
  'WEBHOOKS.ADDRESS_FORBIDDEN',
  'WEBHOOKS.URL_INVALID',
];
const creationErrors = [
  'ACCESS.TENANT_DELETED',
  'AUTH.TENANT_FORBIDDEN',
  'HEALTH.MEMORY_FULL',
  'SUBSCRIPTIONS.TOO_MANY_ENDPOINTS',
  'SUBSCRIPTIONS.UNKNOWN_KIND',
  'WEBHOOKS.SECRET_INVALID',
];
const changeErrors = [
  'REQUEST.PRECONDITION_FAILED',
  'SUBSCRIPTIONS.FIELD_IMMUTABLE',
  'SUBSCRIPTIONS.NOT_FOUND',
  'SUBSCRIPTIONS.TRANSITION_REFUSED',
  'SUBSCRIPTIONS.WEBHOOK_SECRET_IMMUTABLE',
];

export const createSubscription = defineChange({
  ...base,
  name: 'subscriptions.subscription.create.v1',
  description: 'Creates a subscription. Without `id`, Millrace generates one.',
  schema: s.closed({ subscription: definitionSchema, dryRun }),
  checkedSchema: s.closed({ subscription: s.anyObject(), dryRun }),
  exactNumbers: true,
  replySchema: subscriptionSchema,
  twin: ['POST /v1/subscriptions'],
  errors: [...definitionErrors, ...creationErrors, 'AUTH.ID_FORBIDDEN', 'SUBSCRIPTIONS.ID_TAKEN'],
  example: {
    request: { subscription: { id: 'mail', ...definitionExample } },
    reply: subscriptionExample,
  },
});

export const putSubscription = defineChange({
  ...base,
  name: 'subscriptions.subscription.put.v1',
  description:
    'Creates or replaces a subscription. It never moves a position, rotates a secret or ends a pause.',
  schema: s.closed({ id, subscription: definitionSchema, dryRun, ifMatch }),
  checkedSchema: s.closed({ id, subscription: s.anyObject(), dryRun, ifMatch }),
  exactNumbers: true,
  replySchema: subscriptionSchema,
  twin: ['PUT /v1/subscriptions/{id}'],
  errors: [...definitionErrors, ...creationErrors, ...changeErrors],
  example: { request: { id: 'mail', subscription: definitionExample }, reply: subscriptionExample },
});

export const updateSubscription = defineChange({
  ...base,
  name: 'subscriptions.subscription.update.v1',
  description: 'Applies a JSON merge patch to a subscription. Omitted fields keep their values.',
  schema: s.closed({ id, patch: patchSchema, dryRun, ifMatch }),
  checkedSchema: s.closed({ id, patch: s.anyObject(), dryRun, ifMatch }),
  exactNumbers: true,
  replySchema: subscriptionSchema,
  twin: ['PATCH /v1/subscriptions/{id}'],
  errors: [...definitionErrors, ...changeErrors, 'AUTH.TOPIC_FORBIDDEN'],
  example: {
    request: { id: 'mail', patch: { webhook: { timeoutSeconds: 10 } } },
    reply: subscriptionExample,
  },
});

export const getSubscription = defineQuery({
  ...base,
  name: 'subscriptions.subscription.get.v1',
  description: "Returns a subscription's definition, status and health, without its secrets.",
  schema: s.closed({ id }),
  replySchema: subscriptionSchema,
  scopes: ['manage', 'inspect'],
  twin: ['GET /v1/subscriptions/{id}'],
  errors: subscriptionErrors,
  example: { request: { id: 'mail' }, reply: subscriptionExample },
});

const search = (name: keyof typeof searchTexts) => s.optional(urlText(searchTexts[name], MAX_NAME));

export const listSubscriptions = defineQuery({
  ...base,
  name: 'subscriptions.subscription.list.v1',
  description: 'Returns a page of the subscriptions that the key may see, sorted by id.',
  schema: s.closed({
    ...pageFields,
    topic: search('topic'),
    q: search('q'),
    name: search('name'),
    tenant: search('tenant'),
    ...searchChoices,
  }),
  replySchema: s.page(subscriptionSchema),
  scopes: ['manage', 'inspect'],
  twin: ['GET /v1/subscriptions'],
  errors: ['REQUEST.CURSOR_INVALID'],
  example: { request: { topic: 'orders' }, reply: sample.page(subscriptionExample) },
});

const transition = (verb: string, description: string, status: SubscriptionStatus) =>
  defineChange({
    ...base,
    name: `subscriptions.subscription.${verb}.v1`,
    description,
    schema: s.closed({ id }),
    replySchema: subscriptionSchema,
    scopes: ['manage', 'operate'],
    twin: [`POST /v1/subscriptions/{id}/${verb}`],
    errors: [...subscriptionErrors, 'SUBSCRIPTIONS.TRANSITION_REFUSED'],
    example: { request: { id: 'mail' }, reply: { ...subscriptionExample, status } },
  });

export const pauseSubscription = transition('pause', 'Pauses a subscription.', 'paused');
export const resumeSubscription = transition(
  'resume',
  'Resumes a paused or disabled subscription.',
  'active',
);

/** Describes `force` in the deletion of a subscription. */
export const FORCE_DELETION = 'Deletes a batch subscription without writing its last events.';

export const deleteSubscription = defineChange({
  ...base,
  name: 'subscriptions.subscription.delete.v1',
  description: 'Deletes a subscription with its positions, gaps and dead letters.',
  schema: s.closed({ id, ifMatch, force: s.optional(s.boolean(FORCE_DELETION)) }),
  replySchema: emptyReply,
  twin: ['DELETE /v1/subscriptions/{id}'],
  errors: [...subscriptionErrors, 'REQUEST.PRECONDITION_FAILED', 'SUBSCRIPTIONS.EVENTS_UNWRITTEN'],
  example: { request: { id: 'mail' }, reply: {} },
});
