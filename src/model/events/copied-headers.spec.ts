import { headerOf, place, readForeign } from '../../../test/support/foreign-record.js';
import { plainEvent } from './cloud-event.js';
import { signOfCopiedHeaders, withoutAttributes } from './copied-headers.js';
import { isTombstone } from './event-key.js';

const headersOf = (values: Record<string, string>) =>
  Object.entries(values).map(([name, value]) => headerOf(name, value));

describe('a record without its attributes', () => {
  const copied = headersOf({
    ce_specversion: '1.0',
    ce_id: 'order-1',
    ce_source: '/shop',
    ce_type: 'order.placed',
    ce_time: '2020-01-01T00:00:00Z',
    ce_tenant: 'acme',
    ce_partitionkey: 'order-1',
    ce_uniquekey: 'order-1',
    ce_delayseconds: '3600',
    ce_correlationid: 'chain',
    'Content-Type': 'application/cloudevents+json',
    'x-request-id': '7',
  });
  const headers = withoutAttributes(copied, place.topic);
  const key = Buffer.from('word');

  it('is read like a record that never had any', () => {
    const record = { key, value: Buffer.from('3') };
    expect(plainEvent(readForeign({ ...record, headers }))).toEqual(
      plainEvent(readForeign(record)),
    );
    expect(headers).toContainEqual(headerOf('x-request-id', '7'));
  });

  it('is a tombstone if its value is null', () => {
    expect(isTombstone(readForeign({ key, headers: copied }))).toBe(false);
    expect(isTombstone(readForeign({ key, headers }))).toBe(true);
  });

  it('takes no tenant from a payload that looks like an event', () => {
    const forged = { specversion: '1.0', id: 'a', source: '/b', type: 'c', tenant: 'victim' };
    const value = Buffer.from(JSON.stringify(forged));
    expect(readForeign({ value }).tenant).toBe('victim');
    const event = readForeign({ value, headers });
    expect([event.tenant, event.type, event.data?.bytes]).toEqual([undefined, 'orders', value]);
  });
});

describe('signs of copied headers', () => {
  it.each([
    ['partitionkey', 'word', { ce_partitionkey: 'order-1' }],
    ['partitionkey', null, { ce_partitionkey: 'order-1' }],
    ['source', 'a', { ce_partitionkey: 'a', ce_source: '/topics/carts' }],
    [undefined, 'a', { ce_partitionkey: 'a', ce_source: '/topics/orders' }],
    [undefined, 'a', { ce_source: '/shop' }],
    [undefined, 'a', { ce_source: '/topics/carts/items' }],
    [undefined, null, { ce_source: '/topics/carts', ce_deadlettersource: 'queue' }],
    [undefined, 'a', {}],
  ])('are %s with the key %s and %j', (sign, key, headers) => {
    const record = { key: key === null ? null : Buffer.from(key), headers: headersOf(headers) };
    expect(signOfCopiedHeaders({ ...place, value: null, ...record })).toBe(sign);
  });
});
