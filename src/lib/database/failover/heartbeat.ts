/**
 * The rules that detect a Postgres that has lost commits (docs/design/failover.md). A server loses
 * only its newest commits. So if it still has a heartbeat, it has everything before that. Pure.
 */

/** A point in the history of one schema. */
export interface Heartbeat {
  /** 0 until the first failover. Each one raises it above all owner epochs that may be lost. */
  readonly epoch: number;
  /** Rises with each heartbeat that follows a write. */
  readonly number: number;
}

/** The time in which commits may have been lost, as RFC 3339 by the clock of Postgres. */
export interface FailoverWindow {
  readonly since: string;
  readonly until: string;
}

/** The Postgres behind a connection. */
export interface Server {
  /** Changes with each start of the server, and with a promotion. */
  readonly id: string;
  /** A promoted replica begins a new timeline. Empty: the host does not reveal it. */
  readonly timeline: string;
}

/** The row of the table `heartbeat`. */
export interface StoredHeartbeat extends Heartbeat {
  /** Null: the schema is new or restored, so there is nothing to compare it with. */
  readonly timeline: string | null;
  /** The id of the last server whose rows were compared with the state topics. */
  readonly comparedOn: string | null;
  /** Whether the last failover still waits for that comparison. */
  readonly isPending: boolean;
  /** The domain events that were handled since then must be handled again. */
  readonly replaySince: string | null;
  readonly lastFailover: FailoverWindow | null;
  /** The id of the server on which that failover was recorded. */
  readonly failedOverTo: string | null;
  /** Whether the server's commits waited for a replica when the row was read. */
  readonly isSynchronous: boolean;
}

/**
 * Says why a state topic may have a change that the schema lacks.
 * - `trusted`: the record is forged. The rows win.
 * - `restored`: the operator has restored or moved the database. The rows win, with care.
 * - `restarted`: the server is another one, and the record would prove that it has lost commits.
 * - `failed-over`: the change was lost.
 */
export type Standing = 'trusted' | 'restored' | 'restarted' | 'failed-over';

/** The seconds since 2026, which also exceed the epochs that nobody remembers. @param now Unix milliseconds */
export const epochAt = (now: number): number => Math.floor((now - Date.UTC(2026, 0)) / 1_000);

/** More than the owners that one row can have had in the lost time. */
export const EPOCH_STEP = 1_000;

/** Whether one heartbeat is earlier than another. */
export const isBefore = (one: Heartbeat, other: Heartbeat): boolean =>
  one.epoch === other.epoch ? one.number < other.number : one.epoch < other.epoch;

/**
 * Whether the schema may lack commits, and no process has dealt with that yet. A promotion counts
 * unless all processes have vouched for it, because it may have lost the commits after the last heartbeat.
 * @param known the newest heartbeat that the process knew before it read `stored`
 */
export function hasFailedOver(stored: StoredHeartbeat, server: Server, known?: Heartbeat): boolean {
  const isPromoted = stored.timeline !== null && stored.timeline !== server.timeline;
  return isPromoted || (known !== undefined && isBefore(stored, known));
}

/** The epoch that follows a failover. @param now Unix milliseconds */
export const nextEpoch = (stored: Heartbeat, known: Heartbeat | undefined, now: number): number =>
  Math.max(Math.max(stored.epoch, known?.epoch ?? 0) + EPOCH_STEP, epochAt(now));

/**
 * Whether Millrace can have written this heartbeat. Kafka's copy is not signed, and a forged epoch
 * could push ids out of their range for good. @param now Unix milliseconds
 */
export const isPlausible = ({ epoch }: Heartbeat, now: number): boolean =>
  epoch <= epochAt(now) + EPOCH_STEP ** 2;

/** See `Standing`. */
export function standingOf({ isPending, comparedOn }: StoredHeartbeat, server: Server): Standing {
  if (isPending) return 'failed-over';
  if (comparedOn === null) return 'restored';
  return comparedOn === server.id ? 'trusted' : 'restarted';
}
