import * as s from '#lib/json/schema.js';
import { roles, scopes } from '#model/access/key-state.js';
import * as sample from '#model/samples.js';
import { defineEvent, defineRequest } from './contract.js';

/** What the audit log records. docs/reference/access.md#audit-log explains each action. */
export const auditActions = [
  ...(['key.created', 'key.revoked', 'key.confirmed'] as const),
  ...(['sign-in.started', 'sign-in.ended'] as const),
  ...(['tenant.created', 'tenant.changed', 'tenant.deleted', 'tenant.released'] as const),
  ...(['portal-link.created', 'portal-link.used'] as const),
  ...(['encryption-key.rotated', 'encryption-key.retired'] as const),
  ...(['topic.created', 'topic.rejected', 'topic.changed', 'topic.deleted'] as const),
  ...(['schema.changed', 'schema.deleted'] as const),
  ...(['subscription.created', 'subscription.changed', 'subscription.deleted'] as const),
  ...(['subscription.paused', 'subscription.resumed'] as const),
  ...(['subscription.sought', 'subscription.purged', 'dead-letter.deleted'] as const),
  ...(['dead-letters.deleted', 'dead-letters.expired'] as const),
  ...(['subscription.redriven', 'subscription.resent', 'subscription.retried'] as const),
  ...(['subscription.flushed', 'message.cancelled', 'message.rejected'] as const),
  ...(['secret.read', 'secret.rotated', 'payloads.read'] as const),
  ...(['schedule.created', 'schedule.changed', 'schedule.deleted'] as const),
  ...(['schedule.paused', 'schedule.resumed'] as const),
  ...(['source.created', 'source.changed', 'source.deleted'] as const),
  ...(['job.created', 'job.retried', 'job.cancelled', 'job.deleted'] as const),
  ...(['scheduled-event.retried', 'scheduled-event.deleted', 'scheduled-events.expired'] as const),
  ...(['group.muted', 'group.unmuted'] as const),
  ...(['database.failed-over', 'change.lost'] as const),
] as const;
export type AuditAction = (typeof auditActions)[number];

/** The key that has acted. An id can be reused; a uid cannot. */
export const auditActorSchema = s.object({
  keyId: s.string("`admin` for the installation's admin key; `(portal)` for a customer."),
  keyUid: s.string(),
  person: s.optional(s.string('The name of a person who has signed in.')),
  tenant: s.nullable(s.string()),
});

/** The actor of what Millrace does after a failover of Postgres. */
export const FAILOVER_ACTOR = { keyId: '(failover)', keyUid: 'failover', tenant: null };

/** The actor that deletes what has been kept for long enough. */
export const RETENTION_ACTOR = { keyId: '(retention)', keyUid: 'retention', tenant: null };

const subject = s.object({
  type: s.choice([
    'key',
    'person',
    'topic',
    'subscription',
    'source',
    'job',
    'encryption-key',
    'scheduled-event',
    'schedule',
    'tenant',
    'group',
    'database',
  ]),
  uid: s.string(),
  id: s.string('For a topic or a person, the name. For an encryption key, its fingerprint.'),
  topic: s.nullable(s.string(), 'Null for a key, a tenant or a consumer group.'),
  tenant: s.nullable(s.string()),
});
export type AuditSubject = s.Infer<typeof subject>;

/** No field takes the value of a setting, which might be a secret. */
const details = s.object({
  scopes: s.optional(s.array(s.choice(scopes), 'Of a new key.')),
  expiresAt: s.optional(s.time('Of a new key or portal link.')),
  role: s.optional(s.choice(roles, 'Of a sign-in.')),
  topics: s.optional(s.array(s.string(), 'The limit of that role.')),
  linkId: s.optional(s.string('Of a portal link.')),
  readOnly: s.optional(s.boolean('Of a new portal link.')),
  fields: s.optional(s.array(s.string(), 'The names of changed fields.')),
  settings: s.optional(
    s.array(s.string(), 'What has changed within those fields, such as `queue.leaseSeconds`.'),
  ),
  eventType: s.optional(s.string('Of a schema.')),
  version: s.optional(s.integer("The schema's newest version; 0: the type has none.")),
  dataDeleted: s.optional(s.boolean('Whether the events of a topic were deleted with it.')),
  operationId: s.optional(s.string('Of the operation that the action has started.')),
  // The row that it names may be gone, so it cannot be converted to a message id.
  deadLetterId: s.optional(s.string('Only in entries of 0.2.0 and older.')),
  count: s.optional(s.integer('Of dead letters, purged jobs, scheduled events or requests.')),
  resources: s.optional(s.array(s.string(), 'Where payloads were read, such as `topics/orders`.')),
  messageId: s.optional(s.string()),
  formerKeys: s.optional(s.array(s.string(), 'The encryption keys that a new one replaces.')),
  now: s.optional(s.boolean('Whether an encryption key was retired with `now`.')),
  force: s.optional(s.boolean("Whether a tenant's id was released with `force`.")),
  isExport: s.optional(s.boolean('Whether a new job writes files.')),
  since: s.optional(
    s.time('The start of the time that a failover may have lost, or of the reads.'),
  ),
  until: s.optional(s.time('The end of that time.')),
  change: s.optional(
    s.choice(
      ['created', 'changed', 'deleted', 'missing'],
      'What a failover has lost. `missing`: Kafka no longer has the entity, so it was probably deleted.',
    ),
  ),
});
export type AuditDetails = s.Infer<typeof details>;

/** Who did what. It is complete by itself, because the key and the subject may be gone later. */
export const auditEntrySchema = s.object({
  id: s.string({ format: 'uuid' }),
  at: s.time(),
  action: s.choice(auditActions),
  actor: auditActorSchema,
  subject,
  details,
});
export type AuditEntry = s.Infer<typeof auditEntrySchema>;

/**
 * Every module publishes it, in the transaction of the change; `activity` stores it
 * (docs/design/activity.md).
 */
export const actionRecorded = defineEvent({
  name: 'activity.action.recorded.v1',
  owner: 'activity',
  description: 'A key has changed something, or has read a secret: an entry of the audit log.',
  authenticated: true,
  unordered: true,
  schema: auditEntrySchema,
  example: {
    id: sample.uid,
    at: sample.at,
    action: 'subscription.changed',
    actor: { keyId: 'deploy', keyUid: sample.uid, tenant: null },
    subject: { type: 'subscription', uid: sample.uid, id: 'mail', topic: 'orders', tenant: null },
    details: { fields: ['filter'] },
  },
});

/** A read has no transaction, so every process sends this itself. It may wait while `activity` is down. */
export const recordReads = defineRequest({
  name: 'activity.reads.record.v1',
  owner: 'activity',
  description: 'Stores the entries of the audit log that sum up reads of payloads.',
  schema: s.closed({ entries: s.array(auditEntrySchema) }),
  replySchema: s.object({}),
  timeoutMs: 3_600_000,
});
