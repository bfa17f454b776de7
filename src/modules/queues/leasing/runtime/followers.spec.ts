import * as fc from 'fast-check';

import { PARTITION } from '#engine/core/testing/store-model.js';
import type { Settlement } from '#model/deliveries/lease-shapes.js';
import { cases } from '../../../../../test/support/property-cases.js';
import { eventsOf, runsOf, type LeasedEvent } from './testing/leased-event.js';
import { QueueSimulation } from './testing/queue-simulation.js';

const LEASE_MS = 3_000;
let simulation: QueueSimulation;

async function start(policy: Partial<QueueSimulation['policy']> = {}): Promise<void> {
  simulation = new QueueSimulation({
    ordered: true,
    ordering: 'key-or-partition',
    allowsPrefetch: true,
    schedule: { backoffsMs: [], jitter: 0 },
    maxAttempts: Infinity,
    maxLostLeases: 1_000,
    concurrency: 1_000,
    maxPerSecond: null,
    leaseMs: LEASE_MS,
    ...policy,
  });
  await simulation.takeOver();
}

/** @param keys a letter for each event; `-`: it has no key */
async function publish(keys: string, delayMs = 0): Promise<void> {
  for (const key of keys)
    simulation.publish({ key: key === '-' ? undefined : key, type: 'a', delayMs, bytes: 10 });
  await simulation.owner.subscriber.counts();
}

async function receive(maxEvents: number, followers: number): Promise<LeasedEvent[]> {
  const demand = { maxEvents, followers, maxBytes: 10_000, waitMs: 0, leaseMs: null };
  return eventsOf(await simulation.owner.subscriber.receive(demand));
}

const follows = ({ name }: LeasedEvent): boolean => name.follows === true;
const shown = (events: readonly LeasedEvent[]): string =>
  events.map((each) => `${follows(each) ? '+' : ''}${each.offset}`).join(' ');

const settle = (events: readonly LeasedEvent[], settlement: Settlement) =>
  events.length === 0 ? undefined : simulation.owner.subscriber.settle(runsOf(events), settlement);

async function wait(ms: number): Promise<void> {
  simulation.now += ms;
  simulation.owner.subscriber.pump();
  await simulation.owner.save();
}

async function changeOwner(): Promise<void> {
  await simulation.owner.engine.onRevoked([PARTITION]);
  await simulation.kill().then(() => simulation.takeOver());
}

describe('a queue whose worker takes followers', () => {
  afterEach(() => simulation.kill());

  it.each([
    ['---', {}, 2, 9, '0 +1 +2'],
    ['a-a-', {}, 3, 9, '0 +2 1 +3'],
    ['aaab', {}, 3, 1, '0 +1 3'],
    ['aab', {}, 2, 9, '0 2'],
    ['aaa', { allowsPrefetch: false }, 2, 9, '0'],
    ['aaa', { maxAttempts: 1, maxLostLeases: undefined }, 2, 9, '0'],
    ['aaaa', { concurrency: 4 }, 2, 9, '0 +1'],
  ])(
    'with %s and %j gives %i places and %i followers "%s"',
    async (keys, policy, slots, followers, offsets) => {
      await start(policy);
      await publish(keys);
      expect(shown(await receive(slots, followers))).toBe(offsets);
    },
  );

  it('ends a line at a delayed job, and gives a retry no followers', async () => {
    await start();
    await publish('aa');
    await publish('a', 1_000);
    await publish('a');
    const [first, ...others] = await receive(2, 9);
    expect(shown(others)).toBe('+1');
    await settle(others, { verb: 'release' });
    expect(await receive(2, 9)).toEqual([]);
    await settle([first!], { verb: 'nack', delayMs: 0 });
    expect(shown(await receive(2, 9))).toBe('0');
  });

  it('counts the acks of followers after an orderly change of owner', async () => {
    await start();
    await publish('aaa');
    const held = await receive(2, 9);
    await changeOwner();
    expect(await settle(held, { verb: 'ack' })).toEqual(['done', 'done', 'done']);
  });

  it('stores no follower without the job before it', async () => {
    await start();
    await publish('a');
    await wait(400);
    await publish('a');
    await wait(200);
    expect(shown(await receive(2, 9))).toBe('0 +1');
    // Now only the second has been in memory for a second without a late start.
    await wait(850);
    await simulation.kill().then(() => simulation.takeOver());
    await wait(LEASE_MS);
    await wait(LEASE_MS);
    expect(shown(await receive(2, 0))).toBe('0');
  });

  it('lets a running follower keep its lease when a later one expires', async () => {
    await start();
    await publish('aaa');
    const [first, running] = await receive(2, 9);
    await settle([first!], { verb: 'ack' });
    await settle([running!], { verb: 'extend', leaseMs: 10 * LEASE_MS });
    await wait(LEASE_MS);
    expect(await receive(2, 9)).toEqual([]);
    expect(await settle([running!], { verb: 'ack' })).toEqual(['done']);
  });

  describe('and a retried dead letter of their key', () => {
    /** Leases 1 with the followers 2 and 3, and then retries the dead letter 0. */
    async function retryBesideLine(): Promise<LeasedEvent[]> {
      await start();
      await publish('aaaa');
      await settle(await receive(2, 0), { verb: 'reject', reason: 'No.' });
      const line = await receive(2, 9);
      expect(shown(line)).toBe('1 +2 +3');
      const { model } = simulation.store;
      const letter = [...model.rows.values()].find(({ state }) => state === 'dead')!;
      model.retryDead(letter, 'op', simulation.now);
      for (const row of model.takeManualRetries())
        simulation.owner.subscriber.laneIn(PARTITION)!.lane.addManualRetry(row, 0, 4);
      return line;
    }

    it.each([
      ['ack', false],
      ['ack', true],
      ['release', false],
      ['release', true],
    ] as const)('waits for their %s; new owner: %s', async (verb, moves) => {
      const line = await retryBesideLine();
      if (moves) await changeOwner();
      for (const each of line) {
        expect(shown(await receive(2, 9))).toBe('');
        await settle([each], { verb: each === line[0] ? 'ack' : verb });
      }
      expect(shown(await receive(2, 9))).toBe('0');
    });

    it('stores no follower without the job before it', async () => {
      const line = await retryBesideLine();
      await settle(line.slice(1, 2), { verb: 'extend', leaseMs: null, progress: '1' });
      const offsets = [...simulation.store.model.rows.values()].map(({ offset }) => offset);
      expect(offsets).toEqual(expect.arrayContaining([1, 2]));
    });
  });

  it('keeps a follower behind a failed job after a change of owner', async () => {
    await start();
    await publish('aa');
    const [first, follower] = await receive(2, 9);
    await settle([first!], { verb: 'nack', delayMs: 1_000 });
    await changeOwner();
    await settle([follower!], { verb: 'release' });
    await wait(1_000);
    expect(shown(await receive(2, 0))).toBe('0');
  });

  it('lets the last runs of a key keep its order, however late their acks come', async () => {
    const step = fc.oneof(
      fc.record({ followers: fc.nat(4) }),
      fc.record({ ack: fc.nat(3) }),
      fc.record({ extendLast: fc.nat(3) }),
      fc.record({ waitMs: fc.constantFrom(200, 850, 1_100, 2_000, 11_000) }),
      fc.record({ crash: fc.constant(true) }),
    );
    const property = fc.property(fc.array(step, { maxLength: 16, size: 'max' }), async (steps) => {
      await start();
      await publish('aa');
      await wait(400);
      await publish('aa');
      const [ran, unsent] = [[] as number[], [] as LeasedEvent[][]];
      const take = async (followers: number): Promise<LeasedEvent[]> => {
        const line = await receive(2, followers);
        ran.push(...line.map(({ offset }) => offset));
        return line;
      };
      for (const each of steps)
        if ('followers' in each) unsent.unshift(await take(each.followers));
        else if ('ack' in each) await settle(unsent[each.ack] ?? [], { verb: 'ack' });
        else if ('extendLast' in each)
          await settle(unsent[each.extendLast]?.slice(-1) ?? [], {
            verb: 'extend',
            leaseMs: 30_000,
          });
        else if ('waitMs' in each) await wait(each.waitMs);
        else await simulation.kill().then(() => simulation.takeOver());
      for (let left = 5; left > 0; left -= 1) {
        await wait(30_000);
        await settle(await take(4), { verb: 'ack' });
      }
      await simulation.kill();
      expect(ran.filter((offset, at) => ran.lastIndexOf(offset) === at)).toEqual([0, 1, 2, 3]);
    });
    const [take, takeOne, ackOlder] = [{ followers: 4 }, { followers: 0 }, { ack: 1 }];
    const examples = [
      [take, { crash: true }, takeOne, { ack: 0 }, ackOlder],
      [
        take,
        { waitMs: 2_000 },
        { extendLast: 0 },
        { waitMs: 11_000 },
        takeOne,
        { ack: 0 },
        ackOlder,
      ],
    ] as const;
    await fc.assert(property, {
      numRuns: cases(150),
      examples: examples.map((each) => [[...each]]),
      plugins: [fc.defaultReporter({ includeErrorInReport: true })],
    });
  });

  it('runs no job before an earlier one of its key has succeeded, over failures and crashes', async () => {
    const step = fc.oneof(
      fc.record({ publish: fc.stringMatching(/^[ab-]{1,8}$/) }),
      fc.record({ followers: fc.nat(6) }),
      fc.record({ followers: fc.nat(6) }),
      fc.record({ succeed: fc.nat(6), end: fc.constantFrom('nack', 'release', 'snooze', 'die') }),
      fc.record({ succeed: fc.constant(9), end: fc.constant('release') }),
      fc.record({ waitMs: fc.constantFrom(0, 1_100, 11_000) }),
      fc.record({ crash: fc.constant(true) }),
    );
    const property = fc.property(fc.array(step, { maxLength: 40, size: 'max' }), async (steps) => {
      await start();
      let keys = '';
      const [succeeded, held] = [new Set<number>(), [] as LeasedEvent[][]];
      const take = async (followers: number): Promise<void> => {
        for (const each of await receive(4, followers))
          if (follows(each)) held.at(-1)!.push(each);
          else held.push([each]);
      };
      const work = async (count: number, end: string): Promise<void> => {
        const line = held.shift() ?? [];
        for (const [at, { offset }] of line.slice(0, count + 1).entries()) {
          const earlier = offset === 0 ? -1 : keys.lastIndexOf(keys[offset]!, offset - 1);
          if (earlier >= 0 && !succeeded.has(earlier))
            throw new Error(`${offset} overtook ${earlier}`);
          if (at < count) succeeded.add(offset);
        }
        if (end === 'die') return;
        await settle(line.slice(0, count), { verb: 'ack' });
        await settle(line.slice(count + (end === 'release' ? 0 : 1)), { verb: 'release' });
        const failed = line.slice(count, count + 1);
        if (end === 'nack') await settle(failed, { verb: 'nack', delayMs: 2_000 });
        if (end === 'snooze') await settle(failed, { verb: 'release', delayMs: 12_000 });
      };
      for (const each of steps)
        if ('publish' in each) await publish(((keys += each.publish), each.publish));
        else if ('followers' in each) await take(each.followers);
        else if ('succeed' in each) await work(each.succeed, each.end);
        else if ('waitMs' in each) await wait(each.waitMs);
        else await simulation.kill().then(() => simulation.takeOver());
      for (let left = 200; left > 0 && succeeded.size < keys.length; left -= 1) {
        await wait(LEASE_MS);
        await take(6);
        while (held.length > 0) await work(9, 'release');
      }
      await simulation.kill();
      expect(succeeded.size).toBe(keys.length);
    });
    await fc.assert(property, {
      numRuns: cases(150),
      plugins: [fc.defaultReporter({ includeErrorInReport: true })],
    });
  });
});
