import type { CloudEvent } from '#model/events/cloud-event.js';
import type { QueueSettings } from '#model/subscriptions/queue-settings.js';
import {
  ackDelayMsOf,
  checkedSnooze,
  backoffProblem,
  ownSettlementsOf,
  queuePolicy,
} from './queue-policy.js';

const settings = { delaySeconds: 60, retry: { backoffSeconds: [] } } as unknown as QueueSettings;

const delayOf = (delayseconds: unknown, retentionSeconds: number | undefined, runat?: string) =>
  queuePolicy(settings, () => retentionSeconds).delayMsOf(
    {
      extensions: { delayseconds, runat },
    } as unknown as CloudEvent,
    () => 5_000,
  );

describe('the delay of acks', () => {
  it.each([
    ['none', 20_000, 40],
    ['key', 20_000, 0],
    ['none', 10, 0],
  ] as const)('with ordering %s and a concurrency of %i is %i ms', (ordering, concurrency, ms) => {
    expect(ackDelayMsOf({ ...settings, ordering, concurrency })).toBe(ms);
  });
});

describe('prefetch', () => {
  it.each<[object, boolean]>([
    [{ ordering: 'key' }, true],
    [{ concurrency: 999 }, false],
    [{ maxPerSecond: 5_000 }, false],
    [{ perTenant: { concurrency: 500 } }, false],
    [{ perKey: { maxPerSecond: 500 } }, false],
    [{ debounce: { seconds: 1 } }, false],
  ])('with %j is allowed: %s', (change, isAllowed) => {
    expect(queuePolicy({ ...settings, ...change }, () => -1).allowsPrefetch).toBe(isAllowed);
  });
});

describe("a consumer group's queue", () => {
  it.each<[object, boolean]>([
    [{}, true],
    [{ perKey: { maxPerSecond: 500 } }, false],
    [{ perTenant: { concurrency: 500 } }, false],
    [{ debounce: { seconds: 1 } }, false],
  ])('with %j gives a key of two tenants one order: %s', (change, isShared) => {
    const policy = queuePolicy({ ...settings, consumerGroup: 'billing', ...change }, () => -1);
    expect(policy.ordersByKafkaKey).toBe(isShared);
  });

  it.each([
    [null, true],
    [true, false],
  ])('with enforceSchemas %s gets the records that break a schema: %s', (enforceSchemas, gets) => {
    const ofGroup = { ...settings, consumerGroup: 'billing', enforceSchemas };
    expect(queuePolicy(ofGroup, () => -1).ignoresSchemas).toBe(gets);
  });
});

describe("a message's delay", () => {
  it.each([
    ['1970-01-01T01:00:07.5+01:00', 2_500],
    ['1970-01-01T00:00:01Z', 0],
    ['night shift', 60_000],
  ])('until %p is %p ms', (runat, ms) => {
    expect(delayOf(undefined, 600, runat)).toBe(ms);
  });

  it.each([
    [undefined, 60, 60_000],
    [0, 0, 0],
    ['1.5', 60, 1_500],
    ['-0.004', 60, 0],
    [-1, 60, 0],
    [604_800, 604_800, 604_800_000],
    ['604800', -1, 604_800_000],
    [100, undefined, 100_000],
  ])('of %p under a retention of %p is %p ms', (own, retentionSeconds, ms) => {
    expect(delayOf(own, retentionSeconds)).toBe(ms);
  });

  it.each([
    [2_592_000, -1, 'at most 604800'],
    ['3d', -1, 'number of seconds'],
    ['', -1, 'number of seconds'],
    [true, -1, 'number of seconds'],
    [61, 60, 'only 60 s'],
    [undefined, 59, "queue's `delaySeconds` is 60"],
  ])('of %p under a retention of %p is a fault: %s', (own, retentionSeconds, text) => {
    expect(delayOf(own, retentionSeconds)).toEqual({
      code: 'QUEUES.DELAY_INVALID',
      message: expect.stringContaining(text),
    });
  });
});

describe('the pause of a nack', () => {
  it.each([
    [20, 20_000, 60, undefined],
    [21, 20_000, 60, 'only 40 s more'],
    [1, 90_000, 60, 'only 0 s more'],
    [0, 90_000, 60, undefined],
    [600, 90_000, -1, undefined],
    [600, 90_000, undefined, undefined],
  ])('of %p s at an age of %p ms under a retention of %p: %s', (delay, ageMs, retention, why) => {
    expect(backoffProblem(delay, ageMs, retention)).toEqual(why && expect.stringContaining(why));
  });
});

describe('a snooze', () => {
  it.each([
    [45, 900, 1_000, 'release'],
    [46, 900, 1_000, 'reject'],
    [0, 990, 1_000, 'reject'],
    [90, 5_000, -1, 'release'],
  ])(
    'of %i s at the age of %i s, with a retention of %i s: %s',
    (seconds, age, retention, verb) => {
      const snooze = { verb: 'release', delayMs: seconds * 1_000 } as const;
      expect(checkedSnooze(snooze, age * 1_000, retention).verb).toBe(verb);
    },
  );
});

describe('mayBeOutage', () => {
  const request = { receipts: ['a', 'b'], reasons: ['one', 'two'], mayBeOutage: true };

  it('applies to each job of a nack with several reasons', () => {
    expect(ownSettlementsOf({ ...request, verb: 'nack' })).toMatchObject([
      { reason: 'one', mayBeOutage: true },
      { reason: 'two', mayBeOutage: true },
    ]);
  });

  it('is refused with another verb', () => {
    expect(() => ownSettlementsOf({ ...request, verb: 'reject' })).toThrow('Only `nack`');
  });
});
