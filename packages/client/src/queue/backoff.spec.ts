import { exponentialBackoff } from './backoff.js';

describe('an exponential backoff', () => {
  it('grows in whole seconds up to its longest pause, within the length that Millrace allows', () => {
    expect(exponentialBackoff({ firstSeconds: 2, factor: 1.5, maxSeconds: 10 })).toEqual([
      2, 3, 5, 7, 10,
    ]);
    expect(exponentialBackoff().slice(-2)).toEqual([2_048, 3_600]);
    expect(exponentialBackoff({ factor: 1.01 })).toHaveLength(32);
  });

  it('keeps the fractions below a second', () => {
    const options = { firstSeconds: 0.05, factor: 3, maxSeconds: 4 };
    expect(exponentialBackoff(options)).toEqual([0.05, 0.15, 0.45, 2, 4]);
  });

  it.each([
    { firstSeconds: 0 },
    { factor: 1 },
    { maxSeconds: Infinity },
    { firstSeconds: 5_000 },
    { delay: 1 },
  ])('refuses %j', (options) => {
    expect(() => exponentialBackoff(options)).toThrow(
      expect.objectContaining({ code: 'CLIENT.ARGUMENT_INVALID' }),
    );
  });
});
