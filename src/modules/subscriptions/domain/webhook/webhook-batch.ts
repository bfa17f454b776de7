import * as s from '#lib/json/schema.js';
import { flowOf, type FlowSettings, type Ordering } from '#model/subscriptions/flow-settings.js';
import type { KindAndSettings } from '#model/subscriptions/subscription-state.js';
import {
  webhookBatchLimits,
  webhookBatchSchema,
  type WebhookBatch,
} from '#model/subscriptions/webhook-settings.js';
import { WebhookBatchConflict, WebhookBatchInvalid } from './webhook.errors.js';

/** `webhook.batch` in a request; null and undefined: the default. */
export type WebhookBatchInput = s.SettingsOf<typeof webhookBatchSchema.properties>;

/**
 * Completes the limits of batches with the defaults; null: events are sent one by one.
 * @throws WebhookBatchInvalid, WebhookBatchConflict
 */
export function designWebhookBatch(
  input: WebhookBatchInput | null,
  { ordering, ...flow }: FlowSettings & { readonly ordering: Ordering },
): WebhookBatch | null {
  if (input === null) return null;
  if (ordering !== 'none') throw new WebhookBatchConflict(`ordering: ${ordering}`);
  for (const [name, value] of Object.entries(flowOf(flow)))
    if (value) throw new WebhookBatchConflict(name);
  const limits = s.withDefaults(webhookBatchSchema.properties, input);
  for (const [name, { type, minimum, maximum }] of Object.entries(webhookBatchLimits)) {
    const value = limits[name as keyof typeof webhookBatchLimits];
    const isWhole = type === 'integer';
    if (value >= minimum && value <= maximum && (!isWhole || Number.isInteger(value))) continue;
    const rule = `a ${isWhole ? 'whole ' : ''}number from ${minimum} to ${maximum}`;
    throw new WebhookBatchInvalid(name, rule);
  }
  return limits;
}

/** One request cannot have the headers of many records. @throws WebhookBatchConflict */
export function requireNoHeadersInBatches(
  { kind, settings }: KindAndSettings,
  recordHeaders: readonly string[],
): void {
  if (kind !== 'webhook' || settings.batch === null) return;
  if (recordHeaders.length > 0) throw new WebhookBatchConflict('recordHeaders');
}
