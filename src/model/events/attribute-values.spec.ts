import { isInteger, isPlainText, isUri, isUriReference } from './attribute-values.js';

describe('attribute values', () => {
  it.each(['a', 'ü', '😀', 'a b', '\u00a0'])('accepts the text %j', (text) => {
    expect(isPlainText(text)).toBe(true);
  });

  it.each([
    '\u0000',
    'a\nb',
    '\u007f',
    '\u009f',
    '\ud800',
    '\udc00a',
    '\ufffe',
    '\ufdd0',
    '\u{1ffff}',
  ])('rejects the text %j', (text) => expect(isPlainText(text)).toBe(false));

  it.each([
    '/a',
    'a',
    'urn:a:b',
    'https://x.org/?a=b#c',
    '//host/p',
    '?q',
    'a/b:c',
    '%20',
    '//[::1]:80/',
  ])('accepts the URI-reference %s', (text) => expect(isUriReference(text)).toBe(true));

  it.each([
    '',
    'a b',
    'ä',
    '%2',
    '1a:b',
    'a#b#c',
    '<x>',
    'back\\slash',
    'a[1]',
    'http://a:port/',
    '/a"b',
  ])('rejects the URI-reference %j', (text) => expect(isUriReference(text)).toBe(false));

  it('checks a URI-reference of any length', () => {
    expect(isUriReference('/%20'.repeat(8_000_000))).toBe(true);
  });

  it('requires a scheme in a URI', () => {
    expect(isUri('/relative')).toBe(false);
    expect(isUri('urn:x')).toBe(true);
  });

  it('accepts only 32-bit integers', () => {
    expect([0, -1, 2147483647, -2147483648].every(isInteger)).toBe(true);
    expect([1.5, 2147483648, NaN, Infinity, -0].some(isInteger)).toBe(false);
  });
});
