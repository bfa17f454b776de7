import { TransformInvalid } from '#model/events/transform/transform.errors.js';
import {
  compileTransform,
  requireNoNearMiss,
  type Transform,
} from '#model/events/transform/transform.js';
import type { KindAndSettings } from '#model/subscriptions/subscription-state.js';

/**
 * Checks that a subscription with these settings can apply a transform.
 * @param stored see `requireNoNearMiss`
 * @throws TransformInvalid
 */
export function requireTransform(
  { kind, settings }: KindAndSettings,
  transform: Transform | null,
  stored?: Transform | null,
): void {
  if (transform === null) return;
  requireNoNearMiss(transform, stored);
  if (compileTransform(transform).render === undefined) return;
  if (kind === 'webhook' && !settings.batch && settings.payload === 'standard') return;
  throw new TransformInvalid(
    'Only a webhook with the payload "standard" and without batches can have transform.body.',
    { path: 'transform.body' },
  );
}
