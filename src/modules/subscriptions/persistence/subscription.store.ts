import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, In, type EntityManager } from 'typeorm';
import type { OnRestore } from '#kafka/transport/state/table-source.js';

import { haltedHealth } from '#kits/subscriptions/domain/health.js';
import { lockKey, takeLock } from '#lib/database/advisory-lock.js';
import { allRows } from '#lib/database/all-rows.js';
import { rowOf } from '#lib/database/entities.js';
import { markSoleKey } from '#lib/database/key-mark.js';
import type { SubscriptionTally } from '#model/access/tenant-state.js';
import { healthStates, type HealthReport, type HealthState } from '#model/subscriptions/health.js';
import {
  PAUSED_BY_RESTORE,
  STILL_PAUSED_BY_RESTORE,
  type SubscribedTopic,
} from '#model/subscriptions/subscription-state.js';
import { SubscriptionIdTaken } from '../domain/subscription.errors.js';
import type { Subscription } from '../domain/subscription.js';
import { SubscriptionEntity } from './subscription.entity.js';

/** An array with one field of each topic whose new events a subscription gets. */
const subscribed = (field: keyof SubscribedTopic, column: string): string =>
  `CASE WHEN s.topics IS NULL THEN ARRAY[CAST(${column} AS text)] ELSE ARRAY(
     SELECT entry ->> '${field}' FROM jsonb_array_elements(s.topics) entry
     WHERE NOT (entry -> 'revisions' -> -1) @> '{"isRemoved": true}') END`;
const TOPIC_NAMES = subscribed('topic', 's.topic');

/** The rule of `seesSubscription` for a caller that is limited to topics. */
const COVERED = `CASE WHEN s.follows_portal AND NOT CAST(:mayCoverPortal AS boolean)
  THEN CAST(:isPortal AS boolean)
  ELSE array_append(s.deleted_topics, s.topic) <@ CAST(:topics AS text[]) AND NOT EXISTS (
    SELECT FROM jsonb_array_elements(s.topics) entry WHERE entry ->> 'topic' <> ALL(:topics)) END`;

/** The texts that a search reads. */
const SEARCHED = `concat_ws(chr(10), s.id, s.name, array_to_string(${TOPIC_NAMES}, chr(10)), s.tenant, settings -> 'url' ->> 'origin',
  CASE WHEN CAST(:seesFiles AS boolean) THEN settings -> 'files' ->> 'url' END)`;

/** The expression of the index `subscriptions_by_text`. It covers each line of `SEARCHED`. */
const TRIGRAMS = `trigrams(lower(
  id || ' ' || coalesce(name, '') || ' ' || coalesce(tenant, '') || ' '
  || coalesce(CAST(jsonb_path_query_array(topics, '$[*].topic') AS text), topic) || ' '
  || coalesce(settings -> 'url' ->> 'origin', settings -> 'files' ->> 'url', '')))`;

/** Asks for all trigrams of a text. A shorter text is the beginning of one. The vector quotes them. */
const TRIGRAM_QUERY = `(
  SELECT string_agg(array_to_tsvector(ARRAY[substr(words, place, 3)])::text
    || CASE WHEN length(words) < 3 THEN ':*' ELSE '' END, ' & ')::tsquery
  FROM lower($1::text) words, generate_series(1, greatest(1, length(words) - 2)) place)`;

/** A text in more rows is common, so reading in the order of the ids soon fills a page. */
const MOST_CANDIDATES = 2_000;

const lock = { mode: 'pessimistic_write' } as const;
const lockInOrder = { lock, order: { uid: 'ASC' } } as const;

/** The state that `healthOf` returns. */
const HEALTH = `CASE s.status ${Object.entries(haltedHealth)
  .map(([status, { state }]) => `WHEN '${status}' THEN '${state}'`)
  .join(' ')} ELSE coalesce(s.health ->> 'state', 'healthy') END`;

const BY_HEALTH = healthStates.map(
  (state) => `'${state}', count(s.uid) FILTER (WHERE ${HEALTH} = '${state}')`,
);

const TALLY = `
  SELECT count(*) FILTER (WHERE s.kind = 'webhook')::int AS endpoints,
    json_build_object(${BY_HEALTH.join(', ')}) AS subscriptions
  FROM unnest($1::text[]) WITH ORDINALITY AS asked (tenant, place)
  LEFT JOIN subscriptions s USING (tenant) GROUP BY place ORDER BY place`;

/** The conditions that a caller can set on a list. All of them must hold. */
export interface SubscriptionSearch {
  /** A part of the id, the name, the topic, the tenant, the webhook's origin or the files' URL, in any case. */
  readonly q?: string;
  readonly name?: string;
  readonly topic?: string;
  readonly kind?: Subscription['kind'];
  readonly status?: Subscription['status'];
  readonly health?: HealthState;
  readonly tenant?: string;
}

/** Selects the subscriptions of a list, which is sorted by id. */
export interface SubscriptionQuery {
  /** If set, only this tenant's subscriptions. */
  readonly tenant: string | null;
  /** If set, only subscriptions with these ids. */
  readonly ids: readonly string[] | null;
  /** If set, only subscriptions of these topics. */
  readonly topics: readonly string[] | null;
  /** Whether the caller has a portal token. */
  readonly isPortal?: boolean;
  readonly mayCoverPortal?: boolean;
  /** Whether the search may read the URLs of files. */
  readonly seesFiles?: boolean;
  readonly search: SubscriptionSearch;
  readonly afterId?: string;
  readonly limit: number;
}

/** A row has the settings of its kind, which its type cannot express. */
const subscriptionsOf = (rows: readonly SubscriptionEntity[]) => rows as readonly Subscription[];
const subscriptionOf = (row: SubscriptionEntity | null) =>
  (row ?? undefined) as Subscription | undefined;

/** Pauses the kinds that need no key to send events away. */
export const pauseRestored: OnRestore = (manager, uids) =>
  manager.query(
    `UPDATE subscriptions SET status = 'paused', version = version + 1,
       reason = CASE status WHEN 'active' THEN $2::text ELSE $3::text END,
       since = CASE status WHEN 'active' THEN now() ELSE since END
     WHERE status <> 'broken' AND kind IN ('webhook', 'batch')
       AND coalesce(reason, '') NOT IN ($2, $3) AND ($1::uuid[] IS NULL OR uid = ANY ($1))`,
    [uids, PAUSED_BY_RESTORE, STILL_PAUSED_BY_RESTORE],
  );

/** Subscriptions in Postgres. Methods with a manager use its transaction. */
@Injectable()
export class SubscriptionStore {
  constructor(@InjectDataSource('subscriptions') private readonly dataSource: DataSource) {}

  async findById(id: string): Promise<Subscription | undefined> {
    return subscriptionOf(await this.dataSource.manager.findOneBy(SubscriptionEntity, { id }));
  }

  async findByUid(uid: string): Promise<Subscription | undefined> {
    return subscriptionOf(await this.dataSource.manager.findOneBy(SubscriptionEntity, { uid }));
  }

  /** Locks the subscription until the transaction ends. */
  async lockById(manager: EntityManager, id: string): Promise<Subscription | undefined> {
    return subscriptionOf(await manager.findOne(SubscriptionEntity, { where: { id }, lock }));
  }

  /** Like `lockById`, by the uid that messages contain. */
  async lockByUid(manager: EntityManager, uid: string): Promise<Subscription | undefined> {
    return subscriptionOf(await manager.findOne(SubscriptionEntity, { where: { uid }, lock }));
  }

  async list(query: SubscriptionQuery): Promise<readonly Subscription[]> {
    const rows = this.dataSource.manager
      .createQueryBuilder(SubscriptionEntity, 's')
      .orderBy('s.id COLLATE "C"')
      .limit(query.limit);
    if (query.tenant !== null) rows.andWhere('s.tenant = :tenant', { tenant: query.tenant });
    if (query.ids !== null) rows.andWhere('s.id = ANY(:ids)', { ids: query.ids });
    const { topics, isPortal = false, mayCoverPortal = false, seesFiles = false } = query;
    if (topics !== null) rows.andWhere(COVERED, { topics, isPortal, mayCoverPortal });
    const { q, name, topic, kind, status, health, tenant: owner } = query.search;
    if (name !== undefined) rows.andWhere('s.name = :name', { name });
    if (topic !== undefined) rows.andWhere(`:topic = ANY(${TOPIC_NAMES})`, { topic });
    if (kind !== undefined) rows.andWhere('s.kind = :kind', { kind });
    if (status !== undefined) rows.andWhere('s.status = :status', { status });
    if (owner !== undefined) rows.andWhere('s.tenant = :owner', { owner });
    if (health !== undefined) rows.andWhere(`${HEALTH} = :health`, { health });
    if (q !== undefined)
      rows.andWhere(`strpos(lower(${SEARCHED}), lower(:q)) > 0`, { q, seesFiles });
    const uids = q && !(query.tenant ?? owner ?? query.ids) && (await this.candidatesFor(q));
    if (uids) rows.andWhere('s.uid = ANY(:uids)', { uids });
    if (query.afterId !== undefined)
      rows.andWhere('s.id COLLATE "C" > :after', { after: query.afterId });
    return subscriptionsOf(await rows.getMany());
  }

  /** The uids of the rows that may contain a text; undefined: the index does not narrow them down. */
  private async candidatesFor(text: string): Promise<readonly string[] | undefined> {
    if (text.includes('\n')) return undefined;
    const rows = await this.dataSource.query<{ uid: string }[]>(
      `SELECT uid FROM subscriptions WHERE ${TRIGRAMS} @@ ${TRIGRAM_QUERY} LIMIT $2`,
      [text, MOST_CANDIDATES],
    );
    return rows.length < MOST_CANDIDATES ? rows.map(({ uid }) => uid) : undefined;
  }

  /** The uids of the subscriptions that have a topic, and then of those that have removed it. */
  async uidsByTopic(
    topicUid: string,
    limit: number | null = null,
    manager = this.dataSource.manager,
  ): Promise<readonly string[]> {
    const rows = await manager.query<{ uid: string }[]>(
      `SELECT uid FROM subscriptions s WHERE s.topic_uid = $1::uuid OR s.topics @> $2
       ORDER BY $1::text = ANY(${subscribed('topicUid', 's.topic_uid')}) DESC LIMIT $3`,
      [topicUid, JSON.stringify([{ topicUid }]), limit],
    );
    return rows.map(({ uid }) => uid);
  }

  /** Locks some of the subscriptions that match, in the same order as `lockByUids`. */
  async lockSome(
    manager: EntityManager,
    where: { readonly tenant: string } | { readonly status: 'paused'; readonly reason: string }[],
    take: number,
  ): Promise<readonly Subscription[]> {
    return subscriptionsOf(await manager.find(SubscriptionEntity, { where, ...lockInOrder, take }));
  }

  /** Locks those of the subscriptions that exist. The fixed order prevents deadlocks. */
  async lockByUids(
    manager: EntityManager,
    uids: readonly string[],
  ): Promise<readonly Subscription[]> {
    return subscriptionsOf(
      await manager.find(SubscriptionEntity, { where: { uid: In(uids) }, ...lockInOrder }),
    );
  }

  all(): AsyncIterable<Subscription> {
    return allRows(this.dataSource.manager, SubscriptionEntity) as AsyncIterable<Subscription>;
  }

  /** Notes that the rows need no other encryption key. */
  markSoleKey(fingerprint: string): Promise<void> {
    return markSoleKey(this.dataSource.manager, fingerprint);
  }

  async countByTopic(topicUid: string): Promise<number> {
    return this.dataSource.manager
      .createQueryBuilder(SubscriptionEntity, 's')
      .where(`:topicUid = ANY(${subscribed('topicUid', 's.topic_uid')})`, { topicUid })
      // While the portal is empty, an endpoint holds on to one removed topic. It would break without.
      .orWhere('s.topic_uid = :heldUid', { heldUid: topicUid })
      .getCount();
  }

  /** The subscriptions of each tenant, counted, in the order of the ids. */
  tally(tenants: readonly string[]): Promise<readonly SubscriptionTally[]> {
    return this.dataSource.query(TALLY, [tenants]);
  }

  /** Counts a tenant's webhooks. The next caller waits for this transaction, and so counts its row. */
  async lockAndCountEndpoints(manager: EntityManager, tenant: string): Promise<number> {
    await takeLock(manager, lockKey.name(`endpoints of ${tenant}`));
    return manager.countBy(SubscriptionEntity, { tenant, kind: 'webhook' });
  }

  /** @throws SubscriptionIdTaken */
  async insert(manager: EntityManager, subscriptions: readonly Subscription[]): Promise<void> {
    // All transactions take their ids in the same order, which prevents deadlocks.
    const rows = subscriptions.toSorted((a, b) => (a.id < b.id ? -1 : 1));
    const { raw } = await manager
      .createQueryBuilder()
      .insert()
      .into(SubscriptionEntity)
      .values(rows.map((row) => rowOf<SubscriptionEntity>(row)))
      .orIgnore()
      .returning('uid')
      .updateEntity(false)
      .execute();
    const stored = new Set((raw as { uid: string }[]).map(({ uid }) => uid));
    const refused = rows.find(({ uid }) => !stored.has(uid));
    if (refused) throw new SubscriptionIdTaken(refused.id);
  }

  async update(manager: EntityManager, subscription: Subscription): Promise<void> {
    await manager.update(
      SubscriptionEntity,
      { uid: subscription.uid },
      rowOf<SubscriptionEntity>(subscription),
    );
  }

  /** Changes nothing else, not even the version. Ignores an old report and a deleted subscription. */
  async setHealth(
    manager: EntityManager,
    { subscriptionUid, health, at }: HealthReport,
  ): Promise<void> {
    await manager.query(
      `UPDATE subscriptions SET health = $2, health_at = $3
       WHERE uid = $1 AND coalesce(health_at < $3, true)`,
      [subscriptionUid, JSON.stringify(health), at],
    );
  }

  async remove(manager: EntityManager, uid: string): Promise<void> {
    await manager.delete(SubscriptionEntity, { uid });
  }
}
