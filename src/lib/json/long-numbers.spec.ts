import { parseKeepingDigits } from './long-numbers.js';

describe('JSON with long numbers', () => {
  it.each([
    '1234567890123456789',
    '[-9007199254740993,0.12345678901234567890123]',
    '[1e400,1E-400,1e9999999999999999]',
    '{"text":"\\" 1234567890123456789","number":{"__proto__":1234567890123456789}}',
  ])('keeps %s', (text) => {
    expect(JSON.stringify(parseKeepingDigits(text))).toBe(text);
  });

  it('has plain numbers where a double keeps the value', () => {
    const text = '[0.30000000000000004,30.000000000000000000,9007199254740991,1e21]';
    expect(parseKeepingDigits(text)).toEqual(JSON.parse(text));
  });
});
