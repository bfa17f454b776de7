import type { EventLog } from '#kafka/client/event-log.js';
import type { Quota } from '#lib/quota/quota.js';
import type { Clock } from '#lib/time/clock.js';
import type { PartitionName } from '../core/checkpoint.js';
import type { LaneLimits } from '../core/lane/lane-options.js';
import type { BulkPace } from './bulk-pace.js';
import type { DeliveryLog } from './ports.js';
import type { RecentEvents } from './recent-events.js';

/** Services of the process that lanes use. */
export interface LaneServices {
  readonly eventLog: EventLog;
  readonly clock: Clock;
  readonly bulk: BulkPace;
  readonly log: DeliveryLog;
  readonly laneLimits: LaneLimits;
  /** Bytes that lanes use to read ahead, so that tenants can take turns. */
  readonly lookAhead: Quota;
}

/** The partition that a lane belongs to. */
export interface LaneOwner {
  readonly name: PartitionName;
  /** Kafka's id of the topic. */
  readonly topicId: string;
  /** Rises with each owner of the partition. */
  readonly ownerEpoch: number;
  /** The next offset of the live reader, which serves all lanes that are not behind. */
  readonly liveOffset: number;
  /** The end of the log, as the live reader last saw it. */
  readonly endOffset: number;
  /** Whether this process is certain to own the partition. */
  readonly mayDeliver: boolean;
  readonly services: LaneServices;
  /** Set while several lanes catch up. */
  readonly recentEvents: RecentEvents | undefined;
  /** The highest leader epoch that the record read at this offset can have; -1: unknown. */
  leaderEpochOf(offset: number): number;
  /** Reports that a lane may have changed. Without this call, checkpoints skip an idle lane. */
  laneChanged(subscriptionUid: string): void;
  attemptEnded(): void;
}
