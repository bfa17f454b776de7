import type { EntityManager } from 'typeorm';

import { OF_KNOWN_SUBSCRIPTION } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { chunksOf, ROWS_PER_STATEMENT } from '#lib/collections/chunks-of.js';
import { columnsOf, lastOfEach } from '#lib/database/columns-of.js';
import type {
  StoredBatch,
  LaneRow,
  PartitionCheckpoint,
  PartitionName,
} from '../core/checkpoint.js';
import { HashCounts } from '../core/delays/hash-counts.js';
import { rangeOf, type StoredOverflow } from '../core/overflow/overflow-range.js';
import { IS_OWNED, rowsOfArrays, type Statement } from './floors.js';
import { LANES_IN_RANGE, rangeParameters, RANGES, type PageRange } from './lane-pages.js';
import { packOffsets, unpackOffsets } from './packed-offsets.js';
import { countOf } from './pending-totals.js';

type PartitionLanes = Pick<PartitionCheckpoint, 'topic' | 'partition' | 'lanes'>;

/** The types of the parameters of `upsertOf`, in their order. */
const COLUMNS = {
  topic: 'text',
  partition: 'int',
  subscription_uid: 'uuid',
  from_offset: 'bigint',
  reason: 'text',
  halted_at: 'timestamptz',
  filter_revision: 'int',
  settled_until: 'bigint',
  unsettled: 'text',
  overflow: 'text',
  overflow_from: 'bigint',
  seek: 'bigint',
  put_at: 'bigint',
  batches: 'json',
  put_epoch: 'int',
  leases: 'text',
  is_ordered: 'boolean',
  key_rule: 'text',
};
const NAMES = Object.keys(COLUMNS);
const LANE_ROWS = `${rowsOfArrays(Object.values(COLUMNS))} AS w (${NAMES.join()})`;
/** The first three columns name the lane. */
const CHANGES = NAMES.slice(3)
  .map((name) => `${name} = excluded.${name}`)
  .join();

const packOverflow = ({ all, except, urgent }: StoredOverflow): string =>
  JSON.stringify({ all, except: packOffsets(except), urgent });

/**
 * Parses the column `lanes.overflow`, which holds a lane's overflow ranges: the offsets of events
 * that stay in the log because their tenant or key is at a limit.
 */
export function unpackOverflow(text: string): StoredOverflow {
  const stored = JSON.parse(text) as StoredOverflow;
  return { ...stored, except: unpackOffsets(stored.except) };
}

/**
 * Stores the rows of lanes (a lane is one subscription in one partition). The transaction must
 * already have locked these partitions' rows in `partition_floors`.
 */
export async function storeLanes(
  manager: EntityManager,
  checkpoints: readonly PartitionLanes[],
): Promise<void> {
  for (const { topic, partition, lanes: all } of checkpoints) {
    for (const lanes of chunksOf(all)) {
      const { sql, parameters } = upsertOf([{ topic, partition, lanes }], 'true');
      await manager.query(sql, [...parameters]);
    }
  }
}

/**
 * Like `storeLanes`, but returns statements that `storeFloors` runs in the same round trip. Returns
 * undefined if there are too many lanes for one statement.
 */
export function lanesWithFloors(checkpoints: readonly PartitionLanes[]): Statement[] | undefined {
  const count = checkpoints.reduce((sum, { lanes }) => sum + lanes.length, 0);
  if (count > ROWS_PER_STATEMENT) return undefined;
  return count === 0 ? [] : [{ name: 'lanes', ...upsertOf(checkpoints, IS_OWNED) }];
}

function upsertOf(
  checkpoints: readonly PartitionLanes[],
  condition: string,
): Omit<Statement, 'name'> {
  const lanes = lastOfEach(
    checkpoints.flatMap(({ topic, partition, lanes: rows }) =>
      rows.map((row) => ({ topic, partition, ...row })),
    ),
    ({ subscriptionUid, topic, partition }) => `${subscriptionUid}/${topic}/${partition}`,
  );
  return {
    sql: `INSERT INTO lanes (${NAMES.join()})
     SELECT ${NAMES.join().replace('unsettled', 'unsettled::bigint[]')} FROM ${LANE_ROWS}
     WHERE ${condition} AND ${OF_KNOWN_SUBSCRIPTION}
     ON CONFLICT (subscription_uid, partition, topic) DO UPDATE
     SET ${CHANGES}, updated_at = clock_timestamp()`,
    parameters: [
      ...columnsOf(lanes, 'topic', 'partition', 'subscriptionUid', 'fromOffset', 'reason'),
      lanes.map(({ haltedAt }) => (haltedAt === null ? null : new Date(haltedAt))),
      lanes.map(({ filterRevision }) => filterRevision),
      lanes.map(({ settled }) => settled?.until ?? null),
      // Each list is sent as text, because a Postgres array of arrays must be rectangular.
      lanes.map(({ settled }) => settled && `{${packOffsets(settled.except).join()}}`),
      lanes.map(({ overflow }) => (overflow ? packOverflow(overflow) : null)),
      lanes.map(({ overflow }) => (overflow ? rangeOf(overflow.all).from : null)),
      lanes.map(({ seek }) => seek),
      lanes.map(({ putAt }) => putAt),
      lanes.map(({ batches = [] }) => (batches.length === 0 ? null : JSON.stringify(batches))),
      lanes.map(({ putEpoch }) => putEpoch ?? null),
      lanes.map(({ leases = [] }) => (leases.length === 0 ? null : JSON.stringify(leases))),
      lanes.map(({ order }) => order?.isOn ?? null),
      lanes.map(({ order }) => order?.keyRule ?? null),
    ],
  };
}

/** A lane and its partition. */
export interface StoredLane extends PartitionName {
  readonly lane: LaneRow;
}

/** Loads the stored lanes of these ranges of subscriptions, for a partition's new owner. */
export async function lanesOf(
  manager: EntityManager,
  ranges: readonly PageRange[],
): Promise<readonly StoredLane[]> {
  const rows = await manager.query<
    (StoredLane & {
      batches: StoredBatch[] | null;
      putEpoch: number | null;
      overflow: string | null;
      hasKeyHashes: true | null;
      hasDelayed: true | null;
    })[]
  >(
    `SELECT p.topic, p.partition, batches, overflow, put_epoch AS "putEpoch",
       (${HAS_KEY_HASHES}) AS "hasKeyHashes",
       nullif(0 < (${DELAYED_ROWS}), false) AS "hasDelayed",
       json_build_object('subscriptionUid', subscription_uid,
       'fromOffset', from_offset, 'reason', reason, 'filterRevision', filter_revision,
       'seek', seek, 'putAt', put_at, 'haltedAt', round(extract(epoch FROM halted_at) * 1000),
       'leases', leases::json,
       'order', CASE WHEN key_rule IS NOT NULL
         THEN json_build_object('isOn', is_ordered, 'keyRule', key_rule) END,
       'settled', CASE WHEN settled_until IS NOT NULL
         THEN json_build_object('until', settled_until, 'except', unsettled) END) AS lane
     FROM ${RANGES}, LATERAL (${LANES_IN_RANGE}) AS lanes`,
    rangeParameters(ranges),
  );
  const stored: StoredLane[] = [];
  for (const { batches, putEpoch, overflow, hasKeyHashes, hasDelayed, lane, ...name } of rows) {
    stored.push({
      ...name,
      lane: {
        ...lane,
        settled: lane.settled && { ...lane.settled, except: unpackOffsets(lane.settled.except) },
        overflow: overflow === null ? undefined : unpackOverflow(overflow),
        keyHashes: hasKeyHashes
          ? await countKeyHashes(manager, lane.subscriptionUid, name)
          : undefined,
        hasDelayed: hasDelayed ?? undefined,
        leases: lane.leases ?? undefined,
        order: lane.order ?? undefined,
        batches: batches ?? undefined,
        putEpoch: putEpoch ?? undefined,
      },
    });
  }
  return stored;
}

const DELAYED_ROWS = `SELECT ${countOf('retrying', 'blocked', 'delayed')} FROM pending_counts c
  WHERE c.subscription_uid = lanes.subscription_uid`;

/**
 * SQL: whether the lane has `deferred` rows that keep their key's order, and so have a key hash. The
 * ORDER BY makes Postgres use the index that contains only such rows. After a purge, that index may
 * hold a million dead entries until the next vacuum, so the totals in `pending_counts` are checked
 * first.
 */
const HAS_KEY_HASHES = `SELECT true FROM pending_records e
  WHERE e.subscription_uid = lanes.subscription_uid AND e.partition = lanes.partition
    AND e.topic = lanes.topic AND key_slot IS NOT NULL
    AND 0 < (${DELAYED_ROWS} AND c.partition = lanes.partition)
  ORDER BY sha256(order_key) LIMIT 1`;

/** A lane's key hashes are read in pages of this many rows. */
export const HASHES_AT_ONCE = 20_000;

/**
 * Counts the lane's `deferred` rows by the hash of their key. From these counts, a new owner knows
 * without a query whether a new event may have to wait for earlier ones of its key in Postgres. The
 * IS TRUE keeps Postgres from choosing an index with which it would have to read the table too.
 */
export async function countKeyHashes(
  manager: EntityManager,
  subscriptionUid: string,
  { topic, partition }: PartitionName,
): Promise<HashCounts> {
  const counts = new HashCounts();
  for (let after = -1; ;) {
    const [{ hashes, last }] = await manager.query<[{ hashes: number[]; last: number }]>(
      `SELECT coalesce(array_to_json(array_agg(key_slot)), '[]') AS hashes, max("offset")::float8 AS last FROM (
         SELECT key_slot, "offset" FROM pending_records
         WHERE subscription_uid = $1 AND state = 'deferred' AND partition = $2 AND "offset" > $4
           AND (topic = $3 AND key_slot IS NOT NULL) IS TRUE
         ORDER BY "offset" FETCH FIRST ${HASHES_AT_ONCE} ROWS WITH TIES) AS page`,
      [subscriptionUid, partition, topic, after],
    );
    for (const hash of hashes) counts.add(hash, 1);
    if (hashes.length < HASHES_AT_ONCE) return counts;
    after = last;
  }
}
