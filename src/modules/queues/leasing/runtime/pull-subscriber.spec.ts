import * as fc from 'fast-check';

import type { Settlement } from '#model/deliveries/lease-shapes.js';
import { cases } from '../../../../../test/support/property-cases.js';
import { runsOf } from './testing/leased-event.js';
import { QueueRun, type RunOptions } from './testing/queue-run.js';

type Step = Exclude<keyof QueueRun, 'simulation' | 'model'>;
type Command = fc.AsyncCommand<object, QueueRun>;

/** A step with random arguments, as often as its weight says. */
function command<Name extends Step>(
  weight: number,
  name: Name,
  args: fc.Arbitrary<Parameters<QueueRun[Name]>>,
): fc.Arbitrary<Command>[] {
  const one = args.map((given): Command => ({
    check: () => true,
    run: async (_, run) => {
      await Reflect.apply(run[name], run, given);
      run.simulation.check();
    },
    toString: () => `${name}${JSON.stringify(given)}`,
  }));
  return Array.from({ length: weight }, () => one);
}

const age = fc.oneof(fc.nat(2), fc.nat(12));
const ages = fc.oneof(fc.subarray([6, 5, 4, 3, 2, 1, 0]), fc.array(age, { maxLength: 6 }));
const event = fc.record({
  key: fc.constantFrom('k', 'l', undefined),
  tenant: fc.constantFrom(undefined, 'x', 'x', 'y'),
  type: fc.constantFrom('a', 'b'),
  delayMs: fc.constantFrom(0, 0, 0, 0, 2_000, 6_000, 12_000),
  bytes: fc.constantFrom(100, 100, 4_000),
  schema: fc.nat(3),
  priority: fc.constantFrom(undefined, 'high' as const, 'low' as const),
});
const uniqueJob = fc
  .tuple(event, fc.boolean())
  .map(([each, joins]) => ({ ...each, key: each.key ?? 'k', isUnique: true, joins }));
const duplicates = fc
  .array(uniqueJob, { minLength: 1, maxLength: 3 })
  .map((some) => [...some, ...some.map((each) => ({ ...each, priority: undefined }))]);
const settlement = fc.constantFrom<Settlement[]>(
  { verb: 'release' },
  { verb: 'release', delayMs: 0 },
  { verb: 'release', delayMs: 2_000 },
  { verb: 'release', delayMs: 12_000, progress: '70' },
  { verb: 'extend', leaseMs: 1_000, stopping: true },
  { verb: 'extend', leaseMs: 5_000, stopping: true, progress: '60' },
  { verb: 'nack', delayMs: 0 },
  { verb: 'nack', delayMs: 2_000 },
  { verb: 'nack', delayMs: 7_000 },
  { verb: 'nack', delayMs: 12_000 },
  { verb: 'extend', leaseMs: 5_000 },
  { verb: 'extend', leaseMs: 5_000, progress: '50' },
  { verb: 'reject', reason: 'no' },
);
const commands = [
  ...command(5, 'publish', fc.tuple(fc.array(event, { minLength: 1, maxLength: 5 }))),
  ...command(6, 'receive', fc.tuple(fc.integer({ min: 1, max: 5 }))),
  ...command(2, 'receive', fc.tuple(fc.constantFrom(1, 2), fc.constant(undefined), fc.nat(4))),
  ...command(5, 'settle', fc.tuple(age, fc.constant({ verb: 'ack' }))),
  ...command(5, 'settle', fc.tuple(age, settlement)),
  ...command(3, 'settleMany', fc.tuple(ages, fc.constant({ verb: 'ack' }))),
  ...command(2, 'settleMany', fc.tuple(ages, settlement)),
  ...command(
    2,
    'ackSlowly',
    fc.tuple(age, fc.constantFrom('stored', 'failed', 'lost'), fc.boolean()),
  ),
  ...command(
    4,
    'wait',
    fc.tuple(fc.constantFrom(600, 1_100, 3_000, 11_000), fc.option(age, { freq: 2 })),
  ),
  ...command(4, 'cancel', fc.tuple(age)),
  ...command(2, 'addAgain', fc.tuple(age)),
  ...command(2, 'crash', fc.tuple()),
  ...command(
    2,
    'forget',
    fc.tuple(
      fc.array(event, { maxLength: 5 }),
      fc.oneof(settlement, fc.constant({ verb: 'ack' } as const)),
    ),
  ),
  ...command(1, 'handOver', fc.tuple()),
  ...command(1, 'ackAtFormerOwner', fc.tuple(age)),
  ...command(1, 'seek', fc.tuple(fc.nat(50))),
  ...command(1, 'changeFilter', fc.tuple(fc.constantFrom(null, 'a', 'b'))),
  ...command(2, 'setRegistry', fc.tuple(fc.constantFrom('up', 'down'))),
  ...command(1, 'learnFilter', fc.tuple()),
  ...command(3, 'sleep', fc.tuple(fc.constantFrom(0, 1_100, 11_000))),
  ...command(3, 'finishAndSleep', fc.tuple(fc.constantFrom(0, 11_000))),
  ...command(2, 'sleepAtAnyMoment', fc.tuple()),
  ...command(3, 'fillShare', fc.tuple(fc.constantFrom('x', 'all', undefined, undefined))),
  ...command(1, 'wake', fc.tuple()),
];

/** Events of few keys, which often wait. The keys `k` and `k38477brdo` share a slot. */
const crowd = fc.array(
  fc.record({
    key: fc.constantFrom('k', 'k', 'k38477brdo', 'l'),
    tenant: fc.constant('x'),
    type: fc.constantFrom('a', 'b'),
    delayMs: fc.constantFrom(0, 0, 7_000, 12_000),
    bytes: fc.constantFrom(100, 4_000),
  }),
  { minLength: 2, maxLength: 6 },
);
const crowdedCommands = [
  ...commands,
  ...command(6, 'publish', fc.tuple(crowd)),
  ...command(3, 'searchSlowly', fc.tuple(crowd, fc.constantFrom('stored', 'failed', 'lost'))),
  ...command(4, 'wait', fc.constant([1_100, null])),
  ...command(2, 'changeFilter', fc.tuple(fc.constantFrom(null, 'a', 'b'))),
];

/** Plays random scripts, with each way to count lost leases. */
function playAll(
  options: fc.Arbitrary<RunOptions>,
  scripts: fc.Arbitrary<Iterable<Command>>,
  numRuns: number,
) {
  const limits = fc.constantFrom(undefined, 2, 3);
  const property = fc.property(options, limits, scripts, (chosen, maxLostLeases, script) =>
    play({ ...chosen, maxLostLeases }, (real) =>
      fc.asyncModelRun(() => ({ model: real.model, real }), script),
    ),
  );
  return fc.assert(property, {
    numRuns,
    plugins: [fc.defaultReporter({ includeErrorInReport: true })],
  });
}

async function play(options: RunOptions, script: (run: QueueRun) => Promise<void>): Promise<void> {
  const run = new QueueRun(options);
  await run.simulation.takeOver();
  try {
    await script(run);
    await run.drain();
  } finally {
    await run.simulation.kill();
  }
}

const PLAIN = { key: 'k', type: 'a', delayMs: 0, bytes: 100 };

/** Interleavings that random scripts seldom reach: promise, whether it is ordered, script. */
const RARE: [string, boolean, (run: QueueRun) => Promise<void>][] = [
  [
    'counts a delay from now on if the timestamp lies in the future',
    false,
    async (run) => {
      const publishing = run.publish([{ ...PLAIN, delayMs: 2_000 }]);
      Object.assign(run.simulation.records[0]!, { timestamp: run.simulation.now * 1_000 });
      await publishing;
    },
  ],
  [
    'counts its messages after the late ack of one that its filter excludes',
    false,
    async (run) => {
      await run.publish([{ ...PLAIN, delayMs: 2_000 }]);
      await run.changeFilter('a');
      await run.publish([{ ...PLAIN, type: 'b' }, PLAIN]);
      await run.receive(1);
      await run.ackSlowly(0, 'failed', true);
      await run.settleMany([1, 0], { verb: 'ack' });
      await run.receive(1);
    },
  ],
  [
    'stores an ack although the row of its lease could not be written',
    false,
    async (run) => {
      await run.publish([PLAIN, PLAIN]);
      await run.receive(2);
      await run.wait(0, null);
      await run.wait(1_100, 0);
    },
  ],
  [
    "gives a key's next message only after the commit",
    true,
    async (run) => {
      await run.publish([PLAIN, PLAIN]);
      await run.receive(1);
      await run.ackSlowly(0, 'stored', false);
    },
  ],
  [
    'delivers what an outdated filter has passed over, and nothing twice',
    false,
    async (run) => {
      await run.changeFilter('a');
      await run.learnFilter();
      await run.changeFilter(null);
      await run.publish([{ ...PLAIN, type: 'b' }, PLAIN]);
      await run.receive(1);
      await run.settle(0, { verb: 'ack' });
    },
  ],
  [
    'lets a returned message wait for an earlier one of its key that an outdated filter passed over',
    true,
    async (run) => {
      await run.changeFilter('a');
      await run.learnFilter();
      await run.changeFilter(null);
      await run.publish([{ ...PLAIN, type: 'b' }, PLAIN]);
      await run.receive(1);
      await run.settle(0, { verb: 'nack', delayMs: 0 });
      await run.learnFilter();
      await run.receive(1);
    },
  ],
];

describe('a queue', () => {
  it.each(RARE)('%s', async (_, ordered, script) => {
    await expect(play({ ordered, concurrency: 1_000 }, script)).resolves.toBeUndefined();
  });

  it.each([undefined, 2])(
    'keeps a job through announced stops, without a backoff or a second worker (maxLostLeases: %s)',
    async (maxLostLeases) => {
      await play({ ordered: true, concurrency: 1_000, maxLostLeases }, async (run) => {
        const { simulation } = run;
        simulation.policy = { ...simulation.policy, schedule: { backoffsMs: [60_000], jitter: 0 } };
        await run.crash();
        await run.publish([PLAIN, PLAIN]);
        for (const between of ['wake', 'crash', 'handOver', 'wake'] as const) {
          expect(await run.receive(2)).toMatchObject([{ offset: 0, deliveryCount: 1 }]);
          await run.settle(0, { verb: 'extend', leaseMs: 3_000, stopping: true });
          await run.wait(2_000, null);
          await run[between]();
          expect(await run.receive(2)).toEqual([]);
          await run.wait(1_000, null);
        }
      });
    },
  );

  it.each(['nothing', 'crash', 'handOver'] as const)(
    'makes one dead letter of a message that ends its workers, with %s between the leases',
    async (between) => {
      await play({ ordered: false, concurrency: 1_000 }, async (run) => {
        await run.publish(Array.from({ length: 8 }, () => PLAIN));
        await run.simulation.owner.subscriber.counts();
        for (let turn = 0; run.model.unfinished.length > 0 && turn < 50; turn += 1) {
          const given = await run.receive(8);
          if (given.some(({ offset }) => offset === 3)) await run.wait(3_000, null);
          else for (const at of given.keys()) await run.settle(at, { verb: 'ack' });
          if (between !== 'nothing') await run[between]();
        }
        const outcomes = run.model.messages.map(({ outcome }) => outcome);
        expect(outcomes).toEqual(Array<string>(8).fill('finished').with(3, 'dead'));
        await run.wait(1_100, null);
        const rows = [...run.simulation.store.model.rows.values()];
        expect(rows.find(({ state }) => state === 'dead')?.error?.message).toMatch(/alone.*crash/);
      });
    },
  );

  it('counts no delivery for a lease that ends while the store is down', async () => {
    await play({ ordered: true, concurrency: 1 }, async (run) => {
      await run.publish([PLAIN, PLAIN]);
      await run.receive(1);
      await run.settle(0, { verb: 'extend', leaseMs: 5_000 });
      await run.wait(600, null);
      await run.wait(1_100, null);
      await run.searchSlowly([PLAIN, PLAIN], 'failed');
      expect(await run.receive(1)).toMatchObject([{ offset: 0, deliveryCount: 1 }]);
    });
  });

  it('reads a backlog only as far as workers need, but further to count it', async () => {
    await play({ ordered: false, concurrency: 1_000 }, async (run) => {
      const { simulation } = run;
      await run.publish(Array.from({ length: 30 }, () => PLAIN));
      // The checkpoint makes the lane leave the live reader.
      await run.wait(0, null);
      for (let count = 0; count < 12; count += 1) {
        expect(await run.receive(1)).toHaveLength(1);
        await run.settle(0, { verb: 'ack' });
      }
      // Slices have three events, and the window has room for four.
      const { reads } = simulation;
      for (let count = 0; count < 5; count += 1) await run.wait(0, null);
      expect(simulation.reads).toBe(reads);
      expect(await simulation.owner.subscriber.counts()).toMatchObject({ waiting: 6 });
      expect(simulation.reads).toBe(reads + 1);
    });
  });

  it('leases messages as one run, and keeps their order if they are released', async () => {
    await play({ ordered: false, concurrency: 1_000 }, async (run) => {
      await run.publish([PLAIN, PLAIN, PLAIN]);
      await run.simulation.owner.subscriber.counts();
      const first = await run.receive(3);
      expect(new Set(first.map(({ name }) => name)).size).toBe(1);
      await run.settleMany([2, 1, 0], { verb: 'release' });
      expect((await run.receive(3)).map(({ offset }) => offset)).toEqual([0, 1, 2]);
    });
  });

  it("checks each event of a former owner's run against the log", async () => {
    await play({ ordered: false, concurrency: 1_000 }, async (run) => {
      await run.publish([PLAIN, PLAIN]);
      await run.simulation.owner.subscriber.counts();
      const [replaced, same] = await run.receive(2);
      await run.crash();
      const runs = runsOf([{ ...replaced!, mark: 'replaced' }, same!]);
      const results = await run.simulation.owner.subscriber.settle(runs, { verb: 'ack' });
      expect(results).toEqual(['outdated', 'done']);
      run.model.settled(same!, { verb: 'ack' }, 'done', run.simulation.now);
    });
  });

  it('lets a message that comes alone take turns with new ones', async () => {
    await play({ ordered: false, concurrency: 1_000 }, async (run) => {
      await run.publish([PLAIN]);
      for (const _ of [1, 2]) {
        await run.receive(1);
        await run.wait(3_000, null);
      }
      await run.publish(Array.from({ length: 20 }, () => PLAIN));
      await run.simulation.owner.subscriber.counts();
      for (const _ of [1, 2, 3]) {
        const responses = [await run.receive(4), await run.receive(4)];
        expect(responses.map(([first]) => first?.alone)).toContain(true);
        const at = run.model.receipts.toReversed().findIndex(({ alone }) => alone);
        await run.settle(at, { verb: 'release' });
      }
    });
  });

  it("orders by tenant and key: a tenant's delayed key holds back only its own, also after a crash", async () => {
    await play({ ordered: true, concurrency: 1_000 }, async (run) => {
      const of = (tenant?: string, delayMs = 0) => ({ ...PLAIN, key: '42', tenant, delayMs });
      const offsets = async () => (await run.receive(10)).map(({ offset }) => offset);
      await run.publish([of('ä', 6_000), of('ä'), of('b'), of()]);
      expect(await offsets()).toEqual([2, 3]);
      for (const back of [0, 1]) await run.settle(back, { verb: 'ack' });
      await run.wait(1_100, null);
      await run.crash();
      await run.publish([of('ä'), of('b')]);
      expect(await offsets()).toEqual([5]);
    });
  });

  it('counts blocked messages as available, unless a delay holds their key', async () => {
    await play({ ordered: true, concurrency: 1_000 }, async (run) => {
      const { subscriber } = run.simulation.owner;
      const delayed = { ...PLAIN, key: 'l', delayMs: 6_000 };
      await run.publish([PLAIN, PLAIN, PLAIN, delayed, { ...PLAIN, key: 'l' }]);
      await run.receive(1);
      let respond!: (outcome: 'stored') => void;
      run.simulation.store.outcome = new Promise((resolve) => (respond = resolve));
      const acking = run.settle(0, { verb: 'ack' });
      const counts = await subscriber.counts();
      respond('stored');
      await acking;
      expect(counts).toMatchObject({ waiting: 3, running: 0, waitingInOrder: 3, available: 2 });
    });
  });

  it('counts the age of a message from the end of its delay', async () => {
    await play({ ordered: false, concurrency: 1_000 }, async (run) => {
      const { owner, now: start } = run.simulation;
      await run.publish([{ ...PLAIN, delayMs: 6_000 }]);
      await owner.subscriber.counts();
      await run.wait(2_000, null);
      expect(await owner.subscriber.counts()).toMatchObject({ delayed: 1, oldestAt: null });
      await run.wait(5_000, null);
      const due = { available: 1, oldestAt: start + 6_000 };
      expect(await owner.subscriber.counts()).toMatchObject(due);
    });
  });

  it('keeps the result of a message that only an outdated filter let through', async () => {
    const options = { ordered: true, concurrency: 1_000, maxPending: 1, resultSeconds: 60 };
    const own = { ...PLAIN, tenant: 'x' };
    const played = play(options, async (run) => {
      await run.changeFilter('a');
      await run.publish([own, { ...own, key: 'k38477brdo' }]);
      await run.publish([
        { ...own, key: undefined },
        { ...PLAIN, type: 'b' },
      ]);
      await run.receive(2);
      await run.settle(0, { verb: 'ack' });
      await run.searchSlowly([own, own], 'stored');
      await run.receive(3);
      await run.crash();
      await run.settleMany([3], { verb: 'ack' });
    });
    await expect(played).resolves.toBeUndefined();
  });

  it('takes the ack of a lease that a crash has ended, although an earlier one goes on', async () => {
    const played = play({ ordered: false, concurrency: 1_000 }, async (run) => {
      await run.publish([PLAIN, PLAIN]);
      await run.receive(2);
      await run.settle(1, { verb: 'nack', delayMs: 0 });
      await run.ackSlowly(0, 'stored', true);
      await run.settle(2, { verb: 'extend', leaseMs: 5_000 });
      await run.settle(0, { verb: 'ack' });
    });
    await expect(played).resolves.toBeUndefined();
  });

  it('keeps the time of the first delivery if its late nack follows a crash', async () => {
    await play({ ordered: false, concurrency: 1_000, maxLostLeases: 3 }, async (run) => {
      const { now: firstDeliveredAt } = run.simulation;
      await run.publish([PLAIN]);
      await run.receive(1);
      await run.wait(3_000, null);
      await run.receive(1);
      await run.crash();
      await run.settle(1, { verb: 'nack', delayMs: 0 });
      expect(await run.receive(1)).toMatchObject([{ deliveryCount: 2, firstDeliveredAt }]);
    });
  });

  it.each([
    ['at once', 'after', [1]],
    ['later', 'before', []],
  ])(
    "runs a released job's delayed duplicate %s if a late ack comes %s the duplicate",
    async (_, when, offsets) => {
      await play({ ordered: false, concurrency: 1_000, resultSeconds: 60 }, async (run) => {
        await run.publish([{ ...PLAIN, isUnique: true }]);
        await run.receive(1);
        await run.settle(0, { verb: 'release' });
        if (when === 'before') await run.settle(0, { verb: 'ack' });
        await run.publish([{ ...PLAIN, isUnique: true, delayMs: 12_000 }]);
        await run.wait(600, null);
        if (when === 'after') await run.settle(0, { verb: 'ack' });
        expect((await run.receive(1)).map(({ offset }) => offset)).toEqual(offsets);
      });
    },
  );

  it('keeps the order of keys whose messages leave memory', async () => {
    const scripts = fc.commands(crowdedCommands, { maxCommands: 50, size: 'max' });
    const property = fc.property(fc.constantFrom(1, 4, 100), scripts, (maxPending, script) =>
      play({ ordered: true, concurrency: 1_000, maxPending, resultSeconds: 60 }, (real) =>
        fc.asyncModelRun(() => ({ model: real.model, real }), script),
      ),
    );
    const numRuns = cases(150);
    await expect(
      fc.assert(property, {
        numRuns,
        plugins: [fc.defaultReporter({ includeErrorInReport: true })],
      }),
    ).resolves.toBeUndefined();
  });

  it('never exceeds the concurrency of a tenant or a key, and forgets no lease in a crash', async () => {
    const limit = fc.record({
      concurrency: fc.constantFrom(1, 2),
      maxPerSecond: fc.constantFrom(null, null, 0.5),
    });
    const options = fc.record({
      ordered: fc.boolean(),
      concurrency: fc.constantFrom(1_000, 1_000, 1, 3),
      perTenant: fc.option(limit, { freq: 3 }),
      perKey: fc.option(limit, { freq: 3 }),
    });
    const scripts = fc.commands(commands, { maxCommands: 60, size: 'max' });
    await expect(playAll(options, scripts, cases(150))).resolves.toBeUndefined();
  });

  it('skips a debounced message only for a later one of its key, and runs one at a time', async () => {
    const options = fc.record({
      ordered: fc.constant(false),
      concurrency: fc.constantFrom(1_000, 1, 3),
      maxPending: fc.constantFrom(20, 100),
      debounce: fc.record({ seconds: fc.constantFrom(0, 0, 1, 6), maxSeconds: fc.constant(6) }),
      perTenant: fc.constantFrom(null, { concurrency: 1, maxPerSecond: null }),
    });
    const scripts = fc.commands(crowdedCommands, { maxCommands: 60, size: 'max' });
    await expect(playAll(options, scripts, cases(100))).resolves.toBeUndefined();
  });

  it('skips a unique job only for a duplicate, and never runs two at once', async () => {
    const options = fc.record({
      ordered: fc.constantFrom(false, false, true),
      concurrency: fc.constantFrom(1_000, 1_000, 3),
      maxPending: fc.constantFrom(4, 100),
      overflowWindow: fc.constantFrom(2, 6, 256),
      debounce: fc.constantFrom(null, null, null, { seconds: 1, maxSeconds: 6 }),
      perTenant: fc.constantFrom(null, null, { concurrency: 1, maxPerSecond: null }),
    });
    // Several distant keys leave memory, so that their duplicates become rows.
    const distant = uniqueJob.map((each) =>
      [each.key, 'x', 'y'].map((key) => ({ ...each, key, delayMs: 12_000 })),
    );
    const published = fc.tuple(fc.oneof(duplicates, duplicates, distant));
    const steps = [...crowdedCommands, ...command(14, 'publish', published)];
    const scripts = fc.commands(steps, { maxCommands: 60, size: 'max' });
    await expect(playAll(options, scripts, cases(100))).resolves.toBeUndefined();
  });

  it('loses, repeats and reorders nothing while tenants and keys have floods', async () => {
    const limit = fc.constantFrom(
      { concurrency: 1, maxPerSecond: null },
      { concurrency: null, maxPerSecond: 100 },
      null,
    );
    const options = fc.record({
      ordered: fc.boolean(),
      concurrency: fc.constant(1_000),
      maxPending: fc.constantFrom(4, 100),
      overflowWindow: fc.constantFrom(1, 2),
      decodes: fc.boolean(),
      perTenant: limit,
      perKey: limit,
    });
    const scripts = fc.commands(crowdedCommands, { maxCommands: 50, size: 'max' });
    await expect(playAll(options, scripts, cases(60))).resolves.toBeUndefined();
  });

  it('runs jobs by priority, and loses or repeats none, with limits, delays, duplicates and kills', async () => {
    const limit = fc.constantFrom(null, null, null, { concurrency: 2, maxPerSecond: null });
    const options = fc.record({
      ordered: fc.constant(false),
      priorities: fc.constant(true),
      concurrency: fc.constantFrom(1_000, 1_000, 3),
      maxPending: fc.constantFrom(undefined, undefined, 4),
      overflowWindow: fc.constantFrom(0.5, 1, 2),
      decodes: fc.boolean(),
      resultSeconds: fc.constantFrom(null, 60),
      perTenant: limit,
      perKey: limit,
    });
    const due = event.map((each) => ({ ...each, tenant: each.key && 'x', delayMs: 0 }));
    const manyUnique = fc.array(
      fc
        .tuple(uniqueJob, fc.nat(15))
        .map(([each, key]) => ({ ...each, tenant: 'x', key: `${key}` })),
      { minLength: 12, maxLength: 24 },
    );
    const steps = [
      ...crowdedCommands,
      ...command(10, 'publish', fc.tuple(fc.array(due, { minLength: 8, maxLength: 20 }))),
      ...command(4, 'publish', fc.tuple(duplicates)),
      ...command(3, 'publish', fc.tuple(manyUnique)),
      ...command(14, 'receiveUrgent', fc.tuple()),
      ...command(6, 'settleMany', fc.tuple(ages, fc.constant({ verb: 'ack' }))),
      ...command(1, 'switchPriorities', fc.tuple()),
    ];
    const scripts = fc.commands(steps, { maxCommands: 50, size: 'max' });
    await expect(playAll(options, scripts, cases(150))).resolves.toBeUndefined();
  });

  it('answers like a plain queue in memory, over crashes, hand-overs, seeks, new filters and outages of the registry', async () => {
    const options = fc.record({
      ordered: fc.boolean(),
      concurrency: fc.constantFrom(1_000, 1_000, 1, 3),
      decodes: fc.boolean(),
      resultSeconds: fc.constantFrom(null, 60),
      hasOutcomes: fc.boolean(),
    });
    const scripts = fc.commands(commands, { maxCommands: 60, size: 'max' });
    await expect(playAll(options, scripts, cases(300))).resolves.toBeUndefined();
  });
});

it('repeats no acknowledged message that lies behind events which a lane reads again', async () => {
  const perTenant = { concurrency: 1, maxPerSecond: null };
  const job = (delayMs: number) => ({ ...PLAIN, tenant: 'x', delayMs });
  const playing = play({ ordered: false, concurrency: 1_000, perTenant }, async (run) => {
    await run.publish([job(2_000), PLAIN]);
    await run.publish([PLAIN, job(6_000)]);
    await run.receive(2);
    await run.fillShare('all');
    await run.settleMany([3, 0], { verb: 'ack' });
    await run.wait(11_000, null);
    await run.publish([job(0)]);
    await run.finishAndSleep(0);
    await run.receive(1);
  });
  await expect(playing).resolves.toBeUndefined();
});
