/** What Millrace knows about each provider. See docs/reference/sources.md, "Add a provider". */
import {
  lineCheck,
  metaChallenge,
  NO_CONTENT,
  slackChallenge,
  slackSslCheck,
  standardChallenge,
  zoomChallenge,
} from './handshakes.js';
import { unwrappedPayload, type Payload } from './payload.js';
import { ecdsa, ed25519, ed25519Keys, isEcdsaKey } from './public-keys.js';
import type { InboundRequest, ProviderResponse, Refused, Verifier } from './reception.js';
import type { ProviderOptions } from './source-settings.js';
import type { SignatureScheme } from './verify-signature.js';
import { tokenVerifier } from './verify-token.js';
import { twilioPayload, twilioVerifier } from './verify-twilio.js';

/** A provider's description. Most need only the data at the top. */
export interface Provider {
  /** How it signs. The first scheme whose header a request has is the one that counts. */
  readonly schemes?: readonly SignatureScheme[];
  /**
   * Refuses a body that is not JSON. Set it if `{url}` and `{body}` are signed side by side,
   * because only the JSON then proves that the body is whole.
   */
  readonly sendsOnlyJson?: boolean;
  /** Its secret, in words that help the owner to find it. */
  readonly secret: string;
  /** Tells its secrets from others that are easily pasted instead. */
  readonly secretForm?: Pick<RegExp, 'test'>;
  /** Whether requests show the secret instead of a signature. It then vouches for the headers too. */
  readonly showsToken?: boolean;
  /** The options that not every provider has. `publicUrl` for `{url}` follows from `schemes`. */
  readonly options?: Readonly<Partial<Record<keyof ProviderOptions, 'required' | 'optional'>>>;
  /**
   * Templates of the event's id, type and partition key. The first that has all values counts.
   * `{hash}` is the body's hash: an id only if two events never have equal bodies.
   */
  readonly id?: readonly string[];
  readonly type?: readonly string[];
  readonly key?: readonly string[];
  /** The text in a body that differs in a retry. The rest must still distinguish two events. */
  readonly changesInRetry?: RegExp;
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
  readonly verifier?: (keys: readonly Buffer[], options: ProviderOptions) => Verifier;
  /** Default: the body. */
  readonly payloadOf?: (request: InboundRequest) => Payload;
  /** The answer to a handshake that needs no signature. */
  readonly openHandshake?: (
    request: InboundRequest,
    keys: readonly Buffer[],
    options: ProviderOptions,
  ) => ProviderResponse | Refused | undefined;
  /** The answer to a handshake that is signed like an event. */
  readonly signedHandshake?: (
    payload: Payload,
    signingKey: () => Buffer,
  ) => ProviderResponse | Refused | undefined;
}

/** For providers whose SDK checks no time, so a retry may have an old one. A replay has a known id. */
const DAY_SECONDS = 24 * 3_600;

const TOKEN = /^[\x21-\x7e]{16,}$/;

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

const providers = {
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
    options: { publicUrl: 'required' },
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
  meta: {
    schemes: [{ header: 'X-Hub-Signature-256', prefix: 'sha256=' }],
    secret: 'the app secret, not the verify token',
    options: { verifyToken: 'required' },
    id: ['{hash}'],
    type: ['{body:object}'],
    key: ['{body:entry.0.id}'],
    openHandshake: metaChallenge,
  },
  zoom: {
    schemes: [
      {
        header: 'X-Zm-Signature',
        prefix: 'v0=',
        signedText: 'v0:{time}:{body}',
        timeFrom: 'header:X-Zm-Request-Timestamp',
        toleranceSeconds: DAY_SECONDS,
      },
    ],
    secret: "the app's secret token",
    id: ['{hash}'],
    type: ['{body:event}'],
    key: ['{body:payload.object.id}'],
    signedHandshake: zoomChallenge,
  },
  bitbucket: {
    schemes: [{ header: 'X-Hub-Signature', prefix: 'sha256=' }],
    secret: "the secret in the webhook's settings",
    id: ['{header:x-request-uuid}', '{header:x-request-id}'],
    type: ['{header:x-event-key}'],
    key: ['{body:repository.uuid}', '{body:repository.id}'],
  },
  jira: {
    schemes: [{ header: 'X-Hub-Signature', prefix: 'sha256=' }],
    secret: "the secret in the webhook's settings",
    id: ['{header:x-atlassian-webhook-identifier}'],
    type: ['{body:webhookEvent}'],
    key: ['{body:issue.id}'],
  },
  trello: {
    schemes: [
      {
        header: 'X-Trello-Webhook',
        algorithm: 'sha1',
        encoding: 'base64',
        signedText: '{body}{url}',
      },
    ],
    sendsOnlyJson: true,
    secret: "the application's secret, not its API key or a token",
    // One action comes once for each model that is watched.
    id: ['{body:action.id}.{body:model.id}'],
    type: ['{body:action.type}'],
    key: ['{body:model.id}'],
  },
  gitlab: {
    secret: "the webhook's secret token, of at least 16 visible ASCII characters",
    secretForm: TOKEN,
    showsToken: true,
    id: ['{header:idempotency-key}'],
    type: [
      '{body:object_kind}.{body:object_attributes.action}',
      '{body:object_kind}',
      '{body:event_name}',
    ],
    key: ['{body:project.id}', '{body:project_id}'],
    verifier: (keys) => tokenVerifier(keys, 'X-Gitlab-Token'),
  },
  linear: {
    schemes: [{ header: 'Linear-Signature', timeFrom: 'body:webhookTimestamp' }],
    secret: "the webhook's signing secret",
    id: ['{header:linear-delivery}'],
    changesInRetry: /"webhookTimestamp": ?\d+/g,
    type: ['{body:type}.{body:action}', '{body:type}'],
    key: ['{body:data.id}'],
  },
  square: {
    schemes: [
      { header: 'X-Square-HmacSha256-Signature', encoding: 'base64', signedText: '{url}{body}' },
    ],
    sendsOnlyJson: true,
    secret: "the subscription's signature key",
    id: ['{body:event_id}'],
    type: ['{body:type}'],
    key: ['{body:data.id}'],
  },
  razorpay: {
    schemes: [{ header: 'X-Razorpay-Signature' }],
    secret: "the webhook's secret, not that of an API key",
    id: ['{header:x-razorpay-event-id}'],
    type: ['{body:event}'],
    key: ['{body:payload.subscription.entity.id}', '{body:payload.payment.entity.id}'],
  },
  hubspot: {
    schemes: [
      {
        header: 'X-HubSpot-Signature-v3',
        encoding: 'base64',
        signedText: 'POST{url}{body}{time}',
        timeFrom: 'header:X-HubSpot-Request-Timestamp',
      },
    ],
    sendsOnlyJson: true,
    secret: "the app's client secret",
    // A workflow sends an object without an event's id, and may send an equal one for a new event.
    id: ['{body:0.eventId}.{hash}'],
    changesInRetry: /"attemptNumber": ?\d+/g,
    key: ['{body:0.portalId}'],
  },
  sendgrid: {
    schemes: [
      {
        header: 'X-Twilio-Email-Event-Webhook-Signature',
        method: ecdsa,
        encoding: 'base64',
        signedText: '{time}{body}',
        timeFrom: 'header:X-Twilio-Email-Event-Webhook-Timestamp',
        toleranceSeconds: DAY_SECONDS,
      },
    ],
    secret: "the event webhook's verification key, in base64",
    secretForm: { test: isEcdsaKey },
    id: ['{hash}'],
    keysOf: (secret) => [Buffer.from(secret, 'base64')],
  },
  discord: {
    schemes: [
      {
        header: 'X-Signature-Ed25519',
        method: ed25519,
        signedText: '{time}{body}',
        timeFrom: 'header:X-Signature-Timestamp',
        toleranceSeconds: DAY_SECONDS,
      },
    ],
    secret: "the application's public key, in hex",
    secretForm: /^[\da-f]{64}$/i,
    id: ['{hash}'],
    type: ['{body:event.type}'],
    response: NO_CONTENT,
    keysOf: ed25519Keys,
    signedHandshake: ({ field }) => (field('type') === '0' ? NO_CONTENT : undefined),
  },
  line: {
    schemes: [{ header: 'X-Line-Signature', encoding: 'base64' }],
    secret: 'the channel secret',
    id: ['{hash}'],
    changesInRetry: /"isRedelivery": ?\w+/g,
    key: ['{body:destination}'],
    signedHandshake: lineCheck,
  },
  standard: {
    schemes: [standardScheme('webhook'), standardScheme('svix')],
    secret: "the endpoint's signing secret, mostly whsec_ and base64; whpk_ keys are not supported",
    secretForm: /^(?!wh[ps]k_)/,
    type: ['{body:type}', '{body:event_type}'],
    keysOf: standardKeys,
    openHandshake: standardChallenge,
  },
  hmac: {
    secret: "the sender's secret",
    options: { hmac: 'required', idFrom: 'optional' },
    type: ['{body:type}'],
  },
  token: {
    secret: 'a token of at least 16 visible ASCII characters',
    secretForm: TOKEN,
    showsToken: true,
    options: { tokenHeader: 'optional', idFrom: 'optional' },
    type: ['{body:type}'],
    verifier: (keys, { tokenHeader }) => tokenVerifier(keys, tokenHeader),
  },
} satisfies Record<string, Provider>;

/** The senders that a source can receive from. */
export type ProviderName = keyof typeof providers;
export const providerNames = Object.keys(providers) as readonly ProviderName[];

/** All that verifying needs. */
export interface SourceSettings extends ProviderOptions {
  readonly provider: ProviderName;
  /** In plain text. A request is valid with any of them. */
  readonly secrets: readonly string[];
}

const secretForms = { text: /^/, hex: /^(?:[\da-f]{2})+$/i, base64: /^[\w+/-]+={0,2}$/ };

/** The description of a source's provider. For `hmac`, the source's settings are the description. */
export function providerOf({ provider, hmac, idFrom }: SourceSettings): Provider {
  if (provider !== 'hmac') return providers[provider];
  const encoding = hmac?.secretEncoding ?? 'text';
  return {
    ...providers.hmac,
    schemes: hmac === undefined ? [] : [{ ...hmac, idFrom }],
    secret: `${providers.hmac.secret}, as ${encoding}`,
    secretForm: secretForms[encoding],
    keysOf: (secret) => [Buffer.from(secret, encoding === 'text' ? 'utf8' : encoding)],
  };
}
