import { TOPIC_ID } from '#engine/runtime/testing/engine-simulation.js';
import type { Settlement } from '#model/deliveries/lease-shapes.js';
import type { QueueSettings } from '#model/subscriptions/queue-settings.js';
import { eventually } from '../../../../../test/support/eventually.js';
import { queuePolicy } from '../../domain/queue-policy.js';
import { shareBreakers } from './share-breakers.js';
import { eventsOf, runsOf, type LeasedEvent } from './testing/leased-event.js';
import { MemoryStreaks, QueueSimulation } from './testing/queue-simulation.js';

const MINUTE_MS = 60_000;
const ACK: Settlement = { verb: 'ack' };
const NACK: Settlement = { verb: 'nack', delayMs: null, reason: 'The database is down.' };
/** A queue as `withMillrace` creates it. */
const DEFAULTS = {
  consumerGroup: 'billing',
  ordering: 'key-or-partition',
  backoffSeconds: [1, 5, 15, 30, 60, 120, 300],
  maxAttempts: 10,
  maxLostLeases: 3,
  leaseSeconds: 30,
  concurrency: 20_000,
  maxPerSecond: null,
  delaySeconds: 0,
  deadLetterTopic: null,
};

let streaks: MemoryStreaks;
let instances: Instance[];

/** A Millrace process with one partition of the queue, and the member that takes its jobs. */
class Instance {
  readonly queue: QueueSimulation;
  readonly keys: (string | undefined)[] = [];
  readonly succeeded: number[] = [];
  readonly tried: number[] = [];
  /** What the handler does with a job. Undefined: its lease runs out. */
  handle: (offset: number) => Settlement | undefined = () => NACK;
  demand = { maxEvents: 20, prefetch: 100, followers: 100 } as object;

  constructor(settings: object) {
    const { backoffSeconds, maxAttempts, maxLostLeases, ...plain } = { ...DEFAULTS, ...settings };
    const retry = { backoffSeconds, maxAttempts, maxLostLeases };
    const policy = queuePolicy({ ...plain, retry } as unknown as QueueSettings, () => -1);
    this.queue = new QueueSimulation(policy, undefined, undefined, {});
    this.queue.streaks = streaks;
    this.queue.sliceRecords = 500;
  }

  get breaker() {
    return this.queue.owner.subscriber.breaker;
  }

  get rows() {
    return [...this.queue.store.model.rows.values()];
  }

  get dead(): number[] {
    return this.rows.filter(({ state }) => state === 'dead').map(({ offset }) => offset);
  }

  publish(keys: Iterable<string | undefined>, tenant?: string): void {
    for (const key of keys) {
      this.keys.push(key);
      this.queue.publish({ key, tenant, type: 'a', delayMs: 0, bytes: 10 });
    }
  }

  /** Takes one response, and settles it as a worker does. @returns how many jobs it had */
  async work(): Promise<number> {
    const { subscriber, save } = this.queue.owner;
    subscriber.pump();
    await save();
    const usual = { maxEvents: 1, maxBytes: 90_000, waitMs: 0, leaseMs: null };
    const runs = await subscriber.receive({ ...usual, partitions: { 0: 0 }, ...this.demand });
    const bySettlement = new Map<Settlement, LeasedEvent[]>([[NACK, []]]);
    const release: Settlement = { verb: 'release' };
    let mayFollow = true;
    for (const job of eventsOf(runs)) {
      const starts: boolean = mayFollow || !job.name.follows;
      const settlement: Settlement | undefined = starts ? this.handle(job.offset) : release;
      mayFollow = settlement === ACK;
      if (starts) this.tried.push(job.offset);
      if (mayFollow) this.succeeded.push(job.offset);
      if (settlement) bySettlement.set(settlement, [...(bySettlement.get(settlement) ?? []), job]);
    }
    for (const [settlement, jobs] of bySettlement)
      if (jobs.length > 0) await subscriber.settle(runsOf(jobs), settlement);
    return runs.length;
  }

  /** Rejects a job as an operator does. */
  reject(offset: number) {
    const lastError = { code: 'QUEUES.RETURNED', message: 'It is stored.' };
    const job = { topicId: TOPIC_ID, partition: 0, offset, filterRevision: 0 };
    return this.queue.owner.subscriber.cancellations.apply({ ...job, rejection: { lastError } });
  }

  async restart(): Promise<void> {
    await this.queue.owner.save();
    await this.queue.kill();
    await this.queue.takeOver();
  }

  /** Whether every job has succeeded once, in the order of its key. */
  get isDone(): boolean {
    const last = new Map<string | undefined, number>();
    const rises = (offset: number): boolean =>
      (last.get(this.keys[offset]) ?? -1) < offset && !!last.set(this.keys[offset], offset);
    return this.succeeded.length === this.keys.length && this.succeeded.every(rises);
  }
}

async function start(keys: Iterable<string | undefined>, settings = {}): Promise<Instance> {
  const instance = new Instance(settings);
  instances.push(instance);
  instance.publish(keys);
  await instance.queue.takeOver();
  return instance;
}

/** Lets time pass. In each step the workers take all that they get, and the breakers are shared. */
async function pass(ms: number, stepMs = 1_000): Promise<void> {
  for (let left = ms; left > 0; left -= stepMs)
    for (const instance of instances) {
      const { queue } = instance;
      queue.now += stepMs;
      while (await instance.work());
      const { subscriber } = queue.owner;
      if (subscriber.sharesBreaker) await shareBreakers(streaks, [subscriber]);
    }
}

const distinct = (count: number) => Array.from({ length: count }, (_, at) => `key ${at}`);
const outage = () => [...streaks.all.values()][0]?.outage ?? null;

beforeEach(() => void ([streaks, instances] = [new MemoryStreaks(), []]));
afterEach(() => Promise.all(instances.map(({ queue }) => queue.kill())));

describe("an outage of a queue's workers", () => {
  it.each([
    ['five keys', ['abcde']],
    ['five keys in two instances', ['ab', 'cde']],
    ['many keys', [distinct(40)]],
  ])('makes no dead letter in an hour with %s, through restarts', async (_, keysOfEach) => {
    // Each simulation calls its partition 0, so only their offsets tell two instances' jobs apart.
    const first = await start(distinct(20));
    first.handle = () => ACK;
    await pass(1_000);
    first.handle = () => NACK;
    first.publish(keysOfEach[0]!);
    if (keysOfEach[1]) (await start(keysOfEach[1])).queue.now = first.queue.now;
    for (let quarter = 0; quarter < 4; quarter += 1) {
      await pass(10_000);
      await pass(15 * MINUTE_MS, 10_000);
      for (const [at, each] of instances.entries()) each.publish(keysOfEach[at]!);
      await instances[quarter % instances.length]!.restart();
    }
    await pass(5_000);
    expect(outage()).not.toBeNull();
    for (const each of instances) each.handle = () => ACK;
    await pass(7_000);
    expect(instances.map(({ dead, isDone }) => ({ dead, isDone }))).toEqual(
      instances.map(() => ({ dead: [], isDone: true })),
    );
    expect(outage()).toBeNull();
  });

  it('kills no job that is on its last attempt when Millrace restarts', async () => {
    const one = await start('abcde', { maxAttempts: 2 });
    await pass(10_000);
    await one.restart();
    await pass(MINUTE_MS);
    expect(one.dead).toEqual([]);
  });

  it('kills no job in an instance that was idle when another one saw it', async () => {
    const settings = { maxAttempts: 2, backoffSeconds: [60] };
    const [first, idle] = [await start([], settings), await start('fg', settings)];
    idle.handle = (offset) => (offset === 0 ? NACK : ACK);
    await pass(10_000);
    first.publish('abcde');
    await pass(2 * MINUTE_MS);
    expect([idle.tried.length > 2, idle.dead]).toEqual([true, []]);
  });

  it('leaves the backlog in the log, and probes mostly with jobs that have not failed', async () => {
    const one = await start(distinct(5_000));
    one.demand = {};
    await pass(20_000);
    const before = one.tried.length;
    await pass(5 * MINUTE_MS, 2_500);
    const probes = one.tried.slice(before);
    expect(probes).toHaveLength(60);
    expect(new Set(probes).size).toBeGreaterThan(45);
    expect(one.rows.length).toBeLessThan(100);
    expect(one.rows.filter(({ attempts }) => attempts > 0)).toHaveLength(4);
    expect(one.queue.owner.subscriber.hold()).toMatchObject({ reason: 'too-many-failures' });
  });

  it('makes the retries due when it ends, except those whose delay the worker chose', async () => {
    const one = await start('abcdef', { backoffSeconds: [3_600] });
    const later: Settlement = { ...NACK, delayMs: 10 * MINUTE_MS };
    one.handle = (offset) => (offset === 5 ? later : NACK);
    await pass(30_000);
    one.handle = () => ACK;
    await pass(6_000);
    expect(one.succeeded.toSorted()).toEqual([0, 1, 2, 3, 4]);
  });

  it('uses no attempt for an early retry, so workers that come and go kill no job sooner', async () => {
    const one = await start('abcde', { backoffSeconds: [3_600], maxAttempts: 3 });
    for (const key of distinct(6)) {
      await pass(10_000);
      one.publish([key, `${key} fails`]);
      one.handle = (offset) => (one.keys[offset] === key ? ACK : NACK);
      await pass(MINUTE_MS);
    }
    expect([one.succeeded.length, one.dead]).toEqual([6, []]);
  });

  it('kills one job fewer than the threshold in a partition without keys', async () => {
    const one = await start(Array.from({ length: 9 }), { maxAttempts: 2 });
    await pass(2 * MINUTE_MS);
    expect(one.dead).toEqual([0, 1, 2, 3]);
  });

  it.each([
    ['one attempt', { maxAttempts: 1 }, {}, NACK],
    ['the receive count of SQS', { maxAttempts: 2 }, { failsByExpiry: true }, NACK],
    ['lost leases', { leaseSeconds: 1, backoffSeconds: [] }, {}, undefined],
    ['lost leases that are attempts', { maxLostLeases: undefined, maxAttempts: 2 }, {}, undefined],
  ])('still counts %s', async (_, settings, demand, settlement) => {
    const one = await start(distinct(7), settings);
    [one.demand, one.handle] = [demand, () => settlement];
    await pass(3 * MINUTE_MS, 2_500);
    expect([one.breaker.isOpen, one.dead.length]).toEqual([true, 7]);
  });

  it('ends when the threshold is raised, so that bad jobs can die', async () => {
    const one = await start('abcde', { maxAttempts: 2 });
    await pass(30_000);
    one.queue.policy = { ...one.queue.policy, breakerThreshold: 6 };
    one.queue.owner.subscriber.update(one.queue.state);
    await pass(30_000);
    expect([outage(), one.dead.length]).toEqual([null, 5]);
  });
});

describe('a nack that may be an outage', () => {
  const DOUBT: Settlement = { ...NACK, mayBeOutage: true };
  const only = (good: number) => (offset: number) => (offset === good ? ACK : DOUBT);

  it.each([
    // Its retry is due at the restart, before the new owner has read of the success.
    ['its backoff', DOUBT, [0, 0]],
    ['a delay', { ...DOUBT, delayMs: 25_000 }, [0]],
  ])(
    'uses no attempt with %s until a later job has succeeded, through restarts',
    async (_, nack, tries) => {
      const one = await start('ab', { maxAttempts: 1 });
      // This job has started before the first failure, so it proves nothing.
      one.handle = (offset) => (offset === 0 ? nack : ACK);
      await pass(2 * MINUTE_MS);
      await one.restart();
      await pass(2 * MINUTE_MS);
      expect(one.succeeded).toEqual([1]);
      const error = { message: NACK.reason };
      expect(one.rows).toMatchObject([{ offset: 0, attempts: 0, error }]);
      one.publish('c');
      await pass(2_000);
      await one.restart();
      const before = one.tried.length;
      await pass(MINUTE_MS);
      expect([one.tried.slice(before), one.dead]).toEqual([tries, [0]]);
    },
  );

  it('blames no job whose attempt began before the success that ends an outage', async () => {
    const one = await start('ab', { maxAttempts: 1, breakerThreshold: 100 });
    one.handle = () => DOUBT;
    await eventually(() => one.work(), Boolean);
    one.queue.now += MINUTE_MS;
    // The ack is settled before the nack, whichever job comes first.
    one.handle = () => (one.tried.length === 2 ? ACK : DOUBT);
    await one.work();
    expect(one.tried.toSorted()).toEqual([0, 0, 1, 1]);
    one.handle = () => ACK;
    await pass(2 * MINUTE_MS);
    expect([one.succeeded.toSorted(), one.dead]).toEqual([[0, 1], []]);
  });

  it('keeps the time of its first failure while it is only in Postgres', async () => {
    const one = await start(distinct(4), { maxAttempts: 1, backoffSeconds: [600] });
    one.handle = only(3);
    await pass(MINUTE_MS);
    expect(one.rows.map(({ state }) => state)).toContain('deferred');
    await pass(15 * MINUTE_MS, 10_000);
    expect([one.tried.length, one.dead]).toEqual([7, []]);
    one.handle = only(4);
    one.publish('a');
    await pass(15 * MINUTE_MS, 10_000);
    expect(one.dead.toSorted()).toEqual([0, 1, 2]);
  });

  it('learns of a success in another instance, also after one that proved nothing', async () => {
    const settings = { maxAttempts: 1, backoffSeconds: [20] };
    const [failing, working] = [await start('ab', settings), await start([], settings)];
    [failing.handle, working.handle] = [only(1), () => ACK];
    await pass(8_000);
    working.publish('c');
    await pass(MINUTE_MS);
    expect([failing.tried, failing.dead]).toEqual([[0, 1, 0], [0]]);
    const { writes } = streaks;
    working.publish('de');
    await pass(3_000);
    working.publish('f');
    await pass(3_000);
    expect(streaks.writes - writes).toBeLessThanOrEqual(1);
  });

  it.each([
    [2, [2, 2, 4, 8, 16, 30, 30]],
    [40, [40, 40]],
  ])('waits for the first backoff of %i s, and longer as time passes', async (first, pauses) => {
    const one = await start('a', { backoffSeconds: [first, 3_600] });
    one.queue.policy = {
      ...one.queue.policy,
      schedule: { ...one.queue.policy.schedule, jitter: 0 },
    };
    one.queue.owner.subscriber.update(one.queue.state);
    const times: number[] = [];
    one.handle = () => (times.push(one.queue.now / 1_000), DOUBT);
    await pass(2 * MINUTE_MS);
    expect(times.slice(1).map((time, at) => time - times[at]!)).toEqual(pauses);
  });

  it('counts towards the circuit breaker', async () => {
    const one = await start('abcde', { maxAttempts: 1 });
    one.handle = () => DOUBT;
    await pass(MINUTE_MS);
    expect([one.breaker.isOpen, one.dead]).toEqual([true, []]);
  });

  it('changes nothing for a job that has used an attempt, or was a dead letter', async () => {
    const one = await start('a', { maxAttempts: 2 });
    one.handle = () => (one.tried.length === 0 ? NACK : DOUBT);
    await pass(10_000);
    expect([one.tried, one.dead]).toEqual([[0, 0], [0]]);
    const { model } = one.queue.store;
    model.retryDead(one.rows[0]!, 'operation', one.queue.now);
    model.takeManualRetries();
    await one.restart();
    await pass(10_000);
    expect([one.tried, one.dead]).toEqual([[0, 0, 0, 0], [0]]);
  });
});

describe("an operator's rejection", () => {
  it.each([
    ['in memory', 1, 'active', NACK.reason],
    ['only in Postgres', 600, 'deferred', 'It is stored.'],
  ])(
    'makes dead letters of jobs %s, and keeps the order of the rest',
    async (_, backoff, state, message) => {
      // The simulation keeps one retry in memory, which is that of the other key.
      const one = await start('baaaa', { backoffSeconds: [backoff], breakerThreshold: 100 });
      one.handle = () => ({ ...NACK, mayBeOutage: true });
      await pass(state === 'active' ? 2_000 : MINUTE_MS);
      const rowOf = (offset: number) => one.queue.store.model.row(TOPIC_ID, offset);
      expect(rowOf(1)).toMatchObject({ state });
      one.handle = () => ACK;
      expect(await one.reject(3)).toBe('cancelled');
      expect(await one.work()).toBe(0);
      expect([await one.reject(1), await one.reject(1)]).toEqual(['cancelled', 'absent']);
      expect(rowOf(1)).toMatchObject({ state: 'dead', attempts: 0, error: { message } });
      await pass(1_000);
      expect(one.succeeded.filter((offset) => offset > 0)).toEqual([2, 4]);
      one.queue.erased.add(1);
      one.queue.store.model.retryDead(rowOf(1)!, 'operation', one.queue.now);
      one.queue.store.model.takeManualRetries();
      await one.restart();
      await pass(1_000);
      expect([one.succeeded.filter((offset) => offset > 0), one.dead]).toEqual([[2, 4, 1], [3]]);
    },
  );

  it('leaves a job alone that is leased, or not read yet', async () => {
    const one = await start(distinct(9_000));
    [one.demand, one.handle] = [{}, () => undefined];
    await eventually(() => one.work(), Boolean);
    expect([await one.reject(0), await one.reject(8_999)]).toEqual(['running', 'unread']);
    expect(one.dead).toEqual([]);
  });
});

describe("a queue's circuit breaker", () => {
  it('ignores rejections, which stay final while it is open', async () => {
    const one = await start(distinct(9));
    const reject: Settlement = { verb: 'reject', reason: 'It is bad.' };
    one.handle = () => reject;
    await pass(2_000);
    expect([one.breaker.isOpen, one.dead.length]).toEqual([false, 9]);
    one.publish('abcdef');
    one.handle = () => NACK;
    await pass(5_000);
    one.handle = () => reject;
    await pass(MINUTE_MS);
    expect([one.breaker.isOpen, one.dead.length]).toEqual([true, 15]);
  });

  it('stays closed for the failures of one tenant, also beside a few of another', async () => {
    const one = await start([]);
    one.publish(distinct(30), 'noisy');
    one.publish('a', 'other');
    await pass(3_000);
    expect([new Set(one.tried).size, one.breaker.isOpen]).toEqual([31, false]);
    one.publish('b', 'other');
    await pass(2_000);
    expect(one.breaker.isOpen).toBe(true);
  });

  it('lets many bad jobs die in a quiet queue, once a later one has succeeded', async () => {
    const one = await start(distinct(20), { maxAttempts: 3 });
    await pass(MINUTE_MS);
    one.publish('a');
    one.handle = (offset) => (offset === 20 ? ACK : NACK);
    await pass(MINUTE_MS);
    expect([one.dead.length, outage()]).toEqual([20, null]);
  });

  it('opens although a job that began before the outage succeeds late', async () => {
    const one = await start('abcdef', { maxAttempts: 3 });
    one.handle = (offset) => (offset === 5 ? ACK : NACK);
    await pass(2 * MINUTE_MS);
    expect([one.succeeded, one.dead]).toEqual([[5], []]);
  });

  it('closes for a success in another instance', async () => {
    const [failing, working] = [await start('abcde'), await start([])];
    await pass(10_000);
    working.publish('f');
    working.handle = () => ACK;
    await pass(3_000);
    expect([failing.breaker.isOpen, outage()]).toEqual([false, null]);
  });

  it('reports no blocked key once the group reads the partition from Kafka', async () => {
    const { queue } = await start('aaa', { backoffSeconds: [3_600] });
    await pass(3_000);
    expect(queue.owner.subscriber.hold()).toMatchObject({ reason: 'key-blocked' });
    queue.now += 11_000;
    queue.publish({ key: 'a', type: 'a', delayMs: 0, bytes: 10 });
    expect(queue.owner.subscriber.hold()).toBeNull();
  });

  it('costs a working queue no write, and an idle one no read', async () => {
    const one = await start('abc');
    one.handle = () => ACK;
    await pass(10_000);
    expect([streaks.writes, one.queue.owner.subscriber.sharesBreaker]).toEqual([0, false]);
  });

  it.each([1, 20])(
    'does not slow the good jobs if a third fail, with %i at a time',
    async (maxEvents) => {
      const isBad = Array.from({ length: 900 }, () => Math.random() < 1 / 3);
      const good = isBad.filter((each) => !each).length;
      /** @returns the simulated time for all good jobs, if a response takes 10 ms */
      const drain = async (settings: object): Promise<number> => {
        const one = await start(distinct(isBad.length), settings);
        const { queue } = one;
        [one.demand, one.handle] = [{ maxEvents }, (offset) => (isBad[offset] ? NACK : ACK)];
        const began = queue.now;
        while (one.succeeded.length < good) {
          queue.now = Math.max(queue.now + 10, one.breaker.nextAt);
          await eventually(() => one.work(), Boolean);
        }
        return queue.now - began;
      };
      expect((await drain({})) / (await drain({ breakerThreshold: 10_000 }))).toBeLessThan(1.1);
    },
  );
});
