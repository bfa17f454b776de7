import type { DataSource } from 'typeorm';

import { removeResults, RESULTS_AT_ONCE } from '#engine/persistence/results.js';
import type { ClearRequest } from '#kafka/contracts/tenant-deletion.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import { RESULT_ROW_BYTES } from '../domain/results.js';

const BYTES = `${RESULT_ROW_BYTES} + coalesce(octet_length(value), octet_length(error), 0)
  + coalesce(octet_length(progress), 0)`;

/** Whose storage a job's result counts against: its event's tenant, or without one, its queue. */
export interface ResultHolder {
  readonly tenant: string | null;
  readonly queueUid: string | null;
}

/** Deletes results. Checkpoints write them, and delivery statuses read them. */
export class ResultStore {
  constructor(private readonly dataSource: DataSource) {}

  mayHaveAny(): Promise<boolean> {
    return mayHaveRows(this.dataSource, 'results');
  }

  /** Deletes expired results, and those of deleted queues. */
  async removeEnded(): Promise<void> {
    await this.remove(`expires_at <= now()`);
    await this.remove(`subscription_uid = ANY (ARRAY(SELECT uid FROM deleted_subscriptions))`);
  }

  async removeOfTenant(tenant: string): Promise<void> {
    await this.remove(`tenant = $1`, [tenant]);
  }

  /** Runs one step of a tenant's deletion. @returns how many rows of results and outcomes it has deleted */
  async deleteOfTenant({ manager }: UnitOfWorkTransaction, { id }: ClearRequest): Promise<number> {
    const [, outcomes] = await manager.query<[unknown, number]>(
      `DELETE FROM outcomes WHERE id IN (
         SELECT id FROM outcomes WHERE tenant = $1 LIMIT ${RESULTS_AT_ONCE} FOR UPDATE SKIP LOCKED)`,
      [Buffer.from(id)],
    );
    return outcomes + (await removeResults(manager, `tenant = $1`, [id]));
  }

  /**
   * Whether the tenant has no rows left. `deleteOfTenant` alone cannot tell, because it skips rows
   * that another transaction has locked.
   */
  async confirmDeletion({ id }: ClearRequest): Promise<boolean> {
    const sql = `SELECT FROM results WHERE tenant = $1 UNION ALL SELECT FROM outcomes WHERE tenant = $2 LIMIT 1`;
    return (await this.dataSource.query<unknown[]>(sql, [id, Buffer.from(id)])).length === 0;
  }

  /** The space that each holder uses. */
  usage(): Promise<readonly (ResultHolder & { readonly bytes: number })[]> {
    return this.dataSource.query(
      `SELECT tenant, CASE WHEN tenant IS NULL THEN subscription_uid END AS "queueUid",
         sum(${BYTES})::float8 AS bytes
       FROM results GROUP BY 1, 2`,
    );
  }

  /**
   * Deletes a holder's oldest results until the rest fit into `maxBytes`.
   * @returns how many it deleted
   */
  async trim({ tenant, queueUid }: ResultHolder, maxBytes: number): Promise<number> {
    // Two separate conditions, because with an OR each chunk of the deletion would first collect
    // all old rows from the index.
    const ofHolder = tenant === null ? 'tenant IS NULL AND subscription_uid = $1' : 'tenant = $1';
    const [{ until }] = await this.dataSource.query<[{ until: string | null }]>(
      `SELECT max(stored_at)::text AS until FROM (
         SELECT stored_at, sum(${BYTES}) OVER (ORDER BY stored_at DESC) AS bytes
         FROM results WHERE ${ofHolder}) AS newest
       WHERE bytes > $2`,
      [tenant ?? queueUid, maxBytes],
    );
    return this.remove(`${ofHolder} AND stored_at <= $2`, [tenant ?? queueUid, until]);
  }

  private async remove(condition: string, parameters?: unknown[]): Promise<number> {
    for (let total = 0; ;) {
      const removed = await removeResults(this.dataSource.manager, condition, parameters);
      total += removed;
      if (removed < RESULTS_AT_ONCE) return total;
    }
  }
}
