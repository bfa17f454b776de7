/** The statements that insert scheduled events. Accepting them spends most of its time here. */
import { hash } from 'node:crypto';
import type { EntityManager } from 'typeorm';

import { arrayOf } from '#lib/database/columns-of.js';
import { prepared } from '#lib/database/session.js';
import { newUid } from '#lib/entities/ids.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { correlationIdOf } from '#model/events/correlation.js';
import { messageId } from '#model/events/message-id.js';
import {
  asPublished,
  dueListOf,
  fingerprintOf,
  REMEMBER_SECONDS,
  toKept,
  type ScheduledEvent,
} from '../domain/scheduled-event.js';
import type { Timing } from '../domain/timing.js';

/** An event to publish later. */
export interface NewScheduledEvent {
  readonly topic: string;
  readonly topicUid: string;
  /** The caller has set `event.tenant`. The store does not derive it from the API key. */
  readonly event: CloudEvent;
  /** Its id in the topic, if that is not `event.id`. */
  readonly eventId?: string | undefined;
  /** Whether it takes the place of the owner of its id. */
  readonly replaces?: boolean;
  readonly timing: Timing;
  /** The id of the API key that scheduled the event. */
  readonly keyId: string;
  /** Set for a run of a schedule. */
  readonly scheduleUid?: string;
  readonly scheduleId?: string;
}

/** `REMEMBER_SECONDS` in SQL. */
export const REMEMBER = `interval '${REMEMBER_SECONDS} s'`;

/** A time in the past becomes the present, so that the event does not overtake earlier ones. */
export const timeOf = (publishAt: string, delaySeconds: string): string =>
  `greatest(${publishAt}, now() + coalesce(${delaySeconds}, 0) * interval '1 s')::timestamptz(3)`;

const ADD_TO_LIST = `ON CONFLICT (list) DO UPDATE SET waiting = l.waiting + excluded.waiting,
  bytes = l.bytes + excluded.bytes, first_at = least(l.first_at, excluded.first_at)`;

/**
 * Inserts the events whose ids are free, and locks the owners of the other ids. It scans no table,
 * so one plan fits all sizes. `IS TRUE` makes Postgres use a hash table, whatever it estimates.
 * `(SELECT $2)` hides the number of events. If Postgres saw a small one, it would plan each call anew.
 * It also locks the due lists of replacements, because locking them later would break the lock order.
 */
const ADD = prepared(
  'add-scheduled-events',
  `
  WITH given AS MATERIALIZED (
    SELECT *, nextval('event_order') AS seq,
      ${timeOf('to_timestamp(at_ms / 1000)', 'delay_seconds')} AS at
    FROM (SELECT generate_series(0, cardinality((SELECT $2::text[])) - 1) AS place,
      unnest($2) AS message_id,
      unnest($3::uuid[]) AS uid, unnest($4::uuid[]) AS list, unnest($5::text[]) AS topic,
      unnest($6::uuid[]) AS topic_uid, unnest($7::uuid[]) AS schedule_uid,
      unnest($8::text[]) AS schedule_id, unnest($9::text[]) AS tenant, unnest($10::text[]) AS source,
      unnest($11::text[]) AS id, unnest($12::text[]) AS type, unnest($13::text[]) AS key,
      unnest($14::text[]) AS fingerprint, unnest($15::text[]) AS key_id,
      unnest($16::float8[]) AS at_ms, unnest($17::float8[]) AS delay_seconds,
      unnest($18::text[]) AS event_id, unnest($19::integer[]) AS start,
      unnest($20::integer[]) AS attribute_bytes, unnest($21::integer[]) AS data_bytes,
      unnest($22::uuid[]) AS chain, unnest($23::uuid[]) AS alias,
      unnest($24::boolean[]) AS replaces) AS columns
  ), named AS (
    INSERT INTO scheduled_events (message_id, seq, uid, topic, topic_uid, tenant, source, id,
      type, key, fingerprint, key_id, publish_at, sweep_at, event_id, chain, alias)
    SELECT DISTINCT ON (message_id) message_id, seq, uid, topic, topic_uid, tenant, source, id,
      type, key, fingerprint, key_id, at, at + ${REMEMBER}, event_id, chain, alias
    FROM given ORDER BY message_id, seq
    ON CONFLICT (message_id) DO UPDATE SET version = 0 WHERE false
    RETURNING seq
  ), fresh AS NOT MATERIALIZED (
    SELECT *, attribute_bytes + coalesce(data_bytes, 0) AS bytes FROM given
    WHERE (seq IN (SELECT seq FROM named)) IS TRUE
  ), added AS (
    INSERT INTO unpublished_events (seq, message_id, uid, list, topic, topic_uid, schedule_uid,
      schedule_id, publish_at, bytes, attributes, data)
    SELECT seq, message_id, uid, list, topic, topic_uid, schedule_uid, schedule_id, at, bytes,
      convert_from(substring($1::bytea FROM start FOR attribute_bytes), 'UTF8'),
      substring($1::bytea FROM start + attribute_bytes FOR data_bytes)
    FROM fresh
  ), counted AS (
    INSERT INTO due_lists AS l (list, topic, tenant, waiting, bytes, first_at)
    SELECT list, topic, tenant, count(at), sum(bytes), min(at)
    FROM (SELECT list, topic, tenant, bytes, at FROM fresh
      UNION ALL SELECT list, topic, tenant, 0, NULL FROM given WHERE replaces) AS touched
    GROUP BY list, topic, tenant ORDER BY list
    ${ADD_TO_LIST}
  )
  SELECT now()::timestamptz(3) AS "createdAt",
    to_json(array_agg(ARRAY[place, seq, (date_part('epoch', at) * 1000)::bigint])) AS added
  FROM fresh`,
);

/** `ADD` for one event, without its arrays, sorting and grouping. It locks no owner of the id. */
const ADD_ONE = prepared(
  'add-scheduled-event',
  `
  WITH named AS (
    INSERT INTO scheduled_events (message_id, seq, uid, topic, topic_uid, tenant, source, id,
      type, key, fingerprint, key_id, publish_at, sweep_at, event_id, chain, alias)
    SELECT $1, nextval('event_order'), $2, $4, $5, $8, $9, $10, $11, $12, $13, $14,
      at, at + ${REMEMBER}, $17, $21, $22
    FROM (SELECT ${timeOf('to_timestamp($15::float8 / 1000)', '$16::float8')} AS at) AS given
    ON CONFLICT (message_id) DO NOTHING
    RETURNING seq, publish_at, created_at
  ), added AS (
    INSERT INTO unpublished_events (seq, message_id, uid, list, topic, topic_uid, schedule_uid,
      schedule_id, publish_at, bytes, attributes, data)
    SELECT seq, $1, $2, $3, $4, $5, $6, $7, publish_at, $18::integer, $19, $20 FROM named
  ), counted AS (
    INSERT INTO due_lists AS l (list, topic, tenant, waiting, bytes, first_at)
    SELECT $3, $4, $8, 1, $18, publish_at FROM named
    ${ADD_TO_LIST}
  )
  SELECT seq::float8, publish_at::timestamptz(3) AS "publishAt",
    created_at::timestamptz(3) AS "createdAt" FROM named`,
);

interface Inserted {
  readonly createdAt: Date;
  readonly added: [index: number, seq: number, publishAtMs: number][] | null;
}

/** Gives an event its identities. */
export const rowOf = (given: NewScheduledEvent) => ({
  given,
  messageId: messageId(given.topic, given.event),
  uid: newUid(),
  fingerprint: fingerprintOf(given.event, given.timing, given.topicUid),
});

/** An event with its identities. */
export type Row = ReturnType<typeof rowOf>;

/** The form of an id in `chain` and `alias`. A correlation id may be too long for an index. */
export const chainKey = (correlationId: string): string =>
  hash('sha256', correlationId).slice(0, 32);

/** `chain` and `alias`. The primary key is the message id, unless the event has an `eventId`. */
function keysOf({ given: { topic, event, eventId } }: Row): (string | null)[] {
  const alias = eventId && messageId(topic, asPublished(event, eventId));
  return [correlationIdOf(event, ''), alias].map((id) => (id ? chainKey(id) : null));
}

/** The parameters that both statements have, in their order. */
function fieldsOf(row: Row): unknown[] {
  const { topic, topicUid, scheduleUid, scheduleId, keyId, event, eventId, timing } = row.given;
  return [
    row.messageId,
    row.uid,
    dueListOf(topic, event.tenant ?? null),
    topic,
    topicUid,
    scheduleUid,
    scheduleId,
    event.tenant ?? '',
    event.source,
    event.id,
    event.type,
    event.partitionkey,
    row.fingerprint,
    keyId,
    'publishAt' in timing ? timing.publishAt.getTime() : null,
    'delaySeconds' in timing ? timing.delaySeconds : null,
    eventId,
  ];
}

/** All content shares one binary parameter, which needs no escaping. Each column is an array. */
function parametersOf(rows: readonly Row[]): unknown[] {
  const content: Buffer[] = [];
  let end = 1;
  const table = rows.map((row) => {
    const { event, eventId, replaces } = row.given;
    const { attributes, data } = toKept(asPublished(event, eventId));
    const [start, text] = [end, Buffer.from(attributes)];
    content.push(text);
    if (data !== null) content.push(data);
    end += text.length + (data?.length ?? 0);
    return [...fieldsOf(row), start, text.length, data?.length, ...keysOf(row), replaces];
  });
  return [
    Buffer.concat(content),
    ...table[0]!.map((_, at) => arrayOf(table.map((row) => row[at]))),
  ];
}

/** Inserts the events whose ids are free, and locks their due lists. @returns those, in order */
export async function insertEvents(
  manager: EntityManager,
  rows: readonly Row[],
): Promise<ScheduledEvent[]> {
  if (rows.length === 0) return [];
  const [{ createdAt, added }] = await manager.query<[Inserted]>(ADD, parametersOf(rows));
  return (added ?? [])
    .sort((one, other) => one[0] - other[0])
    .map(([index, seq, publishAtMs]) => waitingEventOf(rows[index]!, seq, publishAtMs, createdAt));
}

/** Inserts one event, and needs no transaction. @returns undefined if its id is taken */
export async function insertEvent(
  manager: EntityManager,
  row: Row,
): Promise<ScheduledEvent | undefined> {
  const { attributes, data } = toKept(asPublished(row.given.event, row.given.eventId));
  const bytes = Buffer.byteLength(attributes) + (data?.length ?? 0);
  const [added] = await manager.query<Pick<ScheduledEvent, 'seq' | 'publishAt' | 'createdAt'>[]>(
    ADD_ONE,
    [...fieldsOf(row), bytes, attributes, data, ...keysOf(row)],
  );
  return added && waitingEventOf(row, added.seq, added.publishAt.getTime(), added.createdAt);
}

/** Describes an event that a later one of its transaction has replaced, so that it has no row. */
export function replacedAtOnce(row: Row, { seq, createdAt }: ScheduledEvent): ScheduledEvent {
  const { timing } = row.given;
  const at = 'publishAt' in timing ? +timing.publishAt : +createdAt + timing.delaySeconds * 1_000;
  return waitingEventOf(row, seq, Math.max(at, +createdAt), createdAt);
}

function waitingEventOf(
  row: Row,
  seq: number,
  publishAtMs: number,
  createdAt: Date,
): ScheduledEvent {
  const { event, eventId, topic, topicUid, keyId } = row.given;
  return {
    id: event.id,
    source: event.source,
    type: event.type,
    key: event.partitionkey ?? null,
    tenant: event.tenant || null,
    topic,
    topicUid,
    eventId,
    messageId: row.messageId,
    uid: row.uid,
    version: 1,
    seq,
    error: null,
    status: 'waiting',
    publishAt: new Date(publishAtMs),
    createdAt,
    keyId,
  };
}
