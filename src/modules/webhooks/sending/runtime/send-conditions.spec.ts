import { jest } from '@jest/globals';

import { AT_ONCE } from '#engine/core/gate.js';
import { LimitReportStore } from '#engine/persistence/limit-reports.js';
import { RENEW_HELD_MS } from '#engine/runtime/limit-watch.js';
import { sendConditions } from './send-conditions.js';
import type { SendCondition } from './sender.js';
import { BatchSimulation, range } from './testing/batch-simulation.js';
import { SubscriberSimulation } from './testing/subscriber-simulation.js';

const HOUR_MS = 3_600_000;
let opensAt: number;

const embargo: SendCondition = {
  notBefore: (_, mono, now) => (now < opensAt ? mono + opensAt - now : AT_ONCE),
  why: () => ({ message: 'It is under embargo.', stalls: false }),
};
const conditions = [embargo, ...sendConditions];

describe('a new condition', () => {
  let hook: SubscriberSimulation;

  beforeEach(() => {
    jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick', 'queueMicrotask'] });
    hook = new SubscriberSimulation({ from: 4, to: 4 }, { conditions });
  });
  afterEach(() => {
    hook.end();
    jest.useRealTimers();
  });

  it('lets nothing start until its timer fires', () => {
    opensAt = HOUR_MS;
    hook.fill(2);
    while (hook.nowMs < HOUR_MS) {
      hook.nowMs += 1_000;
      jest.advanceTimersByTime(1_000);
    }
    expect(hook.starts).toEqual([HOUR_MS, HOUR_MS]);
  });

  it('sets no timer while the webhook has no lane', () => {
    opensAt = HOUR_MS;
    hook.subscriber.detach(hook.attached);
    hook.subscriber.pump();
    jest.runOnlyPendingTimers();
    expect(jest.getTimerCount()).toBe(0);
  });

  it('has its unchanged report written once in a period, also if limits report each second', async () => {
    opensAt = HOUR_MS;
    hook.fill(1);
    hook.nowMs += RENEW_HELD_MS;
    const transaction = jest.fn();
    const store = new LimitReportStore({ transaction } as never);
    for (let ms = 0; ms <= RENEW_HELD_MS; ms += 1_000) {
      await store.put(hook.subscriber.limitWatch.reports((hook.nowMs += 1_000)));
      jest.advanceTimersByTime(1_000);
    }
    expect(transaction).toHaveBeenCalledTimes(2);
  });

  it('stops an attempt that has waited for its record, and does not count it', async () => {
    opensAt = 0;
    hook.restore(1);
    opensAt = HOUR_MS;
    hook.loading[0]!();
    await hook.answer(0, 0);
    expect([hook.starts, hook.subscriber.busy]).toEqual([[], 0]);
    expect([...hook.lane.deliveries].map(({ attempts }) => attempts)).toEqual([1]);
  });
});

describe.each(['single events', 'batches'])('a webhook with %s and an unmet condition', (mode) => {
  let hook: BatchSimulation;
  const reports = () => hook.owner.subscriber.limitWatch.heldReports(hook.now);

  beforeEach(async () => {
    hook = new BatchSimulation();
    if (mode !== 'batches') hook.batch = undefined;
    hook.conditions = conditions;
    opensAt = hook.now + HOUR_MS;
    await hook.takeOver();
  });
  afterEach(() => hook.kill());

  it('sleeps without events, and reports nothing', async () => {
    await hook.pass(10_000, 2);
    expect(reports()).toEqual([]);
    hook.sleep();
    expect(hook.awake).toEqual({ lanes: 0, subscribers: 0 });
  });

  it.each([2, 40])('leaves %d events in the log, idles, and sends them later', async (count) => {
    await hook.add(count);
    await hook.pass(10_000, 4);
    const [owner] = hook.owner.engine['owners'].values();
    expect([hook.requests, hook.rows, owner!.floor, owner!.isIdle]).toEqual([[], [], count, true]);
    await hook.pass(HOUR_MS, 2);
    expect(hook.accepted).toEqual(range(0, count));
  });

  it('reports only a long wait, and renews that rarely', async () => {
    await hook.add(1);
    expect(reports()).toEqual([]);
    for (let round = 0; round < 2; round += 1) {
      await hook.pass(RENEW_HELD_MS);
      expect(reports()).toMatchObject([{ heldBy: 'It is under embargo.', limitedAt: hook.now }]);
      await hook.pass(1_000);
      expect(reports()).toEqual([]);
    }
    await hook.pass(HOUR_MS);
    expect(reports()).toEqual([]);
  });
});
