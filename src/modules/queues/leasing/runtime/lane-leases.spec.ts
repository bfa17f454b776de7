import type { Settlement } from '#model/deliveries/lease-shapes.js';
import { eventsOf, runsOf, type LeasedEvent } from './testing/leased-event.js';
import { QueueSimulation } from './testing/queue-simulation.js';

const LEASE_MS = 3_000;
const BACKOFF_MS = 10_000;
const EXTEND = { verb: 'extend', leaseMs: 60_000 } as const;
const NACK = { verb: 'nack', delayMs: 0 } as const;

let queue: QueueSimulation;
afterEach(() => queue.kill());

/** An ordered queue with two messages of one key. */
async function start(maxAttempts = Infinity) {
  const schedule = { backoffsMs: [BACKOFF_MS], jitter: 0 };
  const limits = { maxAttempts, concurrency: 100, maxPerSecond: null };
  queue = new QueueSimulation({ ordered: true, schedule, leaseMs: LEASE_MS, ...limits });
  for (const type of 'ab') queue.publish({ key: 'k', type, delayMs: 0, bytes: 10 });
  await queue.takeOver();
}
const receive = async (leaseMs: number | null = null) =>
  eventsOf(
    await queue.owner.subscriber.receive({ maxEvents: 9, maxBytes: 9_000, waitMs: 0, leaseMs }),
  );
const settle = async (leased: LeasedEvent[], settlement: Settlement) =>
  (await queue.owner.subscriber.settle(runsOf(leased), settlement)).join();
async function pass(ms: number) {
  queue.now += ms;
  queue.owner.subscriber.pump();
  await queue.owner.save();
}

describe('a lease of no time', () => {
  it('counts, causes no pause, isolates nothing, and takes an ack', async () => {
    await start();
    let leased: LeasedEvent[] = [];
    for (const deliveryCount of [1, 2, 3, 4]) {
      leased = await receive(0);
      expect(leased).toMatchObject([{ offset: 0, deliveryCount, alone: false }]);
    }
    expect(await settle(leased, { verb: 'ack' })).toBe('done');
    expect(await receive()).toMatchObject([{ offset: 1 }]);
  });

  it.each([1, 5])('does not count if it is released, with %d deliveries', async (most) => {
    await start(most);
    expect(await settle(await receive(0), { verb: 'release' })).toBe('done');
    expect(await receive()).toMatchObject([{ offset: 0, deliveryCount: 1 }]);
  });

  it('makes a dead letter a second after the last delivery', async () => {
    await start(1);
    const leased = await receive(0);
    await pass(1_000);
    expect(await settle(leased, { verb: 'ack' })).toBe('dead');
  });
});

describe.each(['the same', 'a new'])('an expired lease, with %s owner', (owner) => {
  let leased: LeasedEvent[];
  beforeEach(async () => {
    await start();
    leased = await receive();
    await pass(LEASE_MS);
    if (owner === 'the same') return;
    await queue.kill();
    await queue.takeOver();
  });

  it('goes on after an extension, keeps its key, and counts once', async () => {
    expect(await settle(leased, EXTEND)).toBe('done');
    await pass(EXTEND.leaseMs - 1);
    expect(await receive()).toEqual([]);
    await pass(1);
    await pass(BACKOFF_MS);
    expect(await receive()).toMatchObject([{ offset: 0, deliveryCount: 2, alone: false }]);
  });

  it('takes an ack after a later lease was released', async () => {
    await pass(BACKOFF_MS);
    expect(await settle(await receive(), { verb: 'release' })).toBe('done');
    expect(await settle(leased, { verb: 'ack' })).toBe('done');
  });

  it('takes nacks, which count once, until the message is leased again', async () => {
    expect(await settle(leased, { ...NACK, delayMs: 5_000 })).toBe('done');
    expect(await settle(leased, EXTEND)).toBe('ended');
    expect(await settle(leased, NACK)).toBe('done');
    const second = await receive();
    expect(second).toMatchObject([{ offset: 0, deliveryCount: 2 }]);
    expect(await settle(leased, EXTEND)).toBe('ended');
    await settle(second, NACK);
    expect(await settle(leased, NACK)).toBe('ended');
  });
});

describe('a message without a limit of deliveries', () => {
  it('becomes a gap once the log has lost its event', async () => {
    await start();
    await settle(await receive(), NACK);
    queue.startOffset = 1;
    await pass(30_000);
    expect(await receive()).toEqual([]);
    await pass(0);
    expect(queue.store.model.gaps).toMatchObject([{ reason: 'expired', from: 0, to: 1 }]);
    expect(await receive()).toMatchObject([{ offset: 1 }]);
  });
});
