import { setImmediate as turn } from 'node:timers/promises';
import { jest } from '@jest/globals';

import { LaneReading } from '#engine/core/lane/lane-reading.js';
import { BUSY_SLICES, LivePace, PACE_MS } from '#engine/runtime/live-pace.js';
import { TOPIC_ID } from '#engine/runtime/testing/engine-simulation.js';
import { WakeUp } from '#lib/async/wake-up.js';
import { QueueRun, type RunOptions } from './testing/queue-run.js';
import type { QueueSimulation } from './testing/queue-simulation.js';

const EVENT = { key: undefined, type: 'a', delayMs: 0, bytes: 10 };
const EVENTS = BUSY_SLICES + 4;

describe('the live reader of a queue whose events come one by one', () => {
  let simulation: QueueSimulation;
  let took: jest.SpiedFunction<LivePace['took']>;

  beforeEach(() => {
    took = jest.spyOn(LivePace.prototype, 'took');
    const { wait } = WakeUp.prototype;
    // No pause ends by itself.
    jest.spyOn(WakeUp.prototype, 'wait').mockImplementation(function (this: WakeUp, _, signal) {
      return wait.call(this, undefined, signal);
    });
  });
  afterEach(() => {
    jest.restoreAllMocks();
    return simulation.kill();
  });

  async function start(options?: Partial<RunOptions>): Promise<void> {
    ({ simulation } = new QueueRun({ ordered: false, concurrency: 1_000, ...options }));
    await simulation.takeOver();
    // The lane keeps following the live reader, however many events wait.
    jest.spyOn(LaneReading.prototype, 'overflows', 'get').mockReturnValue(false);
  }

  /** @returns the number of live reads that the steps have caused */
  async function readsOf(steps: number, step = (): unknown => simulation.publish(EVENT)) {
    const before = took.mock.calls.length;
    for (let count = 0; count < steps; count += 1) {
      step();
      for (let turns = 0; turns < 5; turns += 1) await turn();
    }
    return took.mock.calls.length - before;
  }

  function receive(maxEvents = 100): Promise<unknown> {
    const demand = { maxEvents, maxBytes: 100_000, waitMs: 0, leaseMs: 600_000 };
    return simulation.owner.subscriber.receive(demand);
  }

  it('pauses without workers, and reads to the end before the first one gets messages', async () => {
    await start();
    expect(await readsOf(EVENTS)).toBe(BUSY_SLICES);
    expect(simulation.owner.subscriber.isReading()).toBe(true);
    await receive();
    expect(took.mock.lastCall![0].nextOffset).toBe(EVENTS);
  });

  it('returns to the tail after a step without events', async () => {
    await start();
    await readsOf(BUSY_SLICES + 2);
    expect(await readsOf(3, () => (took.mock.contexts[0] as LivePace).resume())).toBe(2);
    expect(await readsOf(2)).toBe(2);
  });

  it('reads on when a user cancels an unread message', async () => {
    await start();
    await readsOf(EVENTS);
    const message = { topicId: TOPIC_ID, partition: 0, offset: EVENTS - 1, filterRevision: 0 };
    await readsOf(1, () => simulation.owner.subscriber.cancellations.apply(message));
    expect(took.mock.lastCall![0].nextOffset).toBe(EVENTS);
  });

  it('lets nobody wait for its return while reading fails', async () => {
    await start();
    await readsOf(EVENTS);
    simulation.readError = new Error('The partition has no leader.');
    await readsOf(1, () => (took.mock.contexts[0] as LivePace).resume());
    expect(simulation.owner.subscriber.isReading()).toBe(false);
  });

  it('does not pause while a worker asks', async () => {
    await start();
    await receive();
    expect(await readsOf(EVENTS)).toBe(EVENTS);
  });

  /** A worker has asked, and so many jobs have come since that the lane has left the live reader. */
  async function fallBehind(agoMs: number, options?: Partial<RunOptions>): Promise<void> {
    await start(options);
    await receive();
    await readsOf(EVENTS);
    simulation.now += PACE_MS + 1;
    await readsOf(1, () => {
      for (const lane of simulation.owner.subscriber.lanes) lane.goBehind('full');
    });
    simulation.now += agoMs;
  }

  it('pauses beside a busy worker, and reads on when the backlog is gone', async () => {
    await fallBehind(PACE_MS + 1);
    expect(await readsOf(EVENTS)).toBe(BUSY_SLICES);
    jest.spyOn(LaneReading.prototype, 'hasRoomToCatchUp', 'get').mockReturnValue(true);
    await readsOf(2 * EVENTS, () => receive(1));
    expect(simulation.owner.subscriber.busy).toBe(2 * EVENTS);
    expect(await readsOf(2)).toBe(2);
  });

  it('does not pause while the lane reads its backlog', async () => {
    await fallBehind(0);
    expect(await readsOf(EVENTS)).toBe(EVENTS);
  });

  it('does not pause behind a backlog that an urgent job may overtake', async () => {
    await fallBehind(PACE_MS + 1, { priorities: true });
    expect(await readsOf(EVENTS)).toBe(EVENTS);
  });

  it('does not pause under a debounce', async () => {
    await start({ debounce: { seconds: 1, maxSeconds: 10 } });
    expect(await readsOf(EVENTS)).toBe(EVENTS);
  });

  it('does not pause between rare events', async () => {
    await start();
    const publishLater = (): void => {
      simulation.now += PACE_MS / 4;
      simulation.publish(EVENT);
    };
    expect(await readsOf(EVENTS, publishLater)).toBe(EVENTS);
  });
});
