import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';
import { lockKey, tryLock } from '#lib/database/advisory-lock.js';
import { hasEnded } from '#lib/database/deadlines.js';

/** How long readers of a process that disappeared keep their leases. */
export const INSTANCE_TTL_SECONDS = 4;

const IS_EXPIRED = hasEnded('expires_at', INSTANCE_TTL_SECONDS);
const EVICTION_LOCK = lockKey.name('streams.evict');

/**
 * The processes that serve readers, by the database's clock: one row and one write per tick for
 * each process, however many readers it has.
 */
@Injectable()
export class InstanceStore {
  constructor(@InjectDataSource('streams') private readonly dataSource: DataSource) {}

  /**
   * Renews the process's row.
   * @returns whether others had removed the process since the last call, and its readers with it
   */
  heartbeat(instanceId: string): Promise<{ readonly reborn: boolean }> {
    return renewInstance(this.dataSource.manager, instanceId);
  }

  /**
   * Removes expired processes and their readers. It updates groups before instances, in the same
   * order in which coordination locks them.
   */
  async evictExpired(): Promise<void> {
    await this.dataSource.transaction(async (manager) => {
      if (!(await tryLock(manager, EVICTION_LOCK))) return;
      const expired = await manager.query<{ id: string }[]>(
        `SELECT id FROM instances WHERE ${IS_EXPIRED}`,
      );
      const ids = expired.map(({ id }) => id);
      if (ids.length > 0) await this.evict(manager, ids);
    });
  }

  /** Removes a process that stops. Its readers' partitions are free at once. */
  async leave(instanceId: string): Promise<void> {
    await this.dataSource.transaction((manager) => this.evict(manager, [instanceId], true));
  }

  private async evict(
    manager: EntityManager,
    ids: readonly string[],
    evenIfAlive = false,
  ): Promise<void> {
    await manager.query(
      `UPDATE groups SET generation = generation + 1 WHERE subscription_uid IN (
         SELECT subscription_uid FROM readers WHERE instance_id = ANY($1))`,
      [ids],
    );
    await manager.query(`DELETE FROM instances WHERE id = ANY($1) AND ($2 OR ${IS_EXPIRED})`, [
      ids,
      evenIfAlive,
    ]);
  }
}

/** Renews or creates a process's row. @returns `reborn`: the row was missing */
export async function renewInstance(
  manager: EntityManager,
  id: string,
): Promise<{ readonly reborn: boolean }> {
  const [row] = await manager.query<{ reborn: boolean }[]>(
    `INSERT INTO instances (id, expires_at)
     VALUES ($1, clock_timestamp() + make_interval(secs => $2))
     ON CONFLICT (id) DO UPDATE SET expires_at = excluded.expires_at
     RETURNING xmax = 0 AS reborn`,
    [id, INSTANCE_TTL_SECONDS],
  );
  return row!;
}
