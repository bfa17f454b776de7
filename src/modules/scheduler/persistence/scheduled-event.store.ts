import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';

import { newUid } from '#common/entities/ids.js';
import type { CloudEvent } from '#common/events/cloud-event.js';
import { messageId } from '#common/events/message-id.js';
import {
  fingerprintOf,
  fromKept,
  dueListOf,
  REMEMBER_SECONDS,
  toKept,
  type KeptEvent,
  type ScheduledEvent,
  type ScheduledEventName,
} from '../domain/scheduled-event.js';
import type { Timing } from '../domain/timing.js';
import { lockDueLists, preferIndexes, removeUnpublished, updateDueLists } from './due-lists.js';
import { KnownTopics, type OfTopic } from './known-topics.js';

/** An event to publish later. */
export interface NewScheduledEvent {
  readonly topic: string;
  /** Null: whichever topic has the name when the event is due. */
  readonly topicUid: string | null;
  /** The caller has set `event.tenant`. The store does not derive it from the API key. */
  readonly event: CloudEvent;
  readonly timing: Timing;
  /** The id of the API key that scheduled the event. */
  readonly keyId: string;
  /** Set for a run of a schedule. */
  readonly scheduleUid?: string;
  readonly scheduleId?: string;
}

/** What `add` has done with an event. */
export interface Addition {
  /** `duplicate`: the same event was there. `taken`: another one has the id. */
  readonly outcome: 'added' | 'duplicate' | 'taken';
  /** The event that has the id now. */
  readonly scheduled: ScheduledEvent;
}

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
  /** Null: it is the present request. */
  readonly answer: readonly ScheduledEvent[] | null;
}

const REMEMBER = `interval '${REMEMBER_SECONDS} s'`;
const SWEEP_ROWS = 2_000;

/** A time in the past becomes the present, so that the event does not overtake earlier ones. */
const timeOf = (publishAt: string, delaySeconds: string): string =>
  `greatest(${publishAt}, now() + coalesce(${delaySeconds}, 0) * interval '1 s')::timestamptz(3)`;

/** `s` is the scheduled event, `e` its unpublished row, and `l` its due list. */
const FIELDS = `s.id, s.source, s.type, s.key, nullif(s.tenant, '') AS tenant, s.topic,
  s.topic_uid AS "topicUid", s.message_id AS "messageId", s.uid, s.version, s.seq::float8, e.error,
  CASE WHEN e.seq IS NULL THEN 'published' WHEN NOT e.waiting THEN 'failed'
    WHEN l.sending @> e.seq THEN 'publishing' ELSE 'waiting' END AS status,
  s.publish_at AS "publishAt", s.created_at AS "createdAt", s.key_id AS "keyId"`;
const EVENTS = `scheduled_events s LEFT JOIN unpublished_events e ON e.seq = s.seq
  LEFT JOIN due_lists l ON l.list = e.list`;
const NAMED = `s.topic = $1 AND s.id = $2 AND s.tenant = $3 AND ($4::text IS NULL OR s.source = $4)
  AND (s.topic_uid = $5) IS NOT FALSE`;

/** It jumps through the index from one topic to the next, so it reads one event of each. */
const USED_TOPICS = `
  WITH RECURSIVE used AS (
    (SELECT topic, topic_uid FROM scheduled_events ORDER BY topic_uid LIMIT 1)
    UNION ALL SELECT later.* FROM used, LATERAL (
      SELECT topic, topic_uid FROM scheduled_events WHERE topic_uid > used.topic_uid
      ORDER BY topic_uid LIMIT 1) AS later)
  SELECT topic, topic_uid AS "topicUid" FROM used
  UNION SELECT topic, topic_uid FROM scheduled_events WHERE topic_uid IS NULL
  UNION SELECT topic, topic_uid FROM schedules`;

/** A new topic may reuse the ids that a deleted topic with its name has published. */
const ADD = `
  WITH given AS MATERIALIZED (
    SELECT *, nextval('event_order') AS seq, ${timeOf('"publishAt"', '"delaySeconds"')} AS at
    FROM json_to_recordset($1) AS g("messageId" text, uid uuid, list uuid, topic text,
      "topicUid" uuid, "scheduleUid" uuid, "scheduleId" text,
      tenant text, source text, id text, type text, key text,
      fingerprint text, "keyId" text, "publishAt" timestamptz, "delaySeconds" float8,
      attributes text, bytes integer, "dataStart" integer, "dataBytes" integer)
  ), named AS (
    INSERT INTO scheduled_events AS s (message_id, seq, uid, topic, topic_uid, tenant, source, id,
      type, key, fingerprint, key_id, publish_at, sweep_at)
    SELECT DISTINCT ON ("messageId") "messageId", seq, uid, topic, "topicUid", tenant, source, id,
      type, key, fingerprint, "keyId", at, at + ${REMEMBER}
    FROM given ORDER BY "messageId", seq
    ON CONFLICT (message_id) DO UPDATE
    SET (seq, uid, version, topic_uid, type, key, fingerprint, key_id, publish_at, created_at,
        sweep_at) = (excluded.seq, excluded.uid, 1, excluded.topic_uid, excluded.type, excluded.key,
        excluded.fingerprint, excluded.key_id, excluded.publish_at, now(), excluded.sweep_at)
      WHERE s.topic_uid <> excluded.topic_uid
        AND NOT EXISTS (SELECT FROM unpublished_events e WHERE e.seq = s.seq)
    RETURNING seq
  ), added AS (
    INSERT INTO unpublished_events (seq, message_id, uid, list, topic, topic_uid, schedule_uid,
      schedule_id, publish_at, bytes, attributes, data)
    SELECT seq, "messageId", uid, list, topic, "topicUid", "scheduleUid", "scheduleId", at, bytes,
      attributes, substring($2::bytea FROM "dataStart" FOR "dataBytes")
    FROM given WHERE seq IN (SELECT seq FROM named) ORDER BY seq
  )
  INSERT INTO due_lists AS l (list, topic, tenant, waiting, bytes, first_at)
  SELECT list, topic, tenant, count(*), sum(bytes), min(at)
  FROM given WHERE seq IN (SELECT seq FROM named) GROUP BY list, topic, tenant ORDER BY list
  ON CONFLICT (list) DO UPDATE SET waiting = l.waiting + excluded.waiting,
    bytes = l.bytes + excluded.bytes, first_at = least(l.first_at, excluded.first_at)`;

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
  ), empty AS (
    DELETE FROM due_lists WHERE list = ANY(ARRAY(SELECT list FROM due_lists
      WHERE due_at IS NULL AND failed = 0 LIMIT ${SWEEP_ROWS} FOR UPDATE SKIP LOCKED)) RETURNING list
  )
  SELECT ${SWEEP_ROWS} IN ((SELECT count(*) FROM old), (SELECT count(*) FROM keys),
    (SELECT count(*) FROM empty)) AS more`;

/** The parameters of `ADD`. All data shares one binary parameter: an array would be sent as text. */
function rowsOf(events: readonly NewScheduledEvent[]) {
  const payloads: Buffer[] = [];
  let start = 1;
  const rows = events.map(({ event, timing, ...rest }) => {
    const { attributes, data } = toKept(event);
    const dataStart = start;
    if (data !== null) payloads.push(data);
    start += data?.length ?? 0;
    return {
      ...rest,
      ...timing,
      messageId: messageId(rest.topic, event),
      uid: newUid(),
      list: dueListOf(rest.topic, event.tenant ?? null),
      tenant: event.tenant ?? '',
      source: event.source,
      id: event.id,
      type: event.type,
      key: event.partitionkey,
      fingerprint: fingerprintOf(event, timing, rest.topicUid),
      attributes,
      bytes: Buffer.byteLength(attributes) + (data?.length ?? 0),
      dataStart,
      dataBytes: data?.length,
    };
  });
  return { rows, data: Buffer.concat(payloads) };
}

/** Deletes locked events in any status. */
async function removeAll(manager: EntityManager, events: readonly ScheduledEvent[]): Promise<void> {
  const ids = events.map((event) => event.messageId);
  await manager.query(`DELETE FROM scheduled_events WHERE message_id = ANY($1)`, [ids]);
  await removeUnpublished(manager, events);
}

/** Keeps scheduled events, and hides those of deleted topics. The clock of Postgres decides all times. */
@Injectable()
export class ScheduledEventStore {
  constructor(
    @InjectDataSource('scheduler') private readonly dataSource: DataSource,
    private readonly topics: KnownTopics,
  ) {}

  /**
   * Adds the events whose ids are free, in their order. It locks their due lists, so call it once
   * in a transaction, near its end. After the commit, wake the dispatcher.
   */
  async add(manager: EntityManager, events: readonly NewScheduledEvent[]): Promise<Addition[]> {
    const { rows, data } = rowsOf(events);
    await preferIndexes(manager);
    const insert = async () => {
      await manager.query(ADD, [JSON.stringify(rows), data]);
      return manager.query<(ScheduledEvent & { fingerprint: string })[]>(
        `SELECT ${FIELDS}, s.fingerprint FROM ${EVENTS} WHERE s.message_id = ANY($1)`,
        [rows.map((row) => row.messageId)],
      );
    };
    let found = await insert();
    // The events of a deleted topic wait for the next sweep, but their ids are free at once.
    const obsolete = found.filter((event) => this.topics.sawDeletion(event));
    if (obsolete.length > 0) {
      await removeAll(manager, obsolete);
      found = await insert();
    }
    const byId = new Map(found.map((row) => [row.messageId, row]));
    return rows.map((row) => {
      const { fingerprint, ...scheduled } = byId.get(row.messageId)!;
      if (scheduled.uid === row.uid) return { outcome: 'added', scheduled };
      return { outcome: fingerprint === row.fingerprint ? 'duplicate' : 'taken', scheduled };
    });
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

  /** The events with a name. Two show that the name is ambiguous. */
  find(name: ScheduledEventName, manager = this.dataSource.manager): Promise<ScheduledEvent[]> {
    return this.read(
      manager,
      `SELECT ${FIELDS} FROM ${EVENTS} WHERE ${NAMED} LIMIT 2`,
      this.parametersOf(name),
    );
  }

  /** Like `find`. Until the commit, the dispatcher cannot take the events. */
  async lock(manager: EntityManager, name: ScheduledEventName): Promise<ScheduledEvent[]> {
    const locked = await manager.query<{ uid: string }[]>(
      `SELECT uid FROM scheduled_events s WHERE ${NAMED} ORDER BY message_id LIMIT 2 FOR UPDATE`,
      this.parametersOf(name),
    );
    if (locked.length === 0) return [];
    await lockDueLists(manager, [dueListOf(name.topic, name.tenant)]);
    return this.find(name, manager);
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
    return this.read(
      this.dataSource.manager,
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

  /** Gives a locked event, which waits or has failed, another time. Then it waits for this topic. */
  async move(
    manager: EntityManager,
    event: ScheduledEvent,
    timing: Timing,
    topicUid: string,
  ): Promise<void> {
    await manager.query(
      `WITH moved AS (
         UPDATE unpublished_events SET error = NULL, topic_uid = $3,
           publish_at = ${timeOf('$4::timestamptz', '$5::float8')}
         WHERE seq = $1 RETURNING publish_at)
       UPDATE scheduled_events SET version = version + 1, topic_uid = $3,
         publish_at = moved.publish_at, sweep_at = moved.publish_at + ${REMEMBER}
       FROM moved WHERE message_id = $2`,
      [
        event.seq,
        event.messageId,
        topicUid,
        'publishAt' in timing ? timing.publishAt : null,
        'delaySeconds' in timing ? timing.delaySeconds : null,
      ],
    );
    const revived = Number(event.status === 'failed');
    const list = dueListOf(event.topic, event.tenant);
    await updateDueLists(manager, [{ list, waiting: revived, failed: -revived, bytes: 0 }]);
  }

  /** Removes a locked event, which waits or has failed. Its id becomes free. */
  async remove(manager: EntityManager, event: ScheduledEvent): Promise<void> {
    const [{ list, bytes }] = await manager.query<[{ list: string; bytes: number }]>(
      `WITH forgotten AS (DELETE FROM scheduled_events WHERE message_id = $1),
         removed AS (DELETE FROM unpublished_events WHERE seq = $2 RETURNING list, bytes)
       SELECT * FROM removed`,
      [event.messageId, event.seq],
    );
    const failed = Number(event.status === 'failed');
    await updateDueLists(manager, [{ list, waiting: failed - 1, failed: -failed, bytes: -bytes }]);
  }

  /**
   * Takes an `Idempotency-Key`, or waits for the request that has it.
   */
  async reserveIdempotencyKey(
    manager: EntityManager,
    key: string,
    fingerprint: string,
  ): Promise<FirstRequest> {
    const [first] = await manager.query<[FirstRequest]>(
      `INSERT INTO idempotency_keys (key, fingerprint, sweep_at) VALUES ($1, $2, now() + ${REMEMBER})
       ON CONFLICT (key) DO UPDATE SET key = excluded.key RETURNING fingerprint, answer`,
      [key, fingerprint],
    );
    const answer = first.answer?.map((event) => ({
      ...event,
      publishAt: new Date(event.publishAt),
      createdAt: new Date(event.createdAt),
    }));
    return { ...first, answer: answer ?? null };
  }

  /** Keeps the answer for repeats, in the transaction of `reserveIdempotencyKey`. */
  async saveAnswer(
    manager: EntityManager,
    key: string,
    answer: readonly ScheduledEvent[],
  ): Promise<void> {
    await manager.query(`UPDATE idempotency_keys SET answer = $2 WHERE key = $1`, [
      key,
      JSON.stringify(answer),
    ]);
  }

  /**
   * Forgets some of the published events and keys that are a day old, and empty due lists.
   * @returns whether more may be left
   */
  async sweep(): Promise<boolean> {
    const [{ more }] = await this.dataSource.query<[{ more: boolean }]>(SWEEP);
    return more;
  }

  /** The topics that have events or schedules. */
  usedTopics(): Promise<OfTopic[]> {
    return this.dataSource.query(USED_TOPICS);
  }

  /** Gives schedules and runs without a topic's uid the one of the present topic. */
  async bindToTopic(topic: string): Promise<void> {
    const uid = this.topics.uidOf(topic);
    if (uid === null) return;
    for (const table of ['schedules', 'scheduled_events'])
      await this.dataSource.query(
        `UPDATE ${table} SET topic_uid = $2 WHERE ctid = ANY(ARRAY(
           SELECT ctid FROM ${table} WHERE topic = $1 AND topic_uid IS NULL FOR UPDATE SKIP LOCKED))`,
        [topic, uid],
      );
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

  private async read(manager: EntityManager, sql: string, values: unknown[]) {
    const events = await manager.query<ScheduledEvent[]>(sql, values);
    return events.filter((event) => !this.topics.isDeleted(event));
  }

  private parametersOf({ topic, id, tenant, source }: ScheduledEventName): unknown[] {
    return [topic, id, tenant ?? '', source ?? null, this.topics.uidOf(topic)];
  }
}
