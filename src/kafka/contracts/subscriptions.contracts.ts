import * as s from '#lib/json/schema.js';
import * as sample from '#model/samples.js';
import {
  addMissingSettings,
  lifecycleSchema,
  settingsSchemas,
  subscriptionBaseSchema,
  subscriptionKinds,
  type SubscriptionLifecycle,
  type SubscriptionState,
  type SubscriptionStatus,
} from '#model/subscriptions/subscription-state.js';
import { auditActorSchema } from './audit.contracts.js';
import { defineEvent, defineRequest, defineState, type EventContract } from './contract.js';

/** The definitions of subscriptions. */
export const subscriptionsState = defineState<SubscriptionState>({
  name: 'subscriptions.definitions.v1',
  owner: 'subscriptions',
  description: 'Subscriptions by uid.',
  complete: addMissingSettings,
  schema: {
    ...s.object({
      ...subscriptionBaseSchema.properties,
      kind: s.choice(subscriptionKinds),
      settings: s.nullable(s.anyObject()),
    }),
    allOf: subscriptionKinds.map((kind) => ({
      if: { properties: { kind: { const: kind } } },
      // oxlint-disable-next-line unicorn/no-thenable -- a keyword of JSON Schema
      then: { properties: { settings: settingsSchemas[kind] } },
    })),
  },
});

const lifecycle = (change: string, description: string, status: SubscriptionStatus = 'active') =>
  defineEvent({
    name: `subscriptions.subscription.${change}.v1`,
    owner: 'subscriptions',
    description,
    schema: lifecycleSchema,
    example: {
      uid: sample.uid,
      id: 'mail',
      topic: 'orders',
      kind: 'webhook',
      tenant: null,
      status,
      at: sample.at,
    },
  });

/** Modules learn of these changes from the state topic. */
const forPrograms: typeof lifecycle = (...parts) => ({
  ...lifecycle(...parts),
  onlyForPrograms: true,
});

export const subscriptionCreated = forPrograms('created', 'A subscription was created.');
export const subscriptionUpdated = forPrograms('updated', 'A subscription was changed.');
export const subscriptionPaused = forPrograms('paused', 'A subscription was paused.', 'paused');
export const subscriptionResumed = forPrograms('resumed', 'A subscription was resumed.');
export const subscriptionDisabled = lifecycle(
  'disabled',
  'A subscription was disabled.',
  'disabled',
);
export const subscriptionBroken = lifecycle('broken', 'A subscription lost its topic.', 'broken');
export const subscriptionDeleted: EventContract<SubscriptionLifecycle> = {
  ...lifecycle('deleted', 'A subscription was deleted.'),
  deletes: subscriptionsState,
};

/** Returns the number of a topic's subscriptions from the owner's database. */
export const countSubscriptions = defineRequest({
  name: 'subscriptions.topic.count.v1',
  owner: 'subscriptions',
  description: 'Number of subscriptions of a topic.',
  schema: s.closed({ topicUid: s.string() }),
  replySchema: s.object({
    count: s.integer({ minimum: 0 }),
    wasRemoved: s.optional(s.boolean('Whether it has none, but a webhook had the topic before.')),
  }),
});

/** The operator has confirmed a restore. The caller repeats this until it resumes none. */
export const resumeRestored = defineRequest({
  name: 'subscriptions.restored.resume.v1',
  owner: 'subscriptions',
  description: 'Resumes some of the subscriptions that a restore has paused.',
  schema: s.closed({ actor: auditActorSchema }),
  replySchema: s.object({ resumed: s.integer({ minimum: 0 }) }),
  timeoutMs: 30_000,
});
