import { setImmediate as turn } from 'node:timers/promises';
import * as fc from 'fast-check';

import { PARTITION } from '#engine/core/testing/store-model.js';
import { TOPIC_ID, type SimulatedEvent } from '#engine/runtime/testing/engine-simulation.js';
import { cases } from '../../../../../test/support/property-cases.js';
import { eventsOf, runsOf, type LeasedEvent } from './testing/leased-event.js';
import { DELAY_FAULT, QueueSimulation } from './testing/queue-simulation.js';

const WEEK = 604_800_000;
/** The queue may have this many rows more than its `concurrency`. */
const MAX_PENDING = 8;

let queue: QueueSimulation;

async function start(ordered: boolean, concurrency = 3, limits = {}): Promise<void> {
  const schedule = { backoffsMs: [], jitter: 0 };
  const policy = { schedule, maxAttempts: 5, maxPerSecond: null, leaseMs: 2 * WEEK };
  queue = new QueueSimulation({ ...policy, ...limits, ordered, concurrency }, MAX_PENDING, 2);
  await queue.takeOver();
}

function publish(count: number, event: (index: number) => Partial<SimulatedEvent>): void {
  for (let index = 0; index < count; index += 1)
    queue.publish({ key: undefined, type: 'a', delayMs: 0, bytes: 100, ...event(index) });
}

/** Lets the lane read and store as far as it can. Less than 100 ms of its time pass. */
async function settleDown(): Promise<void> {
  queue.now += 50;
  for (let before = -1, quiet = 0; quiet < 3; quiet = before === queue.reads ? quiet + 1 : 0) {
    before = queue.reads;
    await queue.owner.save();
    await turn();
  }
}

/** The queue's own waits end by its clock, so a test moves that clock while it waits. */
async function whileSaving<Result>(work: Promise<Result>): Promise<Result> {
  const state = { isDone: false };
  const ended = work.finally(() => (state.isDone = true));
  while (!state.isDone) await settleDown();
  return ended;
}

const counts = () => whileSaving(queue.owner.subscriber.counts());

async function receive(): Promise<readonly LeasedEvent[]> {
  await counts();
  const demand = { maxEvents: 100, maxBytes: 1e6, waitMs: 0, leaseMs: null };
  return eventsOf(await whileSaving(queue.owner.subscriber.receive(demand)));
}

const offsetsOf = (given: readonly LeasedEvent[]): number[] => given.map(({ offset }) => offset);

const settle = (given: readonly LeasedEvent[], verb: 'ack' | 'reject' = 'ack') =>
  queue.owner.subscriber.settle(runsOf(given), { verb, reason: 'no' });

const named = (offset: number) => ({ ...PARTITION, topicId: TOPIC_ID, offset, filterRevision: 1 });

async function crash(): Promise<void> {
  await queue.kill();
  await queue.takeOver();
}

/** The reason at once, and whether it is a stall some seconds later. */
function hold(): readonly unknown[] {
  const first = queue.owner.subscriber.hold();
  queue.now += 3_000;
  return [first?.reason, typeof queue.owner.subscriber.hold()?.stalledSince === 'string'];
}

afterEach(() => queue.kill());

describe('delayed messages without an order', () => {
  it('hold up no ready one, stay out of memory, and each comes once when it is due', async () => {
    await start(false);
    publish(41, (index) => ({ delayMs: index < 40 ? WEEK : 0 }));
    const ready = await receive();
    expect(offsetsOf(ready)).toEqual([40]);
    await settle(ready);
    await crash();
    expect(await receive()).toEqual([]);
    expect(await counts()).toMatchObject({ delayed: 40, waiting: 0, available: 0, oldestAt: null });
    expect(queue.owner.subscriber.budget.held).toBe(0);
    expect(queue.owner.subscriber.hold()).toBeNull();

    queue.now += WEEK;
    expect(await counts()).toMatchObject({ delayed: 0, waiting: 40, available: 40 });
    expect(queue.owner.subscriber.budget.held).toBeLessThanOrEqual(MAX_PENDING / 2);
    const offsets: number[] = [];
    for (let given; (given = await receive()).length > 0;) {
      offsets.push(...offsetsOf(given));
      await settle(given);
      if (offsets.length % 2 === 0) await crash();
    }
    expect(offsets.toSorted((one, other) => one - other)).toEqual([...Array(40).keys()]);
    expect(queue.store.model.rows.size).toBe(0);
  });

  it('come in the order of their due times, whatever their offsets', async () => {
    await start(false);
    publish(2, (index) => ({ delayMs: index === 0 ? WEEK : 60_000 }));
    expect(await receive()).toEqual([]);
    await settleDown();
    queue.now += 60_000;
    expect(offsetsOf(await receive())).toEqual([1]);
  });

  it('let the stored position pass although a ready message before them has no worker', async () => {
    await start(false);
    publish(40, (index) => ({ delayMs: index === 0 ? 0 : WEEK }));
    expect(await counts()).toMatchObject({ waiting: 1 });
    await settleDown();
    expect(queue.store.model.readsFrom).toBe(40);
    await crash();
    expect(offsetsOf(await receive())).toEqual([0]);
  });

  it.each(['failed', 'lost'] as const)('reach no worker while a write is %s', async (outcome) => {
    await start(false);
    publish(1, () => ({ delayMs: WEEK }));
    await counts();
    await settleDown();
    queue.now += WEEK;
    queue.store.outcome = outcome;
    expect(await receive()).toEqual([]);
    queue.store.outcome = 'stored';
    queue.now += 1_000;
    await settleDown();
    const given = await receive();
    expect(offsetsOf(given)).toEqual([0]);
    await crash();
    expect(await settle(given)).toEqual(['done']);
    expect(await receive()).toEqual([]);
  });

  it('leave memory at the next acquisition if an ordered queue has stored them', async () => {
    await start(true);
    publish(2, (index) => ({ key: String(index), delayMs: WEEK }));
    await counts();
    await queue.owner.engine.onRevoked([PARTITION]);
    Object.assign(queue.policy, { ordered: false });
    await crash();
    await settleDown();
    expect(queue.store.model.delayed).toHaveLength(2);
    expect(queue.owner.subscriber.budget.held).toBe(0);
  });
});

describe('waiting messages in a queue with an order', () => {
  /** Acknowledges all that comes until nothing has come for some seconds. @returns the offsets */
  async function work(): Promise<number[]> {
    const offsets: number[] = [];
    for (let idle = 0; idle < 6; idle += 1) {
      const given = await receive();
      offsets.push(...offsetsOf(given));
      await settle(given);
      if (given.length > 0) idle = 0;
      else queue.now += 1_100;
    }
    return offsets;
  }

  it.each<[string, number, (index: number) => number]>([
    ['each has its own key', 40, () => WEEK],
    ['all have one key', 1, () => WEEK],
    ['they follow a delayed one', 2, (index) => (index < 2 ? WEEK : 0)],
    ['each follows a ready one', 20, (index) => (index < 20 ? 0 : WEEK)],
  ])('hold up no other tenant, and come in order, if %s', async (_, keys, delayOf) => {
    await start(true);
    publish(40, (index) => ({ tenant: 'x', key: String(index % keys), delayMs: delayOf(index) }));
    publish(1, () => ({ tenant: 'y', key: '0' }));
    const early = await work();
    expect(early).toContain(40);
    expect(queue.owner.subscriber.budget.held).toBeLessThanOrEqual(MAX_PENDING);
    await crash();
    publish(1, () => ({ tenant: 'x', key: '0' }));
    expect(await work()).toEqual([]);
    const { delayed, waitingInOrder: blocked, available } = await counts();
    expect([delayed + blocked, available]).toEqual([42 - early.length, 0]);

    queue.now += WEEK;
    const all = [...early, ...(await work())];
    const sorted = all.toSorted((one, other) => one - other);
    expect(sorted).toEqual([...Array(42).keys()]);
    const hasFirstKey = (offset: number) => offset === 41 || (offset < 40 && offset % keys === 0);
    expect(all.filter(hasFirstKey)).toEqual(sorted.filter(hasFirstKey));
    expect(queue.store.model.rows.size).toBe(0);
  });

  it.each(['ack', 'reject'] as const)(
    'hold up nobody behind a lease, and follow its %s',
    async (verb) => {
      await start(true);
      publish(40, () => ({ tenant: 'x', key: 'k' }));
      const stuck = await receive();
      publish(1, () => ({ tenant: 'y', key: 'k' }));
      expect(await work()).toEqual([40]);
      expect(await counts()).toMatchObject({ running: 1, waitingInOrder: 39, waiting: 39 });
      await settle(stuck, verb);
      await crash();
      expect(await work()).toEqual([...Array(40).keys()].slice(1));
    },
  );

  it('go on when the delayed first message of their key has expired', async () => {
    await start(true);
    publish(20, (index) => ({ key: 'k', delayMs: index === 0 ? WEEK : 0 }));
    expect(await work()).toEqual([]);
    const { model } = queue.store;
    expect(model.delayed).toMatchObject([{ offset: 0 }]);
    model.rows.delete(`${TOPIC_ID}/0`);
    model.unblockFirst([{ orderKey: Buffer.from('k') }], true);
    // A search that began before this change must end first, because the 15 s count from its end.
    await settleDown();
    queue.now += 15_000;
    expect(await work()).toEqual([...Array(20).keys()].slice(1));
  });

  /** Leases the first message. After a crash, it waits in a delayed row. */
  async function leaseBeforeCrash() {
    await start(true);
    publish(2, () => ({ tenant: 'x', key: 'k38477brdo' }));
    await counts();
    const demand = { maxEvents: 1, maxBytes: 1e6, waitMs: 0, leaseMs: null };
    const given = eventsOf(await queue.owner.subscriber.receive(demand));
    // This key has the same slot, so the next owner defers the first two messages.
    publish(3, () => ({ tenant: 'x', key: 'k', delayMs: WEEK }));
    await settleDown();
    await settleDown();
    await crash();
    await settleDown();
    return given;
  }

  it('confirm no late ack that the store has not saved', async () => {
    const given = await leaseBeforeCrash();
    const { store } = queue;
    const { find } = store;
    store.find = (...parameters) => {
      store.outcome = 'failed';
      return find(...parameters);
    };
    let respond!: () => void;
    store.searching = new Promise((resolve) => (respond = resolve));
    await counts();
    const acking = settle(given);
    await settleDown();
    respond();
    expect(await acking).toEqual(['not-saved']);
  });

  it('take the late ack of a lease that a crash has ended, also during a search', async () => {
    const given = await leaseBeforeCrash();
    let respond!: () => void;
    queue.store.searching = new Promise((resolve) => (respond = resolve));
    await counts();
    expect(queue.store.model.row(TOPIC_ID, 0)?.state).toBe('deferred');
    const acking = settle([...given, ...given]);
    await settleDown();
    respond();
    expect(await acking).toEqual(['done', 'done']);
    expect(await work()).toEqual([1]);
    expect(queue.owner.subscriber.budget.held).toBe(0);
  });

  it('take the late ack of a message that no search has recalled', async () => {
    const given = await leaseBeforeCrash();
    const { store } = queue;
    const { dueUntil } = store;
    store.dueUntil = async () => ({ records: [], nextDue: null });
    await counts();
    expect(store.model.row(TOPIC_ID, 0)?.state).toBe('deferred');
    expect(await settle([...given, ...given])).toEqual(['done', 'done']);
    store.dueUntil = dueUntil;
    await crash();
    expect(await work()).toEqual([1]);
  });

  describe('are not overtaken by a new message', () => {
    /** Leaves a retry at offset 1 and the message behind it in `deferred` rows. */
    async function deferTwo(): Promise<void> {
      await start(true);
      // The lane keeps one retry in memory.
      publish(3, (index) => ({ key: index === 0 ? 'kept' : 'k' }));
      await queue.owner.subscriber.settle(runsOf(await receive()), { verb: 'nack', delayMs: WEEK });
      await settleDown();
      expect(queue.store.model.allDelayed).toMatchObject([{ offset: 1 }, { offset: 2 }]);
    }

    it('after several callers have cancelled one of them at once', async () => {
      await deferTwo();
      const { cancellations } = queue.owner.subscriber;
      const results = await Promise.all([2, 2, 2].map((each) => cancellations.apply(named(each))));
      publish(1, () => ({ key: 'k' }));
      expect(await work()).toEqual([]);
      expect(results).toEqual(['cancelled', 'absent', 'absent']);
      queue.now += WEEK;
      expect((await work()).filter((offset) => offset > 0)).toEqual([1, 3]);
    });

    it('while a purge spares one that has run since the purge has listed it', async () => {
      await deferTwo();
      const { store, owner } = queue;
      const { cancellations } = owner.subscriber;
      expect(await cancellations.apply(named(2))).toBe('cancelled');
      const { find } = store;
      const [lookup, write] = [Promise.withResolvers<void>(), Promise.withResolvers<'stored'>()];
      store.find = (...parameters) => {
        store.outcome = write.promise;
        lookup.resolve();
        return find(...parameters);
      };
      const purging = cancellations.applyInOrder([{ ...named(1), seenAttempts: 0 }]);
      await lookup.promise;
      await turn();
      publish(1, () => ({ key: 'k' }));
      await turn();
      write.resolve('stored');
      expect(await purging).toEqual(['absent']);
      expect(await work()).toEqual([]);
      queue.now += WEEK;
      expect((await work()).filter((offset) => offset > 0)).toEqual([1, 3]);
    });
  });

  it('keep their order if a purge spares a follower that has failed meanwhile', async () => {
    await start(true, 10, { allowsPrefetch: true, maxLostLeases: 9 });
    publish(3, (index) => ({ key: index === 0 ? 'kept' : 'k' }));
    await counts();
    const { subscriber } = queue.owner;
    const demand = { maxEvents: 9, maxBytes: 1e6, waitMs: 0, leaseMs: null, followers: 9 };
    const given = eventsOf(await subscriber.receive(demand));
    const nack = (one: LeasedEvent) =>
      subscriber.settle(runsOf([one]), { verb: 'nack', delayMs: one.offset === 2 ? 0 : WEEK });
    await Promise.all(given.map(nack));
    await settleDown();
    expect(queue.store.model.row(TOPIC_ID, 2)).toMatchObject({ state: 'deferred', attempts: 1 });

    const purged = await subscriber.cancellations.applyInOrder([{ ...named(2), seenAttempts: 0 }]);
    expect([purged, await work()]).toEqual([['absent'], []]);
    queue.now += WEEK;
    expect((await work()).filter((offset) => offset > 0)).toEqual([1, 2]);
  });

  it('count as delayed until their own time has come', async () => {
    await start(true);
    publish(3, () => ({ key: 'k', delayMs: 4_000 }));
    expect(await counts()).toMatchObject({ delayed: 3, waitingInOrder: 0, waiting: 0 });
    queue.now += 4_000;
    expect(await counts()).toMatchObject({ delayed: 0, waitingInOrder: 2, waiting: 3 });
  });
});

describe('an event whose delay cannot be obeyed', () => {
  it('becomes a dead letter that says why, also behind its key', async () => {
    await start(true);
    publish(3, (index) => ({ key: 'k', delayMs: index === 1 ? -1 : 0 }));
    await settle(await receive());
    expect(offsetsOf(await receive())).toEqual([2]);
    const dead = { state: 'dead', error: DELAY_FAULT, attempts: 0, record: expect.anything() };
    expect(queue.store.model.row(TOPIC_ID, 1)).toMatchObject(dead);
  });
});

describe('failures', () => {
  const TWO = { concurrency: 2, maxPerSecond: null };
  const nack = (given: readonly LeasedEvent[], delayMs = WEEK) =>
    queue.owner.subscriber.settle(runsOf(given), { verb: 'nack', delayMs });
  const settings = fc.record({
    ordered: fc.boolean(),
    concurrency: fc.constantFrom(1, 3, 50),
    perTenant: fc.constantFrom(null, TWO),
    perKey: fc.constantFrom(null, TWO),
  });
  const job = fc.record({
    key: fc.oneof(fc.constantFrom(undefined, 'k', 'k38477brdo'), fc.nat(30).map(String)),
    tenant: fc.constantFrom('x', 'x', 'y', undefined),
    end: fc.constantFrom('ack', 'reject', 'nack', 'nack'),
    crashes: fc.nat(30).map((n) => n === 1),
  });

  it('hold up only the later messages of their own keys, with any settings', async () => {
    const list = fc.array(job, { maxLength: 70, size: 'max' });
    await fc.assert(
      fc.property(settings, list, async (policy, jobs) => {
        await start(policy.ordered, policy.concurrency, policy);
        publish(jobs.length, (index) => jobs[index]!);
        const came: number[] = [];
        for (let idle = 0; idle < 3; idle += 1, queue.now += 1_100) {
          const given = await receive();
          for (const one of given) {
            const { end } = jobs[one.offset]!;
            await (end === 'nack' ? nack([one]) : settle([one], end));
            came.push(one.offset);
            idle = 0;
          }
          if (given.some(({ offset }) => jobs[offset]!.crashes)) await crash();
        }
        await queue.kill();
        const free = [...jobs.entries()].flatMap(([offset, { key, tenant }]) => {
          const before = policy.ordered && key ? jobs.slice(0, offset) : [];
          const waits = before.some(
            (it) => it.end === 'nack' && it.key === key && it.tenant === tenant,
          );
          return waits ? [] : offset;
        });
        expect(came.sort((one, other) => one - other)).toEqual(free);
      }),
      { numRuns: cases(100) },
    );
  }, 600_000);

  it.each([false, true])(
    'can get another pause after leaving memory (ordered: %s)',
    async (ordered) => {
      await start(ordered);
      publish(2, (index) => ({ key: String(index) }));
      const given = await receive();
      await nack(given);
      expect(queue.store.model.delayed).toHaveLength(1);
      expect(await nack(given, 0)).toEqual(['done', 'done']);
      expect(await receive()).toMatchObject([{ deliveryCount: 2 }, { deliveryCount: 2 }]);
    },
  );
});

describe('a queue that hands out nothing although messages wait', () => {
  it('is stalled by leases until one ends', async () => {
    await start(false);
    publish(4, () => ({}));
    const given = await receive();
    expect(hold()).toEqual(['too-many-leased', true]);
    await settle(given);
    expect(queue.owner.subscriber.hold()).toBeNull();
  });

  it.each([
    ['is stalled behind a delayed message', WEEK, true],
    ['is not stalled behind a leased message', 0, false],
  ])('%s of the same key', async (_, delayMs, isStalled) => {
    await start(true);
    publish(2, (index) => ({ key: 'k', delayMs: index === 0 ? delayMs : 0 }));
    await receive();
    expect(hold()).toEqual(['key-blocked', isStalled]);
  });
});
