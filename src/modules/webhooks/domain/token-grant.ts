/** The messages of the client credentials grant of OAuth 2.0 (RFC 6749, section 4.4). */
import { isJsonObject } from '#common/json/json-object.js';
import type { OAuth2Client } from '#kafka/contracts/webhook-credentials.js';
import { hide } from './hidden-values.js';
import {
  asPlainText,
  classifyResponse,
  type AttemptResult,
  type WebhookResponse,
} from './response.js';

/** A bearer token (RFC 6750) and how long it is valid from its request on. */
export interface TokenGrant {
  readonly value: string;
  readonly lifetimeMs: number;
}

/** The result of each attempt that needed the token. It has no `status`: that is the receiver's. */
export type TokenFailure = Extract<AttemptResult, { outcome: 'failed' }>;

/** For a token without `expires_in`. It is short, because not every receiver answers 401. */
const DEFAULT_LIFETIME_SECONDS = 300;
const MAX_LIFETIME_SECONDS = 86_400;
/** Matches a token that fits into a header. */
const TOKEN = /^[\x21-\x7e]{1,16384}$/;
const MAX_REASON_LENGTH = 300;

/** @param reason a sentence */
export const tokenFailure = (reason: string, code = 'WEBHOOKS.TOKEN_FAILED'): TokenFailure => ({
  outcome: 'failed',
  error: { code, message: `Millrace got no access token. ${reason}` },
  slowDown: false,
  durationMs: 0,
});

/** Appendix B. */
const formEncoded = (text: string): string =>
  new URLSearchParams({ '': text }).toString().slice('='.length);

/** Section 2.3.1. */
const basicCredentials = ({ clientId, clientSecret }: OAuth2Client): string =>
  Buffer.from(`${formEncoded(clientId)}:${formEncoded(clientSecret)}`).toString('base64');

/** A secret as it is, and as a server may repeat it in a URL or in JSON. */
export const formsOf = (secret: string): string[] => [
  ...new Set([secret, formEncoded(secret), secret.replaceAll('/', '\\/')]),
];

/** The headers and the body of a token request (section 4.4.2). */
export function tokenRequestOf(client: OAuth2Client): {
  readonly headers: Record<string, string>;
  readonly body: string;
} {
  const isBasic = client.authentication === 'basic';
  const form = new URLSearchParams({
    grant_type: 'client_credentials',
    ...(client.scope !== null && { scope: client.scope }),
    ...(!isBasic && { client_id: client.clientId, client_secret: client.clientSecret }),
    ...client.parameters,
  });
  const headers = {
    'content-type': 'application/x-www-form-urlencoded',
    accept: 'application/json',
    ...(isBasic && { authorization: `Basic ${basicCredentials(client)}` }),
  };
  return { headers, body: form.toString() };
}

function fieldsOf(body: Buffer): Readonly<Record<string, unknown>> {
  try {
    const json: unknown = JSON.parse(new TextDecoder().decode(body));
    return isJsonObject(json) ? json : {};
  } catch {
    // The caller reports the missing fields. The parser's message would quote the body.
    return {};
  }
}

/** Only the two fields of section 5.2, because any other part of the body may be a token. */
function reasonIn(fields: Readonly<Record<string, unknown>>, client: OAuth2Client): string {
  const reason = [fields['error'], fields['error_description']]
    .filter((text) => typeof text === 'string')
    .join(': ');
  const secrets = [...formsOf(client.clientSecret), basicCredentials(client)];
  // Hidden before the cut, which could leave the start of a secret.
  const shown = hide(reason.slice(0, MAX_REASON_LENGTH * 2), secrets).slice(0, MAX_REASON_LENGTH);
  return shown && ` (${asPlainText(shown)})`;
}

/**
 * Reads a token response (section 5). It accepts what servers often get wrong: `expires_in` as a
 * string, and a missing `token_type`.
 * @param response whose `begin` is its whole body
 */
export function readTokenResponse(
  response: WebhookResponse,
  client: OAuth2Client,
  now: Date,
): TokenGrant | TokenFailure {
  const fields = fieldsOf(response.begin);
  const { access_token: value, token_type: type, expires_in: expiresIn } = fields;
  const answered = `The token endpoint answered ${response.status}${reasonIn(fields, client)}`;
  const result = classifyResponse({ ...response, begin: Buffer.alloc(0) }, 0, now);
  if (result.outcome !== 'delivered') {
    const isRedirect = response.status < 400;
    const failure = tokenFailure(
      `${answered}.${isRedirect ? ' Millrace does not follow redirects.' : ''}`,
    );
    return result.outcome === 'failed' ? { ...result, error: failure.error } : failure;
  }
  if (typeof value !== 'string' || !TOKEN.test(value))
    return tokenFailure(`${answered}, but not JSON with a valid access_token.`);
  if (type != null && (typeof type !== 'string' || type.toLowerCase() !== 'bearer'))
    return tokenFailure(`${answered}, but its token_type is not Bearer.`);
  const given = typeof expiresIn === 'object' ? 0 : Number(expiresIn);
  const seconds = given > 0 ? Math.min(given, MAX_LIFETIME_SECONDS) : DEFAULT_LIFETIME_SECONDS;
  return { value, lifetimeMs: seconds * 1_000 };
}
