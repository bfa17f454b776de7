import type { FlowSettings } from '#model/subscriptions/flow-settings.js';
import { Delivery } from '../delivery.js';
import { LaneOrder } from '../lane/lane-order.js';
import { LaneRules } from '../lane/lane-rules.js';
import { GroupLimits } from './group-limits.js';

const atOnce = (concurrency: number) => ({ concurrency, maxPerSecond: null });
const perSecond = (maxPerSecond: number) => ({ concurrency: null, maxPerSecond });

/** Two lanes of one subscription. Offsets rise across both. */
class TwoLanes {
  now = 0;
  wakeAt = Infinity;
  readonly groups: GroupLimits;
  readonly lanes: LaneOrder[];
  readonly all: Delivery[] = [];

  constructor(settings: FlowSettings, tenant: string | null = null) {
    this.groups = new GroupLimits({
      tenant,
      now: () => this.now,
      wakeAt: (at) => (this.wakeAt = at),
    });
    this.groups.configure(settings);
    this.lanes = [0, 1].map(
      () =>
        new LaneOrder(
          { exhausted: false },
          { fromOffset: null, isSearching: false },
          new LaneRules(),
          this.groups,
        ),
    );
  }

  add(lane: number, tenant?: string, recordKey: string | null = null): void {
    const offset = this.all.length;
    this.all.push(
      new Delivery({ topicId: String(lane), offset, recordKey, tenant, ordered: false, readAt: 0 }),
    );
    this.lanes[lane]!.enter(this.all[offset]!);
  }

  /** Ends deliveries, and then takes all that may go. */
  take(...ended: number[]): number[] {
    for (const at of ended) this.lanes[Number(this.all[at]!.topicId)]!.leave(this.all[at]!);
    this.groups.refill(this.now);
    const taken: number[] = [];
    for (const lane of this.lanes)
      for (let next; (next = lane.next(this.now));) taken.push(next.offset);
    return taken;
  }
}

describe('limits for each tenant and key', () => {
  it('give a free place to the delivery that has waited longest in any lane', () => {
    const two = new TwoLanes({ perTenant: atOnce(1) });
    for (const lane of [0, 1, 0, 1]) two.add(lane, 'a');
    for (const tenant of ['b', undefined, undefined]) two.add(0, tenant);
    expect([two.take(), two.take(0), two.take(1), two.take(2)]).toEqual([
      [0, 4, 5, 6],
      [1],
      [2],
      [3],
    ]);
  });

  it("let a tenant's other keys pass a full key, and say who waits", () => {
    const two = new TwoLanes({ perTenant: atOnce(2), perKey: atOnce(1) }, 'own');
    for (const [at, key] of ['k', 'k', 'l', 'm'].entries()) two.add(at % 2, undefined, key);
    expect(two.take()).toEqual([0, 2]);
    const waits = two.all.flatMap((each, at) => two.lanes[at % 2]!.limits.waitsFor(each) ?? []);
    expect(waits).toMatchObject([
      { scope: 'perKey', name: 'k', limit: 'concurrency', running: 1, waiting: 1 },
      { scope: 'perTenant', name: 'own', limit: 'concurrency', running: 2, waiting: 1 },
    ]);
    expect([two.take(0), two.take(2)]).toEqual([[3], [1]]);
  });

  it('free the place of a retry during its pause, and let it pass the backlog afterwards', () => {
    const two = new TwoLanes({ perTenant: atOnce(1) });
    for (let left = 4; left > 0; left -= 1) two.add(0, 'a');
    two.take();
    two.lanes[0]!.wait(two.all[0]!, 10);
    expect(two.take()).toEqual([1]);
    two.now = 10;
    expect([two.take(), two.take(1), two.take(0)]).toEqual([[], [0], [2]]);
  });

  it('start the first of one an hour at once, and save up no burst while nobody takes', () => {
    const two = new TwoLanes({ perKey: perSecond(1 / 3_600) });
    two.add(0, 'a', 'k');
    expect([two.take(), two.take(0)]).toEqual([[0], []]);
    for (const lane of [1, 0]) two.add(lane, 'a', 'k');
    expect(two.wakeAt).toBeCloseTo(3_600_000);
    two.now = 3_599_000;
    expect(two.take()).toEqual([]);
    for (let hours = 1; hours < 5; hours += 1) two.groups.refill((two.now += 3_600_000));
    expect(two.take()).toEqual([1]);
  });

  it('reach a high rate although timers are late', () => {
    const two = new TwoLanes({ perTenant: perSecond(1_000) });
    for (let at = 0; at < 2_000; at += 1) two.add(at % 2, 'a');
    let started = 0;
    for (; two.now <= 1_000; two.now += 50) started += two.take().length;
    expect(started).toBe(1_001);
  });

  it('obey a lower limit at once, and let all go without one', () => {
    const two = new TwoLanes({ perTenant: atOnce(3) });
    for (const lane of [0, 0, 1]) two.add(lane, 'a');
    two.groups.configure({ perTenant: atOnce(1) });
    expect(two.take()).toEqual([0]);
    two.groups.configure({});
    expect(two.take()).toEqual([1, 2]);
  });

  it('remember at most 100,000 idle keys, and none whose bucket has a token', () => {
    const two = new TwoLanes({ perKey: perSecond(1) });
    for (let key = 0; key < 100_100; key += 1) {
      two.add(0, undefined, String(key));
      two.take(...two.take());
    }
    const { perKey } = two.groups['groups'];
    expect(perKey.size).toBe(100_000);
    two.groups.refill(1_000);
    expect(perKey.size).toBe(0);
  });
});
