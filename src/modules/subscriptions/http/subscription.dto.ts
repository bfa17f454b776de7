import { applyDecorators } from '@nestjs/common';
import { Length, NotContains } from 'class-validator';
import { FORCE_DELETION } from '#kafka/contracts/subscription-commands.contracts.js';

import { EntityName, IsEntityId } from '#lib/http/entity-id.js';
import {
  bodyOf,
  OptionalField,
  OptionalObject,
  OptionalText,
  QueryFlag,
} from '#lib/http/fields.js';
import { PageQuery } from '#lib/http/page-query.js';
import * as s from '#lib/json/schema.js';
import type { HealthState } from '#model/subscriptions/health.js';
import {
  commonFields,
  definitionSchema,
  MAX_NAME,
  patchSchema,
  recordHeaderLimits,
  searchChoices,
  searchTexts,
} from '#model/subscriptions/subscription-shapes.js';
import type {
  SubscriptionKind,
  SubscriptionStatus,
} from '#model/subscriptions/subscription-state.js';
import { BatchBody, QueueBody, WebhookBody, WebhookPatchBody } from './settings.dto.js';

const name = s.string({ maxLength: MAX_NAME });

/** The checks that the schemas do not state. The domain checks the kind. */
const checks = {
  name: EntityName(commonFields.name.description!),
  recordHeaders: applyDecorators(
    Length(1, recordHeaderLimits.nameLength, { each: true }),
    OptionalField(commonFields.recordHeaders),
  ),
  tenant: applyDecorators(
    NotContains('\0', { message: 'tenant must not contain a NUL character' }),
    OptionalField(commonFields.tenant, name),
  ),
  topic: name,
  kind: name,
};

// OpenAPI lists the common fields first.
const { id: _, ...definitionFields } = { ...commonFields, ...definitionSchema.properties };
const patchFields = { ...commonFields, ...patchSchema.properties };

/** The complete definition of a subscription. */
class SubscriptionDefinition extends bodyOf(definitionFields, {
  ...checks,
  queue: OptionalObject(QueueBody, definitionFields.queue.description),
  webhook: OptionalObject(WebhookBody, definitionFields.webhook.description),
  batch: OptionalObject(BatchBody, definitionFields.batch.description),
}) {}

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
export class PatchSubscriptionBody extends bodyOf(patchFields, {
  ...checks,
  id: applyDecorators(IsEntityId(), OptionalField(patchFields.id)),
  queue: OptionalObject(QueueBody, 'Merged into the present settings.'),
  webhook: OptionalObject(WebhookPatchBody, 'Merged into the present settings.'),
  batch: OptionalObject(BatchBody, 'Merged into the present settings.'),
}) {}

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

/** Query of DELETE /v1/subscriptions/{id}. */
export class DeleteSubscriptionQuery {
  @QueryFlag(FORCE_DELETION)
  readonly force?: boolean;
}
