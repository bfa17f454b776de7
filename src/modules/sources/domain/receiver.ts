/** Turns a provider's request into an event. */
import { createHash, randomUUID } from 'node:crypto';
import { isPlainText } from '#common/events/attribute-values.js';
import type { PlainEvent } from '#common/events/cloud-event.js';
import { EMPTY_OK } from './handshakes.js';
import { bodyPayload, type Payload } from './payload.js';
import { providerOf, type Provider } from './providers.js';
import {
  headerOf,
  refused,
  type InboundRequest,
  type Receiver,
  type Verified,
  type Verifier,
} from './reception.js';
import type { SourceSettings } from './source-settings.js';
import { headerText, readerOf } from './templates.js';
import { signatureVerifier, type SignatureScheme } from './verify-signature.js';

/** How long a repeat is dropped. Stripe and Paddle, the most patient, retry for three days. */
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
    settings.provider === 'token' ||
    scheme?.signedText?.includes('{id}') === true ||
    ids.every((template) => !template.includes('{header:'));
  const idOf = readerOf(ids);
  const typeOf = readerOf(templatesOf(settings.typeFrom, provider.type));
  const keyOf = readerOf(templatesOf(settings.keyFrom, provider.key));
  const extensionsOf = extensionsReader(provider, settings);

  const deduplicationKeyOf = ({ id, type, data }: PlainEvent): string => {
    // After a change of the definition, an equal id may name another event.
    const hash = createHash('sha256').update(`${settings.provider}\n${settings.idFrom}\n${id}\n`);
    if (!isIdProved) hash.update(`${type}\n`).update(data?.bytes ?? '');
    return hash.digest('base64url');
  };

  return (request, payload) => {
    const id = nameOrHash(idOf(request, payload));
    const type = typeOf(request, payload);
    const event: PlainEvent = {
      specversion: '1.0',
      // Not a hash of the body: two equal bodies may be two events.
      id: id ?? randomUUID(),
      source,
      type: type !== undefined && isName(type) ? type : DEFAULT_TYPE,
      datacontenttype: payload.contentType,
      partitionkey: nameOrHash(keyOf(request, payload)),
      extensions: extensionsOf(request),
      data: payload.data,
    };
    const deduplicationKey = id === undefined ? undefined : deduplicationKeyOf(event);
    return { outcome: 'event', event, deduplicationKey, response: provider.response ?? EMPTY_OK };
  };
}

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
  // A scheme has its own reader, so that the id is the one that this scheme has verified.
  const wayOf = (verify: Verifier, scheme?: SignatureScheme) => ({
    header: scheme?.header.toLowerCase() ?? '',
    verify,
    eventOf: eventReader(`/sources/${sourceId}`, provider, settings, scheme),
  });
  const ways = verifier
    ? [wayOf(verifier(keys, settings))]
    : schemes.map((scheme) => wayOf(signatureVerifier(scheme, keys, settings, advice), scheme));

  return (request, nowMs) => {
    if (!methods.includes(request.method))
      return refused('method-not-allowed', `This source takes only ${methods.join(' and ')}.`);
    const open = provider.openHandshake?.(request, keys);
    if (open !== undefined) return { outcome: 'handshake', isVerified: false, response: open };
    const way = ways.find(({ header }) => headerOf(request, header) !== undefined) ?? ways[0]!;
    const refusal = way.verify(request, nowMs);
    if (refusal !== undefined) return refusal;
    const payload = payloadOf(request);
    const response = provider.signedHandshake?.(payload);
    if (response !== undefined) return { outcome: 'handshake', isVerified: true, response };
    return way.eventOf(request, payload);
  };
}
