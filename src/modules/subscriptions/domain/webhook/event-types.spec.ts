import { filterOfTypes, isUnsupportedPattern, typesOfFilter, withTypes } from './event-types.js';

describe('a list of event types', () => {
  it('is read back from its filter, and from a single condition', () => {
    expect(typesOfFilter(filterOfTypes(['a', 'b', 'a'])!)).toEqual(['a', 'b']);
    expect(typesOfFilter({ exact: { type: 'a' } })).toEqual(['a']);
    const any = [{ exact: { type: 'a' } }, { exact: { type: ['b', 'c'] } }];
    expect(typesOfFilter({ any })).toEqual(['a', 'b', 'c']);
  });

  it('has patterns, which become prefixes', () => {
    const filter = { any: [{ exact: { type: ['a'] } }, { prefix: { type: 'order.' } }] };
    expect(filterOfTypes(['order.*', 'a'])).toEqual(filter);
    expect(typesOfFilter(filter)).toEqual(['a', 'order.*']);
  });

  it.each([
    { exact: { type: 'order.*' } },
    { prefix: { type: 'a' } },
    { exact: { type: 'a', subject: 'b' } },
    { any: [{ exact: { type: 'a' } }, { exact: { subject: 'b' } }] },
    { not: { exact: { type: 'a' } } },
  ])('is not found in %j', (filter) => {
    expect(typesOfFilter(filter)).toBeUndefined();
  });
});

describe('an unsupported pattern', () => {
  it.each([
    '*',
    'order*',
    'a.*.*',
    '*.paid',
    '#',
    'order.>',
    'a/+/b',
    'order.%',
    '^order',
    'paid$',
    'a|b',
  ])('is found in %s', (type) => expect(isUnsupportedPattern(type)).toBe(true));

  it.each([
    'order.paid',
    'order.*',
    'orders/create',
    'repo:push',
    'drive#change',
    'Order$Paid',
    'Order+Paid',
  ])('is not found in %s', (type) => expect(isUnsupportedPattern(type)).toBe(false));
});

it.each([
  { not: { exact: { type: 'internal' } } },
  { exact: { type: 'a', source: '/shop' } },
  { any: [{ exact: { type: 'a' } }, { data: { exists: { a: true } } }] },
])('a choice of all types keeps the condition %j', (fixed) => {
  expect(withTypes({ all: [{ all: [fixed, { exact: { type: 'b' } }] }] }, null)).toEqual(fixed);
});

it('no series of choices removes one of several lists of types', () => {
  const both = { all: [{ prefix: { type: 'order.' } }, { exact: { type: ['order.paid', 'a'] } }] };
  const chosen = withTypes(both, filterOfTypes(['a']));
  expect(chosen).toEqual({ all: [{ exact: { type: ['a'] } }, { any: [both] }] });
  expect(withTypes(withTypes(chosen, null), null)).toEqual({ any: [both] });
});
