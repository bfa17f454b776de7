import type { PendingBudget } from '#engine/core/lane/pending-budget.js';
import type { GroupLimits } from '#engine/core/limits/group-limits.js';
import type { OwnedPartition } from '#engine/runtime/subscriber.js';
import type { LaneLeases } from './lane-leases.js';

/** A lane that sleeps. Its messages, if any, are unread or `delayed` rows. */
export interface Sleeper {
  readonly owner: OwnedPartition;
  /** See `LaneLeases.unreadFrom`. */
  readonly unreadFrom: number;
}

/** The lanes of one queue in this process, awake or asleep. It keeps nothing for a sleeping one. */
export class QueueLanes {
  /** By partition, in the order of their turns. */
  readonly awake = new Map<number, LaneLeases>();
  /** Rises when a lane closes or a partition is lost. Within `keepAwake`, sleep is never the cause. */
  closings = 0;
  private calls = 0;

  constructor(
    private readonly uid: string,
    private readonly owners: () => ReadonlyMap<number, OwnedPartition>,
  ) {}

  /** The partitions that have a lane. One that is being acquired, or moved by a seek, has none. */
  get partitions(): number[] {
    return [...this.owners().keys()].filter((partition) => this.has(partition));
  }

  get sleepers(): Sleeper[] {
    const sleepers: Sleeper[] = [];
    for (const owner of this.owners().values()) {
      const unreadFrom = owner.lanes.sleepsAt(this.uid);
      if (unreadFrom !== undefined) sleepers.push({ owner, unreadFrom });
    }
    return sleepers;
  }

  /** Whether a live reader has paused, and has not reached the log's end since. */
  get missesEvents(): boolean {
    return [...this.owners().values()].some(({ pace }) => pace.isAway);
  }

  /** Whether a call of `keepAwake` runs. */
  get isInUse(): boolean {
    return this.calls > 0;
  }

  has(partition: number): boolean {
    if (this.awake.has(partition)) return true;
    return this.owners().get(partition)?.lanes.sleepsAt(this.uid) !== undefined;
  }

  /** A partition's lane, which wakes if it sleeps. */
  wake(partition: number): LaneLeases | undefined {
    this.owners().get(partition)?.lanes.wake(this.uid);
    return this.awake.get(partition);
  }

  /** Lets a partition's live reader read now, if it pauses. */
  resume(partition: number): void {
    this.owners().get(partition)?.pace.resume();
  }

  /** Wakes the live readers, and the lanes that these do not serve, so that they can catch up. */
  wakeBehind(): void {
    for (const { lanes, pace } of this.owners().values()) {
      pace.resume();
      lanes.wakeIfBehind(this.uid);
    }
  }

  /** Lets no lane fall asleep during `work`, which would mistake that for the loss of the lane. */
  async keepAwake<Result>(work: () => Promise<Result>): Promise<Result> {
    this.calls += 1;
    try {
      return await work();
    } finally {
      this.calls -= 1;
    }
  }
}

/** The view of a queue that counting, settling and cancelling need. */
export interface OwnedQueue {
  readonly uid: string;
  readonly budget: PendingBudget;
  readonly groups: GroupLimits;
  readonly lanes: QueueLanes;
  /** Serves waiting workers. */
  pump(): void;
}
