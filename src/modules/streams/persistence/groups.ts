import type { EntityManager } from 'typeorm';

import { OF_KNOWN_SUBSCRIPTION } from '#kits/subscriptions/persistence/deleted-subscriptions.js';

/**
 * Locks the group of a subscription's readers until the transaction ends, and creates it if it is
 * missing. The transaction must call `keepSubscriptions` first.
 * @returns the group's generation; undefined: the subscription was deleted
 */
export async function lockGroup(manager: EntityManager, uid: string): Promise<number | undefined> {
  await manager.query(
    `INSERT INTO groups (subscription_uid)
     SELECT w.subscription_uid FROM (VALUES ($1::uuid)) AS w (subscription_uid)
     WHERE ${OF_KNOWN_SUBSCRIPTION}
     ON CONFLICT DO NOTHING`,
    [uid],
  );
  const [row] = await manager.query<{ generation: string }[]>(
    `SELECT generation FROM groups WHERE subscription_uid = $1 FOR UPDATE`,
    [uid],
  );
  return row && Number(row.generation);
}

/** Makes all processes with readers in the group coordinate again. */
export async function bumpGeneration(manager: EntityManager, uid: string): Promise<void> {
  await manager.query(`UPDATE groups SET generation = generation + 1 WHERE subscription_uid = $1`, [
    uid,
  ]);
}
