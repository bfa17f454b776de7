import {
  auditActions,
  auditActorSchema,
  auditEntrySchema,
  type AuditAction,
} from '#kafka/contracts/audit.contracts.js';
import { OptionalField, OptionalText } from '#lib/http/fields.js';
import { PageQuery } from '#lib/http/page-query.js';
import * as s from '#lib/json/schema.js';

/** Query of GET /v1/activity/audit. */
export class AuditQuery extends PageQuery {
  @OptionalField(s.choice(auditActions))
  readonly action?: AuditAction;

  @OptionalText(64, 'Only what this key has done.')
  readonly keyId?: string;

  @OptionalText(256, 'Only what the person with this name has done.')
  readonly person?: string;

  @OptionalText(256, 'Only about the key, topic, subscription or job with this id.')
  readonly subject?: string;

  @OptionalText(256, "Only about this tenant's subjects.")
  readonly tenant?: string;

  @OptionalText(64, { format: 'date-time', description: 'Only from this time.' })
  readonly since?: string;

  @OptionalText(64, { format: 'date-time', description: 'Only before this time.' })
  readonly until?: string;
}

/** An entry of the audit log in REST responses. */
export const auditEntryView = s.named('AuditEntryView', {
  ...auditEntrySchema.properties,
  actor: s.nullable(auditActorSchema, "Null for a tenant's key, if the operator has acted."),
});
