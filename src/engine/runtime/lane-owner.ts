import type { EventLog } from '#kafka/client/event-log.js';
import type { Quota } from '#lib/quota/quota.js';
import type { Clock } from '#lib/time/clock.js';
import type { PartitionName } from '../core/checkpoint.js';
import type { LaneLimits } from '../core/lane/lane-options.js';
import type { BulkPace } from './bulk-pace.js';
import type { DeliveryLog } from './ports.js';
import type { RecentEvents } from './recent-events.js';

/** The services of the process that lanes use. A lane is one subscription in one partition. */
export interface LaneServices {
  readonly eventLog: EventLog;
  readonly clock: Clock;
  readonly bulk: BulkPace;
  readonly log: DeliveryLog;
  readonly laneLimits: LaneLimits;
  /**
   * The memory quota for reading ahead. A lane reads ahead to find the events of other tenants, so
   * that it can serve tenants round-robin.
   */
  readonly lookAhead: Quota;
}

/** The partition that a lane belongs to. */
export interface LaneOwner {
  readonly name: PartitionName;
  /** Kafka's id of the topic. */
  readonly topicId: string;
  /**
   * Rises each time a process acquires the partition. The store rejects writes with an older one.
   */
  readonly ownerEpoch: number;
  /**
   * The next offset of the live reader: the partition's shared reader, which serves all lanes that
   * are not in catch-up reading.
   */
  readonly liveOffset: number;
  /** The end of the log, as the live reader last saw it. */
  readonly endOffset: number;
  /** Whether this process is certain to own the partition. */
  readonly mayDeliver: boolean;
  readonly services: LaneServices;
  /** A cache of parsed events. It exists only while several lanes are in catch-up reading. */
  readonly recentEvents: RecentEvents | undefined;
  /**
   * The highest leader epoch that the record read at this offset can have, or -1 if unknown. A
   * record there with a higher epoch shows that the log was truncated.
   */
  leaderEpochOf(offset: number): number;
  /** Reports that a lane may have changed. Without this call, checkpoints skip an idle lane. */
  laneChanged(subscriptionUid: string): void;
  attemptEnded(): void;
}
