import type { Schemas } from '../../api/client';
import { formatBytes, formatSeconds } from '../../lib/format';

type Topic = Schemas['TopicView'];

/** Completes "keeps events …". */
export function retentionOf({ retentionSeconds, retentionBytes }: Topic): string {
  const limits = [
    retentionSeconds >= 0 && `for ${formatSeconds(retentionSeconds)}`,
    retentionBytes >= 0 && `up to ${formatBytes(retentionBytes)} per partition`,
  ];
  return limits.filter(Boolean).join(', ') || 'forever';
}

/** Completes "schemas are …". */
export function checkingOf(topic: Topic): string {
  if (topic.requireSchemas) return 'required';
  if (topic.enforceSchemas) return 'enforced';
  return topic.checkSchemas ? 'checked' : 'not checked';
}
