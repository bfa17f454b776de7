import type { EntityManager } from 'typeorm';

/**
 * Delays `raiseFence` and `lockFence` until the transaction ends. Postgres takes the table's lock
 * before the snapshot, so the statement sees a fence that it has waited for.
 * @returns whether one of the ids has a fence
 */
export async function shareFences(
  manager: EntityManager,
  ids: readonly string[],
): Promise<boolean> {
  const fences = await manager.query<unknown[]>(
    `SELECT FROM tenant_fences WHERE id = ANY($1) FOR SHARE`,
    [ids],
  );
  return fences.length > 0;
}

/**
 * Adds a fence, after all transactions that have not seen it. They wait for this one, so it must
 * do nothing else.
 */
export async function raiseFence(manager: EntityManager, id: string): Promise<void> {
  const known = await manager.query<unknown[]>(`SELECT FROM tenant_fences WHERE id = $1`, [id]);
  if (known.length > 0) return;
  await manager.query(`LOCK TABLE tenant_fences IN EXCLUSIVE MODE`);
  await manager.query(`INSERT INTO tenant_fences (id) VALUES ($1) ON CONFLICT DO NOTHING`, [id]);
}

/** Locks a fence, and notes the time: what is older belongs to a former owner of the id. */
export async function lockFence(manager: EntityManager, id: string, at: Date): Promise<void> {
  await manager.query(`UPDATE tenant_fences SET cleared_at = $2 WHERE id = $1`, [id, at]);
}
