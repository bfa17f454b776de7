import { forEachYielding } from '#lib/async/for-each-yielding.js';
import type { Clock } from '#lib/time/clock.js';
import type { OwnedLane } from './owned-lane.js';
import type { PartitionLanes } from './partition-lanes.js';

type HeldLane = Pick<OwnedLane, 'inFlight' | 'isHeld' | 'isIdle' | 'progressed'> & {
  readonly subscriber: { pump(): unknown };
};

/** A partition that moves to another process. */
interface MovingPartition {
  readonly allLanes: readonly HeldLane[];
  readonly lanes: Pick<PartitionLanes, 'holds'>;
  cancelStart(): void;
  stopTaking(): void;
}

/** A subscriber is slow if its attempts still run this long after the handover began. */
const SLOW_AFTER_MS = 200;
const POLL_MS = 20;

const isBusy = ({ inFlight }: HeldLane): boolean => inFlight > 0;

/**
 * Stops partitions before a handover, and waits for their running attempts, which the next owner
 * would otherwise repeat. It first waits for the slow subscribers while the others keep delivering,
 * so that a slow endpoint does not hold up other webhooks.
 * @param withinMs how long to wait for each attempt. The call takes at most about twice as long.
 */
export async function finishAttempts(
  partitions: readonly MovingPartition[],
  clock: Pick<Clock, 'monotonicMs'>,
  withinMs: number,
): Promise<void> {
  const allLanes = () => partitions.flatMap((partition) => partition.allLanes);
  const untilIdle = async (lanes: readonly HeldLane[], ms: number): Promise<void> => {
    const deadline = clock.monotonicMs() + ms;
    while (lanes.some(isBusy) && clock.monotonicMs() < deadline)
      await new Promise((resolve) => void setTimeout(resolve, POLL_MS));
  };

  for (const partition of partitions) partition.cancelStart();
  for (const { lanes } of partitions) lanes.holds = () => true;
  const held = allLanes();
  for (const lane of held) lane.isHeld = true;
  await untilIdle(held, Math.min(SLOW_AFTER_MS, withinMs));
  const slow = new Set(held.filter(isBusy).map(({ subscriber }) => subscriber));
  const others = () => allLanes().filter(({ subscriber }) => !slow.has(subscriber));
  if (slow.size > 0) {
    // A slow subscriber's lane that is built from now on must not start attempts either, because
    // nobody would wait for them.
    for (const { lanes } of partitions) lanes.holds = (subscriber) => slow.has(subscriber);
    await forEachYielding(others(), (lane) => {
      lane.isHeld = false;
      if (lane.isIdle) return;
      lane.progressed();
      lane.subscriber.pump();
    });
    const stillHeld = held.filter(({ isHeld }) => isHeld);
    await untilIdle(stillHeld, withinMs - SLOW_AFTER_MS);
  }
  for (const partition of partitions) partition.stopTaking();
  await untilIdle(others(), withinMs);
}
