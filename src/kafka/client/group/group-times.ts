import type { JoinGroupOptions } from '../event-log.js';

/** Times of a group member, in milliseconds. */
export interface GroupTimes {
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  /** The longest pause between two heartbeats. */
  readonly heartbeatEveryMs: number;
  /** How often the leader checks for new topics and partitions. */
  readonly checkEveryMs: number;
}

/** The shortest that Kafka allows by default, so partitions of a killed process are free soon. */
const DEFAULT_SESSION_TIMEOUT_MS = 6_000;
const DEFAULT_REBALANCE_TIMEOUT_MS = 60_000;
const CHECK_EVERY_MS = 5_000;
/** A process may stall for the session less one pause. */
const HEARTBEATS_PER_SESSION = 6;

/** Adds the defaults. */
export const groupTimes = (options: JoinGroupOptions): GroupTimes => {
  const { sessionTimeoutMs = DEFAULT_SESSION_TIMEOUT_MS } = options;
  return {
    sessionTimeoutMs,
    rebalanceTimeoutMs: options.rebalanceTimeoutMs ?? DEFAULT_REBALANCE_TIMEOUT_MS,
    heartbeatEveryMs: sessionTimeoutMs / HEARTBEATS_PER_SESSION,
    checkEveryMs: CHECK_EVERY_MS,
  };
};
