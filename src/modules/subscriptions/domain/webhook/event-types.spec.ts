import { filterOfTypes, isTypePattern, typesOfFilter } from './event-types.js';

describe('a list of event types', () => {
  it('is read back from its filter, and from a single condition', () => {
    expect(typesOfFilter(filterOfTypes(['a', 'b', 'a'])!)).toEqual(['a', 'b']);
    expect(typesOfFilter({ exact: { type: 'a' } })).toEqual(['a']);
    const any = [{ exact: { type: 'a' } }, { exact: { type: ['b', 'c'] } }];
    expect(typesOfFilter({ any })).toEqual(['a', 'b', 'c']);
  });

  it.each([
    { prefix: { type: 'a' } },
    { exact: { type: 'a', subject: 'b' } },
    { any: [{ exact: { type: 'a' } }, { exact: { subject: 'b' } }] },
    { not: { exact: { type: 'a' } } },
  ])('is not found in %j', (filter) => {
    expect(typesOfFilter(filter)).toBeUndefined();
  });
});

describe('a pattern in place of an event type', () => {
  it.each(['*', 'order.*', '*.paid', '#', 'order.>', 'a/+/b', 'order.%', '^order', 'paid$', 'a|b'])(
    'is found in %s',
    (type) => expect(isTypePattern(type)).toBe(true),
  );

  it.each(['order.paid', 'orders/create', 'repo:push', 'drive#change', 'Order$Paid', 'Order+Paid'])(
    'is not found in %s',
    (type) => expect(isTypePattern(type)).toBe(false),
  );
});
