import type {
  AuditAction,
  AuditDetails,
  AuditEntry,
  AuditSubject,
} from '#kafka/contracts/audit.contracts.js';
import { newUid } from '#lib/entities/ids.js';
import { systemClock } from '#lib/time/clock.js';
import type { TopicState } from '#model/topics/topic-state.js';

/** The fields of a caller that the audit log keeps. */
export const actorOf = ({
  keyId,
  keyUid,
  person,
  tenant,
}: AuditEntry['actor']): AuditEntry['actor'] => ({
  keyId,
  keyUid,
  tenant,
  ...(person !== undefined && { person }),
});

/** The entry about what a caller does now. A session or a read token acts as its key. */
export const auditEntry = (
  actor: AuditEntry['actor'],
  action: AuditAction,
  subject: AuditSubject,
  details: AuditDetails = {},
): AuditEntry => ({
  id: newUid(),
  at: systemClock.now().toISOString(),
  action,
  actor: actorOf(actor),
  subject,
  details,
});

/**
 * A subject of the audit log. It copies only these fields, because an entity may hold secrets. A
 * webhook with `topics` gets no topic, so that a key for one of them does not see its entries.
 */
export const subjectOf = (
  type: AuditSubject['type'],
  { uid, id, topic, topics, tenant }: Omit<AuditSubject, 'type'> & { readonly topics?: unknown },
): AuditSubject => ({ type, uid, id, topic: topics ? null : topic, tenant });

/** The entry about the start of an operation on a subscription. */
export const operationEntry = (
  actor: AuditEntry['actor'],
  action: AuditAction,
  subscription: Omit<AuditSubject, 'type'>,
  operationId: string,
): AuditEntry =>
  auditEntry(actor, action, subjectOf('subscription', subscription), { operationId });

/** A topic as a subject. It belongs to no tenant. */
export const topicSubject = ({ uid, name }: Pick<TopicState, 'uid' | 'name'>): AuditSubject =>
  subjectOf('topic', { uid, id: name, topic: name, tenant: null });

/** A tenant as a subject. */
export const tenantSubject = ({ uid, id }: Pick<AuditSubject, 'uid' | 'id'>): AuditSubject =>
  subjectOf('tenant', { uid, id, topic: null, tenant: id });
