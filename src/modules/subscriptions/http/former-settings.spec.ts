import { translateFormerSettings } from './former-settings.js';

describe('the settings of 0.2.0', () => {
  it.each<[string, object, object]>([
    [
      'queue',
      { maxDeliveries: null, backoffSeconds: [], maxOutstanding: 2, ordering: 'key' },
      {
        retry: { maxAttempts: null, backoffSeconds: [], maxLostLeases: null },
        concurrency: 2,
        ordering: 'key',
      },
    ],
    ['webhook', { maxInFlight: null, retry: null }, { concurrency: null, retry: null }],
    [
      'webhook',
      { retry: { scheduleSeconds: [], jitter: 0 } },
      { retry: { maxAttempts: 1, backoffSeconds: [], jitter: 0 } },
    ],
    [
      'webhook',
      { retry: { scheduleSeconds: null } },
      { retry: { maxAttempts: 10, backoffSeconds: null } },
    ],
  ])('of a %s keep their meaning: %j', (kind, former, present) => {
    expect(translateFormerSettings({ kind, [kind]: former })).toStrictEqual({
      kind,
      [kind]: present,
    });
  });

  it.each([
    { queue: { maxDeliveries: 3, retry: { maxAttempts: 3 } } },
    { queue: { backoffSeconds: [], retry: null } },
    { webhook: { maxInFlight: 1, concurrency: null } },
    { webhook: { retry: { scheduleSeconds: [1], maxAttempts: 5 } } },
  ])('are refused beside their successors: %j', (body) => {
    expect(() => translateFormerSettings(body)).toThrow(/replaces/);
  });

  it.each([null, 'text', { queue: [] }])('leave %j to the validation', (body) => {
    expect(translateFormerSettings(body)).toBe(body);
  });
});
