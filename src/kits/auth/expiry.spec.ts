import { expiryOfToken } from './expiry.js';
import { ADMIN } from './principal.js';

const second = (number: number): Date => new Date(number * 1_000);

describe('a session or a read token for a minute', () => {
  it.each([
    [{}, 60],
    [{ keyExpiresAt: second(90) }, 60],
    [{ keyExpiresAt: second(30) }, 30],
    [{ keyExpiresAt: second(30), sessionExpiresAt: second(20) }, 20],
  ])('of a caller with %j ends after %d s', (limits, seconds) => {
    expect(expiryOfToken({ ...ADMIN, ...limits }, second(0), 60)).toEqual(second(seconds));
  });
});
