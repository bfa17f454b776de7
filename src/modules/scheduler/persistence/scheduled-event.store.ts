import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';

import { columnsOf } from '#lib/database/columns-of.js';
import { expendable } from '#lib/database/failover/writes.js';
import { prepared } from '#lib/database/session.js';
import type { ChosenEvent } from '#model/deliveries/delivery-shapes.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import {
  fromKept,
  dueListOf,
  type KeptEvent,
  type ScheduledEvent,
  type ScheduledEventName,
} from '../domain/scheduled-event.js';
import type { Timing } from '../domain/timing.js';
import {
  lockDueLists,
  preferIndexes,
  removeFromLockedLists,
  removeUnpublished,
  updateDueLists,
} from './due-lists.js';
import {
  chainKey,
  insertEvent,
  insertEvents,
  REMEMBER,
  replacedAtOnce,
  rowOf,
  timeOf,
  type NewScheduledEvent,
  type Row,
} from './insert-events.js';
import { KnownTopics, type OfTopic } from './known-topics.js';

/** What `add` has done with an event. */
export interface Addition {
  /** `duplicate`: the same event was there. `taken`: another one has the id. */
  readonly outcome: 'added' | 'duplicate' | 'taken';
  /** The event that has the id now. */
  readonly scheduled: ScheduledEvent;
  /** The event whose place it has taken. */
  readonly replaced?: ScheduledEvent | undefined;
}

/** The event that has an id. */
type Owner = ScheduledEvent & { readonly fingerprint: string };

/** A position in a list: whether the event waits (1) or has failed (0), its time and its `seq`. */
export type ListPosition = readonly [waiting: number, publishAtMs: number, seq: number];

/** Selects the unpublished events of a topic. */
export interface ListFilter {
  readonly topic: string;
  /** Null: all tenants. */
  readonly tenant: string | null;
  readonly status?: 'waiting' | 'failed' | undefined;
}

/** The first request with an `Idempotency-Key`. */
export interface FirstRequest {
  readonly fingerprint: string;
  readonly answer: readonly ScheduledEvent[];
}

/** A new time for an event, and the topic for which it then waits. */
export interface Move {
  readonly event: ScheduledEvent;
  readonly timing: Timing;
  readonly topicUid: string;
}

const SWEEP_ROWS = 2_000;

/** `s` is the scheduled event, `e` its unpublished row, and `l` its due list. */
const FIELDS = `s.id, s.source, s.type, s.key, nullif(s.tenant, '') AS tenant, s.topic,
  s.topic_uid AS "topicUid", s.message_id AS "messageId", s.uid, s.version, s.seq::float8, e.error,
  CASE WHEN e.seq IS NULL THEN 'published' WHEN NOT e.waiting THEN 'failed'
    WHEN l.sending @> e.seq THEN 'publishing' ELSE 'waiting' END AS status,
  s.publish_at AS "publishAt", s.created_at AS "createdAt", s.key_id AS "keyId",
  s.event_id AS "eventId"`;
const EVENTS = `scheduled_events s LEFT JOIN unpublished_events e ON e.seq = s.seq
  LEFT JOIN due_lists l ON l.list = e.list`;

/** Selects from the events `s` of each name. Two show that a name is ambiguous. */
const named = (columns: string, tables: string): string => `
  SELECT found.* FROM unnest($2::text[], $4::text[]) AS n (id, source), LATERAL (
    SELECT ${columns} FROM ${tables}
    WHERE s.topic = $1 AND s.id = n.id AND s.tenant = $3 AND (s.source = n.source) IS NOT FALSE
      AND (s.topic_uid = $5) IS NOT FALSE LIMIT 2) AS found`;

const LOCK = `
  SELECT uid FROM scheduled_events
  WHERE message_id = ANY(ARRAY(${named('message_id', 'scheduled_events s')}))
  ORDER BY message_id FOR UPDATE`;

const MOVE = `
  WITH moved AS (
    UPDATE unpublished_events e SET error = NULL, topic_uid = m."topicUid",
      publish_at = ${timeOf('m."publishAt"', 'm."delaySeconds"')}
    FROM json_to_recordset($1)
      AS m (seq bigint, "topicUid" uuid, "publishAt" timestamptz, "delaySeconds" float8)
    WHERE e.seq = m.seq AND e.seq = ANY($2) RETURNING e.message_id, e.topic_uid, e.publish_at)
  UPDATE scheduled_events s SET version = version + 1, topic_uid = moved.topic_uid,
    publish_at = moved.publish_at, sweep_at = moved.publish_at + ${REMEMBER}
  FROM moved WHERE s.message_id = moved.message_id AND s.message_id = ANY($3)`;

/** It reads only the rounds of an event's block. The event's time is rounded to milliseconds. */
const LOCATE = `
  SELECT ${FIELDS}, date_part('epoch', e.publish_at - now()) * 1000 AS "dueInMs", (
    SELECT json_build_object('partition', partitions[array_position(seqs, s.seq)],
      'offset', offsets[array_position(seqs, s.seq)])
    FROM published_rounds WHERE e.seq IS NULL AND seqs[1] / 256 = s.seq / 256 AND s.seq = ANY(seqs)
      AND at >= greatest(s.publish_at, s.created_at) - interval '1 ms' ORDER BY at LIMIT 1) AS at
  FROM ${EVENTS}
  WHERE s.message_id = ANY($3::text[] || ARRAY(
      SELECT message_id FROM scheduled_events WHERE alias = ANY($4::uuid[])))
    AND s.topic_uid = $1 AND (s.tenant = $2) IS NOT FALSE`;

const CHAIN_ROWS = 200;
const OF_CHAIN = `
  SELECT ${FIELDS}, e.attributes FROM ${EVENTS} WHERE s.message_id = ANY($1::text || ARRAY(
    SELECT message_id FROM scheduled_events WHERE alias = $2) || ARRAY(
    SELECT message_id FROM scheduled_events
    WHERE chain = $2 AND ($3::text IS NULL OR tenant = $3) AND (tenant, seq) > ($4, $5)
    ORDER BY tenant, seq LIMIT ${CHAIN_ROWS}))
    AND (s.tenant = $3) IS NOT FALSE AND (s.tenant, s.seq) > ($4, $5)
  ORDER BY s.tenant, s.seq LIMIT ${CHAIN_ROWS}`;

/** It jumps through the index from one topic to the next, so it reads one event of each. */
const USED_TOPICS = `
  WITH RECURSIVE used AS (
    (SELECT topic, topic_uid FROM scheduled_events ORDER BY topic_uid LIMIT 1)
    UNION ALL SELECT later.* FROM used, LATERAL (
      SELECT topic, topic_uid FROM scheduled_events WHERE topic_uid > used.topic_uid
      ORDER BY topic_uid LIMIT 1) AS later)
  SELECT topic, topic_uid AS "topicUid" FROM used
  UNION SELECT topic, topic_uid FROM schedules`;

/** $3 has one answer in each line, which saves escaping them for an array. */
const SAVE_ANSWERS = prepared(
  'save-answers',
  `
  WITH saved AS (
    INSERT INTO idempotency_keys (key, fingerprint, answer, sweep_at)
    SELECT key, fingerprint, answer::json, now() + ${REMEMBER}
    FROM unnest($1::text[], $2::text[], string_to_array($3, chr(10))) AS g(key, fingerprint, answer)
    ORDER BY key ON CONFLICT DO NOTHING RETURNING 1)
  SELECT count(*)::integer AS saved FROM saved`,
);

/** An event that is late, has failed or is the last run of a schedule stays for another day. */
const SWEEP = `
  WITH old AS (
    SELECT message_id, EXISTS (SELECT FROM unpublished_events e WHERE e.seq = s.seq)
      OR EXISTS (SELECT FROM schedules WHERE last_message_id = s.message_id) AS stays
    FROM scheduled_events s WHERE sweep_at < now()
    ORDER BY sweep_at LIMIT ${SWEEP_ROWS} FOR UPDATE SKIP LOCKED
  ), postponed AS (
    UPDATE scheduled_events SET sweep_at = now() + ${REMEMBER}
    WHERE message_id = ANY(ARRAY(SELECT message_id FROM old WHERE stays))
  ), forgotten AS (
    DELETE FROM scheduled_events
    WHERE message_id = ANY(ARRAY(SELECT message_id FROM old WHERE NOT stays))
  ), keys AS (
    DELETE FROM idempotency_keys WHERE key = ANY(ARRAY(SELECT key FROM idempotency_keys
      WHERE sweep_at < now() LIMIT ${SWEEP_ROWS} FOR UPDATE SKIP LOCKED)) RETURNING key
  ), rounds AS (
    DELETE FROM published_rounds WHERE ctid = ANY(ARRAY(SELECT ctid FROM published_rounds
      WHERE at < now() - ${REMEMBER} LIMIT ${SWEEP_ROWS} FOR UPDATE SKIP LOCKED)) RETURNING at
  ), empty AS (
    DELETE FROM due_lists WHERE list = ANY(ARRAY(SELECT list FROM due_lists
      WHERE due_at IS NULL AND failed = 0 LIMIT ${SWEEP_ROWS} FOR UPDATE SKIP LOCKED)) RETURNING list
  )
  SELECT ${SWEEP_ROWS} IN ((SELECT count(*) FROM old), (SELECT count(*) FROM keys),
    (SELECT count(*) FROM rounds), (SELECT count(*) FROM empty)) AS more`;

/** A new topic may reuse the ids that a deleted topic with its name has published. */
const isOfFormerTopic = ({ status, topicUid }: ScheduledEvent, now: OfTopic): boolean =>
  status === 'published' && topicUid !== now.topicUid;

const withDates = (event: ScheduledEvent): ScheduledEvent => ({
  ...event,
  publishAt: new Date(event.publishAt),
  createdAt: new Date(event.createdAt),
});

async function forget(manager: EntityManager, events: readonly ScheduledEvent[]): Promise<void> {
  const ids = events.map((event) => event.messageId);
  await manager.query(`DELETE FROM scheduled_events WHERE message_id = ANY($1)`, [ids]);
}

/** Deletes locked events in any status. */
async function removeAll(manager: EntityManager, events: readonly ScheduledEvent[]): Promise<void> {
  await forget(manager, events);
  await removeUnpublished(manager, events);
}

/**
 * Answers the rows as if each had come alone, in their order.
 * @param owners by message id, before the first row; it follows the rows
 * @param stored by message id, after the last row
 */
function additionsOf(
  rows: readonly Row[],
  owners: Map<string, Owner>,
  stored: ReadonlyMap<string, Owner>,
): Addition[] {
  return rows.map((row) => {
    const owner = owners.get(row.messageId);
    if (owner !== undefined && !row.given.replaces) {
      const { fingerprint, ...scheduled } = owner;
      return { outcome: row.fingerprint === fingerprint ? 'duplicate' : 'taken', scheduled };
    }
    const { fingerprint: _, ...last } = stored.get(row.messageId)!;
    const scheduled = last.uid === row.uid ? last : replacedAtOnce(row, last);
    owners.set(row.messageId, { ...scheduled, fingerprint: row.fingerprint });
    return { outcome: 'added', scheduled, replaced: owner };
  });
}

/** Keeps scheduled events, and hides those of deleted topics. The clock of Postgres decides all times. */
@Injectable()
export class ScheduledEventStore {
  constructor(
    @InjectDataSource('scheduler') private readonly dataSource: DataSource,
    private readonly topics: KnownTopics,
  ) {}

  /**
   * Adds the replacements and the events whose ids are free, in their order. It locks their due
   * lists, so call it once in a transaction, near its end. After the commit, wake the dispatcher.
   */
  async add(manager: EntityManager, events: readonly NewScheduledEvent[]): Promise<Addition[]> {
    const rows = events.map(rowOf);
    const added = await insertEvents(manager, rows);
    if (added.length === rows.length)
      return added.map((scheduled) => ({ outcome: 'added', scheduled }));
    await preferIndexes(manager);
    const findOwners = async () => {
      const owners = await manager.query<Owner[]>(
        `SELECT ${FIELDS}, s.fingerprint FROM ${EVENTS} WHERE s.message_id = ANY($1)`,
        [rows.map((row) => row.messageId)],
      );
      return new Map(owners.map((owner) => [owner.messageId, owner]));
    };
    let owners = await findOwners();
    const obsolete = rows.flatMap(({ messageId, given }) => {
      const owner = owners.get(messageId)!;
      return this.topics.sawDeletion(owner) || isOfFormerTopic(owner, given) ? owner : [];
    });
    const before = new Map(owners);
    // The events of a deleted topic wait for the next sweep, but their ids are free at once.
    for (const { messageId } of [...obsolete, ...added]) before.delete(messageId);
    const lastReplacements = new Map(
      rows.filter(({ given }) => given.replaces).map((row) => [row.messageId, row]),
    );
    if (obsolete.length + lastReplacements.size > 0) {
      const replaced = [...lastReplacements.keys()].map((id) => owners.get(id)!);
      // The new events are inserted again too, so that all keep their order.
      await removeAll(manager, [...obsolete, ...replaced, ...added]);
      const staying = rows.filter((row) => (lastReplacements.get(row.messageId) ?? row) === row);
      await insertEvents(manager, staying);
      owners = await findOwners();
    }
    return additionsOf(rows, before, owners);
  }

  /** Adds and commits one event in one round trip. @returns undefined if its id is taken */
  addIfFree(event: NewScheduledEvent): Promise<ScheduledEvent | undefined> {
    return insertEvent(this.dataSource.manager, rowOf(event));
  }

  /** How many unpublished events a tenant has in all topics, and their size. */
  async usageOf(
    manager: EntityManager,
    tenant: string,
  ): Promise<{ events: number; bytes: number }> {
    const [usage] = await manager.query<[{ events: number; bytes: number }]>(
      `SELECT coalesce(sum(waiting + failed), 0)::float8 AS events,
         coalesce(sum(bytes), 0)::float8 AS bytes FROM due_lists WHERE tenant = $1`,
      [tenant],
    );
    return usage;
  }

  /** Adds to what a tenant's requests have made the scheduler remember today. @returns the sum */
  async countToday(manager: EntityManager, tenant: string, bytes: number): Promise<number> {
    // Around midnight, a later transaction may have stored tomorrow. A wrong clock stores any day.
    const isCurrent = 'd.day - excluded.day IN (0, 1)';
    const [today] = await manager.query<[{ bytes: number }]>(
      `INSERT INTO daily_bytes AS d VALUES ($1, (now() AT TIME ZONE 'UTC')::date, $2)
       ON CONFLICT (tenant) DO UPDATE SET day = CASE WHEN ${isCurrent} THEN d.day ELSE excluded.day END,
         bytes = excluded.bytes + CASE WHEN ${isCurrent} THEN d.bytes ELSE 0 END
       RETURNING bytes::float8`,
      [tenant, bytes],
    );
    return today.bytes;
  }

  /** The events with these names, of one topic and tenant. Two show that a name is ambiguous. */
  find(
    names: readonly ScheduledEventName[],
    manager = this.dataSource.manager,
  ): Promise<ScheduledEvent[]> {
    return this.read(manager, named(FIELDS, EVENTS), this.parametersOf(names));
  }

  /**
   * Like `find`, for names with different ids. Until the commit, the dispatcher cannot take the events.
   * @returns the events of each name; undefined if its event came too late for the lock, as a
   *   replacement does. Ask in a new transaction then, which keeps the order of the locks.
   */
  async lock(
    manager: EntityManager,
    names: readonly ScheduledEventName[],
  ): Promise<(ScheduledEvent[] | undefined)[]> {
    const rows = await manager.query<{ uid: string }[]>(LOCK, this.parametersOf(names));
    const locked = new Set(rows.map(({ uid }) => uid));
    const { topic, tenant } = names[0]!;
    if (locked.size > 0) await lockDueLists(manager, [dueListOf(topic, tenant)]);
    const byId = Map.groupBy(await this.find(names, manager), ({ id }) => id);
    return names.map(({ id }) => {
      const found = byId.get(id) ?? [];
      return found.length === 1 && !locked.has(found[0]!.uid) ? undefined : found;
    });
  }

  /** The whole event; undefined if it has been published. */
  async contentOf({ seq }: ScheduledEvent): Promise<CloudEvent | undefined> {
    const [kept] = await this.dataSource.query<KeptEvent[]>(
      `SELECT attributes, data FROM unpublished_events WHERE seq = $1`,
      [seq],
    );
    return kept && fromKept(kept);
  }

  /** Lists unpublished events: the failed ones first, then by time. */
  list(filter: ListFilter, after: ListPosition | null, limit: number): Promise<ScheduledEvent[]> {
    const { topic, tenant, status } = filter;
    const [waiting, publishAtMs, seq] = after ?? [0, 0, 0];
    return this.readInIndexOrder(
      `SELECT ${FIELDS} FROM unpublished_events e
         JOIN scheduled_events s ON s.message_id = e.message_id JOIN due_lists l ON l.list = e.list
       WHERE ${tenant === null ? 'e.topic' : 'e.list'} = $1
         AND ($2::boolean IS NULL OR e.waiting = $2) AND (s.topic_uid = $7) IS NOT FALSE
         AND (e.waiting, e.publish_at, e.seq) > ($3, $4, $5)
       ORDER BY e.waiting, e.publish_at, e.seq LIMIT $6`,
      [
        tenant === null ? topic : dueListOf(topic, tenant),
        status === undefined ? null : status === 'waiting',
        waiting === 1,
        new Date(publishAtMs),
        seq,
        limit,
        this.topics.uidOf(topic),
      ],
    );
  }

  /**
   * Gives locked events of one due list, which wait or have failed, other times.
   * @returns the events as they are now
   */
  async move(manager: EntityManager, moves: readonly Move[]): Promise<ScheduledEvent[]> {
    if (moves.length === 0) return [];
    const rows = moves.map(({ event: { seq }, timing, topicUid }) => ({
      seq,
      topicUid,
      ...timing,
    }));
    const events = moves.map(({ event }) => event);
    await manager.query(MOVE, [JSON.stringify(rows), ...columnsOf(events, 'seq', 'messageId')]);
    const revived = events.filter(({ status }) => status === 'failed').length;
    const list = dueListOf(events[0]!.topic, events[0]!.tenant);
    await updateDueLists(manager, [{ list, waiting: revived, failed: -revived, bytes: 0 }]);
    return this.find(events, manager);
  }

  /** Removes events from `lock`, which wait or have failed. Their ids become free. */
  async remove(manager: EntityManager, events: readonly ScheduledEvent[]): Promise<void> {
    if (events.length === 0) return;
    await forget(manager, events);
    await removeFromLockedLists(
      manager,
      events.map(({ seq }) => seq),
    );
  }

  /** The requests that have used these idempotency keys, by key. */
  async firstRequests(
    manager: EntityManager,
    keys: readonly string[],
  ): Promise<Map<string, FirstRequest>> {
    if (keys.length === 0) return new Map();
    const rows = await manager.query<(FirstRequest & { key: string })[]>(
      `SELECT first.* FROM unnest($1::text[]) AS given, LATERAL (
         SELECT key, fingerprint, answer FROM idempotency_keys WHERE key = given LIMIT 1) AS first`,
      [keys],
    );
    return new Map(rows.map((row) => [row.key, { ...row, answer: row.answer.map(withDates) }]));
  }

  /**
   * Keeps answers for repeats, by idempotency key. It waits for a transaction that has such a key.
   * @returns false if another request has taken one of the keys; then roll back
   */
  async saveAnswers(
    manager: EntityManager,
    requests: ReadonlyMap<string, FirstRequest>,
  ): Promise<boolean> {
    if (requests.size === 0) return true;
    const firsts = [...requests.values()];
    const [{ saved }] = await manager.query<[{ saved: number }]>(SAVE_ANSWERS, [
      [...requests.keys()],
      firsts.map(({ fingerprint }) => fingerprint),
      firsts.map(({ answer }) => JSON.stringify(answer)).join('\n'),
    ]);
    return saved === requests.size;
  }

  /**
   * Forgets some of the published events and keys that are a day old, and empty due lists.
   * @returns whether more may be left
   */
  async sweep(): Promise<boolean> {
    const [{ more }] = await this.dataSource.query<[{ more: boolean }]>(expendable(SWEEP));
    return more;
  }

  /** Finds events, with their position if they are published, or else the time until they are due. */
  locate(topicUid: string, tenant: string | null, messageIds: readonly string[]) {
    type Found = ScheduledEvent & { at: ChosenEvent | null; dueInMs: number | null };
    const values = [topicUid, tenant, messageIds, messageIds.map(chainKey)];
    return this.dataSource.query<Found[]>(LOCATE, values);
  }

  /** A page of the events that have this correlation id or message id. */
  async ofChain(id: string, tenant: string | null, after = { tenant: '', seq: 0 }) {
    type Found = ScheduledEvent & { attributes: string | null };
    const values = [id, chainKey(id), tenant, after.tenant, after.seq];
    const rows = await this.dataSource.query<Found[]>(OF_CHAIN, values);
    const last = rows[CHAIN_ROWS - 1];
    const next = last && { tenant: last.tenant ?? '', seq: last.seq };
    return { rows: rows.filter((row) => !this.topics.isDeleted(row)), next };
  }

  /** The topics that have events or schedules. */
  usedTopics(): Promise<OfTopic[]> {
    return this.dataSource.query(USED_TOPICS);
  }

  /** Removes and returns some events of a topic. */
  async removeOfTopic(manager: EntityManager, topicUid: string): Promise<ScheduledEvent[]> {
    const events = await manager.query<ScheduledEvent[]>(
      `SELECT ${FIELDS} FROM ${EVENTS} WHERE s.topic_uid = $1
       LIMIT ${SWEEP_ROWS} FOR UPDATE OF s SKIP LOCKED`,
      [topicUid],
    );
    await removeAll(manager, events);
    return events;
  }

  /** The due lists with a failed event whose time was more than this long ago. */
  listsWithFailures(seconds: number): Promise<{ list: string }[]> {
    return this.dataSource.query(
      `SELECT list FROM due_lists l WHERE failed > 0 AND now() - make_interval(secs => $1) > (
         SELECT publish_at FROM unpublished_events WHERE list = l.list AND NOT waiting
         ORDER BY publish_at LIMIT 1)`,
      [seconds],
    );
  }

  /** Removes and returns some such events. One that somebody retries is locked, or has a new time. */
  async removeFailed(
    manager: EntityManager,
    list: string,
    seconds: number,
  ): Promise<ScheduledEvent[]> {
    await preferIndexes(manager);
    const events = await manager.query<ScheduledEvent[]>(
      `SELECT ${FIELDS} FROM unpublished_events e
         JOIN scheduled_events s ON s.message_id = e.message_id JOIN due_lists l ON l.list = e.list
       WHERE e.list = $1 AND NOT e.waiting AND e.publish_at < now() - make_interval(secs => $2)
         AND s.seq = e.seq AND s.publish_at < now() - make_interval(secs => $2)
       ORDER BY e.publish_at LIMIT ${SWEEP_ROWS} FOR UPDATE OF s SKIP LOCKED`,
      [list, seconds],
    );
    await removeAll(manager, events);
    return events;
  }

  /** Without statistics about a burst, Postgres would join and sort all its events for each page. */
  private readInIndexOrder(sql: string, values: unknown[]): Promise<ScheduledEvent[]> {
    return this.dataSource.transaction(async (manager) => {
      await manager.query(`SET LOCAL enable_sort = off; SET LOCAL jit = off`);
      return this.read(manager, sql, values);
    });
  }

  private async read(manager: EntityManager, sql: string, values: unknown[]) {
    const events = await manager.query<ScheduledEvent[]>(sql, values);
    return events.filter((event) => !this.topics.isDeleted(event));
  }

  private parametersOf(names: readonly ScheduledEventName[]): unknown[] {
    const { topic, tenant } = names[0]!;
    const [ids, sources] = columnsOf(names, 'id', 'source');
    return [topic, ids, tenant ?? '', sources, this.topics.uidOf(topic)];
  }
}
