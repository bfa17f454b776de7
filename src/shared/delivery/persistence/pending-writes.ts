/** Stores the pending records of checkpoints. */
import type { EntityManager } from 'typeorm';

import { arrayOf, lastOfEach } from '#common/database/columns-of.js';
import { prepared } from '#common/database/session.js';
import { OF_KNOWN_SUBSCRIPTION } from '#shared/subscriptions/persistence/deleted-subscriptions.js';
import type { PartitionCheckpoint, PartitionName, PendingWrite } from '../core/checkpoint.js';
import { causeOf } from '../core/failure-cause.js';
import { IS_OWNED, type Statement } from './floors.js';
import { recordParameters, statementParts } from './kept-records.js';
import { notingDeadLetters } from './new-dead-letters.js';
import { NOT_TO_BE_TAKEN, pausedMsOfLane } from './pending-records.js';

/** A pending record and its partition. */
type PartitionWrite = PendingWrite & PartitionName;

/** The types of columns: the type of their parameter, its items, and the SQL that converts those. */
const TYPES = {
  uuid: { sent: 'uuid' },
  text: { sent: 'text' },
  int: { sent: 'int' },
  bigint: { sent: 'bigint' },
  bytea: { sent: 'bytea' },
  json: { sent: 'json', encode: (value: unknown) => JSON.stringify(value) },
  // Unix milliseconds. Neither side then formats or parses a date.
  time: {
    sent: 'float8',
    encode: (ms: unknown) => Math.trunc(ms as number),
    decode: (name: string) => `to_timestamp(${name} / 1000)`,
  },
} as const;

interface Column {
  readonly type: keyof typeof TYPES;
  readonly of: (write: PartitionWrite) => unknown;
  /** A write replaces the value in an existing row, unless this field limits that. */
  readonly change?: 'never' | 'if given';
}

/** The columns that a write gives, except those of its record. */
const GIVEN: Readonly<Record<string, Column>> = {
  topic: { type: 'text', of: (write) => write.topic, change: 'never' },
  partition: { type: 'int', of: (write) => write.partition, change: 'never' },
  subscription_uid: { type: 'uuid', of: (write) => write.subscriptionUid, change: 'never' },
  topic_id: { type: 'text', of: (write) => write.topicId, change: 'never' },
  '"offset"': { type: 'bigint', of: (write) => write.offset, change: 'never' },
  state: { type: 'text', of: (write) => write.state },
  order_key: { type: 'bytea', of: (write) => write.orderKey },
  key_slot: { type: 'int', of: (write) => write.keySlot },
  tenant: {
    type: 'bytea',
    of: ({ tenant }) => (tenant === undefined ? null : Buffer.from(tenant)),
  },
  summary: { type: 'json', of: (write) => write.summary, change: 'if given' },
  attempts: { type: 'int', of: (write) => write.attempts },
  due: { type: 'time', of: (write) => write.due },
  timed_at: { type: 'time', of: (write) => write.timedAt },
  waits_since: { type: 'time', of: (write) => write.pause?.since },
  not_before: { type: 'time', of: (write) => write.pause?.notBefore },
  error: { type: 'json', of: (write) => write.error, change: 'if given' },
  cause: {
    type: 'text',
    of: ({ error, place }) => error && JSON.stringify(causeOf(error, place)),
    change: 'if given',
  },
  debug: { type: 'json', of: (write) => write.debug },
  operation_id: { type: 'text', of: (write) => write.operationId },
  burst: { type: 'json', of: (write) => write.burst },
  lease: { type: 'json', of: (write) => write.lease },
  ended_lease: { type: 'json', of: (write) => write.endedLease },
  expired_leases: { type: 'int', of: (write) => write.expiredLeases },
  first_delivered_at: { type: 'time', of: (write) => write.firstDeliveredAt },
  progress: { type: 'text', of: (write) => write.progress },
};
const given = Object.entries(GIVEN);

/** The columns of the record, from the first six parameters. A write without one keeps the stored one. */
const RECORD = {
  record_key: 'record_key',
  record_headers: 'record_headers',
  record_timestamp: 'record_timestamp',
  record_value: 'substring($6::bytea FROM value_start FOR value_size)',
};

/** The columns that follow from others. A lane that gets its row in the same statement had no pause. */
const DERIVED = {
  blocked: 'key_slot IS NOT NULL',
  paused_ms: `CASE WHEN state = 'delayed' AND waits_since IS NOT NULL
    THEN coalesce(${pausedMsOfLane('w')}, 0) END`,
  dead_at: `CASE WHEN state = 'dead' THEN date_trunc('milliseconds', clock_timestamp()) END`,
};

const inserted = Object.entries({
  ...Object.fromEntries(
    given.map(([name, { type }]) => [name, type === 'time' ? TYPES.time.decode(name) : name]),
  ),
  ...RECORD,
  ...DERIVED,
});

const changes = [
  ...given.flatMap(([name, { change }]) => {
    if (change === 'never') return [];
    return `${name} = ${change ? `coalesce(excluded.${name}, e.${name})` : `excluded.${name}`}`;
  }),
  ...Object.keys(RECORD).map(
    (name) =>
      `${name} = CASE WHEN excluded.record_headers IS NULL THEN e.${name} ELSE excluded.${name} END`,
  ),
  'blocked = excluded.blocked, paused_ms = excluded.paused_ms',
  `dead_at = CASE WHEN excluded.state = 'dead' THEN coalesce(e.dead_at, excluded.dead_at) END`,
  'taken = true, move_error = NULL, updated_at = clock_timestamp()',
];

const storeIf = (condition: string): string => `
  INSERT INTO pending_records AS e (${inserted.map(([name]) => name).join(', ')})
  SELECT ${inserted.map(([, value]) => value).join(', ')}
  FROM unnest($1::bytea[], $2::json[], $3::bigint[], $4::int[], $5::int[],
      ${given.map(([, { type }], at) => `$${at + 7}::${TYPES[type].sent}[]`).join(', ')})
    AS w (record_key, record_headers, record_timestamp, value_start, value_size,
      ${given.map(([name]) => name).join(', ')})
  WHERE ${condition} AND ${OF_KNOWN_SUBSCRIPTION}
  ON CONFLICT (subscription_uid, topic_id, partition, "offset") DO UPDATE SET ${changes.join(', ')}
  WHERE ${NOT_TO_BE_TAKEN}`;
const STORE = storeIf('true');
const STORE_IF_OWNED = storeIf(IS_OWNED);

function parameterOf({ type, of }: Column, writes: readonly PartitionWrite[]): unknown {
  const encoding = TYPES[type];
  const values = writes.map((write) => {
    const value = of(write) ?? null;
    return value !== null && 'encode' in encoding ? encoding.encode(value) : value;
  });
  // `arrayOf` cannot write bytes, and would turn a time that is not finite into null.
  return type === 'bytea' || type === 'time' ? values : arrayOf(values);
}

const parametersOf = (writes: readonly PartitionWrite[]): unknown[] => [
  ...recordParameters(writes.map(({ record }) => record)),
  ...given.map(([, column]) => parameterOf(column, writes)),
];

function writesOf(checkpoints: readonly PartitionCheckpoint[]): readonly PartitionWrite[] {
  return lastOfEach(
    checkpoints.flatMap(({ topic, partition, writes: list }) =>
      list.map((write) => ({ topic, partition, ...write })),
    ),
    ({ subscriptionUid, topicId, partition, offset }) =>
      `${subscriptionUid}/${topicId}/${partition}/${offset}`,
  );
}

/**
 * Stores the pending records of all partitions together. A missing record, summary or error leaves
 * the stored one unchanged. So does a `redrive` row that its owner has not taken: the owner does
 * not know of the redrive yet.
 */
export async function storePending(
  manager: EntityManager,
  checkpoints: readonly PartitionCheckpoint[],
): Promise<void> {
  for (const writes of statementParts(writesOf(checkpoints))) {
    const hasDeadLetters = writes.some(({ state }) => state === 'dead');
    const sql = hasDeadLetters ? notingDeadLetters(STORE) : prepared('pending', STORE);
    await manager.query(sql, parametersOf(writes));
  }
}

/** `storePending` as statements for `storeFloors`; undefined: the rows need statements of their own. */
export function pendingWithFloors(
  checkpoints: readonly PartitionCheckpoint[],
): Statement[] | undefined {
  if (checkpoints.every(({ writes }) => writes.length === 0)) return [];
  const [writes = [], more] = statementParts(writesOf(checkpoints));
  // Such rows also need `notingDeadLetters`, `endRequestedRetries` or `unblockFirstRows`.
  if (more || writes.some(({ state, keySlot }) => state === 'dead' || keySlot !== undefined))
    return undefined;
  return [{ name: 'pending', sql: STORE_IF_OWNED, parameters: parametersOf(writes) }];
}
