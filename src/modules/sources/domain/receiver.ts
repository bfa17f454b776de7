/** Turns a provider's request into an event. */
import { createHash, randomUUID } from 'node:crypto';
import { isPlainText } from '#model/events/attribute-values.js';
import type { PlainEvent } from '#model/events/cloud-event.js';
import { EMPTY_OK } from './handshakes.js';
import { bodyPayload, stableBytes, type Payload } from './payload.js';
import { providerOf, type Provider, type SourceSettings } from './providers.js';
import {
  headerOf,
  refused,
  type InboundRequest,
  type ProviderResponse,
  type Receiver,
  type Reception,
  type Refused,
  type Verified,
} from './reception.js';
import { pathOptions } from './source-settings.js';
import { headerText, readerOf } from './templates.js';
import { signatureVerifier, type SignatureScheme } from './verify-signature.js';

/** How long a repeat is dropped. Stripe and Paddle retry for three days. */
export const REPEAT_WINDOW_SECONDS = 4 * 24 * 3_600;

/** The type of an event whose request names none. */
const DEFAULT_TYPE = 'webhook';
const MAX_NAME_LENGTH = 256;
const MAX_KEPT_LENGTH = 1_024;

/** A kept header's attribute. With this prefix, no header can set `tenant` or `delayseconds`. */
export const attributeNameOf = (header: string): string =>
  `http${header.toLowerCase().replace(/^x-|[^a-z\d]/g, '')}`;

const isName = (text: string): boolean => text.length <= MAX_NAME_LENGTH && isPlainText(text);

/** An id or key that is too long or has control characters gives way to its hash. */
const nameOrHash = (text: string | undefined): string | undefined =>
  text === undefined || isName(text)
    ? text
    : `sha256:${createHash('sha256').update(text, 'utf16le').digest('hex')}`;

const templatesOf = (place: string | undefined, usual: readonly string[] = []): readonly string[] =>
  place === undefined ? usual : [`{${place}}`];

/** Reads the kept headers. It leaves out a value with a secret, as in a proxy's copy of the URL. */
function extensionsReader(
  provider: Provider,
  { keepHeaders = [], secrets }: SourceSettings,
): (request: InboundRequest) => Record<string, string> {
  const kept = [...(provider.headers ?? []), ...keepHeaders].map(
    (header) => [attributeNameOf(header), header.toLowerCase()] as const,
  );
  const hidden = secrets.flatMap((secret) => [secret, encodeURIComponent(secret)]);
  const mayKeep = (value: string): boolean =>
    value.length <= MAX_KEPT_LENGTH &&
    isPlainText(value) &&
    !hidden.some((secret) => value.includes(secret));
  return (request) => {
    const values = kept.map(([name, header]) => [name, headerText(request, header)]);
    if (provider.keepsQuery && request.method === 'POST') values.push(['httpquery', request.query]);
    return Object.fromEntries(values.filter(([, value]) => value && mayKeep(value)));
  };
}

/**
 * Reads the events of verified requests.
 *
 * Whoever has seen a signed request can send it again with other headers. An id that the signature
 * does not cover therefore counts only together with the type and the payload. Otherwise that
 * request could use up the id of an event to come, and the real one would be dropped.
 */
function eventReader(
  source: string,
  provider: Provider,
  settings: SourceSettings,
  scheme: SignatureScheme | undefined,
): (request: InboundRequest, payload: Payload) => Verified {
  const ids = templatesOf(scheme?.idFrom ?? settings.idFrom, provider.id);
  const isIdProved =
    provider.showsToken === true ||
    scheme?.signedText?.includes('{id}') === true ||
    ids.every((template) => !template.includes('{header:'));
  const idOf = readerOf(ids, provider.changesInRetry);
  const typeOf = readerOf(templatesOf(settings.typeFrom, provider.type));
  const keyOf = readerOf(templatesOf(settings.keyFrom, provider.key));
  const extensionsOf = extensionsReader(provider, settings);
  const chosen = pathOptions.filter((option) => settings[option] !== undefined);

  const deduplicationKeyOf = ({ id, type }: PlainEvent, payload: Payload): string => {
    // After a change of the definition, an equal id may name another event.
    const hash = createHash('sha256').update(`${settings.provider}\n${settings.idFrom}\n${id}\n`);
    if (!isIdProved) hash.update(`${type}\n`).update(stableBytes(payload, provider.changesInRetry));
    return hash.digest('base64url');
  };

  return (request, payload) => {
    const id = nameOrHash(idOf(request, payload));
    const typeText = typeOf(request, payload);
    const type = typeText !== undefined && isName(typeText) ? typeText : undefined;
    const event: PlainEvent = {
      specversion: '1.0',
      // Not a hash of the body: two equal bodies may be two events.
      id: id ?? randomUUID(),
      source,
      type: type ?? DEFAULT_TYPE,
      datacontenttype: payload.contentType,
      partitionkey: nameOrHash(keyOf(request, payload)),
      extensions: extensionsOf(request),
      data: payload.data,
    };
    const deduplicationKey = id === undefined ? undefined : deduplicationKeyOf(event, payload);
    const found = { idFrom: id, typeFrom: type, keyFrom: event.partitionkey };
    const notFound = chosen.filter((option) => found[option] === undefined);
    const { response = EMPTY_OK } = provider;
    return { outcome: 'event', event, deduplicationKey, notFound, response };
  };
}

const handshake = (answer: ProviderResponse | Refused, isVerified: boolean): Reception =>
  'outcome' in answer ? answer : { outcome: 'handshake', isVerified, response: answer };

/**
 * The receiver of a source. Build it once for each version of the source.
 * @param settings must have passed `settingsFault`
 */
export function receiverOf(sourceId: string, settings: SourceSettings): Receiver {
  const provider = providerOf(settings);
  const { methods = ['POST'], payloadOf = bodyPayload, schemes = [], verifier } = provider;
  const keys = settings.secrets.flatMap(
    (secret) => provider.keysOf?.(secret) ?? [Buffer.from(secret)],
  );
  const advice = `It needs ${provider.secret}. A proxy must not change the body.`;
  const verifierOf = (someKeys: readonly Buffer[], scheme?: SignatureScheme) =>
    scheme ? signatureVerifier(scheme, someKeys, settings, advice) : verifier!(someKeys, settings);
  // A scheme has its own reader, so that the id is the one that this scheme has verified.
  const wayOf = (scheme?: SignatureScheme) => ({
    scheme,
    header: scheme?.header.toLowerCase() ?? '',
    verify: verifierOf(keys, scheme),
    eventOf: eventReader(`/sources/${sourceId}`, provider, settings, scheme),
  });
  const ways = verifier ? [wayOf()] : schemes.map(wayOf);

  return (request, nowMs) => {
    // Trello and others test a URL with HEAD, which cannot carry an event.
    const open =
      request.method === 'HEAD' ? EMPTY_OK : provider.openHandshake?.(request, keys, settings);
    if (open !== undefined) return handshake(open, false);
    if (!methods.includes(request.method))
      return refused(
        'method-not-allowed',
        `This source takes events only by ${methods.join(' and ')}.`,
      );
    const way = ways.find(({ header }) => headerOf(request, header) !== undefined) ?? ways[0]!;
    const refusal = way.verify(request, nowMs);
    if (refusal !== undefined) return refusal;
    const payload = payloadOf(request);
    if (provider.sendsOnlyJson && payload.data?.kind !== 'json')
      return refused('signature-mismatch', 'The body is not JSON, so somebody has changed it.');
    const signingKey = () =>
      keys.find((key) => verifierOf([key], way.scheme)(request, nowMs) === undefined)!;
    const answer = provider.signedHandshake?.(payload, signingKey);
    return answer === undefined ? way.eventOf(request, payload) : handshake(answer, true);
  };
}
