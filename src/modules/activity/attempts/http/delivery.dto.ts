import { IntersectionType, PickType } from '@nestjs/swagger';

import { OptionalField, OptionalText } from '#lib/http/fields.js';
import { PageQuery } from '#lib/http/page-query.js';
import { JsonWriter } from '#lib/json/json-writer.js';
import * as s from '#lib/json/schema.js';
import { groupIdSchema } from '#model/deliveries/delivery-shapes.js';
import { publicStates, type PublicState } from '#model/deliveries/public-state.js';
import { rebuiltRequestSchema, type RebuiltRequest } from '#model/deliveries/rebuilt-request.js';
import { writeData, writeEvent } from '#model/events/codec/write-event.js';
import { deliveryFields } from '../domain/delivery-record.js';
import type { Delivery } from '../use-cases/describe-deliveries.js';
import { SubscriptionAttemptsQuery } from './attempt.dto.js';

/** The parameters of all lists of deliveries. */
export class DeliveriesQuery extends PickType(PageQuery, ['limit']) {
  @OptionalText(12_000, '`nextCursor` of the previous page.')
  readonly cursor?: string;

  @OptionalField(s.choice(publicStates, 'Default: all.'))
  readonly state?: PublicState;

  @OptionalText(4_096, 'Only events of this type. A final `*` stands for any rest.')
  readonly type?: string;
}

/** The query of `GET /v1/subscriptions/{id}/deliveries`. */
export class WebhookDeliveriesQuery extends DeliveriesQuery {
  @OptionalField(groupIdSchema)
  readonly group?: string;
}

/** The query of `GET /v1/subscriptions/{id}/deliveries/{deliveryId}`. */
export class DeliveryQuery extends PickType(SubscriptionAttemptsQuery, [
  'topic',
  'partition',
  'offset',
]) {
  @OptionalText(4_096, "With the publisher's own id: its source. Default: `/topics/{topic}`.")
  readonly source?: string;

  @OptionalText(256, "With the publisher's own id: its tenant. Default: the subscription's.")
  readonly tenant?: string;
}

/** The query of `GET /v1/subscriptions/{id}/deliveries/{deliveryId}/attempts`. */
export class DeliveryAttemptsQuery extends IntersectionType(DeliveryQuery, PageQuery) {}

/** One event on its way to one webhook. */
export const deliverySchema = s.named('DeliveryView', {
  ...deliveryFields,
  data: s.optional(
    s.anyValue('The payload, while the topic has it. It needs the scope `consume` or `browse`.'),
  ),
  data_base64: s.optional(s.string('Replaces `data` if the payload is binary.')),
  request: s.optional(
    s.nullable(
      rebuiltRequestSchema,
      'Not in lists. Null: `event` is null, or the module `webhooks` has not replied.',
    ),
  ),
  event: s.optional(
    s.nullable(
      s.anyObject(),
      'Not in lists. CloudEvents 1.0, JSON format. Null: the topic no longer has it.',
    ),
  ),
});

/** A page of deliveries. */
export const deliveryPageSchema = s.page(deliverySchema, {
  isPartial: s.boolean('Whether some deliveries could not be read, and may be missing.'),
});

/** The JSON of a `DeliveryView`. The payload keeps its exact bytes, so long numbers keep their digits. */
export function deliveryJson(
  { record, event, request }: Delivery & { readonly request?: RebuiltRequest | null },
  showsData: boolean,
): string {
  const out = new JsonWriter();
  out.text(JSON.stringify({ ...record, request }).slice(0, -1));
  if (event && showsData) writeData(out, event);
  if (request !== undefined) {
    out.ascii(',"event":');
    if (event === null) out.ascii('null');
    else writeEvent(out, event);
  }
  out.ascii('}');
  return out.take().toString();
}
