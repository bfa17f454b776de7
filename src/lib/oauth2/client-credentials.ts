/** The messages of the client credentials grant of OAuth 2.0 (RFC 6749, section 4.4). */
import { quoteWithout } from '#lib/errors/hide-secrets.js';
import { isJsonObject, jsonOf } from '#lib/json/json-object.js';

/** A client of a token endpoint. */
export interface ClientCredentials {
  readonly tokenUrl: string;
  readonly clientId: string;
  readonly clientSecret: string;
  /** Where the request has the id and the secret. */
  readonly authentication: 'basic' | 'body';
  readonly scope: string | null;
  /** Further parameters of the request, such as `audience`. */
  readonly parameters: Readonly<Record<string, string>>;
}

/** A bearer token (RFC 6750) and how long it is valid from its request on. */
export interface TokenGrant {
  readonly value: string;
  readonly lifetimeMs: number;
}

/** For a token without `expires_in`. It is short, because not every receiver answers 401. */
const DEFAULT_LIFETIME_SECONDS = 300;
const MAX_LIFETIME_SECONDS = 86_400;
/** Matches a token that fits into a header. */
const TOKEN = /^[\x21-\x7e]{1,16384}$/;

/** Appendix B. */
const formEncoded = (text: string): string =>
  new URLSearchParams({ '': text }).toString().slice('='.length);

/** Section 2.3.1. */
const basicCredentials = ({ clientId, clientSecret }: ClientCredentials): string =>
  Buffer.from(`${formEncoded(clientId)}:${formEncoded(clientSecret)}`).toString('base64');

/** A secret as it is, and as a server may repeat it in a URL or in JSON. */
export const formsOf = (secret: string): string[] => [
  ...new Set([secret, formEncoded(secret), secret.replaceAll('/', '\\/')]),
];

/** The headers and the body of a token request (section 4.4.2). */
export function tokenRequestOf(client: ClientCredentials): {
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
  const json = jsonOf(new TextDecoder().decode(body));
  // The caller reports the missing fields. The parser's message would quote the body.
  return isJsonObject(json) ? json : {};
}

/** Only the two fields of section 5.2, because any other part of the body may be a token. */
function reasonIn(fields: Readonly<Record<string, unknown>>, client: ClientCredentials): string {
  const reason = [fields['error'], fields['error_description']]
    .filter((text) => typeof text === 'string')
    .join(': ');
  const shown = quoteWithout(reason, [...formsOf(client.clientSecret), basicCredentials(client)]);
  return shown && ` (${shown})`;
}

/**
 * Reads a token response (section 5). It accepts what servers often get wrong: `expires_in` as a
 * string, and a missing `token_type`.
 * @returns the token, or a sentence without secrets that says why there is none
 */
export function grantIn(
  status: number,
  body: Buffer,
  client: ClientCredentials,
): TokenGrant | { readonly error: string } {
  const fields = fieldsOf(body);
  const { access_token: value, token_type: type, expires_in: expiresIn } = fields;
  const answered = `The token endpoint answered ${status}${reasonIn(fields, client)}`;
  if (status >= 400) return { error: `${answered}.` };
  if (status >= 300) return { error: `${answered}. Millrace does not follow redirects.` };
  if (typeof value !== 'string' || !TOKEN.test(value))
    return { error: `${answered}, but not JSON with a valid access_token.` };
  if (type != null && (typeof type !== 'string' || type.toLowerCase() !== 'bearer'))
    return { error: `${answered}, but its token_type is not Bearer.` };
  const given = typeof expiresIn === 'object' ? 0 : Number(expiresIn);
  const seconds = given > 0 ? Math.min(given, MAX_LIFETIME_SECONDS) : DEFAULT_LIFETIME_SECONDS;
  return { value, lifetimeMs: seconds * 1_000 };
}
