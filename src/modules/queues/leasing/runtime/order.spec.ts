import { jest } from '@jest/globals';
import * as fc from 'fast-check';

import type { Delivery } from '#engine/core/delivery.js';
import { KeyLine } from '#engine/core/lane/key-line.js';
import { LaneReading } from '#engine/core/lane/lane-reading.js';
import { LaneRows } from '#engine/core/lane/lane-rows.js';
import { OrderChange } from '#engine/core/order-change.js';
import type { Settlement } from '#model/deliveries/lease-shapes.js';
import { cases } from '../../../../../test/support/property-cases.js';
import { OrderRun, type OrderOptions } from './testing/order-run.js';

type Name = Exclude<keyof OrderRun, 'simulation' | 'started' | 'drain'>;
type Step = { [Each in Name]: readonly [Each, ...Parameters<OrderRun[Each]>] }[Name];

const ACK = { verb: 'ack' } as const;
const nack = (delayMs: number): Settlement => ({ verb: 'nack', delayMs });
const jobs = (count: number, more = {}) =>
  Array.from({ length: count }, () => ({ key: 'k', ...more }));

/** @returns the offsets in the order in which workers have got them */
async function play(options: OrderOptions, script: readonly Step[]): Promise<number[]> {
  const run = new OrderRun(options);
  await run.simulation.takeOver();
  try {
    for (const [name, ...given] of script) {
      await Reflect.apply(run[name], run, given);
      run.simulation.check();
    }
    await run.drain();
  } finally {
    await run.simulation.kill();
  }
  return run.started;
}

const step = <Each extends Name>(
  weight: number,
  name: Each,
  ...given: { [At in number]: fc.Arbitrary<unknown> } & fc.Arbitrary<unknown>[]
) => ({
  weight,
  arbitrary: fc.tuple(fc.constant(name), ...given) as unknown as fc.Arbitrary<Step>,
});

const job = fc.record({
  key: fc.constantFrom('k', 'k', 'k', 'l', undefined),
  tenant: fc.constantFrom('x', 'x', 'x', 'y', undefined),
  delayMs: fc.constantFrom(0, 0, 0, 0, 0, 0, 7_000),
});
const settings = fc.record({
  ordering: fc.constantFrom('key', 'key', 'key', 'none', 'none', 'partition', 'key-or-partition'),
  hasLimit: fc.constantFrom(false, false, true),
});
const failure = fc.constantFrom<Settlement[]>(
  nack(0),
  nack(2_000),
  nack(12_000),
  nack(12_000),
  { verb: 'release' },
  { verb: 'release', delayMs: 12_000 },
  { verb: 'reject', reason: 'No.' },
);
const COMMON = [
  step(6, 'publish', fc.array(job, { minLength: 1, maxLength: 6 })),
  step(8, 'receive', fc.constantFrom(1, 5, 5), fc.constantFrom(0, 9, 9)),
  step(6, 'settle', fc.oneof(fc.constant(0), fc.nat(5)), fc.constant(ACK)),
  step(6, 'settle', fc.nat(5), failure),
  step(4, 'wait', fc.constantFrom(0, 1_100, 3_000, 8_000)),
  step(3, 'crash'),
  step(1, 'handOver'),
  step(1, 'sleep'),
];
const RESENDS = [
  step(5, 'resend', fc.nat(20), fc.constantFrom('runs', 'runs', 'dies')),
  step(2, 'setStatus', fc.constantFrom('active', 'paused')),
];
const CHANGES = [step(5, 'change', settings, fc.constantFrom('runs', 'runs', 'is down'))];
const COMPACTION = [step(2, 'compact')];

/** Plays random scripts. @param endOnFailure true saves the search for the shortest one that fails */
function explore(more: typeof COMMON, numRuns = cases(150), endOnFailure = false): Promise<void> {
  const options = fc
    .tuple(settings, fc.boolean(), fc.constantFrom(undefined, 4))
    .map(([first, hasGroup, maxPending]) => ({ ...first, hasGroup, maxPending }));
  const script = fc.array(fc.oneof(...COMMON, ...more), { maxLength: 40, size: 'max' });
  const property = fc.property(options, script, async (...given) => void (await play(...given)));
  const plugins = [fc.defaultReporter({ includeErrorInReport: true })];
  return fc.assert(property, { numRuns, endOnFailure, plugins });
}

describe("a key's order", () => {
  it.each([
    ['followers that are settled in any order', []],
    ['resends and pauses', RESENDS],
    ['changed settings', CHANGES],
    ['compaction', COMPACTION],
    ['all of these', [...RESENDS, ...CHANGES, ...COMPACTION]],
  ])('holds through crashes, with %s', async (_, more) => {
    await expect(explore(more)).resolves.toBeUndefined();
  });

  it('holds if a follower fails while the ack before it is unsent, and the owner dies', async () => {
    const started = await play({ ordering: 'key' }, [
      ['publish', jobs(3)],
      ['receive', 2, 9],
      ['settle', 0, ACK],
      ['settle', 1, nack(0)],
      ['crash'],
      ['receive', 2, 0],
    ]);
    // The lease of 1 has outlived the crash, so its ack counts.
    expect(started).toEqual([0, 1, 2, 2]);
  });

  it.each(['runs', 'is down'] as const)(
    "holds if a group's queue gets a limit during a job that then fails; its owner %s",
    async (owner) => {
      const started = await play({ ordering: 'key', hasGroup: true }, [
        ['publish', jobs(2, { tenant: 'x' })],
        ['receive', 2, 0],
        ['change', { ordering: 'key', hasLimit: true }],
        ['settle', 0, nack(12_000)],
        ['change', { ordering: 'key', hasLimit: true }, owner],
        ['publish', jobs(1, { tenant: 'x' })],
        ['receive', 2, 0],
      ]);
      expect(started).toEqual([0, 0, 1, 2]);
    },
  );

  it.each<[string, boolean, Step[]]>([
    ['in memory', false, []],
    ['in memory, and the owner dies', false, [['wait', 0], ['crash']]],
    ['behind a limit', true, []],
  ])('holds for a resent job that waits %s', async (_, hasLimit, then) => {
    const started = await play({ ordering: 'key', hasLimit }, [
      ['setStatus', 'paused'],
      ['publish', jobs(9, { tenant: 'x' })],
      ['resend', 2],
      ['resend', 8],
      ...then,
    ]);
    expect(started).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
  });

  it('holds without a gap if compaction removes the jobs behind a retry', async () => {
    const started = await play({ ordering: 'key' }, [
      ['publish', jobs(1)],
      ['receive', 1, 0],
      ['settle', 0, nack(12_000)],
      ['publish', jobs(20)],
      ['wait', 1_100],
      ['compact'],
      ['crash'],
    ]);
    expect(started).toEqual([0, 20]);
  });

  it.each(['runs', 'is down'] as const)(
    'includes the retries from before it was turned on, also outside memory; the owner %s',
    async (owner) => {
      const three = [{ key: 'k' }, { key: 'l' }, { key: 'm' }];
      const started = await play({ ordering: 'none' }, [
        ['publish', three],
        ['receive', 3, 0],
        ...three.map((): Step => ['settle', 0, nack(12_000)]),
        ['wait', 0],
        ['change', { ordering: 'key' }, owner],
        ['publish', three],
        ['receive', 6, 0],
      ]);
      expect(started.slice(3, 6).toSorted((one, other) => one - other)).toEqual([0, 1, 2]);
    },
  );

  it.each([false, true])(
    'can be given up while a partition is stuck; group: %s',
    async (hasGroup) => {
      const started = await play({ ordering: 'partition', hasGroup }, [
        ['publish', jobs(1)],
        ['receive', 1, 0],
        ['change', { ordering: 'none' }],
        ['settle', 0, nack(12_000)],
        ['publish', jobs(1)],
        ['receive', 1, 0],
      ]);
      expect(started).toEqual([0, 1, 0]);
    },
  );

  it.each(['partition', 'key-or-partition'] as const)(
    'by %s loses no job of a tenant with a backlog and a limit',
    async (ordering) => {
      const published = jobs(12, { key: undefined, tenant: 'x' });
      const started = await play({ ordering, hasLimit: true }, [['publish', published]]);
      expect(started).toEqual([...published.keys()]);
    },
  );
});

describe('the simulation', () => {
  afterEach(() => jest.restoreAllMocks());
  const ignore = () => undefined;
  const rule = (mayStart: (line: KeyLine, delivery: Delivery) => boolean) => () =>
    jest.spyOn(KeyLine.prototype, 'mayStart').mockImplementation(function (this: KeyLine, each) {
      return mayStart(this, each);
    });
  const isIdle = ({ members }: KeyLine, asking: Delivery) =>
    members.every((each) => each === asking || each.state !== 'running');

  it.each<[string, typeof COMMON, () => unknown]>([
    [
      'a job that need not be the first',
      [],
      rule((line, each) => !line.holds(each) && isIdle(line, each)),
    ],
    [
      'a job that starts beside a follower',
      [],
      rule((line, each) => line.members[0] === each && !line.holds(each)),
    ],
    [
      'a held job that starts',
      RESENDS,
      rule((line, each) => line.members[0] === each && isIdle(line, each)),
    ],
    [
      'a row without those before it',
      [],
      () =>
        jest.spyOn(LaneRows.prototype as never, 'keepEarlier').mockImplementation(ignore as never),
    ],
    [
      'a resend that is not held',
      RESENDS,
      () => jest.spyOn(LaneReading.prototype, 'holdIfEarly').mockImplementation(ignore),
    ],
    [
      'a lane that reads on during a change',
      CHANGES,
      () => jest.spyOn(OrderChange.prototype, 'isUnderWay', 'get').mockReturnValue(false),
    ],
  ])('finds %s', async (_, more, plant) => {
    plant();
    await expect(explore(more, 2_000, true)).rejects.toThrow('PromiseBroken');
  });
});
