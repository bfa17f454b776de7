import type { DelayKeeper } from '#engine/core/delays/lane-delays.js';
import { defaultLaneLimits, type Offer } from '#engine/core/lane/lane-options.js';
import { PendingBudget } from '#engine/core/lane/pending-budget.js';
import { LeasingLane } from './leasing-lane.js';
import type { QueueDelivery } from './queue-delivery.js';
import '#engine/core/testing/check-transitions.js';

const FAULT = { code: 'TEST.FAILED', message: 'failed' };
const LIVE_OFFSET = 1e6;
const ignore = (): void => undefined;

/** A queue's lane with one worker. One number serves as both of its clocks. */
class Queue implements DelayKeeper {
  now = 10_000;
  readonly hasRows = false;
  readonly isRecalling = false;
  readonly isDown = false;
  readonly keeps = () => false;
  readonly deferred = ignore;
  readonly lane: LeasingLane;
  private offset = 0;

  constructor(maxPending = 10_000) {
    const options = {
      subscriptionUid: 'u',
      topicId: 't',
      ordered: () => false,
      schedule: () => ({ backoffsMs: [], jitter: 0 }),
      budget: new PendingBudget(maxPending).share(),
      limits: defaultLaneLimits,
      summarise: () => ({ messageId: 'm', eventId: 'e', source: 's', type: 't', key: null }),
      row: undefined,
      startOffset: 0,
      liveOffset: LIVE_OFFSET,
      filterRevision: 1,
      keeper: this,
    };
    this.lane = new LeasingLane(options, {
      isAsked: () => true,
      wantedReady: () => ({ count: 0, bytes: Infinity }),
      refused: ignore,
      stored: ignore,
    });
  }

  publish(count: number, timestamp = 0, more: Pick<Offer, 'tenant' | 'due'> = {}): void {
    const record = { key: null, value: null, headers: [], timestamp };
    for (const end = this.offset + count; this.offset < end; this.offset += 1)
      this.lane.offer({ offset: this.offset, recordKey: null, record, ...more }, this.now);
  }

  receive(): QueueDelivery {
    const delivery = this.lane.take(this.now, false)!;
    delivery.startedAt = this.now;
    this.lane.leases.start(delivery, { seek: 0, ownerEpoch: 1, number: 1 }, this.now, 30_000);
    return delivery;
  }

  nack(delivery: QueueDelivery, backoffMs = 0): void {
    this.lane.leases.withdraw(delivery);
    delivery.noteEnd('nack');
    this.lane.jobs.retryAfter(delivery, backoffMs, this.now, FAULT);
  }

  /** Publishes messages, and lets each fail once. @returns the rows that this writes */
  failNew(count: number, backoffMs: number): string[] {
    this.publish(count);
    for (const each of Array.from({ length: count }, () => this.receive()))
      this.nack(each, backoffMs);
    return this.save();
  }

  /** Acks new messages until a retry comes. */
  nextRetry(): { readonly retry: QueueDelivery; readonly newBefore: number } {
    for (let newBefore = 0; ; newBefore += 1) {
      const delivery = this.receive();
      if (delivery.isRetry) return { retry: delivery, newBefore };
      this.lane.jobs.ack(delivery);
    }
  }

  /** Stores a checkpoint. @returns the state of each written row */
  save(readBefore = this.now - 1_000): string[] {
    this.lane.review(readBefore, LIVE_OFFSET);
    const changes = this.lane.checkpoints.collect({ floor: 0, sequence: 1, runningDue: 0 });
    this.lane.checkpoints.stored(changes);
    return changes.writes.map(({ state, lease }) => (lease ? 'running' : state));
  }
}

const times = (count: number, state: string): string[] => Array<string>(count).fill(state);

describe('a failed attempt', () => {
  it('writes one row, also when the retries no longer fit into memory', () => {
    const queue = new Queue(100);
    const writes = Array.from({ length: 30 }, () => queue.failNew(10, 1_000)).flat();
    expect(writes).toEqual([...times(40, 'active'), ...times(260, 'deferred')]);
  });

  it('leaves memory with its first write if it is distant, and many retries wait', () => {
    const queue = new Queue();
    queue.failNew(300, 1_000);
    expect(queue.failNew(2, 60_000)).toEqual(times(2, 'deferred'));
  });

  it('leaves memory a moment later if a pause has made many retries distant', () => {
    const queue = new Queue();
    queue.failNew(300, 1_000);
    queue.lane.outcomes.postponeRetries(60_000);
    expect([queue.save(), queue.lane.delays.isReviewed]).toEqual([[], false]);
    queue.now += 500;
    expect(queue.save()).toEqual(times(300 - defaultLaneLimits.keptRetries, 'deferred'));
    expect(queue.lane.delays.isReviewed).toBe(true);
  });
});

describe('the lease of a retry', () => {
  let queue: Queue;
  let retry: QueueDelivery;

  beforeEach(() => {
    queue = new Queue();
    queue.failNew(1, 0);
    queue.now += 5_000;
    retry = queue.receive();
  });

  it('writes nothing if it ends within a second', () => {
    expect(queue.save()).toEqual([]);
    queue.nack(retry);
    expect([queue.save(), queue.save(Infinity)]).toEqual([['active'], []]);
  });

  it('is stored at once after an expiry, because the former worker may still run', () => {
    queue.now += 30_000;
    queue.lane.leases.takeExpired(queue.now)!.noteEnd('expiry');
    queue.lane.jobs.retryAfter(retry, 0, queue.now, FAULT);
    queue.save();
    queue.receive();
    expect(queue.save()).toEqual(['running']);
  });

  it.each([
    ['after a second', () => void (queue.now += 1_000)],
    ['when it is extended', () => queue.lane.leases.start(retry, retry.lease!, queue.now, 60_000)],
    ['for another owner', () => queue.lane.leases.storeAll()],
  ])('is stored %s', (_, happen) => {
    happen();
    expect(queue.save()).toEqual(['running']);
  });
});

describe('retries that keep failing', () => {
  function failingQueue(failures: number): Queue {
    const queue = new Queue();
    queue.failNew(3, 0);
    for (let count = 0; count < failures; count += 1) queue.nack(queue.receive());
    return queue;
  }

  it.each([
    { failures: 0, backlog: 'older', turns: 3 },
    { failures: 10, backlog: 'older', turns: 13 },
    { failures: 1_000, backlog: 'older', turns: 63 },
    { failures: 1_000, backlog: 'newer', turns: 3 },
  ])('let $turns $backlog messages go first after $failures failures', (given) => {
    const queue = failingQueue(given.failures);
    queue.publish(200, queue.now + (given.backlog === 'older' ? -1 : 1));
    queue.nextRetry();
    expect(queue.nextRetry().newBefore).toBe(given.turns);
  });

  it('get their turns back when one succeeds', () => {
    const queue = failingQueue(1_000);
    queue.publish(200);
    queue.lane.jobs.ack(queue.nextRetry().retry);
    expect(queue.nextRetry().newBefore).toBe(3);
  });

  /** Each tenant has 150 messages that keep failing, before an older backlog. */
  function failingTenants(tenants: readonly (string | undefined)[]): Queue {
    const queue = new Queue();
    for (const tenant of tenants) queue.publish(150, 0, { tenant });
    for (let count = 0; count < 450 * tenants.length; count += 1) queue.nack(queue.receive());
    queue.now += 1;
    return queue;
  }

  /** Fails the retries and acks the rest, until this message comes. @returns how many came before */
  function countBefore(queue: Queue, isWanted: (delivery: QueueDelivery) => boolean): number {
    for (let count = 0; count < 1_000; count += 1) {
      const delivery = queue.receive();
      if (isWanted(delivery)) return count;
      queue.now += 1;
      if (delivery.hasFailed) queue.nack(delivery);
      else queue.lane.jobs.ack(delivery);
    }
    return Infinity;
  }

  it('hold up no delayed message', () => {
    const queue = failingTenants([undefined]);
    queue.publish(1, 0, { due: queue.now + 1 });
    queue.publish(5_000);
    queue.now += 1;
    expect(countBefore(queue, ({ offset }) => offset === 150)).toBeLessThanOrEqual(2);
  });

  it("hold up no other tenant's retry, however many tenants fail", () => {
    const queue = failingTenants([...'abcde']);
    queue.publish(1, 0, { tenant: 'good' });
    queue.publish(5_000);
    let first = queue.receive();
    while (first.tenant !== 'good') first = queue.receive();
    queue.nack(first);
    expect(countBefore(queue, (each) => each === first)).toBeLessThanOrEqual(4);
  });

  it('take turns by tenant, also without a backlog', () => {
    const queue = failingTenants(['a']);
    queue.publish(1, 0, { tenant: 'b' });
    let other = queue.receive();
    while (other.tenant !== 'b') other = queue.receive();
    for (const _ of [1, 2, 3]) {
      queue.nack(other);
      expect(countBefore(queue, (each) => each === other)).toBeLessThanOrEqual(1);
    }
  });

  it('keep a turn beside delayed messages without end', () => {
    const queue = failingTenants([undefined]);
    queue.publish(500, 0, { due: queue.now + 1 });
    queue.now += 1;
    expect(countBefore(queue, ({ hasFailed }) => hasFailed)).toBeLessThanOrEqual(64);
  });

  it.each([
    { failures: 60, ready: 10, timestamp: 0, givesWay: true },
    { failures: 59, ready: 10, timestamp: 0, givesWay: false },
    { failures: 60, ready: 9, timestamp: 0, givesWay: false },
    { failures: 60, ready: 10, timestamp: 1e9, givesWay: false },
  ])("give way only to another partition's older backlog that fills the response: %j", (given) => {
    const { lane, now } = failingQueue(given.failures);
    const other = new Queue();
    other.publish(given.ready, given.timestamp);
    expect(lane.givesWay(lane.take(now, false)!, other.lane, 10)).toBe(given.givesWay);
  });
});
