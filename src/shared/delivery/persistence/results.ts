import type { EntityManager } from 'typeorm';

import { columnsOf, lastOfEach } from '#common/database/columns-of.js';
import { OF_KNOWN_SUBSCRIPTION } from '#shared/subscriptions/persistence/deleted-subscriptions.js';
import type { PartitionCheckpoint, ResultWrite } from '../core/checkpoint.js';
import { withoutSeek } from '../core/stored-states.js';

/** One statement deletes at most so many results. */
export const RESULTS_AT_ONCE = 1_000;

const KEY = `subscription_uid, topic_id, partition, "offset"`;
const KEY_FIELDS = ['subscriptionUid', 'topicId', 'partition', 'offset'] as const;
const HAS_RESULT = `(w.value IS NOT NULL OR w.error IS NOT NULL)`;
/** An event's tenant can be too long for an index. A registered one has up to 256 characters. */
const TENANT = `left(tenant, 300)`;

/** $9: whether the values are last errors. Such a value never replaces the result of a success. */
const REPLACE = `
  WITH w (${KEY}, tenant, value, error, seconds) AS (
    SELECT * FROM unnest($1::uuid[], $2::text[], $3::int[], $4::bigint[], $5::text[], $6::text[],
      $7::text[], $8::int[])
  ), removed AS (
    DELETE FROM results WHERE (${KEY}) IN (SELECT ${KEY} FROM w WHERE NOT ${HAS_RESULT})
  )
  INSERT INTO results (${KEY}, tenant, value, error, failed, expires_at)
  SELECT ${KEY}, ${TENANT}, value, error, $9::boolean, now() + make_interval(secs => seconds)
  FROM w WHERE ${HAS_RESULT} AND ${OF_KNOWN_SUBSCRIPTION}
  ON CONFLICT (${KEY}) DO UPDATE
  SET tenant = excluded.tenant, value = excluded.value, error = excluded.error, failed = $9,
    stored_at = excluded.stored_at, expires_at = excluded.expires_at
  WHERE results.failed OR NOT $9`;

/** Stores the results of acks. Deletes those of offsets that a truncated log gives to new events. */
export async function storeResults(
  manager: EntityManager,
  checkpoints: readonly PartitionCheckpoint[],
): Promise<void> {
  for (const { retire, topicId, partition } of checkpoints) {
    if (retire === null) continue;
    await manager.query(
      `DELETE FROM results WHERE topic_id = $1 AND partition = $2 AND "offset" >= $3`,
      [topicId, partition, retire.fromOffset],
    );
  }
  const all = checkpoints.flatMap(({ partition, results = [] }) =>
    results.map((each) => ({ ...each, partition, topicId: withoutSeek(each.topicId) })),
  );
  await writeResults(manager, all, { failed: false });
}

/** Stores the results of acks, or with `failed` the last errors of moved dead letters. */
export async function writeResults(
  manager: EntityManager,
  all: readonly (ResultWrite & { readonly partition: number })[],
  { failed }: { readonly failed: boolean },
): Promise<void> {
  if (all.length === 0) return;
  const rows = lastOfEach(all, (row) => KEY_FIELDS.map((field) => row[field]).join());
  await manager.query(REPLACE, [
    ...columnsOf(rows, ...KEY_FIELDS, 'tenant', 'json', 'error', 'seconds'),
    failed,
  ]);
}

/**
 * Deletes up to `RESULTS_AT_ONCE` results. It waits for no lock, so it cannot deadlock with a checkpoint.
 * @param condition SQL
 * @returns how many
 */
export async function removeResults(
  manager: EntityManager,
  condition: string,
  parameters: unknown[] = [],
): Promise<number> {
  const [, removed] = await manager.query<[unknown[], number]>(
    `DELETE FROM results WHERE ctid = ANY (ARRAY(
       SELECT ctid FROM results WHERE ${condition} LIMIT ${RESULTS_AT_ONCE} FOR UPDATE SKIP LOCKED))`,
    parameters,
  );
  return removed;
}
