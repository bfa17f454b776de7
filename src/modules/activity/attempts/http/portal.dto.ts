/** Attempts and deliveries as customers see them: without positions, and in their words. */
import { failureSchema, failureView } from '#kits/auth/portal/failure.dto.js';
import { OptionalText } from '#lib/http/fields.js';
import * as s from '#lib/json/schema.js';
import { stateFields } from '#model/deliveries/public-state.js';
import { rebuiltRequestSchema, type RebuiltRequest } from '#model/deliveries/rebuilt-request.js';
import { hideUrl } from '#model/subscriptions/stored-url.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { HIDDEN_VALUE, isOpenToCustomer } from '#model/subscriptions/webhook-settings.js';
import type { Attempt } from '../domain/attempt.js';
import type { Delivery } from '../use-cases/describe-deliveries.js';
import { attemptPageSchema, AttemptsQuery } from './attempt.dto.js';
import { DeliveriesQuery } from './delivery.dto.js';

/** The query of `GET /v1/portal/attempts`. */
export class PortalAttemptsQuery extends AttemptsQuery {
  @OptionalText(64, 'Only the attempts of the endpoint with this id.')
  readonly endpoint?: string;
}

/** The query of `GET /v1/portal/deliveries`. */
export class PortalDeliveriesQuery extends DeliveriesQuery {
  @OptionalText(64, 'Only the events of the endpoint with this id.')
  readonly endpoint?: string;

  @OptionalText(4_096, "An event's whole id, key, message id or correlation id.")
  readonly q?: string;

  @OptionalText(64, { format: 'date-time', description: 'Only events at or after this time.' })
  readonly since?: string;

  @OptionalText(64, { format: 'date-time', description: 'Only events before this time.' })
  readonly until?: string;
}

const factsSchema = s.named('PortalAttemptFactsView', {
  at: s.time('When the attempt ended.'),
  status: s.choice(['completed', 'failed']),
  final: s.boolean('It has failed, and no retry follows.'),
  manual: s.boolean('Somebody has asked for it.'),
  number: s.nullable(s.integer()),
  durationMs: s.nullable(s.integer()),
  responseStatus: s.nullable(s.integer()),
  error: s.nullable(failureSchema),
});

const name = s.nullable(s.string());
const names = { endpoint: s.string('Its id.'), type: name, eventId: name, messageId: name };

/** A page of attempts, newest first. */
export const portalAttemptPageSchema = s.named('PortalAttemptPageView', {
  data: s.array(
    s.named('PortalAttemptView', {
      ...factsSchema.properties,
      ...names,
      deliveryId: s.string('The same for all attempts of one event to one endpoint.'),
    }),
  ),
  nextCursor: s.nullable(s.string(), 'A search may return a cursor with a short or empty page.'),
  completeSince: attemptPageSchema.properties.completeSince,
});
export type PortalAttemptPageView = s.Infer<typeof portalAttemptPageSchema>;

const deliveryFields = {
  id: s.string(),
  ...names,
  key: name,
  ...stateFields,
  nextAttemptAt: s.nullable(s.time()),
};

/** A delivery in a list. */
const listedDeliverySchema = s.named('PortalListedDeliveryView', {
  ...deliveryFields,
  at: s.nullable(s.time(), 'When the event was stored. Null: it is no longer kept.'),
});

/** A page of deliveries. */
export const portalDeliveryPageSchema = s.named('PortalDeliveryPageView', {
  data: s.array(listedDeliverySchema),
  nextCursor: portalAttemptPageSchema.properties.nextCursor,
  isPartial: s.boolean('Whether some events could not be read, and may be missing.'),
});
export type PortalDeliveryPageView = s.Infer<typeof portalDeliveryPageSchema>;

/** One event on its way to one endpoint. */
export const portalDeliverySchema = s.named('PortalDeliveryView', {
  ...deliveryFields,
  expired: s.boolean('Whether the event is no longer kept.'),
  request: s.nullable(rebuiltRequestSchema),
  attempts: s.array(factsSchema, 'Oldest first.'),
});
export type PortalDeliveryView = s.Infer<typeof portalDeliverySchema>;

/** Shows a request without what the operator may have put into its URL or its body's template. */
export function requestFacts(request: RebuiltRequest, webhook: SubscriptionState): RebuiltRequest {
  if (isOpen(webhook)) return request;
  const body = { body: HIDDEN_VALUE, bodyEncoding: 'utf8', bodyTruncated: false } as const;
  return { ...request, url: hideUrl(request.url), ...(webhook.transform?.body != null && body) };
}

const isOpen = (webhook: SubscriptionState | undefined, at?: number): boolean =>
  webhook?.kind === 'webhook' && isOpenToCustomer(webhook.settings, at);

/** Shows what an attempt did. */
export const attemptFacts = (
  attempt: Attempt,
  webhook?: SubscriptionState,
): s.Infer<typeof factsSchema> => ({
  at: attempt.at,
  status: attempt.status === 'completed' ? 'completed' : 'failed',
  final: attempt.status === 'dead',
  manual: attempt.trigger === 'operation',
  number: attempt.number,
  durationMs: attempt.durationMs,
  responseStatus: attempt.responseStatus,
  error: failureView(
    attempt.error,
    isOpen(webhook, Date.parse(attempt.at) - (attempt.durationMs ?? 0)),
  ),
});

/** Shows a delivery, without its id. */
export function deliveryFacts({ subscription, record }: Delivery) {
  const { id: messageId, type, eventId, key, state, reason, nextAttemptAt } = record;
  return { endpoint: subscription.id, type, eventId, messageId, key, state, reason, nextAttemptAt };
}

/** Copies the names of an event. */
export const eventNames = ({
  type,
  eventId,
  messageId,
}: Pick<Attempt, 'type' | 'eventId' | 'messageId'>) => ({ type, eventId, messageId });
