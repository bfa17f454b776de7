import { FieldInvalid } from '#lib/http/request-errors.js';
import { KeyOutlivesCreator } from './access.errors.js';
import { checkedExpiry, statusOf } from './key-expiry.js';

const day = (number: number): Date => new Date(Date.UTC(2030, 0, 1) + number * 86_400_000);

describe('the expiry of a new key', () => {
  it('is optional, and may have an offset', () => {
    expect(checkedExpiry(null, undefined, day(0))).toBeNull();
    expect(checkedExpiry('2030-01-02T02:00:00+02:00', undefined, day(0))).toEqual(day(1));
  });

  it.each([
    '',
    '2030-06-01',
    '2030-06-01T12:00:00',
    '2030-02-30T12:00:00Z',
    '9999-12-31T23:00:00-02:00',
    day(0).toISOString(),
  ])('must not be %j', (wanted) => {
    expect(() => checkedExpiry(wanted, undefined, day(0))).toThrow(FieldInvalid);
  });

  it('is at most that of its creator', () => {
    expect(checkedExpiry(day(5).toISOString(), day(5), day(0))).toEqual(day(5));
    for (const wanted of [null, '2030-01-06T00:00:00.001Z'])
      expect(() => checkedExpiry(wanted, day(5), day(0))).toThrow(KeyOutlivesCreator);
  });
});

describe('the status of a key', () => {
  it.each([
    [null, 1_000, 'active'],
    [90, 82.9, 'active'],
    [90, 83, 'expiring'],
    [4, 2.9, 'active'],
    [4, 3, 'expiring'],
    [4, 4, 'expired'],
  ])('with a life of %s days is on day %s %s', (life, now, status) => {
    const expiresAt = life === null ? null : day(life);
    expect(statusOf({ createdAt: day(0), expiresAt }, day(now))).toBe(status);
  });
});
