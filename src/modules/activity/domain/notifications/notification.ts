import { plainEvent, type CloudEvent } from '#common/events/cloud-event.js';
import { parseJsonEvent } from '#common/events/codec/json-format.js';
import type { DeadLettersAdded } from '#kafka/contracts/backlog.contracts.js';
import type { HealthAlert, HealthReport } from '#kafka/contracts/health.contracts.js';
import type {
  SubscriptionLifecycle,
  SubscriptionState,
} from '#kafka/contracts/subscriptions.contracts.js';
import { alertText, titleOf } from '#shared/subscriptions/domain/alert-text.js';
import { healthOf } from '#shared/subscriptions/domain/health.js';

/** A change of a subscription that people should hear of. Subscription, type and time identify it. */
export type Incident = { readonly subscriptionUid: string; readonly at: string } & (
  | ({ readonly type: HealthAlert } & Pick<HealthReport, 'health' | 'error'>)
  | { readonly type: 'dead-lettered'; readonly count: number }
  | { readonly type: 'disabled'; readonly status: SubscriptionState['status'] }
);

/** An incident for each alert of a report. */
export const healthIncidents = ({ alerts, error, ...report }: HealthReport): Incident[] =>
  alerts.map((type) => ({ ...report, type, error: type === 'failing' ? error : undefined }));

/** The incident for a subscription whose endpoint or topic is gone. */
export const disabledIncident = ({ uid, at, status }: SubscriptionLifecycle): Incident => ({
  subscriptionUid: uid,
  type: 'disabled',
  at,
  status,
});

/** The incident for new dead letters. */
export const deadLetterIncident = ({ subscriptionUid, at, count }: DeadLettersAdded): Incident => ({
  subscriptionUid,
  type: 'dead-lettered',
  at,
  count,
});

/** The id of an incident's notification, the same for every repeat. */
const idOf = ({ subscriptionUid, type, at }: Incident): string =>
  `${subscriptionUid}.${type}.${Date.parse(at)}`;

/** The end of the text, and the further data. A health lacks its message, which can quote a receiver. */
function describe(incident: Incident, subscription: SubscriptionState): [string, object] {
  switch (incident.type) {
    case 'dead-lettered': {
      const { count } = incident;
      return [`has ${count} new dead letter${count === 1 ? '' : 's'}.`, { count }];
    }
    case 'disabled': {
      const { message, state, reason, since } = healthOf({ ...incident, since: incident.at }, null);
      return [`is disabled. ${message}`, { health: { state, reason, since } }];
    }
    default: {
      // Only an active subscription fails, stalls or recovers, whatever its status is by now.
      const isLoss = incident.type === 'gap' || incident.type === 'expiring';
      const status = isLoss ? subscription.status : 'active';
      const { message: _, ...health } = healthOf({ ...subscription, status }, incident.health);
      return [alertText(incident.type, incident), { health, error: incident.error }];
    }
  }
}

/** The CloudEvent about an incident. Its text has only names that cannot contain a chat's markup. */
export function notificationOf(incident: Incident, subscription: SubscriptionState): CloudEvent {
  const { id, kind, topic, tenant } = subscription;
  const { subscriptionUid, type, at } = incident;
  const [predicate, details] = describe(incident, subscription);
  const text = `${titleOf(subscription)} ${predicate}`;
  const event = parseJsonEvent({
    specversion: '1.0',
    id: idOf(incident),
    source: '/millrace/activity',
    type: `millrace.subscription.${type}`,
    subject: id,
    time: at,
    partitionkey: id,
    datacontenttype: 'application/json',
    data: { text, subscription: id, subscriptionUid, kind, topic, tenant, ...details },
  });
  // Not parsed: a subscription with an odd tenant must not hold up all notifications.
  return { ...plainEvent(event), tenant: tenant ?? undefined };
}
