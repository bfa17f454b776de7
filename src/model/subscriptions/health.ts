/** A subscription's health, and the alerts about it. */
import * as s from '#lib/json/schema.js';
import { gapReasons, undeliveredSchema } from '../deliveries/delivery-shapes.js';
import { stallReasons } from '../deliveries/stall.js';

/** The states that follow from deliveries. The other two follow from a subscription's status. */
const deliveryStates = ['healthy', 'behind', 'failing', 'stalled'] as const;
export const healthStates = [...deliveryStates, 'paused', 'disabled'] as const;
export type HealthState = (typeof healthStates)[number];

/** Why a subscription is not healthy. docs/reference/health.md explains each reason. */
export const healthReasons = [
  ...(['slow', 'limited', 'retrying', 'short-retention', 'topic-replaced'] as const),
  ...(['endpoint', 'workers', 'destination', 'undecodable', 'transform', 'hidden-field'] as const),
  ...stallReasons,
  ...(['requested', 'failover', 'restore', 'gone', 'failing', 'topic-deleted'] as const),
  'read-from-kafka',
] as const;
export type HealthReason = (typeof healthReasons)[number];

/** Gaps that were announced together. */
const gapNews = {
  reasons: s.array(s.choice(gapReasons)),
  events: s.integer(
    "Offsets in these gaps, matching or not; 0: the number is unknown, as always for a tenant's subscription.",
  ),
};
export type GapNews = s.ObjectOf<typeof gapNews>;

const healthFields = {
  reason: s.nullable(s.choice(healthReasons), 'Null: there is nothing to say.'),
  message: s.nullable(s.string('The reason in words.')),
  since: s.time('When this state began.'),
  losesAt: s.nullable(
    s.time("From this time, the topic's retention may delete events that still wait. An estimate."),
  ),
  lastGap: s.nullable(s.object({ at: s.time(), ...gapNews }), 'Its latest loss of events.'),
  certificateExpiresAt: s.optional(
    s.time("Only if a webhook's client certificate expires soon, or has expired."),
  ),
  storageWarning: s.optional(
    s.string('Only if its stored failures take half of their share, or more: that fact in words.'),
  ),
  orderWarning: s.optional(
    s.string('Only if it is ordered by key, and got events without one in the last day.'),
  ),
};

/** The health of a subscription, as every interface shows it. */
export const healthSchema = s.named('HealthView', {
  state: s.choice(healthStates),
  ...healthFields,
  matchWarning: s.optional(
    s.string(
      "Only in a subscription's own view, if it matches none of a topic's sampled plain records for lack of a tenant or a type.",
    ),
  ),
});
export type Health = s.Infer<typeof healthSchema>;

/** The health that a delivery kind reports. `healthOf` adds the subscription's status. */
const deliveryHealthSchema = s.object({ state: s.choice(deliveryStates), ...healthFields });
export type DeliveryHealth = s.Infer<typeof deliveryHealthSchema>;

/** The news in a report. Each item becomes a log entry and a notification. */
export const healthAlerts = [
  'failing',
  'stalled',
  'recovered',
  'expiring',
  'gap',
  'certificate-expiring',
  'storage-low',
] as const;
export type HealthAlert = (typeof healthAlerts)[number];

/** What a delivery kind announces when a subscription's health changes. */
export const healthReportSchema = s.object({
  subscriptionUid: s.string(),
  at: s.time('Rises with each report about the subscription.'),
  health: deliveryHealthSchema,
  alerts: s.array(s.choice(healthAlerts)),
  undelivered: s.optional(undeliveredSchema),
  error: s.optional(
    s.object({ code: s.string(), status: s.optional(s.integer()) }, 'The cause of `failing`.'),
  ),
});
export type HealthReport = s.Infer<typeof healthReportSchema>;
