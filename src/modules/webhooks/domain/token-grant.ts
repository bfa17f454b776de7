import { hide } from '#lib/errors/hide-secrets.js';
import {
  grantIn,
  type ClientCredentials,
  type TokenGrant,
} from '#lib/oauth2/client-credentials.js';
import { confidentialParts } from './hidden-values.js';
import { classifyResponse, type AttemptResult, type WebhookResponse } from './response.js';

/** The result of each attempt that needed the token. It has no `status`: that is the receiver's. */
export type TokenFailure = Extract<AttemptResult, { outcome: 'failed' }>;

/** @param reason a sentence */
export const tokenFailure = (reason: string, code = 'WEBHOOKS.TOKEN_FAILED'): TokenFailure => ({
  outcome: 'failed',
  error: { code, message: `Millrace got no access token. ${reason}` },
  slowDown: false,
  durationMs: 0,
});

/**
 * Reads a token response. A failure keeps what its status asks for, such as a pause.
 * @param response whose `begin` is its whole body
 */
export function readTokenResponse(
  response: WebhookResponse,
  client: ClientCredentials,
  now: Date,
): TokenGrant | TokenFailure {
  const grant = grantIn(response.status, response.begin, client);
  if ('value' in grant) return grant;
  const failure = tokenFailure(hide(grant.error, confidentialParts(client.tokenUrl)));
  const result = classifyResponse({ ...response, begin: Buffer.alloc(0) }, 0, now);
  return result.outcome === 'failed' ? { ...result, error: failure.error } : failure;
}
