import type { Provider } from '@nestjs/common';
import { getDataSourceToken } from '@nestjs/typeorm';
import type { DataSource, EntityManager } from 'typeorm';

import type { StatusAddress } from '#kafka/contracts/status-requests.js';
import { columnsOf } from '#lib/database/columns-of.js';
import { isRecent } from '#lib/database/deadlines.js';
import { prepared, type Session } from '#lib/database/session.js';
import type { ModuleName } from '#model/module-names.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { BacklogFacts } from '../domain/backlog.js';
import type { StatusRow } from '../domain/delivery-status.js';
import type { PendingFacts } from '../domain/undelivered.js';
import type { KindTables } from '../kind-adapter.js';
import { forget } from './deleted-subscriptions.js';
import { recordedAt } from './offset-history.js';

/** Provides a store over a module's schema. @param more the other arguments of its constructor */
export const storeOf = <More extends unknown[]>(
  store: new (dataSource: DataSource, ...more: More) => object,
  module: ModuleName,
  ...more: More
): Provider => ({
  provide: store,
  useFactory: (dataSource: DataSource) => new store(dataSource, ...more),
  inject: [getDataSourceToken(module)],
});

const GAPS = `gaps g WHERE g.subscription_uid = asked.uid AND g.partition = asked.partition
  AND g.topic_id = asked.topic_id AND g.from_offset <= asked."offset"`;

/** Planning costs more than reading so many statuses or backlogs, so such reads reuse their plan. */
const FEW = 16;
/** A slower read may have a plan from a time when the tables were empty. It rests a while. */
const SLOW_PLAN = { aboveMs: 50, restMs: 5_000 };
const PLAN_ONCE = `SET LOCAL plan_cache_mode = force_generic_plan; SET LOCAL enable_seqscan = off;
  SET LOCAL jit = off`;

/** Ten times the longest pause between two checks of health. */
export const NEWS_SECONDS = 300;

/** A recent change of health counts, because another process may have stored it. */
const WITH_NEWS = `
  SELECT subscription_uid AS uid FROM new_gaps
  UNION SELECT subscription_uid FROM registry_waits WHERE ${isRecent('seen_at', NEWS_SECONDS)}
  UNION SELECT subscription_uid FROM health WHERE ${isRecent('at', NEWS_SECONDS)}
  UNION SELECT subscription_uid FROM undecodable
    WHERE ${isRecent('skipped_at', NEWS_SECONDS)} OR ${isRecent('unshaped_at', NEWS_SECONDS)}`;

/** The statements that span the kit's tables and those of one kind. */
export class KindStore {
  /** By the statement's name. */
  private readonly planRestsUntil = new Map<string, number>();

  constructor(
    private readonly dataSource: DataSource,
    private readonly tables: KindTables,
  ) {}

  /** The stored positions and failures of subscriptions. */
  backlogs(uids: readonly string[]): Promise<readonly BacklogFacts[]> {
    const read = (reader: Session) => this.tables.backlogs(reader, uids);
    return uids.length > FEW ? read(this.dataSource) : this.withPlan('backlogs', uids.length, read);
  }

  /** See `KindTables.owedOutcomes`. */
  async owedOutcomes(addresses: readonly StatusAddress[]): Promise<boolean[]> {
    return this.tables.owedOutcomes?.(this.dataSource.manager, addresses) ?? [];
  }

  /** Whether the kind's subscriptions share floors. */
  get hasFloors(): boolean {
    return this.tables.floors !== undefined;
  }

  /** The floors of each topic, and the subscriptions that these do not describe. Needs `hasFloors`. */
  async floors(alsoOldHealth = false) {
    const { positions, busy } = this.tables.floors!;
    // The floors come first: one may pass an event only after its lane has become busy.
    const floors = await this.dataSource.query<Omit<BacklogFacts, 'uid'>[]>(positions);
    const rows = await this.dataSource.query<{ uid: string }[]>(
      `${WITH_NEWS} UNION (${busy}) UNION SELECT subscription_uid FROM health WHERE $1`,
      [alsoOldHealth],
    );
    return {
      positions: new Map(floors.map((row) => [row.topic, row.positions])),
      busy: new Set(rows.map(({ uid }) => uid)),
    };
  }

  /**
   * Reads a row for each address, in their order. It is one statement, so positions and the rows
   * that they rely on are of the same moment. A truncation gives no `gapReason`: its offsets
   * name other events now.
   */
  statusRows(addresses: readonly StatusAddress[]): Promise<readonly StatusRow[]> {
    const { columns, joins } = this.tables.status;
    const sql = `SELECT status.* FROM unnest($1::uuid[], $2::text[], $3::text[], $4::int[], $5::bigint[])
       WITH ORDINALITY AS asked (uid, topic, topic_id, partition, "offset", place), LATERAL (
       SELECT asked.uid, ${columns}, ${recordedAt('asked."offset"')} AS recorded,
         history.sought_offset::float8 AS "soughtOffset",
         (SELECT g.reason FROM ${GAPS} AND g.reason IN ('expired', 'unreadable')
            AND asked."offset" < g.to_offset LIMIT 1) AS "gapReason",
         (SELECT max(g.at) FROM ${GAPS} AND g.reason = 'truncated') AS "truncatedAt"
       FROM (SELECT) AS one
       LEFT JOIN offset_history history ON history.subscription_uid = asked.uid
         AND history.topic_id = asked.topic_id AND history.partition = asked.partition
       ${joins} LIMIT 1) AS status ORDER BY asked.place`;
    const values = columnsOf(
      addresses,
      'subscriptionUid',
      'topic',
      'topicId',
      'partition',
      'offset',
    );
    return this.withPlan('delivery-statuses', addresses.length, (reader) =>
      reader.query<StatusRow[]>(sql, values),
    );
  }

  /**
   * Runs one statement, with the connection's earlier plan if it reads only a few things.
   * @param name see `prepared`
   */
  private withPlan<Rows>(name: string, count: number, read: (reader: Session) => Promise<Rows>) {
    return this.dataSource.transaction(async (manager) => {
      await manager.query(PLAN_ONCE);
      const began = performance.now();
      if (count > FEW || began < (this.planRestsUntil.get(name) ?? 0)) return read(manager);
      const rows = await read({
        query: (sql, values) => manager.query(prepared(name, sql), values),
      });
      if (performance.now() - began > SLOW_PLAN.aboveMs)
        this.planRestsUntil.set(name, performance.now() + SLOW_PLAN.restMs);
      return rows;
    });
  }

  /** See `KindTables.successors`. */
  async successors(addresses: readonly StatusAddress[]): Promise<readonly number[]> {
    if (addresses.length === 0) return [];
    return this.tables.successors?.(this.dataSource.manager, addresses) ?? [];
  }

  /** See `KindTables.pending`. The result is empty for a kind without pending records. */
  async pending(subscriptions: readonly SubscriptionState[]): Promise<readonly PendingFacts[]> {
    if (subscriptions.length === 0) return [];
    return this.tables.pending?.(this.dataSource.manager, subscriptions) ?? [];
  }

  /** See `forget`. @param manager of an open transaction; default: it has its own */
  forget(subscriptionUid: string, manager?: EntityManager): Promise<void> {
    const work = (within: EntityManager) => forget(within, this.tables, subscriptionUid);
    return manager ? work(manager) : this.dataSource.transaction(work);
  }

  /** Takes back the part of `forget` that refuses new rows. */
  async readmit(uids: readonly string[]): Promise<void> {
    await this.dataSource.query(`DELETE FROM deleted_subscriptions WHERE uid = ANY ($1)`, [uids]);
  }
}
