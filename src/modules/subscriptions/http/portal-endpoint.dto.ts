/** Webhooks as customers write and see them. Every other setting is out of their reach. */
import { Matches } from 'class-validator';

import type { Principal } from '#kits/auth/principal.js';
import { EntityName } from '#lib/http/entity-id.js';
import { bodyOf, Field, OptionalField } from '#lib/http/fields.js';
import { RequestInvalid } from '#lib/http/request-errors.js';
import * as s from '#lib/json/schema.js';
import { parseTimestamp } from '#lib/time/timestamp.js';
import * as sample from '#model/samples.js';
import { hideUrl } from '#model/subscriptions/stored-url.js';
import type { SubscriptionInput } from '#model/subscriptions/subscription-shapes.js';
import { isOpenToCustomer } from '#model/subscriptions/webhook-settings.js';
import { applyPatch } from '../domain/subscription-input.js';
import { currentFilter, requestedTopics, type Subscription } from '../domain/subscription.js';
import {
  filterOfTypes,
  isUnsupportedPattern,
  splitFilter,
  withTypes,
} from '../domain/webhook/event-types.js';
import type { WebhookDefinitions } from '../kinds/webhook-definitions.js';
import type { Edit } from '../use-cases/change-subscription.js';

/** Every process keeps 32 revisions of each filter in memory. */
const typeLimits = { count: 100, characters: 4_096 } as const;

const ALL_TYPES = 'Types, or patterns such as `order.*`. Null: all types, also future ones.';

class EndpointOptions {
  @EntityName('For people.')
  readonly name?: string | null;

  @Matches(/^[^\p{Cc}\p{Cs}]+$/u, { each: true, message: 'An event type is one line of text.' })
  @OptionalField(
    s.nullable(s.array(s.string(), { minItems: 1, maxItems: typeLimits.count }), ALL_TYPES),
  )
  readonly eventTypes?: string[] | null;
}

/** Body of POST /v1/portal/endpoints. */
export class CreateEndpointBody extends EndpointOptions {
  @Field(s.string())
  readonly url!: string;
}

/** Body of PATCH /v1/portal/endpoints/{id}. A missing field keeps its value. */
export class PatchEndpointBody extends EndpointOptions {
  @OptionalField(s.string())
  readonly url?: string;
}

/** Body of POST …/retry. */
export class RetrySinceBody extends bodyOf({ since: s.time() }) {}

/** @throws RequestInvalid */
export function sinceOf({ since }: RetrySinceBody): Date {
  const time = parseTimestamp(since);
  // Earlier times mean the same, and Postgres rejects some of them.
  if (time !== undefined) return new Date(Math.max(time, 0));
  throw new RequestInvalid('since must be an RFC 3339 time, such as 2026-01-31T12:00:00Z.');
}

function filterOf(types: readonly string[] | null) {
  const pattern = types?.find(isUnsupportedPattern);
  if (pattern !== undefined)
    throw new RequestInvalid(
      `"${pattern}" is no valid pattern. Write it like order.*, or choose all events (eventTypes: null).`,
    );
  if ((types ?? []).join('').length <= typeLimits.characters) return filterOfTypes(types);
  throw new RequestInvalid('These are too many event types. Choose fewer, or all.');
}

/** Whether an endpoint with fixed topics lacks one of the portal. */
const isLimited = ({ topics }: Principal, own: readonly string[] | 'portal'): boolean =>
  own !== 'portal' && (topics ?? []).some((topic) => !own.includes(topic));

/** The webhook of a new endpoint. @throws RequestInvalid */
export const inputOfEndpoint = ({
  url,
  name,
  eventTypes,
}: CreateEndpointBody): SubscriptionInput => ({
  topics: 'portal',
  kind: 'webhook',
  name,
  filter: filterOf(eventTypes ?? null),
  webhook: { url },
});

/** The change of an endpoint. It keeps what the operator has set. @throws RequestInvalid */
export function editOfEndpoint(
  principal: Principal,
  { url, name, eventTypes }: PatchEndpointBody,
): Edit {
  const filter = eventTypes === undefined ? undefined : filterOf(eventTypes);
  return (present) => ({
    // A form sends back the URL that it was shown.
    ...applyPatch(
      present,
      url === undefined || url === hideUrl(present.webhook!.url) ? {} : { webhook: { url } },
    ),
    ...(name !== undefined && { name }),
    ...(filter !== undefined && { filter: withTypes(present.filter, filter) }),
    // The customer has chosen from the types of all topics.
    ...(filter !== undefined &&
      isLimited(principal, present.topics ?? [present.topic]) && {
        topic: undefined,
        topics: 'portal',
      }),
  });
}

/** An endpoint in a response. */
export const endpointSchema = s.named('PortalEndpointView', {
  id: s.string(),
  name: s.nullable(s.string()),
  url: s.string('Its path is `/[hidden]` if the operator has entered it, and has not shared it.'),
  eventTypes: s.nullable(s.array(s.string()), ALL_TYPES),
  customFilter: s.boolean(
    'The operator has set further conditions. They stay when `eventTypes` changes.',
  ),
  limited: s.boolean('It was set up for a part of the events. Setting `eventTypes` ends this.'),
  status: s.choice(['active', 'failing', 'paused', 'disabled']),
  statusSince: s.time(),
  statusMessage: s.nullable(s.string()),
  createdAt: s.time(),
});
export type EndpointView = s.Infer<typeof endpointSchema>;

/** A page of endpoints. */
export const endpointPageSchema = s.named('PortalEndpointPageView', {
  data: s.array(endpointSchema),
  nextCursor: s.nullable(s.string()),
  maxEndpoints: s.integer('How many the tenant may have.'),
});
export type EndpointPageView = s.Infer<typeof endpointPageSchema>;

/** The result of a resend. */
export const sendingSchema = s.named('PortalSendingView', {
  events: s.integer('How many will be sent.'),
});
export type SendingView = s.Infer<typeof sendingSchema>;

const REPAIR = 'Repair it and enable it. New events wait for a limited time.';

const DISABLED_BECAUSE: Readonly<Record<string, string>> = {
  gone: `The endpoint responded with 410, which asks for no more requests. ${REPAIR}`,
  failing: `Every request to the endpoint has failed for too long. ${REPAIR}`,
};

/** A backlog or a stall is not the customer's to know: it may come from other tenants. */
function statusOf({ status, reason, since, health }: Subscription) {
  const statusSince = since.toISOString();
  if (status === 'paused') return { status, statusSince, statusMessage: null };
  if (status !== 'active') {
    const statusMessage =
      DISABLED_BECAUSE[reason ?? ''] ?? 'These events are no longer offered. Delete the endpoint.';
    return { status: 'disabled', statusSince, statusMessage } as const;
  }
  if (health?.reason !== 'endpoint') return { status, statusSince, statusMessage: null };
  const statusMessage = 'The latest requests have failed. They will be retried.';
  return { status: 'failing', statusSince: health.since, statusMessage } as const;
}

/** Shows a webhook to its customer. */
export function endpointView(
  principal: Principal,
  subscription: Subscription,
  webhooks: WebhookDefinitions,
): EndpointView {
  if (subscription.kind !== 'webhook') throw new Error('The portal reaches only webhooks.');
  const { uid, id, name, topic, settings, createdAt } = subscription;
  const { url } = webhooks.show(uid, settings);
  const { types, fixed } = splitFilter(currentFilter(subscription));
  return {
    id,
    name,
    url: isOpenToCustomer(settings) ? url : hideUrl(url),
    eventTypes: types,
    customFilter: fixed.length > 0,
    limited: isLimited(principal, requestedTopics(subscription) ?? [topic]),
    ...statusOf(subscription),
    createdAt: createdAt.toISOString(),
  };
}

/** For the examples of routes. */
export const endpointExample: EndpointView = {
  id: `sub-${sample.uid}`,
  name: 'Production',
  url: 'https://acme.example/hooks',
  eventTypes: ['order.created'],
  customFilter: false,
  limited: false,
  status: 'active',
  statusSince: sample.at,
  statusMessage: null,
  createdAt: sample.at,
};
