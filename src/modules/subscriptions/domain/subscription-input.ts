import type { QueueSettings } from '#kafka/contracts/queue-settings.js';
import {
  subscriptionKinds,
  type FilterExpression,
  type SubscriptionKind,
} from '#kafka/contracts/subscriptions.contracts.js';
import type { BatchDefinition, BatchInput } from './batch-definition.js';
import type { QueueInput } from './queue-definition.js';
import { UnknownKind } from './subscription.errors.js';
import type { WebhookDefinition, WebhookInput } from './webhook/webhook-definition.js';

/** Settings in a request, with a field for each kind that has settings. */
export interface SettingsInput {
  readonly queue: QueueInput | null;
  readonly webhook: WebhookInput | null;
  readonly batch: BatchInput | null;
}

/** Creates the new settings from the present ones; null: the subscription has none. */
export interface SettingsChange {
  readonly queue: (present: QueueSettings | null) => QueueInput | null;
  readonly webhook: (present: WebhookDefinition | null) => WebhookInput | null;
  readonly batch: (present: BatchDefinition | null) => BatchInput | null;
}

/** Settings in a response. */
export interface SettingsView {
  readonly queue: QueueSettings | null;
  readonly webhook: WebhookDefinition | null;
  readonly batch: BatchDefinition | null;
}

/** The definition of a subscription in a request, of which only the format is checked. */
export interface SubscriptionInput extends SettingsInput {
  readonly name: string | null;
  readonly topic: string;
  readonly kind: string;
  readonly filter: FilterExpression | null;
  /** Headers of records to deliver with events. */
  readonly recordHeaders: readonly string[];
  /** Undefined: not specified. */
  readonly tenant?: string | null;
  readonly allTenants: boolean;
  readonly raw: boolean;
  /** Not checked yet; undefined: not specified. */
  readonly start?: unknown;
}

/** @throws UnknownKind */
export function requireKind(kind: string): SubscriptionKind {
  const known = subscriptionKinds.find((each) => each === kind);
  if (known === undefined) throw new UnknownKind(kind, subscriptionKinds);
  return known;
}
