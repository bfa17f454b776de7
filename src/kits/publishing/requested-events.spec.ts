import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';

import { SchemaUnusable } from './domain/admission.errors.js';
import { eventsOf, inRequestOrder, responseItemsOf } from './requested-events.js';

const event = { specversion: '1.0', source: '/shop', type: 'paid', data: { total: 1 } };
const keyed = { ...event, idempotencyKey: 'k' };
const header = { 'idempotency-key': 'k' };
const partial = { partial: 'true' };

const read = (events: readonly object[], query = {}, headers = {}, isScheduled = true) =>
  eventsOf(
    {
      headers: { 'content-type': 'application/cloudevents-batch+json', ...headers },
      params: { topic: 'orders' },
      query,
      body: Buffer.from(JSON.stringify(events)),
    },
    { isScheduled },
  );

describe('the events of a request', () => {
  it('have keys and times of their own, which are no attributes', () => {
    const { events, keys, times } = read([
      { ...event, id: 'a', delaySeconds: 5, idempotencyKey: null },
      { ...keyed, publishAt: null },
    ]);
    expect(events.map(({ extensions }) => extensions)).toEqual([{}, {}]);
    expect(keys.map((each) => each?.key)).toEqual([undefined, 'k']);
    expect(times).toEqual([{ delaySeconds: 5 }]);
  });

  it('may spell the extension uniquekey as uniqueKey', () => {
    const [alias, plain] = ['uniqueKey', 'uniquekey'].map((name) =>
      read(['é"', 'b'].map((id) => ({ ...keyed, id, [name]: id }))),
    );
    expect(alias!.events.map(({ extensions }) => extensions)).toEqual([
      { uniquekey: 'é"' },
      { uniquekey: 'b' },
    ]);
    expect(JSON.stringify(alias!.keys)).toBe(JSON.stringify(plain!.keys));
  });

  it('have the fingerprint that earlier versions stored for the header', () => {
    const stored = { key: 'k', fingerprint: '614df5295f6894bd667a51323dc7dd39' };
    expect(read([event], { delaySeconds: '5' }, header).idempotency).toMatchObject(stored);
    expect(read([{ ...event, delaySeconds: 5 }], {}, header).idempotency).toMatchObject(stored);
    expect(read([keyed], { delaySeconds: '5', ...partial }).keys).toMatchObject([stored]);
    expect(read([{ ...keyed, delaySeconds: 5 }], { publishAt: 'x' }).keys).toMatchObject([stored]);
  });

  it("change the header's fingerprint with their times", () => {
    const [one, other] = [1, 2].map((delaySeconds) =>
      read([event, { ...event, delaySeconds }], {}, header),
    );
    expect(one!.idempotency!.fingerprint).not.toBe(other!.idempotency!.fingerprint);
  });

  it('fail alone if the request asks for it', () => {
    const requested = read([event, keyed, { ...keyed, idempotencyKey: 7 }, keyed], partial);
    const items = inRequestOrder(requested, requested.keys);
    expect(responseItemsOf(items, 'r1')).toMatchObject([
      { error: { code: 'EVENTS.ATTRIBUTE_MISSING', status: 400, attribute: 'id' } },
      { key: 'k' },
      { error: { code: 'INGEST.IDEMPOTENCY_KEY_INVALID' } },
      { key: 'k' },
    ]);
  });

  it('leave one line in the log if they fail with an internal error', () => {
    const log = jest.spyOn(Logger.prototype, 'error').mockReturnValue();
    const error = new SchemaUnusable('The schema cannot be compiled.');
    const [item] = responseItemsOf([error, error], 'r1');
    expect(item).toMatchObject({ error: { status: 500, requestId: 'r1' } });
    expect(log.mock.calls).toEqual([[expect.stringContaining('r1'), error]]);
    log.mockRestore();
  });

  it.each([
    ['Event 1 of the batch', () => read([keyed, { ...keyed, idempotencyKey: '' }])],
    ['not both', () => read([keyed], {}, header)],
    ['names a whole request', () => read([event], partial, header)],
    ['true or false', () => read([keyed], { partial: '1' })],
    ['To publish later', () => read([{ ...keyed, publishAt: 5 }], {}, {}, false)],
    ['at most 1000', () => read([{}, ...Array.from({ length: 1_000 }, () => keyed)], partial)],
  ])('are refused whole: %s', (message, reading) => {
    expect(reading).toThrow(message);
  });
});
