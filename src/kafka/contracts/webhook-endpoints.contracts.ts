import * as s from '#common/json/schema.js';
import { defineEvent } from './contract.js';
import * as sample from './samples.js';

/** An endpoint said that it is gone (410). It gets no events until it is enabled again. */
export const webhookEndpointDisabled = defineEvent({
  name: 'webhooks.endpoint.disabled.v1',
  owner: 'webhooks',
  description: 'An endpoint returned 410, so its subscription must be disabled.',
  schema: s.object({ subscriptionUid: s.string(), reason: s.choice(['gone']), at: s.time() }),
  example: { subscriptionUid: sample.uid, reason: 'gone', at: sample.at },
});
