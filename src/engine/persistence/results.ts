import type { EntityManager } from 'typeorm';

import { OF_KNOWN_SUBSCRIPTION } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { arrayOf, columnsOf, lastOfEach } from '#lib/database/columns-of.js';
import type { PartitionCheckpoint, ResultWrite } from '../core/checkpoint.js';
import { withoutSeek } from '../core/stored-states.js';
import { IS_OWNED, rowsOfArrays, type Statement } from './floors.js';

/** One statement deletes at most so many results. */
export const RESULTS_AT_ONCE = 1_000;

const KEY = `subscription_uid, topic_id, partition, "offset"`;
const KEY_FIELDS = ['subscriptionUid', 'topicId', 'partition', 'offset'] as const;
/** An event's tenant can be too long for an index. A registered one has up to 256 characters. */
const TENANT = `left(tenant, 300)`;

const VALUES = `value, error, attempts, started_ms, finished_ms, progress`;
const FIELDS = `${KEY}, tenant, ${VALUES}, seconds`;
const TYPES = 'uuid text int bigint text text text int bigint bigint text int'.split(' ');

/**
 * SQL that stores job results. $1 is true if the values are the last errors of failed jobs. Such
 * an error never replaces the result of a success.
 */
const upsert = (rows: string, condition = 'true'): string => `
  INSERT INTO results (${KEY}, tenant, ${VALUES}, failed, expires_at)
  SELECT ${KEY}, ${TENANT}, ${VALUES}, $1::boolean, now() + make_interval(secs => seconds)
  FROM ${rows} WHERE ${condition} AND ${OF_KNOWN_SUBSCRIPTION}
  ON CONFLICT (${KEY}) DO UPDATE
  SET tenant = excluded.tenant, value = excluded.value, error = excluded.error, failed = $1,
    attempts = excluded.attempts, started_ms = excluded.started_ms, finished_ms = excluded.finished_ms,
    progress = excluded.progress, stored_at = excluded.stored_at, expires_at = excluded.expires_at
  WHERE results.failed OR NOT $1`;

const ADD = upsert(`${rowsOfArrays(TYPES, 2)} AS w (${FIELDS})`);
const ADD_OWNED = upsert(
  `${rowsOfArrays([...TYPES, 'text'], 2)} AS w (${FIELDS}, topic)`,
  IS_OWNED,
);

type PartitionResult = ResultWrite & { readonly partition: number };

const keyOf = (row: PartitionResult): string =>
  `${row.offset}/${row.partition}/${row.subscriptionUid}/${row.topicId}`;

const arraysOf = (rows: readonly PartitionResult[]): unknown[] =>
  columnsOf(
    rows,
    ...KEY_FIELDS,
    'tenant',
    'json',
    'error',
    'attempts',
    'startedAt',
    'finishedAt',
    'progress',
    'seconds',
  ).map(arrayOf);

function resultsOf(checkpoints: readonly PartitionCheckpoint[]) {
  // `flatMap` and a spread are slow in V8, and this runs for each job.
  const rows: (PartitionResult & { readonly topic: string })[] = [];
  for (const { topic, partition, results = [] } of checkpoints)
    for (const each of results) {
      const { subscriptionUid, offset, tenant, json, error, progress } = each;
      const { attempts, startedAt, finishedAt, seconds } = each;
      const topicId = withoutSeek(each.topicId);
      rows.push({
        topic,
        partition,
        subscriptionUid,
        topicId,
        offset,
        tenant,
        json,
        error,
        progress,
        attempts,
        startedAt,
        finishedAt,
        seconds,
      });
    }
  return rows;
}

/** Returns statements that store the results of acks in the same round trip as `storeFloors`. */
export function resultsWithFloors(checkpoints: readonly PartitionCheckpoint[]): Statement[] {
  const rows = lastOfEach(resultsOf(checkpoints), keyOf);
  if (rows.length === 0) return [];
  const parameters = [false, ...arraysOf(rows), arrayOf(rows.map(({ topic }) => topic))];
  return [{ name: 'results', sql: ADD_OWNED, parameters }];
}

/**
 * Stores the results of acks. First deletes the results that a log truncation has cut off, because
 * new events get their offsets.
 */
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
  await writeResults(manager, resultsOf(checkpoints), { failed: false });
}

/**
 * Stores the results of acks. With `failed`, it stores the last errors of dead letters that were
 * moved to a dead-letter topic.
 */
export async function writeResults(
  manager: EntityManager,
  all: readonly PartitionResult[],
  { failed }: { readonly failed: boolean },
): Promise<void> {
  if (all.length === 0) return;
  await manager.query(ADD, [failed, ...arraysOf(lastOfEach(all, keyOf))]);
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
