import * as s from '#lib/json/schema.js';
import * as sample from '#model/samples.js';
import { defineEvent } from './contract.js';

const endpointDisabledSchema = s.object({
  subscriptionUid: s.string(),
  reason: s.choice(['gone', 'failing']),
  at: s.time(),
});
export type EndpointDisabled = s.Infer<typeof endpointDisabledSchema>;

/** An endpoint is gone or has failed for too long. It gets no events until it is enabled again. */
export const webhookEndpointDisabled = defineEvent({
  name: 'webhooks.endpoint.disabled.v1',
  owner: 'webhooks',
  description:
    'An endpoint returned 410 or has failed for too long, so its subscription must be disabled.',
  schema: endpointDisabledSchema,
  example: { subscriptionUid: sample.uid, reason: 'gone', at: sample.at },
});
