import { linesOf, sharedPrefix } from './label.js';

it.each([
  ['build.internal.code-generation.request.1', ['build.internal.code-generation.request.1']],
  [`${'part.'.repeat(10)}request`, ['part.'.repeat(10), 'request']],
  ['x'.repeat(60), ['x'.repeat(51), 'x'.repeat(9)]],
])('shows all of the name %s', (name, lines) => {
  expect(linesOf(name)).toEqual(lines);
});

it('keeps the start and the end of a name that would fill the map', () => {
  const lines = linesOf(`first.${'middle.'.repeat(100)}last`);
  expect(lines).toHaveLength(5);
  expect(lines.join('')).toMatch(/^first\..*….*last$/);
});

it.each([
  [['com.acme.a.v1', 'com.acme.b.v1', 'com.acme.bb.v1', 'notifications'], 'com.acme.'],
  [['shop-a', 'shop-ab', 'shop-abc'], 'shop-'],
  [['shop.a', 'shop.b'], ''],
  [['a.x', 'a.y', 'a.z', 'b.x', 'b.y', 'b.z'], ''],
  [[], ''],
])('finds the prefix that most of %j share', (names, prefix) => {
  expect(sharedPrefix(names)).toBe(prefix);
});
