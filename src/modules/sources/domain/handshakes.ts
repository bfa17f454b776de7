/** The requests with which providers test a URL. */
import { createHmac } from 'node:crypto';
import { declaresForm, formPayload, type Payload } from './payload.js';
import { headerOf, type InboundRequest, type ProviderResponse } from './reception.js';

/** What most providers want for an answer. */
export const EMPTY_OK: ProviderResponse = { status: 200, headers: {}, body: '' };

/** A handshake that is not signed has a body of at most this size. */
const MAX_UNSIGNED_BYTES = 1_024;

/** Slack tests the certificate of a command's URL with a form that it does not sign. */
export function slackSslCheck(request: InboundRequest): ProviderResponse | undefined {
  const isSmallForm = request.body.length <= MAX_UNSIGNED_BYTES && declaresForm(request);
  return isSmallForm && formPayload(request.body).field('ssl_check') ? EMPTY_OK : undefined;
}

/** Slack wants its challenge back before it sends events. */
export function slackChallenge({ field }: Payload): ProviderResponse | undefined {
  if (field('type') !== 'url_verification') return undefined;
  const body = JSON.stringify({ challenge: field('challenge') });
  return { status: 200, headers: { 'content-type': 'application/json' }, body };
}

/**
 * The endpoint verification of Standard Webhooks, with the first secret. The response uses a key of
 * its own, so it is no signature of an event.
 */
export function standardChallenge(
  request: InboundRequest,
  [key]: readonly Buffer[],
): ProviderResponse | undefined {
  const challenge = headerOf(request, 'webhook-challenge');
  if (challenge === undefined || key === undefined) return undefined;
  const ownKey = createHmac('sha256', key).update('wev-v1').digest();
  const proof = createHmac('sha256', ownKey).update(challenge, 'latin1').digest('base64');
  return { status: 204, headers: { 'webhook-challenge-response': `v1,${proof}` }, body: '' };
}
