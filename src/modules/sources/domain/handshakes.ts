/** The requests with which providers test a URL. */
import { createHmac } from 'node:crypto';
import { declaresForm, formPayload, type Payload } from './payload.js';
import {
  headerOf,
  refused,
  type InboundRequest,
  type ProviderResponse,
  type Refused,
} from './reception.js';
import type { ProviderOptions } from './source-settings.js';

/** What most providers want for an answer. */
export const EMPTY_OK: ProviderResponse = { status: 200, headers: {}, body: '' };

/** What Discord wants for an answer. */
export const NO_CONTENT: ProviderResponse = { ...EMPTY_OK, status: 204 };

const jsonResponse = (value: object): ProviderResponse => ({
  status: 200,
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify(value),
});

/** Such a challenge is neither markup nor the signed text of an event, which has colons at Zoom. */
const PLAIN_CHALLENGE = /^[\w+/=.-]{1,256}$/;
const oddChallenge = refused('signature-malformed', 'The challenge is not a plain token.');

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
  return jsonResponse({ challenge: field('challenge') });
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

/** Meta sends a GET with the verify token, and wants its challenge back as text. */
export function metaChallenge(
  { method, query }: InboundRequest,
  _keys: readonly Buffer[],
  { verifyToken }: ProviderOptions,
): ProviderResponse | Refused | undefined {
  const parameters = method === 'GET' ? new URLSearchParams(query) : undefined;
  if (parameters?.get('hub.mode') !== 'subscribe') return undefined;
  if (parameters.get('hub.verify_token') !== verifyToken)
    return refused('signature-mismatch', "hub.verify_token is not the source's verifyToken.");
  const body = parameters.get('hub.challenge') ?? '';
  const headers = { 'content-type': 'text/plain', 'x-content-type-options': 'nosniff' };
  return PLAIN_CHALLENGE.test(body) ? { status: 200, headers, body } : oddChallenge;
}

/**
 * Zoom wants the HMAC of a token, under the key that also signs its events. An answer to an unsigned
 * request with any token would let a stranger sign events.
 */
export function zoomChallenge(
  { field }: Payload,
  signingKey: () => Buffer,
): ProviderResponse | Refused | undefined {
  if (field('event') !== 'endpoint.url_validation') return undefined;
  const plainToken = field('payload.plainToken') ?? '';
  if (!PLAIN_CHALLENGE.test(plainToken)) return oddChallenge;
  const encryptedToken = createHmac('sha256', signingKey()).update(plainToken).digest('hex');
  return jsonResponse({ plainToken, encryptedToken });
}

/** LINE tests a URL with an empty list of events. */
export const lineCheck = ({ data, field }: Payload): ProviderResponse | undefined =>
  field('events.0.type') === undefined && /"events": ?\[\]/.test(String(data?.bytes))
    ? EMPTY_OK
    : undefined;
