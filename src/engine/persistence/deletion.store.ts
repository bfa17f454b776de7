import type { DataSource, EntityManager } from 'typeorm';

import type { CountedDeletion, LetterChoice } from '#kafka/contracts/delivery-requests.js';
import { withSubscriptionsKept } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { runOnce, type NewOperation } from '#kits/subscriptions/persistence/operations.js';
import { columnsOf } from '#lib/database/columns-of.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { isRowId, removeDead } from './dead-letter.store.js';
import { shareFloorsOf } from './floors.js';

/**
 * Dead letters deleted per transaction. The checkpoints of their topic wait for the transaction.
 */
export const DELETED_AT_ONCE = 1_000;
const BYTES_AT_ONCE = 16 * 1024 * 1024;

const CHOSEN = `pending_records WHERE subscription_uid = $1 AND state = 'dead' AND dead_at < $2
  AND ($3::text IS NULL OR failure_group = $3) AND ($4::bigint[] IS NULL OR id = ANY ($4))`;

const valuesOf = (uid: string, { deadBefore, group, ids }: Omit<CountedDeletion, 'total'>) => [
  uid,
  deadBefore,
  group,
  ids?.filter(isRowId),
];

/** Deletes any number of dead letters, as operations that any process continues in steps. */
export class DeletionStore {
  constructor(private readonly dataSource: DataSource) {}

  /**
   * Prepares a deletion: counts the chosen dead letters that are at least `seconds` old, and fixes
   * the cutoff time `deadBefore`, so that the deletion removes none that were not counted. It first
   * waits for running checkpoints, so that no dead letter with a time before `deadBefore` can
   * appear later.
   */
  async count(
    uid: string,
    topics: readonly string[],
    choice: LetterChoice,
    seconds = 0,
  ): Promise<CountedDeletion> {
    const [{ at }] = await this.dataSource.transaction(async (manager) => {
      await shareFloorsOf(manager, topics);
      // `dead_at` is rounded down to milliseconds, so wait until the current one is over.
      return manager.query<[{ at: Date }]>(`SELECT clock_timestamp() AS at FROM pg_sleep(0.001)`);
    });
    const letters = { ...choice, deadBefore: new Date(+at - seconds * 1000).toISOString() };
    const [{ total }] = await this.dataSource.query<[{ total: number }]>(
      `SELECT count(*)::int AS total FROM ${CHOSEN}`,
      valuesOf(uid, letters),
    );
    return { ...letters, total };
  }

  /**
   * Starts a deletion, and deletes the first chunk of dead letters at once. `step` deletes the
   * rest.
   * @returns the operation's state, or undefined if the subscription was deleted
   */
  start(operation: NewOperation, letters: CountedDeletion): Promise<OperationState | undefined> {
    const { id, subscriptionUid: uid } = operation;
    return runOnce(this.dataSource, operation, async (manager) => {
      await manager.query(`INSERT INTO dead_letter_deletions VALUES ($1, $2, $3)`, [
        id,
        uid,
        letters,
      ]);
      return deleteSome(manager, { id, uid, letters });
    });
  }

  /**
   * Deletes the next chunk for the running deletion that has waited longest.
   * @returns false if no deletion is waiting
   */
  async step(): Promise<boolean> {
    if (!(await mayHaveRows(this.dataSource, 'dead_letter_deletions'))) return false;
    return withSubscriptionsKept(this.dataSource, async (manager) => {
      const [[next]] = await manager.query<[Deletion[]]>(
        `UPDATE dead_letter_deletions SET stepped_at = now() WHERE operation_id = (
           SELECT operation_id FROM dead_letter_deletions
           ORDER BY stepped_at LIMIT 1 FOR UPDATE SKIP LOCKED)
         RETURNING operation_id AS id, subscription_uid AS uid, letters`,
      );
      if (next !== undefined) await deleteSome(manager, next);
      return next !== undefined;
    });
  }

  /**
   * Finds the subscriptions whose oldest dead letter has exceeded its retention, and that have no
   * running deletion. It allows a margin of a tenth of the retention, at most an hour. Otherwise
   * steady failures would fill the audit log with small deletions.
   * @returns each subscription's uid and `oldest`, a UUID derived from its oldest dead letter. All
   *   processes make the same operation id from it, so only one starts the deletion.
   */
  async overdue(
    subscriptions: readonly Pick<SubscriptionState, 'uid' | 'deadLetterRetentionSeconds'>[],
  ): Promise<readonly { uid: string; oldest: string }[]> {
    if (!(await mayHaveRows(this.dataSource, `pending_records WHERE state = 'dead'`))) return [];
    return this.dataSource.query(
      `SELECT uid,
         left(encode(sha256(int8send(id) || timestamptz_send(dead_at)), 'hex'), 32)::uuid AS oldest
       FROM unnest($1::uuid[], $2::float8[]) AS asked (uid, seconds), LATERAL (
         SELECT id, dead_at FROM pending_records WHERE subscription_uid = uid AND state = 'dead'
         ORDER BY dead_at, id LIMIT 1) AS e
       WHERE dead_at < now() - make_interval(secs => seconds + least(seconds / 10, 3600))
         AND uid NOT IN (SELECT subscription_uid FROM dead_letter_deletions)`,
      columnsOf(subscriptions, 'uid', 'deadLetterRetentionSeconds'),
    );
  }
}

interface Deletion {
  readonly id: string;
  readonly uid: string;
  readonly letters: CountedDeletion;
}

/**
 * Deletes the next chunk of dead letters.
 * @returns the operation's total. After the last chunk, it no longer includes dead letters that
 *   were manually retried or deleted by someone else in the meantime.
 */
async function deleteSome(manager: EntityManager, { id, uid, letters }: Deletion): Promise<number> {
  const found = await manager.query<{ id: string; bytes: number }[]>(
    `SELECT id, coalesce(pg_column_size(record_value), 0) AS bytes FROM ${CHOSEN}
     ORDER BY dead_at LIMIT ${DELETED_AT_ONCE + 1}`,
    valuesOf(uid, letters),
  );
  let bytes = 0;
  const ids = found
    .slice(0, DELETED_AT_ONCE)
    .filter((row, at) => (bytes += row.bytes) <= BYTES_AT_ONCE || at === 0)
    .map((row) => row.id);
  const condition = `e.id = ANY ($2::bigint[]) AND e.dead_at < $3`;
  const removed = await removeDead(manager, uid, condition, [ids, letters.deadBefore]);
  const [[{ total }]] = await manager.query<[[{ total: number }]]>(
    `WITH ended AS (DELETE FROM dead_letter_deletions WHERE operation_id = $1 AND $3)
     UPDATE operations SET delivered = delivered + $2,
       total = CASE WHEN $3 THEN delivered + $2 ELSE $4 END,
       finished_at = CASE WHEN $3 THEN clock_timestamp() END
     WHERE id = $1 RETURNING total`,
    [id, removed.length, ids.length === found.length, letters.total],
  );
  return total;
}
