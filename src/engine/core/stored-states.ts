/** Interprets the columns `state` and `topic_id` of a pending record. Pure. */
import type { PendingState } from './checkpoint.js';

const attempting = ['active', 'requested'] as const;
const waiting = [...attempting, 'queued'] as const;

/** The sets of states that SQL and the engine ask for. */
export const STATE_SETS = {
  /** An attempt runs, or is the next step. The event need not have failed. */
  attempting,
  /** Undelivered, and in the memory of the partition's owner. */
  waiting,
  undelivered: [...waiting, 'deferred'],
  finished: ['dead', 'done'],
  /** A new owner loads all of these, and a seek ends them. */
  loaded: [...waiting, 'done'],
  /** These rows may lack the Kafka record, which must then be read from the log. */
  fromLog: ['active', 'queued'],
  all: [...waiting, 'deferred', 'dead', 'done'],
} as const satisfies Record<string, readonly PendingState[]>;

type StateSet = keyof typeof STATE_SETS;

/** The states of a set. */
export type StateIn<Name extends StateSet> = (typeof STATE_SETS)[Name][number];

/** Whether a state belongs to a set. */
export const isIn = (name: StateSet, state: PendingState): boolean =>
  STATE_SETS[name].some((each) => each === state);

/** SQL: `isIn`. The states are literals, so that Postgres can use the partial indexes. */
export const stateIn = (name: StateSet, column = 'state'): string =>
  `${column} IN ('${STATE_SETS[name].join("', '")}')`;

/**
 * SQL: the rows that the partition's owner has in memory, or will take at its next poll. They are
 * few, and have an index. The other `requested` rows have a due time, and wait until the owner has
 * capacity for them.
 */
export const IS_LOADED = `${stateIn('loaded')} AND (taken OR due IS NULL)`;

/** SQL: the undelivered rows among `IS_LOADED`. */
export const WAITS_IN_MEMORY = `${IS_LOADED} AND state <> 'done'`;

/**
 * SQL: a webhook's request for the row `e` is in flight. This becomes false as soon as a failure
 * raises the row's `attempts` (docs/design/activity.md#a-webhooks-deliveries).
 */
export const IS_SENDING = `(${stateIn('attempting', 'e.state')} AND e.sent_attempts = e.attempts AND e.sent_until > now())`;

const SEEK = '#seek';

/**
 * The topic id that a seek gives to a dead letter until the lane has read its event again. Rows are
 * unique by topic id and offset, so this lets the replayed event get a row of its own.
 */
export const setAside = (topicId: string): string => topicId + SEEK;

/** SQL: whether the row `pending_records` is such a dead letter. */
export const AWAITS_REPLAY = `topic_id LIKE '%${SEEK}'`;

/** SQL: `setAside`. */
export const columnSetAside = (column: string): string => `${column} || '${SEEK}'`;

/** Undoes `setAside`: the offsets of those rows still name the same events. */
export const withoutSeek = (topicId: string): string => topicId.split(SEEK, 1)[0]!;

/** SQL: `withoutSeek`. */
export const columnWithoutSeek = (column: string): string => `split_part(${column}, '${SEEK}', 1)`;
