import type { PendingBudget } from '#engine/core/lane/pending-budget.js';
import type { GroupLimits } from '#engine/core/limits/group-limits.js';
import type { OwnedPartition } from '#engine/runtime/subscriber.js';
import type { LaneLeases } from './lane-leases.js';

/** A sleeping lane. Its jobs, if it has any, are unread in the log or wait in `deferred` rows. */
export interface Sleeper {
  readonly owner: OwnedPartition;
  /** See `LaneLeases.unreadFrom`. */
  readonly unreadFrom: number;
}

/**
 * The lanes of one queue in this process, one for each owned partition. An idle lane "sleeps": it
 * is dropped from memory, and built again when it is needed. This class keeps nothing for such a
 * lane.
 */
export class QueueLanes {
  /**
   * The lanes in memory by partition, in the round-robin order in which responses take from them.
   */
  readonly awake = new Map<number, LaneLeases>();
  /**
   * Rises when a lane closes or a partition is lost. A lane also closes when it falls asleep, but
   * that cannot happen during `keepAwake`.
   */
  closings = 0;
  private calls = 0;

  constructor(
    private readonly uid: string,
    private readonly owners: () => ReadonlyMap<number, OwnedPartition>,
  ) {}

  /**
   * The partitions that have a lane, awake or asleep. A partition has none while it is being
   * acquired, or while a seek replaces its lane.
   */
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

  /** The partitions whose shared reader has paused, and has not reached the log's end since. */
  get paused(): number[] {
    const paused: number[] = [];
    for (const [partition, { pace }] of this.owners()) if (pace.isAway) paused.push(partition);
    return paused;
  }

  /** Whether a call of `keepAwake` is running, so that no idle lane may be dropped from memory. */
  get isInUse(): boolean {
    return this.calls > 0;
  }

  has(partition: number): boolean {
    return this.awake.has(partition) || this.sleepsAt(partition) !== undefined;
  }

  /** The first unread offset of a partition's lane if that is asleep, and otherwise undefined. */
  sleepsAt(partition: number): number | undefined {
    return this.owners().get(partition)?.lanes.sleepsAt(this.uid);
  }

  /**
   * Returns a partition's lane, and builds it again if it was dropped from memory while idle.
   * Returns undefined if this process has no lane for the partition.
   */
  wake(partition: number): LaneLeases | undefined {
    this.owners().get(partition)?.lanes.wake(this.uid);
    return this.awake.get(partition);
  }

  /** Lets a partition's shared reader read now, if it has paused. */
  resume(partition: number): void {
    this.owners().get(partition)?.pace.resume();
  }

  /**
   * Restarts reading when a request arrives after a quiet time. It resumes the partitions' shared
   * readers, and brings the lanes that read a backlog from their own positions back into memory.
   */
  wakeBehind(): void {
    for (const { lanes, pace } of this.owners().values()) {
      pace.resume();
      lanes.wakeIfBehind(this.uid);
    }
  }

  /**
   * Keeps idle lanes from being dropped from memory during `work`. After a checkpoint, such work
   * checks that its lane is still the same, and would take a dropped lane for a lost partition.
   */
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
