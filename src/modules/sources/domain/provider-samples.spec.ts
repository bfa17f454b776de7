import { providerNames, providerOf } from './providers.js';
import { settingsFault } from './check-settings.js';
import { receiverOf } from './receiver.js';
import type { InboundRequest, Verified } from './reception.js';
import { eventIn, NOW_MS, NOW_SECONDS, post, receive, summaryOf } from './testing/requests.js';
import { sampleOf, SECRET, settingsOf, type Sampled } from './testing/samples.js';

const at = (provider: Sampled, request: InboundRequest) => receive(settingsOf(provider), request);
const sent = (provider: Sampled, value: object, atMs?: number) =>
  at(provider, sampleOf(provider, value, atMs));

const HASH = /[\da-f]{64}$/;

/** For each provider: the body of an attempt, and the event's id, type and key. */
const EVENTS: Record<Sampled, [(attempt: number) => object, RegExp, string, string?]> = {
  meta: [() => ({ object: 'page', entry: [{ id: 'k' }] }), HASH, 'page', 'k'],
  zoom: [
    () => ({ event: 'meeting.ended', payload: { object: { id: 7 } } }),
    HASH,
    'meeting.ended',
    '7',
  ],
  bitbucket: [() => ({ repository: { uuid: 'k' } }), /^e1$/, 'repo:push', 'k'],
  jira: [
    () => ({ webhookEvent: 'jira:issue_created', issue: { id: 'k' } }),
    /^e1$/,
    'jira:issue_created',
    'k',
  ],
  trello: [
    () => ({ action: { id: 'e1', type: 'createCard' }, model: { id: 'k' } }),
    /^e1\.k$/,
    'createCard',
    'k',
  ],
  gitlab: [() => ({ object_kind: 'push', project: { id: 7 } }), /^e1$/, 'push', '7'],
  linear: [
    (attempt) => ({
      type: 'Issue',
      action: 'create',
      data: { id: 'k' },
      webhookTimestamp: NOW_MS + attempt,
    }),
    /^e1$/,
    'Issue.create',
    'k',
  ],
  square: [
    () => ({ event_id: 'e1', type: 'payment.created', data: { id: 'k' } }),
    /^e1$/,
    'payment.created',
    'k',
  ],
  razorpay: [
    () => ({ event: 'order.paid', payload: { payment: { entity: { id: 'k' } } } }),
    /^e1$/,
    'order.paid',
    'k',
  ],
  hubspot: [
    (attemptNumber) => [1, 2].map((eventId) => ({ eventId, portalId: 7, attemptNumber })),
    HASH,
    'webhook',
    '7',
  ],
  sendgrid: [() => [{ sg_event_id: 'e1', event: 'open' }], HASH, 'webhook'],
  discord: [() => ({ type: 1, event: { type: 'ENTITLEMENT_CREATE' } }), HASH, 'ENTITLEMENT_CREATE'],
  line: [
    (attempt) => ({
      destination: 'k',
      events: [{ type: 'follow', deliveryContext: { isRedelivery: attempt > 0 } }],
    }),
    HASH,
    'webhook',
    'k',
  ],
};
const sampled = Object.keys(EVENTS) as Sampled[];

function keyOf(provider: Sampled, value: object, atMs?: number): string {
  const { deduplicationKey } = sent(provider, value, atMs) as Verified;
  expect(deduplicationKey).toBeDefined();
  return deduplicationKey!;
}

it.each(sampled)('%s names id, type and key, and its retry is a repeat', (provider) => {
  const [bodyOf, id, type, partitionkey] = EVENTS[provider];
  expect(eventIn(sent(provider, bodyOf(0)))).toMatchObject({
    id: expect.stringMatching(id),
    type,
    partitionkey,
  });
  expect(keyOf(provider, bodyOf(1), NOW_MS + 60_000)).toBe(keyOf(provider, bodyOf(0)));
});

it.each(sampled)('a forged request of %s is refused', (provider) => {
  const real = sampleOf(provider, EVENTS[provider][0](0));
  const forged = post(`${real.body.toString()} `, { ...real.headers, 'x-gitlab-token': 'other' });
  expect(summaryOf(at(provider, forged))).toBe('signature-mismatch');
  expect(summaryOf(at(provider, post(real.body)))).toBe('signature-missing');
});

it.each(['meta', 'zoom', 'linear', 'hubspot', 'sendgrid', 'discord', 'line'] as const)(
  'a request of %s that only begins like another is no repeat',
  (provider) => {
    const body = EVENTS[provider][0](0);
    const longer = Array.isArray(body) ? [...body, { more: 1 }] : { ...body, more: 1 };
    expect(keyOf(provider, longer)).not.toBe(keyOf(provider, body));
  },
);

it.each(['zoom', 'sendgrid', 'discord'] as const)('the time of %s may be a day old', (provider) => {
  const outcomes = [86_400, 86_401].map((age) =>
    summaryOf(sent(provider, {}, NOW_MS - age * 1_000)),
  );
  expect(outcomes).toEqual(['event', 'time-out-of-range']);
});

it.each(['square', 'hubspot', 'trello'] as const)(
  'a signed body of %s must be JSON',
  (provider) => {
    const outcomes = ['{}', 'a=1', ''].map((body) =>
      summaryOf(at(provider, sampleOf(provider, body))),
    );
    expect(outcomes).toEqual(['event', 'signature-mismatch', 'signature-mismatch']);
  },
);

it('refuses DER that is no ECDSA signature', () => {
  const headers = {
    ...sampleOf('sendgrid', {}).headers,
    'x-twilio-email-event-webhook-signature': 'MAA=',
  };
  expect(summaryOf(at('sendgrid', post('{}', headers)))).toBe('signature-mismatch');
});

// From Atlassian's pages on the webhooks of Bitbucket Cloud and Jira, as other projects quote them.
it.each(['bitbucket', 'jira'] as const)("%s accepts Atlassian's test values", (provider) => {
  const signature = 'sha256=a4771c39fbe90f317c7824e83ddef3caae9cb3d976c214ace1f2937e133263c9';
  const request = post('Hello World!', { 'x-hub-signature': signature });
  expect(summaryOf(receive({ provider, secrets: ["It's a Secret to Everybody"] }, request))).toBe(
    'event',
  );
});

it('takes no header for a credential that a provider has its id, type or key in', () => {
  const places = providerNames.flatMap((provider) => {
    const { id, type, key } = providerOf({ provider, secrets: [] });
    return [id, type, key].join().match(/header:[\w-]+/g) ?? [];
  });
  expect(places).toContain('header:x-event-key');
  expect(
    places.filter((typeFrom) => settingsFault({ provider: 'token', secrets: [], typeFrom })),
  ).toEqual([]);
});

describe('a handshake', () => {
  it.each(providerNames)('by HEAD gets 200 from %s, and proves nothing', (provider) => {
    const receiver = receiverOf('shop', { provider, secrets: [] });
    expect(receiver({ ...post(''), method: 'HEAD' }, NOW_MS)).toMatchObject({
      isVerified: false,
      response: { status: 200 },
    });
  });

  it('of Meta gets a plain challenge back for the verify token, which signs no event', () => {
    const get = (token: string, challenge: string) =>
      at('meta', {
        ...post(''),
        method: 'GET',
        query: `hub.mode=subscribe&hub.challenge=${challenge}&hub.verify_token=${token}`,
      });
    expect(get('a-word', '123')).toMatchObject({
      isVerified: false,
      response: { status: 200, body: '123' },
    });
    expect(summaryOf(get('other', '123'))).toBe('signature-mismatch');
    expect(summaryOf(get('a-word', '<b>'))).toBe('signature-malformed');
    const swapped = { ...settingsOf('meta'), secrets: ['the-app-secret'], verifyToken: SECRET };
    expect(summaryOf(receive(swapped, sampleOf('meta', {})))).toBe('signature-mismatch');
  });

  const challenge = (plainToken: string) =>
    sampleOf('zoom', { event: 'endpoint.url_validation', payload: { plainToken } });

  it('of Zoom is answered with the secret that signed it', () => {
    const answer = at('zoom', challenge('abc'));
    expect(answer).toMatchObject({
      isVerified: true,
      response: { body: expect.stringContaining('"encryptedToken"') },
    });
    expect(
      receive({ provider: 'zoom', secrets: ['another-secret', SECRET] }, challenge('abc')),
    ).toEqual(answer);
  });

  it('of Zoom signs nothing for a stranger, and never the text of an event', () => {
    const { body } = challenge('abc');
    expect(summaryOf(at('zoom', post(body)))).toBe('signature-missing');
    expect(summaryOf(at('zoom', { ...challenge('seen'), body }))).toBe('signature-mismatch');
    expect(summaryOf(at('zoom', challenge(`v0:${NOW_SECONDS}:1`)))).toBe('signature-malformed');
  });

  it.each([
    ['discord', { type: 0 }, 204],
    ['line', { destination: 'k', events: [] }, 200],
  ] as const)('of %s is not stored', (provider, body, status) => {
    expect(sent(provider, body)).toMatchObject({
      outcome: 'handshake',
      isVerified: true,
      response: { status },
    });
  });
});
