import { MoreThan, type DataSource, type EntityManager } from 'typeorm';
import type { GapPage, PageRequest } from '#kafka/contracts/delivery-requests.js';
import { chunksOf } from '#lib/collections/chunks-of.js';
import { byInteger, readPage } from '#lib/collections/paging.js';
import { lockKey } from '#lib/database/advisory-lock.js';
import { columnsOf } from '#lib/database/columns-of.js';
import type { DeliveryGap } from '#model/deliveries/delivery-shapes.js';
import type { Gap } from '#model/log/position.js';
import { OF_KNOWN_SUBSCRIPTION } from './deleted-subscriptions.js';
import { GapEntity } from './kit.entity.js';
import { recordCuts } from './offset-history.js';

/** Gaps that were found in one partition. */
export interface FoundGaps {
  readonly topic: string;
  readonly partition: number;
  readonly gaps: readonly { readonly subscriptionUid: string; readonly gap: Gap }[];
}

/**
 * Each health check finds the same gaps as the reader, and two at once would both store and count
 * them. Readers have different partitions, so they share the lock.
 */
async function lockGaps(manager: EntityManager, isAhead: boolean): Promise<void> {
  const lock = isAhead ? 'pg_advisory_xact_lock' : 'pg_advisory_xact_lock_shared';
  await manager.query(`SELECT ${lock}(${lockKey.schema('millrace.unread-gaps').sql})`);
}

/**
 * Records gaps, and joins them with touching or overlapping ones of the same kind, stored or new.
 * Ranges are doubled so that [0, 5) joins [5, 9) but not [6, 9), and an empty one counts.
 * Every kind stores its gaps only here, in the transaction that moves its position past them.
 *
 * It also notes the news in `new_gaps`, from where CheckHealth announces them. A gap that is found
 * again is no news, unless it is a truncation: then the same offsets have named other events.
 * A gap that does not grow keeps its time and its place in the list. A truncation gets a new time,
 * because that time separates the deliveries of former events from those of the present ones.
 * @param isAhead whether the position stays, so that a reader will find the same gaps again
 */
export async function recordGaps(
  manager: EntityManager,
  found: readonly FoundGaps[],
  isAhead = false,
): Promise<void> {
  const met = found.flatMap(({ topic, partition, gaps }) =>
    gaps.map(({ subscriptionUid, gap }) => ({ topic, partition, subscriptionUid, ...gap })),
  );
  if (met.length === 0) return;
  await lockGaps(manager, isAhead);
  for (const part of chunksOf(met)) {
    const cuts = part.filter(({ reason }) => reason === 'truncated' && !isAhead);
    await recordCuts(
      manager,
      cuts.map((gap) => ({ ...gap, offset: gap.from })),
    );
    await joinGaps(manager, part, isAhead);
  }
}

async function joinGaps(
  manager: EntityManager,
  met: readonly (Gap & Omit<FoundGaps, 'gaps'> & { readonly subscriptionUid: string })[],
  isAhead: boolean,
): Promise<void> {
  await manager.query(
    `WITH met AS (
       SELECT * FROM unnest($3::uuid[], $1::text[], $2::int[], $4::text[], $5::text[],
           $6::bigint[], $7::bigint[])
         AS w (subscription_uid, topic, partition, topic_id, reason, from_offset, to_offset)
       WHERE ${OF_KNOWN_SUBSCRIPTION}
     ), touched AS (
       DELETE FROM gaps g USING met m
       WHERE g.subscription_uid = m.subscription_uid AND g.partition = m.partition
         AND g.topic_id = m.topic_id AND g.reason = m.reason
         AND g.from_offset <= m.to_offset AND g.to_offset >= m.from_offset
       RETURNING g.subscription_uid, g.topic, g.partition, g.topic_id, g.reason,
         g.from_offset, g.to_offset, g.is_ahead, g.id, g.at, g.has_outcome
     ), joined AS (
       SELECT subscription_uid, topic, partition, topic_id, reason,
         unnest(range_agg(int8range(2 * from_offset, 2 * to_offset, '[]'))) AS doubled
       FROM (SELECT * FROM met UNION ALL
         SELECT subscription_uid, topic, partition, topic_id, reason, from_offset, to_offset
         FROM touched) AS parts
       GROUP BY subscription_uid, topic, partition, topic_id, reason
     ), noted AS (
       INSERT INTO new_gaps (subscription_uid, topic, reason, events)
       SELECT subscription_uid, topic, reason, sum(events) FROM (
         SELECT subscription_uid, topic, partition, reason, 1 AS gaps, false AS is_ahead,
           upper(doubled) / 2 - lower(doubled) / 2 AS events FROM joined
         UNION ALL
         SELECT subscription_uid, topic, partition, reason, -1, is_ahead, from_offset - to_offset
         FROM touched) AS changes
       GROUP BY subscription_uid, topic, partition, reason
       HAVING sum(events) > 0 OR sum(gaps) > 0 OR (reason = 'truncated' AND NOT bool_or(is_ahead))
     )
     INSERT INTO gaps (id, at, has_outcome,
       subscription_uid, topic, partition, topic_id, reason, from_offset, to_offset, is_ahead)
     OVERRIDING SYSTEM VALUE
     SELECT coalesce(same.id, nextval(pg_get_serial_sequence('gaps', 'id'))),
       coalesce(same.at, clock_timestamp()), coalesce(same.has_outcome, false),
       j.subscription_uid, j.topic, j.partition, j.topic_id, j.reason,
       lower(doubled) / 2, upper(doubled) / 2, $8::boolean
     FROM joined j LEFT JOIN LATERAL (
       SELECT CASE WHEN t.reason <> 'truncated' THEN t.id END AS id,
         CASE WHEN t.reason <> 'truncated' THEN t.at END AS at, t.has_outcome FROM touched t
       WHERE (t.subscription_uid, t.partition, t.topic_id, t.reason, t.from_offset, t.to_offset) =
           (j.subscription_uid, j.partition, j.topic_id, j.reason, lower(doubled) / 2, upper(doubled) / 2)
         AND (t.reason <> 'truncated' OR t.is_ahead)
       ORDER BY t.id LIMIT 1) AS same ON true
     ORDER BY doubled`,
    [
      ...columnsOf(met, 'topic', 'partition', 'subscriptionUid', 'topicId', 'reason', 'from', 'to'),
      isAhead,
    ],
  );
}

/** The recorded gaps of a module's subscriptions. */
export class GapList {
  constructor(private readonly dataSource: DataSource) {}

  /** A page of a subscription's gaps, oldest first. @throws CursorInvalid, DatabaseUnavailable */
  async page(
    { subscriptionUid, limit, after: cursor }: PageRequest,
    namesTopics = false,
  ): Promise<GapPage> {
    const page = await readPage({ limit, cursor }, byInteger('id'), (count, id = 0) =>
      this.dataSource.manager.find(GapEntity, {
        where: { subscriptionUid, id: MoreThan(id) },
        order: { id: 'ASC' },
        take: count,
      }),
    );
    return { gaps: page.data.map((row) => gapOf(row, namesTopics)), next: page.nextCursor };
  }
}

function gapOf(row: GapEntity, namesTopic: boolean): DeliveryGap {
  const { partition, fromOffset, toOffset, reason, topic } = row;
  const gap = { partition, fromOffset, toOffset, reason, at: row.at.toISOString() };
  return namesTopic ? { ...gap, topic } : gap;
}
