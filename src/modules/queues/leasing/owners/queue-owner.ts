import type {
  Cancellation,
  CancelResult,
  QueueCounts,
  Demand,
  Hold,
  LeasedOffsets,
  Settlement,
  SettleResult,
} from '#kafka/contracts/lease-shapes.js';
import type { LeasedMessages } from '../../domain/message-list.js';

/**
 * The process that has a queue's messages and leases in memory: this one or another.
 * Every method throws OwnerUnavailable if that process does not respond, or has lost the queue.
 */
export interface QueueOwner {
  /** Leases messages. May return none before the demand's time is over. @throws ResultsNotSaved */
  receive(demand: Demand, signal?: AbortSignal): Promise<LeasedMessages>;
  /** Waits until `receive` would have an answer. Leases nothing. @returns false after `waitMs` */
  watch(waitMs: number): Promise<boolean>;
  /** @returns a result for each offset, in the same order */
  settle(
    leases: readonly LeasedOffsets[],
    settlement: Settlement,
  ): Promise<readonly SettleResult[]>;
  cancel(message: Cancellation): Promise<CancelResult>;
  /** The response with the messages that wait for a worker, as JSON. */
  peek(limit: number): Promise<string>;
  counts(): Promise<QueueCounts>;
  /** Why it hands out nothing although messages wait; null: it does not hold any back. */
  hold(): Promise<Hold | null>;
}
