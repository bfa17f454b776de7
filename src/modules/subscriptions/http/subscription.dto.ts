import { Length, NotContains } from 'class-validator';

import { EntityName, IsEntityId } from '#common/http/entity-id.js';
import { Field, OptionalField, OptionalObject, OptionalText } from '#common/http/fields.js';
import { PageQuery } from '#common/http/page-query.js';
import * as s from '#common/json/schema.js';
import type { HealthState } from '#kafka/contracts/health.contracts.js';
import {
  MAX_NAME,
  optionFields,
  recordHeaderLimits,
  searchChoices,
  searchTexts,
  subscriptionSchema,
  type SubscriptionView,
} from '#kafka/contracts/subscription-shapes.js';
import {
  subscriptionKinds,
  type FilterExpression,
  type SubscriptionKind,
  type SubscriptionStatus,
} from '#kafka/contracts/subscriptions.contracts.js';
import { healthOf } from '#shared/subscriptions/domain/health.js';
import type { SettingsView, SubscriptionInput } from '../domain/subscription-input.js';
import { FieldImmutable } from '../domain/subscription.errors.js';
import { currentFilter, type Subscription } from '../domain/subscription.js';
import { BatchBody, QueueBody, WebhookBody, WebhookPatchBody } from './settings.dto.js';

const name = s.string({ maxLength: MAX_NAME });

/** The optional fields of a subscription. */
class SubscriptionOptions {
  @EntityName(optionFields.name.description!)
  readonly name?: string | null;

  @OptionalField(optionFields.filter)
  readonly filter?: FilterExpression | null;

  @OptionalField(optionFields.recordHeaders)
  @Length(1, recordHeaderLimits.nameLength, { each: true })
  readonly recordHeaders?: string[] | null;

  @OptionalField(optionFields.tenant, s.string({ maxLength: MAX_NAME }))
  @NotContains('\0', { message: 'tenant must not contain a NUL character' })
  readonly tenant?: string | null;

  @OptionalField(optionFields.allTenants)
  readonly allTenants?: boolean | null;

  @OptionalField(optionFields.raw)
  readonly raw?: boolean | null;

  @OptionalField(optionFields.start)
  readonly start?: unknown;
}

/** The complete definition of a subscription. The domain checks the kind. */
class SubscriptionDefinition extends SubscriptionOptions {
  @Field(name)
  readonly topic!: string;

  @Field(s.choice(subscriptionKinds), name)
  readonly kind!: string;

  @OptionalObject(QueueBody, 'For kind `queue`.')
  readonly queue?: QueueBody | null;

  @OptionalObject(WebhookBody, 'For kind `webhook`.')
  readonly webhook?: WebhookBody | null;

  @OptionalObject(BatchBody, 'For kind `batch`.')
  readonly batch?: BatchBody | null;
}

/** Body of PUT /v1/subscriptions/{id}. */
export class PutSubscriptionBody extends SubscriptionDefinition {
  @OptionalField(s.string('If present, it must match the id in the path.'))
  @IsEntityId()
  readonly id?: string;
}

/** Body of POST /v1/subscriptions. */
export class CreateSubscriptionBody extends SubscriptionDefinition {
  @OptionalField(s.string("Default: generated. A tenant's key cannot choose it."))
  @IsEntityId()
  readonly id?: string;
}

/** Body of PATCH /v1/subscriptions/{id}: a JSON Merge Patch. */
export class PatchSubscriptionBody extends SubscriptionOptions {
  @OptionalField(s.string('Immutable.'))
  @IsEntityId()
  readonly id?: string;

  @OptionalField(s.string('Immutable.'), name)
  readonly topic?: string;

  @OptionalField(s.choice(subscriptionKinds, 'Immutable.'), name)
  readonly kind?: string;

  @OptionalObject(QueueBody, 'Merged into the present settings.')
  readonly queue?: QueueBody | null;

  @OptionalObject(WebhookPatchBody, 'Merged into the present settings.')
  readonly webhook?: WebhookPatchBody | null;

  @OptionalObject(BatchBody, 'Merged into the present settings.')
  readonly batch?: BatchBody | null;
}

/** Query of GET /v1/subscriptions. */
export class SubscriptionListQuery extends PageQuery {
  @OptionalText(MAX_NAME, searchTexts.topic)
  readonly topic?: string;

  @OptionalText(MAX_NAME, searchTexts.q)
  readonly q?: string;

  @OptionalText(MAX_NAME, searchTexts.name)
  readonly name?: string;

  @OptionalField(searchChoices.kind)
  readonly kind?: SubscriptionKind;

  @OptionalField(searchChoices.status)
  readonly status?: SubscriptionStatus;

  @OptionalField(searchChoices.health)
  readonly health?: HealthState;

  @OptionalText(MAX_NAME, searchTexts.tenant)
  readonly tenant?: string;
}

/** @throws FieldImmutable if a body names another id than its request */
export function requireSameId(named: string | undefined, id: string): void {
  if (named !== undefined && named !== id) throw new FieldImmutable('id');
}

/** Replaces missing fields by empty ones. */
export const inputOf = (body: PutSubscriptionBody): SubscriptionInput => ({
  ...body,
  name: body.name ?? null,
  filter: body.filter ?? null,
  allTenants: body.allTenants ?? false,
  raw: body.raw ?? false,
  recordHeaders: body.recordHeaders ?? [],
  queue: body.queue ?? null,
  webhook: body.webhook ?? null,
  batch: body.batch ?? null,
});

/** Shows a subscription with its readable settings. The stored ones, with their secrets, stay out. */
export const subscriptionView = (
  subscription: Subscription,
  settings: SettingsView,
): SubscriptionView =>
  s.pick(subscriptionSchema, {
    ...subscription,
    ...settings,
    filter: currentFilter(subscription),
    allTenants: subscription.allTenants ?? false,
    raw: subscription.raw ?? false,
    start: subscription.requestedStart,
    startOffsets: subscription.start,
    since: subscription.since.toISOString(),
    createdAt: subscription.createdAt.toISOString(),
    health: healthOf(
      { ...subscription, since: subscription.since.toISOString() },
      subscription.health,
    ),
  });
