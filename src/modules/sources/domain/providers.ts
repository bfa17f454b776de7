/** What Millrace knows about each provider. See docs/sources.md, "Add a provider". */
import { slackChallenge, slackSslCheck, standardChallenge } from './handshakes.js';
import { unwrappedPayload, type Payload } from './payload.js';
import type { InboundRequest, ProviderResponse, Verifier } from './reception.js';
import type { ProviderName, SourceSettings } from './source-settings.js';
import type { SignatureScheme } from './verify-signature.js';
import { tokenVerifier } from './verify-token.js';
import { twilioPayload, twilioVerifier } from './verify-twilio.js';

/** A provider's description. Most need only the data at the top. */
export interface Provider {
  /** How it signs. The first scheme whose header a request has is the one that counts. */
  readonly schemes?: readonly SignatureScheme[];
  /** Its secret, in words that help the owner to find it. */
  readonly secret: string;
  /** Tells its secrets from others that are easily pasted instead. */
  readonly secretForm?: RegExp;
  /** Templates of the event's id, type and partition key. The first that has all values counts. */
  readonly id?: readonly string[];
  readonly type?: readonly string[];
  readonly key?: readonly string[];
  /** The headers that every source keeps. */
  readonly headers?: readonly string[];
  /** The answer to an event. Default: 200 without a body. */
  readonly response?: ProviderResponse;
  /** Default: only POST. */
  readonly methods?: readonly string[];
  /** Whether to keep the query of a POST. It must be signed, and must hold no token. */
  readonly keepsQuery?: boolean;

  /** The keys that a secret may stand for. Default: its own text. */
  readonly keysOf?: (secret: string) => readonly Buffer[];
  /** In place of `schemes`. */
  readonly verifier?: (keys: readonly Buffer[], settings: SourceSettings) => Verifier;
  /** Default: the body. */
  readonly payloadOf?: (request: InboundRequest) => Payload;
  /** The answer to a handshake that needs no signature. */
  readonly openHandshake?: (
    request: InboundRequest,
    keys: readonly Buffer[],
  ) => ProviderResponse | undefined;
  /** The answer to a handshake that is signed like an event. */
  readonly signedHandshake?: (payload: Payload) => ProviderResponse | undefined;
}

const standardScheme = (family: string): SignatureScheme => ({
  header: `${family}-signature`,
  prefix: 'v1,',
  encoding: 'base64',
  signedText: '{id}.{time}.{body}',
  idFrom: `header:${family}-id`,
  timeFrom: `header:${family}-timestamp`,
});

/** The standard decodes a secret. Some senders with its headers, such as Polar, use the text. */
function standardKeys(secret: string): readonly Buffer[] {
  const encoded = /^(?:whsec_)?([A-Za-z\d+/]{8,}={0,2})$/.exec(secret)?.[1];
  const text = Buffer.from(secret);
  return encoded === undefined ? [text] : [Buffer.from(encoded, 'base64'), text];
}

const providers: Readonly<Record<Exclude<ProviderName, 'hmac'>, Provider>> = {
  stripe: {
    schemes: [
      {
        header: 'Stripe-Signature',
        prefix: 'v1=',
        signedText: '{time}.{body}',
        timeFrom: 'signature:t=',
      },
    ],
    secret: "the endpoint's signing secret, which starts with whsec_",
    secretForm: /^whsec_/,
    id: ['{body:id}'],
    type: ['{body:type}'],
    key: ['{body:data.object.id}', '{body:related_object.id}'],
  },
  github: {
    schemes: [{ header: 'X-Hub-Signature-256', prefix: 'sha256=' }],
    secret: "the secret in the webhook's settings",
    id: ['{header:x-github-delivery}'],
    type: ['{header:x-github-event}.{body:action}', '{header:x-github-event}'],
    key: ['{body:repository.id}', '{body:organization.id}', '{body:installation.id}'],
    headers: ['x-github-event', 'x-github-hook-id'],
    payloadOf: unwrappedPayload,
  },
  shopify: {
    schemes: [
      { header: 'X-Shopify-Hmac-Sha256', encoding: 'base64' },
      { header: 'Shopify-Hmac-Sha256', encoding: 'base64' },
    ],
    secret: "the app's client secret, or the key on the shop's page of webhooks",
    secretForm: /^(?!shpat_)/,
    id: ['{header:x-shopify-webhook-id}', '{header:shopify-webhook-id}'],
    type: [
      '{header:x-shopify-topic}',
      '{header:shopify-topic}.{header:shopify-action}',
      '{header:shopify-topic}',
    ],
    key: ['{body:id}'],
    headers: ['shop-domain', 'api-version', 'event-id', 'triggered-at'].flatMap((name) => [
      `x-shopify-${name}`,
      `shopify-${name}`,
    ]),
  },
  slack: {
    schemes: [
      {
        header: 'X-Slack-Signature',
        prefix: 'v0=',
        signedText: 'v0:{time}:{body}',
        timeFrom: 'header:X-Slack-Request-Timestamp',
      },
    ],
    secret: "the app's signing secret, not one of its tokens",
    secretForm: /^(?!xox.[-.]|xapp-)/,
    id: ['{body:event_id}'],
    type: ['{body:event.type}', '{body:command}', '{body:type}'],
    key: [
      '{body:event.channel}',
      '{body:event.channel.id}',
      '{body:event.item.channel}',
      '{body:channel_id}',
      '{body:channel.id}',
    ],
    payloadOf: unwrappedPayload,
    openHandshake: slackSslCheck,
    signedHandshake: slackChallenge,
  },
  twilio: {
    secret: "the account's auth token, or the secret of a shared key",
    secretForm: /^(?!(?:AC|SK)[\da-f]{32}$)/,
    id: ['{header:i-twilio-idempotency-token}'],
    type: [
      '{body:EventType}',
      'message.{body:MessageStatus}',
      'message.{body:SmsStatus}',
      'recording.{body:RecordingStatus}',
      'call.{body:CallStatus}',
    ],
    key: ['{body:ConversationSid}', '{body:MessageSid}', '{body:CallSid}'],
    // Twilio reads the answer to a message or a call as instructions.
    response: { status: 200, headers: { 'content-type': 'text/xml' }, body: '<Response/>' },
    methods: ['POST', 'GET'],
    keepsQuery: true,
    verifier: (keys, { publicUrl = '' }) => twilioVerifier(keys, publicUrl),
    payloadOf: twilioPayload,
  },
  paddle: {
    schemes: [
      {
        header: 'Paddle-Signature',
        prefix: 'h1=',
        signedText: '{time}:{body}',
        timeFrom: 'signature:ts=',
      },
    ],
    secret: "the destination's secret key, which starts with pdl_ntfset_",
    secretForm: /^pdl_ntfset_/,
    id: ['{body:event_id}'],
    type: ['{body:event_type}'],
    key: ['{body:data.id}'],
  },
  standard: {
    schemes: [standardScheme('webhook'), standardScheme('svix')],
    secret: "the endpoint's signing secret, mostly whsec_ and base64; whpk_ keys are not supported",
    secretForm: /^(?!wh[ps]k_)/,
    type: ['{body:type}', '{body:event_type}'],
    keysOf: standardKeys,
    openHandshake: standardChallenge,
  },
  token: {
    secret: 'a token of at least 16 visible ASCII characters',
    secretForm: /^[\x21-\x7e]{16,}$/,
    type: ['{body:type}'],
    verifier: (keys, { tokenHeader }) => tokenVerifier(keys, tokenHeader),
  },
};

const secretForms = { text: /^/, hex: /^(?:[\da-f]{2})+$/i, base64: /^[\w+/-]+={0,2}$/ };

/** The description of a source's provider. For `hmac`, the source's settings are the description. */
export function providerOf({ provider, hmac, idFrom }: SourceSettings): Provider {
  if (provider !== 'hmac') return providers[provider];
  const encoding = hmac?.secretEncoding ?? 'text';
  return {
    schemes: hmac === undefined ? [] : [{ ...hmac, idFrom }],
    secret: `the sender's secret, as ${encoding}`,
    secretForm: secretForms[encoding],
    type: ['{body:type}'],
    keysOf: (secret) => [Buffer.from(secret, encoding === 'text' ? 'utf8' : encoding)],
  };
}
