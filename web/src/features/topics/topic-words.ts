import type { Schemas } from '../../api/client';
import { formatBytes, formatSeconds } from '../../lib/format';

export type Topic = Schemas['TopicView'];

/** Completes "keeps events …". */
export function retentionOf(
  topic: Partial<Pick<Topic, 'retentionSeconds' | 'retentionBytes'>>,
): string {
  const { retentionSeconds, retentionBytes = -1 } = topic;
  if (retentionSeconds === undefined) return '–';
  const limits = [
    retentionSeconds >= 0 && `for ${formatSeconds(retentionSeconds)}`,
    retentionBytes >= 0 && `up to ${formatBytes(retentionBytes)} per partition`,
  ];
  return limits.filter(Boolean).join(', ') || 'forever';
}

/** Completes "schemas are …". */
export function checkingOf(
  topic: Pick<Topic, `${'check' | 'enforce' | 'require'}Schemas`>,
): string {
  if (topic.requireSchemas) return 'required';
  if (topic.enforceSchemas) return 'enforced';
  return topic.checkSchemas ? 'checked' : 'not checked';
}

/** What a topic does with its schemas, the mildest first. */
export const CHECKINGS = {
  off: 'Do not check events',
  check: 'Count events that do not match',
  enforce: 'Refuse events that do not match',
  require: 'Also refuse types without a schema',
};

/** The labels of a topic's settings, by their names in the API. */
export const TOPIC_LABELS = {
  requireTenant: 'Require a tenant',
  openToTenants: 'Open to tenants',
  portal: 'Show in the portal',
  customerTransform: 'Customers see',
  deduplicationSeconds: 'Drop duplicates for',
  maxEventBytes: 'Largest event',
  cloudEventsHeaders: 'CloudEvents headers',
  tenantFrom: 'Tenant of plain records',
  typeFrom: 'Type of plain records',
  decode: 'Decode with the schema registry',
  retentionSeconds: 'Keep events for',
  retentionBytes: 'Keep per partition',
};
