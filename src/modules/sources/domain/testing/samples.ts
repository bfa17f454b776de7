/**
 * Requests that are signed here, in each provider's way. They are no published examples:
 * test/sources/provider-sdks.slow.test.ts has the providers' own SDKs check them.
 */
import { createHmac, generateKeyPairSync, sign } from 'node:crypto';
import type { SourceSettings } from '../providers.js';
import type { InboundRequest } from '../reception.js';
import { NOW_MS, post } from './requests.js';

export const SECRET = 'a-secret-of-some-length';
export const PUBLIC_URL = 'https://hooks.example.com/in/shop';

const p256 = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const edwards = generateKeyPairSync('ed25519');
const DER = { format: 'der', type: 'spki' } as const;

const hmac = (text: string, encoding: 'hex' | 'base64' = 'hex', hash = 'sha256'): string =>
  createHmac(hash, SECRET).update(text).digest(encoding);

const headersOf = {
  meta: (body) => ({ 'x-hub-signature-256': `sha256=${hmac(body)}` }),
  zoom: (body, time) => ({
    'x-zm-signature': `v0=${hmac(`v0:${time}:${body}`)}`,
    'x-zm-request-timestamp': time,
  }),
  bitbucket: (body) => ({
    'x-hub-signature': `sha256=${hmac(body)}`,
    'x-request-uuid': 'e1',
    'x-event-key': 'repo:push',
  }),
  jira: (body) => ({
    'x-hub-signature': `sha256=${hmac(body)}`,
    'x-atlassian-webhook-identifier': 'e1',
  }),
  trello: (body) => ({ 'x-trello-webhook': hmac(body + PUBLIC_URL, 'base64', 'sha1') }),
  gitlab: () => ({ 'x-gitlab-token': SECRET, 'idempotency-key': 'e1' }),
  linear: (body) => ({ 'linear-signature': hmac(body), 'linear-delivery': 'e1' }),
  square: (body) => ({ 'x-square-hmacsha256-signature': hmac(PUBLIC_URL + body, 'base64') }),
  razorpay: (body) => ({ 'x-razorpay-signature': hmac(body), 'x-razorpay-event-id': 'e1' }),
  hubspot: (body, time) => ({
    'x-hubspot-signature-v3': hmac(`POST${PUBLIC_URL}${body}${time}000`, 'base64'),
    'x-hubspot-request-timestamp': `${time}000`,
  }),
  sendgrid: (body, time) => ({
    'x-twilio-email-event-webhook-signature': sign(
      'sha256',
      Buffer.from(time + body),
      p256.privateKey,
    ).toString('base64'),
    'x-twilio-email-event-webhook-timestamp': time,
  }),
  discord: (body, time) => ({
    'x-signature-ed25519': sign(null, Buffer.from(time + body), edwards.privateKey).toString('hex'),
    'x-signature-timestamp': time,
  }),
  line: (body) => ({ 'x-line-signature': hmac(body, 'base64') }),
} satisfies Record<string, (body: string, seconds: string) => Record<string, string>>;

/** The providers that have a sample here. */
export type Sampled = keyof typeof headersOf;

const ownSettings: Partial<Record<Sampled, Partial<SourceSettings>>> = {
  meta: { verifyToken: 'a-word' },
  sendgrid: { secrets: [p256.publicKey.export(DER).toString('base64')] },
  discord: { secrets: [edwards.publicKey.export(DER).subarray(-32).toString('hex')] },
};

/** A source that accepts the provider's samples. */
export const settingsOf = (provider: Sampled): SourceSettings => ({
  provider,
  secrets: [SECRET],
  publicUrl: PUBLIC_URL,
  ...ownSettings[provider],
});

/** A signed request with this text, or with this object as JSON. */
export function sampleOf(provider: Sampled, value: object | string, atMs = NOW_MS): InboundRequest {
  const body = typeof value === 'string' ? value : JSON.stringify(value);
  return post(body, headersOf[provider](body, String(Math.floor(atMs / 1_000))));
}
