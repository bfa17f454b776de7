/** Failed requests to an endpoint, as a customer sees them. */
import * as s from '#lib/json/schema.js';
import type { AttemptFault, TestDelivery } from '#model/deliveries/delivery-shapes.js';
import { messageId } from '#model/samples.js';

/** Why a request to an endpoint failed. */
export const failureSchema = s.named('PortalFailureView', {
  message: s.string(),
  responseBody: s.nullable(s.string("The start of the endpoint's response.")),
});
export type FailureView = s.Infer<typeof failureSchema>;

/** The stored texts may advise the operator, so they never pass. */
const SENTENCES: Readonly<Record<string, string>> = {
  'WEBHOOKS.ADDRESS_FORBIDDEN': "The endpoint's address is not public.",
  'WEBHOOKS.ANSWER_INVALID': 'The endpoint did not respond with valid HTTP/1.1.',
  'WEBHOOKS.BATCH_ANSWER_INVALID': 'The response did not say which events have failed.',
  'WEBHOOKS.BATCH_ITEM_FAILED': 'The endpoint reported that this event has failed.',
  'WEBHOOKS.CERTIFICATE_EXPIRED': 'The client certificate has expired. Please contact support.',
  'WEBHOOKS.CONNECTION_FAILED': 'The connection to the endpoint failed.',
  'WEBHOOKS.GONE': 'The endpoint responded with 410, which asks for no more requests.',
  'WEBHOOKS.NAME_UNRESOLVED': "The endpoint's host name was not found.",
  'WEBHOOKS.NOT_SENT': 'The endpoint has failed for so long that this event could wait no more.',
  'WEBHOOKS.STATUS': 'The endpoint responded with a status other than 2xx.',
  'WEBHOOKS.TIMEOUT_BODY': 'The endpoint did not finish its response in time.',
  'WEBHOOKS.TIMEOUT_CONNECT': 'Connecting to the endpoint took too long.',
  'WEBHOOKS.TIMEOUT_HEADERS': 'The endpoint did not respond in time.',
  'WEBHOOKS.TLS_FAILED':
    "The TLS connection failed. Check the endpoint's certificate and its chain.",
  'WEBHOOKS.TOKEN_FAILED':
    'The token endpoint gave no access token. If its credentials have changed, please contact support.',
};

const OURS = 'The request could not be sent. The endpoint is not at fault.';

/**
 * Shows a body only if the endpoint itself has sent it.
 * @param isOpen see `isOpenToCustomer`
 */
export const failureView = (fault: AttemptFault | null, isOpen: boolean): FailureView | null =>
  fault && {
    message: SENTENCES[fault.code] ?? OURS,
    responseBody: fault.status === undefined || !isOpen ? null : (fault.answer ?? null),
  };

/** The result of a test. */
export const portalTestSchema = s.named('PortalTestView', {
  delivered: s.boolean('Whether the endpoint answered 2xx.'),
  messageId: s.string(),
  responseStatus: s.nullable(s.integer()),
  durationMs: s.integer(),
  error: s.nullable(failureSchema),
});
export type PortalTestView = s.Infer<typeof portalTestSchema>;

/** Shows the result of a test. */
export const portalTestView = (test: TestDelivery, isOpen: boolean): PortalTestView =>
  s.pick(portalTestSchema, {
    ...test,
    responseStatus: test.status,
    error: failureView(test.error, isOpen),
  });

/** For the examples of routes. */
export const portalTestExample: PortalTestView = {
  delivered: true,
  messageId,
  responseStatus: 204,
  durationMs: 38,
  error: null,
};
