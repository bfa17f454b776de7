import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, In, type EntityManager } from 'typeorm';

import {
  MAX_PUBLISHERS,
  MAX_SINGLE_PUBLISHERS,
  type Publisher,
} from '#kafka/contracts/publishers.contracts.js';
import type { Scheduled } from '#kafka/contracts/scheduler.contracts.js';
import { lockKey, takeLock } from '#lib/database/advisory-lock.js';
import { isAhead } from '#lib/database/deadlines.js';
import { lockRow, queryEntities } from '#lib/database/entities.js';
import { expendable } from '#lib/database/failover/writes.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import type { DueListChange } from '../domain/round.js';
import { FAILED_RUNS_KEPT, type Schedule, type ScheduleName } from '../domain/schedule.js';
import { lockDueLists, updateDueLists } from './due-lists.js';
import { KnownTopics, type OfTopic } from './known-topics.js';
import { InspectedSchedule, RUN_STATUS, ScheduleEntity } from './schedule.entity.js';

/** Selects schedules. Null allows all. */
export interface ScheduleFilter {
  readonly tenant: string | null;
  readonly topics: readonly string[] | null;
}

/** A schedule after some of its runs have started or were skipped. */
export interface Progress {
  readonly schedule: Schedule;
  /** The message id of the last run that has started, or the code of `RUN_ID_TAKEN`. */
  readonly messageId: string | undefined;
}

/** Those that are on time come first, so that schedules that catch up cannot delay them. */
const LOCK_DUE = `
  SELECT * FROM schedules c
  WHERE next_run_at <= $1 AND concat(uid, ' ', version) <> ALL($2::text[]) AND NOT EXISTS (
    SELECT FROM unpublished_events e
    WHERE e.schedule_uid = c.uid AND e.waiting AND e.publish_at <= clock_timestamp() + interval '1 s')
  ORDER BY next_run_at DESC LIMIT $3 FOR UPDATE SKIP LOCKED`;

const SAVE_PROGRESS = `
  UPDATE schedules c SET next_run_at = p."nextRunAt", last_run_at = p."lastRunAt",
    last_skipped = p."lastSkipped", last_message_id = coalesce(p."messageId", c.last_message_id),
    planned_at = greatest(planned_at, clock_timestamp())
  FROM json_to_recordset($1) AS p(uid uuid, "nextRunAt" timestamptz, "lastRunAt" timestamptz,
    "lastSkipped" jsonb, "messageId" text)
  WHERE c.uid = p.uid`;

/** The rate of a cron expression is that of its present interval. */
const PUBLISHERS = `
  SELECT name AS id, topic, "forTenants", count(*)::int,
    CASE WHEN bool_or(has_failed) THEN 'failing'
      WHEN count(next_run_at) = 0 THEN 'paused' ELSE 'healthy' END AS state,
    sum(1 / nullif(seconds, 0))::float8 AS "perSecond"
  FROM (SELECT topic, next_run_at, tenant <> '' AS "forTenants",
      CASE WHEN tenant = '' AND count(*) OVER (PARTITION BY topic, tenant) <= $1 THEN id END AS name,
      ${RUN_STATUS} = 'failed' AS has_failed,
      CASE WHEN next_run_at IS NOT NULL THEN
        coalesce(every_seconds, abs(extract(epoch FROM next_run_at - last_run_at)))::float8 END AS seconds
    FROM schedules) AS named
  GROUP BY name, topic, "forTenants" ORDER BY topic, name LIMIT $2`;

const lock = { mode: 'pessimistic_write' } as const;
const REPLAN_ROWS = 500;
const FORGET_ROWS = 5_000;

/** A run that somebody is just sending again is locked, or waits already. */
const FORGET_FAILED_RUNS = `
  WITH failed AS (
    SELECT message_id, schedule_uid,
      row_number() OVER (PARTITION BY schedule_uid ORDER BY seq DESC) AS place
    FROM unpublished_events WHERE schedule_uid IS NOT NULL AND NOT waiting
  ), old AS (
    SELECT s.seq FROM scheduled_events s JOIN failed f USING (message_id)
    WHERE place > ${FAILED_RUNS_KEPT} OR NOT EXISTS (SELECT FROM schedules WHERE uid = schedule_uid)
    LIMIT ${FORGET_ROWS} FOR UPDATE OF s SKIP LOCKED
  ), removed AS (
    DELETE FROM unpublished_events WHERE seq = ANY(ARRAY(SELECT seq FROM old)) AND NOT waiting
    RETURNING message_id, list, bytes
  ), forgotten AS (
    DELETE FROM scheduled_events WHERE message_id = ANY(ARRAY(SELECT message_id FROM removed))
  )
  SELECT list, 0 AS waiting, -count(*)::float8 AS failed, -sum(bytes)::float8 AS bytes
  FROM removed GROUP BY list`;

/** Keeps schedules. A schedule's row is locked before any scheduled event or due list. */
@Injectable()
export class ScheduleStore {
  constructor(
    @InjectDataSource('scheduler') private readonly dataSource: DataSource,
    private readonly topics: KnownTopics,
  ) {}

  /** The time of Postgres, which all processes share. Read it after taking a schedule's lock. */
  async now(manager: EntityManager): Promise<Date> {
    const [{ now }] = await manager.query<[{ now: Date }]>(
      `SELECT date_trunc('milliseconds', clock_timestamp()) AS now`,
    );
    return now;
  }

  /** False if no schedule exists. It costs much less than a transaction. */
  mayHaveAny(): Promise<boolean> {
    return mayHaveRows(this.dataSource, 'schedules');
  }

  /** Reads a schedule without a lock. */
  async find(
    { id, tenant }: ScheduleName,
    manager = this.dataSource.manager,
  ): Promise<InspectedSchedule | undefined> {
    return (await manager.findOneBy(InspectedSchedule, { id, tenant: tenant ?? '' })) ?? undefined;
  }

  /** Lists schedules by id and tenant. */
  list(filter: ScheduleFilter, after: ScheduleName, limit: number): Promise<InspectedSchedule[]> {
    const query = this.dataSource
      .createQueryBuilder(InspectedSchedule, 'c')
      .where('(c.id, c.tenant) > (:id, :tenant)', { id: after.id, tenant: after.tenant ?? '' });
    if (filter.tenant !== null) query.andWhere({ tenant: filter.tenant });
    if (filter.topics !== null) query.andWhere({ topic: In(filter.topics) });
    return query.orderBy('c.id').addOrderBy('c.tenant').limit(limit).getMany();
  }

  /** The schedules as the map shows them: tenants' schedules of a topic are one entry. */
  publishers(): Promise<readonly Publisher[]> {
    return this.dataSource.query(PUBLISHERS, [MAX_SINGLE_PUBLISHERS, MAX_PUBLISHERS]);
  }

  /** Locks a schedule. Until the commit, no other request changes or adds one of this tenant's. */
  async lock(manager: EntityManager, { id, tenant }: ScheduleName): Promise<Schedule | undefined> {
    await takeLock(manager, lockKey.id('millrace.schedules', tenant ?? ''));
    const schedule = await lockRow(manager, ScheduleEntity, { id, tenant: tenant ?? '' });
    if (schedule === undefined || !this.topics.isDeleted(schedule)) return schedule;
    // The next sweep would remove it, but its id is free at once.
    await this.remove(manager, schedule);
    return undefined;
  }

  /** Locks some schedules of a tenant. It waits for a run that is just starting. */
  lockByTenant(manager: EntityManager, tenant: string, limit: number): Promise<Schedule[]> {
    const order = { id: 'ASC' } as const;
    return manager.find(ScheduleEntity, { where: { tenant }, order, take: limit, lock });
  }

  /**
   * Locks schedules that are due, unless another process has them or an earlier run still waits.
   * @param except each is a uid, a space and a version
   */
  lockDue(
    manager: EntityManager,
    now: Date,
    except: readonly string[],
    limit: number,
  ): Promise<Schedule[]> {
    return queryEntities(manager, ScheduleEntity, LOCK_DUE, [now, except, limit]);
  }

  /**
   * Lets `replan` give some schedules another next run: those that were planned by a clock that was ahead.
   * @returns how many
   */
  async replanAhead(replan: (schedule: Schedule, now: Date) => Schedule): Promise<number> {
    if (!(await this.mayHaveAny())) return 0;
    return this.dataSource.transaction(async (manager) => {
      const schedules = await queryEntities(
        manager,
        ScheduleEntity,
        `SELECT * FROM schedules c WHERE ${isAhead('planned_at')}
         ORDER BY planned_at DESC LIMIT ${REPLAN_ROWS} FOR UPDATE SKIP LOCKED`,
      );
      for (const schedule of schedules) {
        const now = await this.now(manager);
        const { uid, nextRunAt, rewoundFrom } = replan(schedule, now);
        await manager.update(ScheduleEntity, { uid }, { nextRunAt, rewoundFrom, plannedAt: now });
      }
      return schedules.length;
    });
  }

  /** The milliseconds until the first run after `time`, and whether any is due at `time`. */
  async outlook(manager: EntityManager, time: Date): Promise<{ ms: number | null; due: boolean }> {
    const [outlook] = await manager.query<[{ ms: number | null; due: boolean }]>(
      `SELECT 1000 * extract(epoch FROM min(next_run_at) - clock_timestamp())::float8 AS ms,
         EXISTS (SELECT FROM schedules WHERE next_run_at <= $1) AS due
       FROM schedules WHERE next_run_at > $1`,
      [time],
    );
    return outlook;
  }

  /** How many schedules a tenant has. */
  countOf(manager: EntityManager, tenant: string): Promise<number> {
    return manager.countBy(ScheduleEntity, { tenant });
  }

  /** The ids of some of a topic's schedules, and how many of its events wait. */
  async ofTopic({ topic, topicUid }: OfTopic, withoutTenant: boolean): Promise<Scheduled> {
    const matches = `topic = $1 AND (tenant = '' OR NOT $2)`;
    // The rows of a deleted topic with this name stay for a minute.
    const [found] = await this.dataSource.query<[Scheduled]>(
      `SELECT ARRAY(SELECT id FROM schedules WHERE ${matches} AND topic_uid = $3 ORDER BY id LIMIT 1000) AS schedules,
         coalesce(sum(waiting), 0)::float8 AS waiting
       FROM due_lists l WHERE ${matches} AND EXISTS (
         SELECT FROM unpublished_events WHERE list = l.list AND waiting AND topic_uid = $3)`,
      [topic, withoutTenant, topicUid],
    );
    return found;
  }

  /** Adds or changes a schedule, without the facts about its past runs. */
  async save(manager: EntityManager, schedule: Schedule): Promise<void> {
    const unchanged = { lastRunAt: undefined, lastSkipped: undefined, rewoundFrom: undefined };
    await manager.upsert(ScheduleEntity, { ...schedule, ...unchanged }, ['uid']);
  }

  /** Stores the next run and the past runs of locked schedules. */
  async saveProgress(manager: EntityManager, progress: readonly Progress[]): Promise<void> {
    const rows = progress.map(({ schedule, messageId }) => {
      const { uid, nextRunAt, lastRunAt, lastSkipped } = schedule;
      return { uid, nextRunAt, lastRunAt, lastSkipped, messageId };
    });
    await manager.query(SAVE_PROGRESS, [JSON.stringify(rows)]);
  }

  /** Removes a locked schedule. Its waiting runs stay. */
  async remove(manager: EntityManager, { uid }: Schedule): Promise<void> {
    await manager.delete(ScheduleEntity, { uid });
  }

  /** Removes and returns some schedules of a topic. */
  removeOfTopic(manager: EntityManager, topicUid: string): Promise<Schedule[]> {
    return queryEntities(
      manager,
      ScheduleEntity,
      `DELETE FROM schedules c WHERE uid = ANY(ARRAY(SELECT uid FROM schedules
         WHERE topic_uid = $1 LIMIT ${FORGET_ROWS} FOR UPDATE SKIP LOCKED)) RETURNING *`,
      [topicUid],
    );
  }

  /**
   * Removes some failed runs: those of deleted schedules, and all but the newest of the others.
   * @returns how many
   */
  forgetFailedRuns(): Promise<number> {
    return this.dataSource.transaction(async (manager) => {
      const changes = await manager.query<DueListChange[]>(expendable(FORGET_FAILED_RUNS));
      if (changes.length === 0) return 0;
      await lockDueLists(
        manager,
        changes.map(({ list }) => list),
      );
      await updateDueLists(manager, changes);
      return changes.reduce((sum, { failed }) => sum - failed, 0);
    });
  }
}
