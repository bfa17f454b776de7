/** Twilio signs the URL and a form's decoded fields, not the bytes of the body. */
import { createHash } from 'node:crypto';
import { parse, stringify } from 'node:querystring';
import { bodyPayload, formPayload, type Payload } from './payload.js';
import { headerOf, refused, type InboundRequest, type Verifier } from './reception.js';
import { DIGEST_BYTES, isSignedBy, mismatch, secretMissing } from './verify-signature.js';

/** An auth token signs with the first, a shared key with the second. */
const ALGORITHMS = ['sha1', 'sha256'] as const;
/** A form is parsed and sorted before it is verified. Twilio's have some dozen fields. */
const MAX_FIELDS = 1_000;
const MAX_FORM_BYTES = 256 * 1_024;

/** For a body that is no form, the signed URL holds the body's hash. */
const bodyHashOf = ({ query }: InboundRequest): string | null =>
  new URLSearchParams(query).get('bodySHA256');

/** What the signature covers: a GET's query, a hashed body, or else the body as a form. */
export function twilioPayload(request: InboundRequest): Payload {
  if (request.method === 'GET') return formPayload(Buffer.from(request.query, 'latin1'));
  return bodyHashOf(request) === null ? formPayload(request.body) : bodyPayload(request);
}

/** Names and values in sorted order, each pair once; undefined for a form beyond the limits. */
function signedFields(body: Buffer): string | undefined {
  if (body.length > MAX_FORM_BYTES) return undefined;
  const form = body.toString();
  if (form.split('&', MAX_FIELDS + 1).length > MAX_FIELDS) return undefined;
  const fields = new Map<string, Set<string>>();
  for (const [name, value] of new URLSearchParams(form))
    fields.set(name, (fields.get(name) ?? new Set<string>()).add(value));
  return [...fields.keys()]
    .toSorted()
    .flatMap((name) => [...fields.get(name)!].toSorted().map((value) => name + value))
    .join('');
}

/** The URL with and without its port: some of Twilio's products sign one, some the other. */
function spellingsOf(publicUrl: string): readonly string[] {
  const [, origin = '', port, path = ''] = /^(\w+:\/\/[^/]*?)(:\d+)?(\/.*)?$/.exec(publicUrl) ?? [];
  const usualPort = origin.startsWith('https:') ? ':443' : ':80';
  return [origin + path, origin + (port ?? usualPort) + path];
}

/** The query as it came, and with the escapes that Twilio's own library also tries. */
const queriesOf = (query: string): readonly string[] =>
  query === '' ? [''] : [...new Set([`?${query}`, `?${stringify(parse(query))}`])];

/** The verifier of Twilio. The URL is the source's own: a proxy changes what the request shows. */
export function twilioVerifier(keys: readonly Buffer[], publicUrl: string): Verifier {
  const spellings = spellingsOf(publicUrl);
  return (request) => {
    const value = headerOf(request, 'x-twilio-signature');
    if (value === undefined)
      return refused('signature-missing', 'The header X-Twilio-Signature is missing.');
    if (keys.length === 0) return secretMissing;
    const signature = Buffer.from(value, 'base64');
    const algorithm = ALGORITHMS.find((each) => DIGEST_BYTES[each] === signature.length);
    if (algorithm === undefined)
      return refused('signature-malformed', 'The header X-Twilio-Signature is no HMAC in base64.');

    const bodyHash = bodyHashOf(request);
    const fields = bodyHash === null ? signedFields(request.body) : '';
    if (fields === undefined)
      return refused('signature-malformed', "The form is larger than any of Twilio's.");
    const rest = Buffer.from(fields);
    const isSigned = queriesOf(request.query).some((query) =>
      spellings.some((url) =>
        isSignedBy(keys, algorithm, [Buffer.from(url + query), rest], [signature]),
      ),
    );
    if (!isSigned) return mismatch(`Check the auth token, and that Twilio calls ${publicUrl}.`);
    if (bodyHash === null || createHash('sha256').update(request.body).digest('hex') === bodyHash)
      return undefined;
    return refused('signature-mismatch', 'The URL is signed, but the body has another bodySHA256.');
  };
}
