import { createHash } from 'node:crypto';

import { alertText, titleOf } from '#kits/subscriptions/domain/alert-text.js';
import { healthOf } from '#kits/subscriptions/domain/health.js';
import { describeFailover } from '#lib/text/describe-failover.js';
import { MINUTE_MS } from '#lib/time/units.js';
import type { ExpiringKey } from '#model/access/key-state.js';
import type { DeadLettersAdded } from '#model/deliveries/backlog.js';
import { plainEvent, type CloudEvent } from '#model/events/cloud-event.js';
import { parseJsonEvent } from '#model/events/codec/json-format.js';
import type { ReportedIncident } from '#model/publishing/incident.js';
import type { HealthAlert, HealthReport } from '#model/subscriptions/health.js';
import {
  consumerGroupOf,
  type SubscriptionLifecycle,
  type SubscriptionState,
} from '#model/subscriptions/subscription-state.js';
import { subscribedTopics } from '#model/subscriptions/subscription-topics.js';
import { describeCopiedHeaders } from '#model/topics/describe-copied-headers.js';
import { isPlainId, sentenceOf, type GroupIncident } from '../../groups/domain/watched-group.js';

/** A change of a subscription that people should hear of. Subscription, type and time identify it. */
export type SubscriptionIncident = { readonly subscriptionUid: string; readonly at: string } & (
  | ({ readonly type: HealthAlert } & Pick<HealthReport, 'health' | 'error' | 'undelivered'>)
  | { readonly type: 'dead-lettered'; readonly count: number }
  | ({ readonly type: 'disabled' } & Pick<SubscriptionLifecycle, 'status' | 'reason'>)
);

/** A key that has been used will expire soon. */
export interface KeyIncident extends ExpiringKey {
  readonly type: 'key-expiring';
}

/** Postgres may have lost the commits of some time. `uid` stands for the new server. */
export interface FailoverIncident {
  readonly type: 'database.failed-over';
  readonly uid: string;
  readonly at: string;
  readonly since: string;
  readonly until: string;
}

/** Something that people should hear of. */
export type Incident =
  | SubscriptionIncident
  | KeyIncident
  | FailoverIncident
  | GroupIncident
  | ReportedIncident;

const EXPIRED = 'are older than MILLRACE_FAILURES_SECONDS. Millrace deletes';
const UUID_DIGITS = 32;
const FREQUENT_TYPES: ReadonlySet<Incident['type']> = new Set([
  'scheduled-event.failed',
  'schedule.failed',
  'schedule.skipped',
] as const);

/** The uid of what an incident is about. Each tenant's scheduled events of a topic count as one. */
export function subjectUidOf(incident: Incident): string {
  if ('subscriptionUid' in incident) return incident.subscriptionUid;
  if (incident.type !== 'scheduled-event.failed' && incident.type !== 'scheduled-events.expired')
    return incident.uid;
  const subject = JSON.stringify([incident.uid, incident.tenant]);
  return createHash('sha256').update(subject).digest('hex').slice(0, UUID_DIGITS);
}

/**
 * The time that identifies an incident. Failures can come in bursts, so those of a minute share
 * one.
 */
export function identifyingTimeOf({ type, at }: Incident): string {
  // Each module reports a failover at its own time.
  if (type === 'database.failed-over') return new Date(0).toISOString();
  if (!FREQUENT_TYPES.has(type)) return at;
  return new Date(Math.floor(Date.parse(at) / MINUTE_MS) * MINUTE_MS).toISOString();
}

/** An incident for each alert of a report. */
export const healthIncidents = ({
  alerts,
  error,
  ...report
}: HealthReport): SubscriptionIncident[] =>
  alerts.map((type) => ({ ...report, type, error: type === 'failing' ? error : undefined }));

/** The incident for a subscription that Millrace has disabled, or whose topic is gone. */
export const disabledIncident = ({
  uid,
  at,
  status,
  reason,
}: SubscriptionLifecycle): SubscriptionIncident => ({
  subscriptionUid: uid,
  type: 'disabled',
  at,
  status,
  reason,
});

/** The incident for new dead letters. */
export const deadLetterIncident = ({
  subscriptionUid,
  at,
  count,
}: DeadLettersAdded): SubscriptionIncident => ({
  subscriptionUid,
  type: 'dead-lettered',
  at,
  count,
});

/** The id of an incident's notification, the same for every repeat. */
const idOf = (incident: Incident): string =>
  `${subjectUidOf(incident)}.${incident.type}.${Date.parse(incident.at)}`;

/** A tenant can be any text. One that could be a chat's markup is named only in the data. */
const ofTenant = ({ tenant }: SubscriptionState): string =>
  tenant !== null && /^[\w.-]+$/.test(tenant) ? `of tenant ${tenant} ` : '';

/** The end of the text, and the further data. A health lacks its message, which can quote a receiver. */
function describe(
  incident: SubscriptionIncident,
  subscription: SubscriptionState,
): [string, object] {
  switch (incident.type) {
    case 'dead-lettered': {
      const { count } = incident;
      return [`has ${count} new dead letter${count === 1 ? '' : 's'}.`, { count }];
    }
    case 'disabled': {
      const { message, state, reason, since } = healthOf({ ...incident, since: incident.at }, null);
      return [
        `${ofTenant(subscription)}is disabled. ${message}`,
        { health: { state, reason, since } },
      ];
    }
    case 'certificate-expiring':
    case 'expiring':
    case 'failing':
    case 'gap':
    case 'recovered':
    case 'storage-low':
    case 'stalled': {
      // Only an active subscription fails, stalls or recovers, whatever its status is by now.
      const needsActive = ['failing', 'stalled', 'recovered'].includes(incident.type);
      const status = needsActive ? 'active' : subscription.status;
      const { message: _, ...health } = healthOf({ ...subscription, status }, incident.health);
      const { error, undelivered } = incident;
      return [alertText(incident.type, incident), { health, error, undelivered }];
    }
  }
}

/** The CloudEvent about an incident. Its text has only names that cannot contain a chat's markup. */
export function notificationOf(
  incident: SubscriptionIncident,
  subscription: SubscriptionState,
): CloudEvent {
  const { id, kind, tenant } = subscription;
  const topics = subscribedTopics(subscription);
  const reads = {
    topic: topics.length === 1 ? topics[0] : null,
    ...(subscription.topics && { topics }),
  };
  const { subscriptionUid, type } = incident;
  const [predicate, details] = describe(incident, subscription);
  // People know a group's queue by its service, and not by its generated id.
  const group = consumerGroupOf(subscription);
  const title =
    group && isPlainId(group)
      ? `The queue of ${group} (topic ${subscription.topic})`
      : titleOf(subscription);
  const text = `${title} ${predicate}`;
  const data = { text, subscription: id, subscriptionUid, kind, ...reads, tenant, ...details };
  return eventOf(incident, `millrace.subscription.${type}`, id, data);
}

/** The CloudEvent about an expiring key. */
export function keyNotificationOf(incident: KeyIncident): CloudEvent {
  const { uid: keyUid, id: keyId, tenant, expiresAt, lastUsedAt } = incident;
  const text = `The API key ${keyId} expires at ${expiresAt}. It was last used at ${lastUsedAt}.`;
  const data = { text, keyId, keyUid, tenant, expiresAt, lastUsedAt };
  return eventOf(incident, 'millrace.key.expiring', keyId, data);
}

/** The CloudEvent about a failover of Postgres. */
export function failoverNotificationOf(incident: FailoverIncident): CloudEvent {
  const { since, until } = incident;
  const data = { text: describeFailover(incident), since, until, tenant: null };
  return eventOf(incident, 'millrace.database.failed-over', 'postgres', data);
}

/** The CloudEvent about a consumer group. */
export function groupNotificationOf(incident: GroupIncident): CloudEvent {
  const { type, uid, group, trouble } = incident;
  const { message: _, ...details } = trouble ?? {};
  const data = { text: sentenceOf(incident), group, ...details, tenant: null };
  return eventOf(incident, `millrace.${type}`, isPlainId(group) ? group : uid, data);
}

/** The CloudEvent about scheduled events, a schedule, a source or a topic. */
export function reportedNotificationOf(incident: ReportedIncident): CloudEvent {
  const { type, uid, id, topic, tenant, reason, count } = incident;
  const end = reason === undefined ? '.' : `: ${reason}.`;
  const about = (subject: string, text: string, details: object) => {
    const data = { text, ...details, topic, tenant, reason };
    return eventOf(incident, `millrace.${type}`, subject, data);
  };
  switch (type) {
    case 'scheduled-event.failed':
      // An event's id is foreign text, so only the data has it.
      return about(topic, `Scheduled events of topic ${topic} have failed${end}`, { eventId: id });
    case 'schedule.failed':
    case 'schedule.skipped': {
      const what = type === 'schedule.failed' ? 'could not publish a run' : 'has skipped runs';
      const text = `Schedule ${id} (topic ${topic}) ${what}${end}`;
      return about(id, text, { schedule: id, scheduleUid: uid });
    }
    case 'source.recovered':
    case 'source.refusing': {
      const state = type === 'source.refusing' ? 'refuses requests' : 'accepts requests again';
      const text = `Source ${id} (topic ${topic}) ${state}${end}`;
      return about(id, text, { source: id, sourceUid: uid });
    }
    case 'dead-letters.expired':
      return about(id, `Dead letters of ${id} ${EXPIRED} ${count}.`, {
        subscription: id,
        subscriptionUid: uid,
        count,
      });
    case 'scheduled-events.expired':
      return about(topic, `Failed scheduled events of topic ${topic} ${EXPIRED} ${count}.`, {
        count,
      });
    case 'topic.headers-copied':
      return about(topic, describeCopiedHeaders(incident), {
        readByTenants: incident.readByTenants,
      });
  }
}

function eventOf(
  incident: Incident,
  type: string,
  subject: string,
  data: { readonly tenant: string | null },
): CloudEvent {
  const event = parseJsonEvent({
    specversion: '1.0',
    id: idOf(incident),
    source: '/millrace/activity',
    type,
    subject,
    time: incident.at,
    partitionkey: subject,
    datacontenttype: 'application/json',
    data,
  });
  // Not parsed: a subscription with an odd tenant must not hold up all notifications.
  return { ...plainEvent(event), tenant: data.tenant ?? undefined };
}
