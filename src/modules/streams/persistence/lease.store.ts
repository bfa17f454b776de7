import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';

import type { MatchedPosition } from '#kits/subscriptions/domain/subscription-matcher.js';
import { withSubscriptionsKept } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { columnsOf } from '#lib/database/columns-of.js';
import { DATABASE_EPOCH } from '#lib/database/failover/heartbeat-table.js';
import { assignLeases } from '../domain/lease-assignment.js';
import { bumpGeneration, lockGroup } from './groups.js';
import { renewInstance } from './instance.store.js';

/** A partition that a reader may read now. */
export interface Grant {
  readonly partition: number;
  /** Rises whenever another reader gets the partition. */
  readonly epoch: number;
  /** Cursors of earlier epochs are from before a seek, and void. */
  readonly soughtEpoch: number;
  /** The committed position; null: nothing was committed yet. */
  readonly position: MatchedPosition | null;
}

/** One process's readers of one subscription. */
export interface LocalReaders {
  readonly subscriptionUid: string;
  readonly instanceId: string;
  /** All of the process's readers. A reader that is missing has left. */
  readonly readerIds: readonly string[];
  /** Those that resume a reader which another process may have served. */
  readonly adopting: readonly string[];
  /** The topic's partition numbers. */
  readonly partitions: readonly number[];
}

/** The leases of the process's readers after a coordination. */
export interface Coordination {
  readonly generation: number;
  readonly grants: ReadonlyMap<string, readonly Grant[]>;
  /** Readers that have moved to another process. */
  readonly moved: readonly string[];
}

interface Lease extends Pick<Grant, 'partition' | 'epoch' | 'soughtEpoch'> {
  readonly readerId: string | null;
}

/**
 * Partition leases of a subscription's readers. Every process computes the same assignment from the
 * same rows, under the group's row lock, and applies only the part of its own readers: it takes
 * free partitions and its own, and releases those that others must get.
 */
@Injectable()
export class LeaseStore {
  constructor(@InjectDataSource('streams') private readonly dataSource: DataSource) {}

  /** Generations of groups. A change since the last coordination requires another one. */
  async generations(subscriptionUids: readonly string[]): Promise<ReadonlyMap<string, number>> {
    const rows = await this.dataSource.query<{ uid: string; generation: string }[]>(
      `SELECT subscription_uid AS uid, generation FROM groups WHERE subscription_uid = ANY($1)`,
      [subscriptionUids],
    );
    return new Map(rows.map(({ uid, generation }) => [uid, Number(generation)]));
  }

  /**
   * Adds the process's readers to the group and distributes the partitions again.
   * @returns `deleted` if the subscription was deleted: then nothing is written for it
   */
  async coordinate(local: LocalReaders): Promise<Coordination | 'deleted'> {
    return withSubscriptionsKept(this.dataSource, async (manager) => {
      const generation = await lockGroup(manager, local.subscriptionUid);
      if (generation === undefined) return 'deleted';
      const membersChanged = await syncReaders(manager, local);
      const readers = await readersOf(manager, local.subscriptionUid);
      const leases = await leasesOf(manager, local);
      const mine = local.readerIds.filter((id) => readers.get(id) === local.instanceId);
      const { changes, held } = planOf(local, new Set(mine), readers, leases);
      await writeLeases(manager, local.subscriptionUid, changes);
      const changed = membersChanged || changes.length > 0;
      if (changed) await bumpGeneration(manager, local.subscriptionUid);
      return {
        generation: generation + (changed ? 1 : 0),
        grants: await grantsOf(manager, local.subscriptionUid, mine, held),
        moved: local.readerIds.filter((id) => !mine.includes(id)),
      };
    });
  }
}

/** @returns whether a reader joined, left or moved here */
async function syncReaders(manager: EntityManager, local: LocalReaders): Promise<boolean> {
  const { subscriptionUid, instanceId, readerIds, adopting } = local;
  await renewInstance(manager, instanceId);
  const [{ changes }] = await manager.query<[{ changes: number }]>(
    `WITH gone AS (
       DELETE FROM readers
       WHERE subscription_uid = $1 AND instance_id = $2 AND id <> ALL($3) RETURNING id
     ), come AS (
       INSERT INTO readers (subscription_uid, id, instance_id)
       SELECT $1, unnest($3::text[]), $2
       ON CONFLICT (subscription_uid, id) DO UPDATE SET instance_id = excluded.instance_id
       WHERE readers.id = ANY($4) AND readers.instance_id <> excluded.instance_id
       RETURNING id
     ) SELECT (SELECT count(*) FROM gone)::int + (SELECT count(*) FROM come)::int AS changes`,
    [subscriptionUid, instanceId, readerIds, adopting],
  );
  return changes > 0;
}

/** Reader ids, each with the process that serves it. */
async function readersOf(
  manager: EntityManager,
  uid: string,
): Promise<ReadonlyMap<string, string>> {
  const rows = await manager.query<{ id: string; instance: string }[]>(
    `SELECT id, instance_id AS instance FROM readers WHERE subscription_uid = $1`,
    [uid],
  );
  return new Map(rows.map(({ id, instance }) => [id, instance]));
}

/** The stored leases, and a free one for each further partition. */
const leasesOf = (manager: EntityManager, local: LocalReaders): Promise<readonly Lease[]> =>
  manager.query<Lease[]>(
    `SELECT partition, coalesce(epoch, ${DATABASE_EPOCH})::float8 AS epoch, reader_id AS "readerId",
       coalesce(sought_epoch, 0)::float8 AS "soughtEpoch"
     FROM (SELECT * FROM leases WHERE subscription_uid = $1) AS stored
       FULL JOIN unnest($2::int[]) AS asked (partition) USING (partition)`,
    [local.subscriptionUid, local.partitions],
  );

interface Plan {
  readonly changes: readonly Lease[];
  /** Leases of the process's own readers after the changes. */
  readonly held: readonly Lease[];
}

function planOf(
  local: LocalReaders,
  mine: ReadonlySet<string>,
  readers: ReadonlyMap<string, string>,
  leases: readonly Lease[],
): Plan {
  const present = new Map(leases.map((lease) => [lease.partition, lease]));
  const held = new Map(
    leases.flatMap(({ partition, readerId }) =>
      readerId !== null && readers.has(readerId) ? [[partition, readerId] as const] : [],
    ),
  );
  const target = assignLeases(local.partitions, [...readers.keys()], held);
  const changes = local.partitions.flatMap((partition): readonly Lease[] => {
    const lease = present.get(partition)!;
    const holder = held.get(partition);
    const wanted = target.get(partition) ?? null;
    if (wanted === (holder ?? null) || (holder !== undefined && !mine.has(holder))) return [];
    if (wanted !== null && mine.has(wanted)) return [takenBy(wanted, lease)];
    return holder === undefined ? [] : [{ ...lease, readerId: null }];
  });
  const after = new Map([...present, ...changes.map((lease) => [lease.partition, lease] as const)]);
  const isMine = ({ readerId }: Lease): boolean => readerId !== null && mine.has(readerId);
  return { changes, held: [...after.values()].filter(isMine) };
}

/** A reader that returns before anybody else had the partition continues under its old epoch. */
const takenBy = (readerId: string, lease: Lease): Lease => ({
  ...lease,
  readerId,
  epoch: lease.readerId === readerId ? lease.epoch : lease.epoch + 1,
});

async function writeLeases(
  manager: EntityManager,
  uid: string,
  changes: readonly Lease[],
): Promise<void> {
  if (changes.length === 0) return;
  await manager.query(
    `INSERT INTO leases (subscription_uid, partition, epoch, reader_id)
     SELECT $1, * FROM unnest($2::int[], $3::bigint[], $4::text[])
     ON CONFLICT (subscription_uid, partition)
     DO UPDATE SET epoch = excluded.epoch, reader_id = excluded.reader_id`,
    [uid, ...columnsOf(changes, 'partition', 'epoch', 'readerId')],
  );
}

async function grantsOf(
  manager: EntityManager,
  uid: string,
  mine: readonly string[],
  held: readonly Lease[],
): Promise<ReadonlyMap<string, readonly Grant[]>> {
  const rows = await manager.query<(MatchedPosition & { readonly partition: number })[]>(
    `SELECT partition, topic_id AS "topicId", next_offset::float8 AS "offset",
       leader_epoch AS "leaderEpoch", filter_revision AS "filterRevision"
     FROM positions
     WHERE subscription_uid = $1`,
    [uid],
  );
  const positions = new Map(rows.map(({ partition, ...position }) => [partition, position]));
  const grantOf = ({ partition, epoch, soughtEpoch }: Lease): Grant => ({
    partition,
    epoch,
    soughtEpoch,
    position: positions.get(partition) ?? null,
  });
  return new Map(
    mine.map((id) => [id, held.filter(({ readerId }) => readerId === id).map(grantOf)]),
  );
}
