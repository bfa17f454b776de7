import { publishEvents } from '#kafka/contracts/ingest.contracts.js';
import { settleMessages } from '#kafka/contracts/queues.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { assertFits, payloadOf } from './contract-schemas.js';

const state = {
  uid: 'u',
  id: 'orders',
  topic: 'orders',
  topicUid: 't',
  kafkaTopicId: 'k',
  tenant: null,
  start: {},
  filters: [{ number: 1, from: {}, filter: null }],
  recordHeaders: [],
  status: 'active',
  reason: null,
  since: '2026-01-01',
  createdAt: '2026-01-01',
};

const check = (kind: string, settings: unknown) => () =>
  assertFits(subscriptionsState.name, subscriptionsState.schema, { ...state, kind, settings });

describe('the schema of subscriptions', () => {
  it('checks the settings of each kind', () => {
    expect(check('stream', null)).not.toThrow();
    expect(check('stream', {})).toThrow('/settings must be null');
    expect(check('queue', { leaseSeconds: 30 })).toThrow('/settings must have');
    expect(check('webhook', { url: 'https://shop.example' })).toThrow('/settings must have');
    expect(check('webhook', null)).toThrow('/settings must be object');
  });

  it('rejects an unknown kind', () => {
    expect(check('pigeon', { visibilityTimeoutSeconds: 30 })).toThrow('/kind');
  });
});

const read = (text: string): unknown => payloadOf(publishEvents, Buffer.from(text, 'latin1'));

describe('a command with a member that is not parsed', () => {
  it('keeps the bytes of that member, the last one if it repeats', () => {
    expect(read(' {"events":1,"topic":"t\\u0031","ev\\u0065nts" : [ 1.0 ] } ')).toEqual({
      topic: 't1',
      events: Buffer.from('[ 1.0 ]'),
    });
  });

  it.each([
    ['REQUEST.INVALID_UTF8', '{"topic":"t","events":["\xff"]}'],
    ['REQUEST.MALFORMED_JSON', '{"topic":"t","events":[1,]}'],
    ['REQUEST.MALFORMED_JSON', '{"topic":"t","events":[]}}'],
    ['REQUEST.INVALID', '[]'],
    ['REQUEST.INVALID', '{"topic":"t"}'],
    ['REQUEST.INVALID', '{"topic":1,"events":[]}'],
    ['REQUEST.UNKNOWN_FIELD', '{"topic":"t","events":[],"__proto__":{}}'],
  ])('is rejected with %s: %s', (code, text) => {
    expect(() => read(text)).toThrow(expect.objectContaining({ code }));
  });
});

it("keeps the digits of a worker's result", () => {
  const text = '{"id":"jobs","verb":"ack","receipts":["r"],"result":1234567890123456789}';
  expect(JSON.stringify(payloadOf(settleMessages, Buffer.from(text)))).toBe(text);
});
