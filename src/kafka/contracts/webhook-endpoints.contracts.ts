import { defineEvent } from './contract.js';
import type { AttemptFault } from './delivery-shapes.js';

const string = { type: 'string' } as const;

/** An endpoint said that it is gone (410). It gets no events until it is enabled again. */
export const webhookEndpointDisabled = defineEvent<{
  readonly subscriptionUid: string;
  readonly reason: 'gone';
  readonly at: string;
}>({
  name: 'webhooks.endpoint.disabled.v1',
  owner: 'webhooks',
  description: 'An endpoint returned 410, so its subscription must be disabled.',
  schema: {
    type: 'object',
    required: ['subscriptionUid', 'reason', 'at'],
    properties: { subscriptionUid: string, reason: { enum: ['gone'] }, at: string },
  },
});

/** An endpoint that failed, and its last failure without the receiver's response. */
export interface FailedEndpoint {
  readonly subscriptionUid: string;
  readonly subscriptionId: string;
  readonly tenant: string | null;
  readonly lastFailure: {
    readonly at: string;
    readonly error: Pick<AttemptFault, 'code' | 'message' | 'status'>;
  };
}

/** The schemas of the fields of FailedEndpoint. */
export const failureSchemas = {
  subscriptionUid: string,
  subscriptionId: string,
  tenant: { type: ['string', 'null'] },
  lastFailure: {
    type: 'object',
    required: ['at', 'error'],
    properties: {
      at: string,
      error: {
        type: 'object',
        required: ['code', 'message'],
        properties: { code: string, message: string, status: { type: 'integer' } },
      },
    },
  },
};

/** No attempt has succeeded for a while. Published once, and at most once a minute per endpoint. */
export const webhookEndpointFailed = defineEvent<
  FailedEndpoint & { readonly failingSince: string }
>({
  name: 'webhooks.endpoint.failed.v1',
  owner: 'webhooks',
  description: 'An endpoint has accepted no event for ten seconds since an attempt failed.',
  schema: {
    type: 'object',
    required: [...Object.keys(failureSchemas), 'failingSince'],
    properties: { ...failureSchemas, failingSince: string },
  },
});

/** An attempt has succeeded after `webhookEndpointFailed` was published. */
export const webhookEndpointRecovered = defineEvent<FailedEndpoint>({
  name: 'webhooks.endpoint.recovered.v1',
  owner: 'webhooks',
  description: 'An endpoint that had failed accepts events again.',
  schema: {
    type: 'object',
    required: Object.keys(failureSchemas),
    properties: failureSchemas,
  },
});
