import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { InjectDataSource } from '@nestjs/typeorm';
import type { DataSource } from 'typeorm';

import { groupBy } from '#common/collections/group-by.js';
import { attemptsConfig } from '#common/config/attempts.config.js';
import type { AttemptStatus } from '#kafka/contracts/activity.contracts.js';
import { PACK_LIMITS } from '#shared/attempt-log/attempt-ranges.js';
import {
  attemptOf,
  LAST_KEY,
  newestAttempts,
  type AttemptPack,
  type Selection,
} from '../domain/attempts/attempt-pack.js';
import {
  MAX_ATTEMPTS_OF_EVENT,
  type Attempt,
  type AttemptLog,
  type EventOffset,
} from '../domain/attempts/attempt.js';
import { WIDTHS } from './attempt-rows.js';

interface Row extends Omit<AttemptPack, 'facts'> {
  readonly partition: number;
  readonly status: AttemptStatus;
  readonly facts: string;
}

const COLUMNS = `a.id::float8, a.subscription_uid AS "subscriptionUid", a.partition, a.status,
  a.last_at::float8 AS "lastAt", a.facts, a.ranges`;

/** `OFFSET 0` keeps the planner from walking through all rows of the subscriptions instead. */
const AROUND_EVENT = `
  SELECT ${COLUMNS} FROM (
    SELECT near.*, row_number() OVER (
      PARTITION BY subscription_uid, width ORDER BY last_at DESC, id DESC) AS age
    FROM unnest($4::int[]) AS reach, LATERAL (
      SELECT * FROM attempts
      WHERE topic_id = $1 AND partition = $2 AND width = reach
        AND first_offset BETWEEN $3::bigint - reach + 1 AND $3 AND last_offset >= $3
      OFFSET 0) near
    WHERE subscription_uid = ANY($5::uuid[])) a
  WHERE width > 1 OR age <= $6`;

/** The packs that lie wholly before a key, and those that reach across it. */
const BEFORE_KEY = `
  SELECT ${COLUMNS} FROM unnest($2::text[]) AS wanted, LATERAL (
    (SELECT * FROM attempts
     WHERE subscription_uid = $1 AND status = wanted
       AND (last_at, id) < ($3::bigint, $4::bigint) AND last_at >= $5
     ORDER BY last_at DESC, id DESC LIMIT $6)
    UNION ALL
    (SELECT * FROM attempts
     WHERE subscription_uid = $1 AND status = wanted
       AND (last_at, id) >= ($3, $4) AND last_at BETWEEN $3 AND $3 + ${PACK_LIMITS.ms}
       AND first_at <= $3 AND (first_at < $3 OR id <= $4))) a`;

const packOf = ({ partition, status, facts, ...pack }: Row): AttemptPack => ({
  ...pack,
  facts: { ...(JSON.parse(facts) as AttemptPack['facts']), partition, status },
});

/** Reads the attempt log from Postgres. */
@Injectable()
export class AttemptStore implements AttemptLog {
  constructor(
    @InjectDataSource('activity') private readonly dataSource: DataSource,
    @Inject(attemptsConfig.KEY) private readonly settings: ConfigType<typeof attemptsConfig>,
  ) {}

  async ofEvent(
    position: EventOffset,
    subscriptionUids: readonly string[],
  ): Promise<ReadonlyMap<string, readonly Attempt[]>> {
    const limit = MAX_ATTEMPTS_OF_EVENT;
    const packs = await this.packsAround(position, subscriptionUids, limit);
    const attempts = new Map<string, readonly Attempt[]>();
    for (const [uid, own] of groupBy(packs, (pack) => pack.subscriptionUid)) {
      const found = newestAttempts(own, {
        before: LAST_KEY,
        since: 0,
        offset: position.offset,
        limit,
      });
      if (found.length > 0) attempts.set(uid, found.map(attemptOf).toReversed());
    }
    return attempts;
  }

  async completeSince(): Promise<Date | null> {
    if (!this.settings.enabled) return null;
    const [{ since }] = await this.dataSource.query<[{ since: Date }]>(
      `SELECT CASE WHEN enabled THEN complete_since ELSE now() END AS since FROM attempt_log`,
    );
    return since;
  }

  /** Packs that contain an event's newest `limit` attempts of each subscription, and others. */
  packsAround(
    { topicId, partition, offset }: EventOffset,
    subscriptionUids: readonly string[],
    limit: number,
  ): Promise<readonly AttemptPack[]> {
    return this.packs(AROUND_EVENT, [topicId, partition, offset, WIDTHS, subscriptionUids, limit]);
  }

  /** Packs that contain a subscription's selected attempts, and others. */
  packsBefore(
    subscriptionUid: string,
    statuses: readonly AttemptStatus[],
    { before: [at, pack], since, limit }: Selection,
  ): Promise<readonly AttemptPack[]> {
    return this.packs(BEFORE_KEY, [subscriptionUid, statuses, at, pack, since, limit]);
  }

  private async packs(sql: string, parameters: unknown[]): Promise<readonly AttemptPack[]> {
    return (await this.dataSource.query<Row[]>(sql, parameters)).map(packOf);
  }
}
