/** Verifies senders that cannot sign, and show a secret instead. */
import { createHash, timingSafeEqual } from 'node:crypto';
import { headerOf, refused, type InboundRequest, type Verifier } from './reception.js';
import { secretMissing } from './verify-signature.js';

/** Hashes have one length, so comparing them does not tell a token's. */
const hashOf = (token: string | Buffer): Buffer => createHash('sha256').update(token).digest();

/** A bearer token, the password of basic authentication, or else the whole value. */
function tokenIn(value: string | undefined): string | undefined {
  const [, scheme, credentials = ''] = /^(bearer|basic) +(\S+)$/i.exec(value ?? '') ?? [];
  if (scheme === undefined) return value;
  if (scheme.toLowerCase() === 'bearer') return credentials;
  const pair = Buffer.from(credentials, 'base64').toString();
  return pair.slice(pair.indexOf(':') + 1);
}

/** Tokens have no spaces, so a space was a `+` that the sender did not escape. */
const queryToken = ({ query }: InboundRequest): string | undefined =>
  new URLSearchParams(query).get('token')?.replaceAll(' ', '+');

/** The verifier of tokens: in `tokenHeader` if it is set, else in `Authorization` or `?token=`. */
export function tokenVerifier(keys: readonly Buffer[], tokenHeader: string | undefined): Verifier {
  const hashes = keys.map(hashOf);
  const header = tokenHeader?.toLowerCase() ?? 'authorization';
  const places = `the header ${tokenHeader ?? 'Authorization or in ?token='}`;
  const isKnown = (token: string): boolean => {
    const shown = hashOf(token);
    return hashes.some((hash) => timingSafeEqual(hash, shown));
  };
  return (request) => {
    const tokens = [
      tokenIn(headerOf(request, header)),
      tokenHeader === undefined ? queryToken(request) : undefined,
    ].filter((token) => token !== undefined);
    if (tokens.length === 0) return refused('signature-missing', `There is no token in ${places}.`);
    if (keys.length === 0) return secretMissing;
    if (tokens.some(isKnown)) return undefined;
    return refused('signature-mismatch', `The token in ${places} is no secret of the source.`);
  };
}
