import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource } from 'typeorm';

import type { OffsetRange } from '#kafka/client/offset-ranges.js';
import { columnsOf } from '#lib/database/columns-of.js';
import { newUid } from '#lib/entities/ids.js';
import { BITS_PER_TERM, bitsOf, type Block } from '../domain/block.js';

const HAS_TERM = Array.from(
  { length: BITS_PER_TERM },
  (_, at) => `get_bit(filter, $${at + 6}) = 1`,
);

const LACKING = `
  SELECT partition, leader_epoch AS "leaderEpoch", lower(run)::float8 AS "from", upper(run)::float8 AS "to"
  FROM (
    SELECT partition, leader_epoch, unnest(range_agg(int8range(from_offset, to_offset))) AS run
    FROM unnest($2::int[], $3::bigint[], $4::bigint[]) AS asked (partition, first, last)
    JOIN block_filters USING (partition)
    WHERE topic_id = $1 AND from_offset < last AND to_offset > first
      AND (has_decoded_keys OR NOT $5) AND NOT (${HAS_TERM.join(' AND ')})
    GROUP BY partition, leader_epoch) AS runs`;

const LAST = `
  SELECT partition, from_offset::float8 AS "from", to_offset::float8 AS "to", bytes, filter,
    leader_epoch AS "leaderEpoch", has_decoded_keys AS "hasDecodedKeys", set_bits AS "setBits"
  FROM block_filters WHERE topic_id = $1 AND partition = $2 ORDER BY from_offset DESC LIMIT 1`;

const SAVE = `
  INSERT INTO block_filters VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)
  ON CONFLICT (topic_id, partition, from_offset) DO UPDATE SET
    (to_offset, leader_epoch, bytes, has_decoded_keys, set_bits, filter) = ($4, $5, $6, $7, $8, $9)
  WHERE block_filters.to_offset < $4`;

/** Adjacent blocks of one leader epoch. */
export type Run = OffsetRange & Pick<Block, 'leaderEpoch'>;

/** A topic that gets filters. */
export interface SearchedTopic {
  /** From `filterSetOf`, as every `topicId` of this store. */
  readonly topicId: string;
  readonly decodes: boolean;
  readonly daysSinceSearch: number;
  readonly daysSinceReset: number;
}

/** Block filters. Each row is true by itself, so writers need neither a transaction nor a fence. */
@Injectable()
export class BlockStore {
  private readonly builder = newUid();

  constructor(@InjectDataSource('activity') private readonly dataSource: DataSource) {}

  /** The runs of blocks that touch the ranges and lack a term. The caller must check their epochs. */
  lacking(topicId: string, ranges: readonly OffsetRange[], term: string, decodes: boolean) {
    return this.dataSource.query<Run[]>(LACKING, [
      topicId,
      ...columnsOf(ranges, 'partition', 'from', 'to'),
      decodes,
      ...bitsOf(term),
    ]);
  }

  /** The newest block of a partition. */
  async last(topicId: string, partition: number): Promise<Block | undefined> {
    return (await this.dataSource.query<Block[]>(LAST, [topicId, partition]))[0];
  }

  /** Replaces a shorter block that begins at the same offset. */
  async save(topicId: string, block: Block): Promise<void> {
    const { partition, from, to, leaderEpoch, bytes, hasDecodedKeys, setBits, filter } = block;
    const row = [topicId, partition, from, to, leaderEpoch, bytes, hasDecodedKeys, setBits, filter];
    await this.dataSource.query(SAVE, row);
  }

  /** Deletes the blocks that lie wholly in a range. */
  async delete(topicId: string, { partition, from, to }: OffsetRange): Promise<void> {
    await this.dataSource.query(
      `DELETE FROM block_filters WHERE topic_id = $1 AND partition = $2
         AND from_offset >= $3 AND from_offset < $4 AND to_offset <= $4`,
      [topicId, partition, from, to],
    );
  }

  /** Stores that somebody has searched these topics now. */
  async markSearched(topicIds: readonly string[]): Promise<void> {
    await this.dataSource.query(
      `INSERT INTO searched_topics SELECT unnest($1::text[])
       ON CONFLICT (topic_id) DO UPDATE SET searched_at = now()`,
      [topicIds.toSorted()],
    );
  }

  searched(): Promise<SearchedTopic[]> {
    return this.dataSource.query(`
      SELECT topic_id AS "topicId", decodes, date_part('day', now() - reset_at) AS "daysSinceReset",
        date_part('day', now() - searched_at) AS "daysSinceSearch"
      FROM searched_topics`);
  }

  /** The lease only avoids double work. @returns false if another process builds the topic */
  async lease(topicId: string): Promise<boolean> {
    const [, count] = await this.dataSource.query<[unknown, number]>(
      `UPDATE searched_topics SET builder = $2, leased_until = now() + interval '15 seconds'
       WHERE topic_id = $1 AND (builder = $2 OR leased_until < now())`,
      [topicId, this.builder],
    );
    return count > 0;
  }

  /** Deletes a topic's filters, so that they are built again. */
  async reset(topicId: string, decodes: boolean): Promise<void> {
    await this.dataSource.query(
      `WITH deleted AS (DELETE FROM block_filters WHERE topic_id = $1)
       UPDATE searched_topics SET reset_at = now(), decodes = $2 WHERE topic_id = $1`,
      [topicId, decodes],
    );
  }

  /** Deletes a topic's filters until its next search. */
  async forget(topicId: string): Promise<void> {
    await this.dataSource.query(`DELETE FROM searched_topics WHERE topic_id = $1`, [topicId]);
  }
}
