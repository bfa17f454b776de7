/** Writes the pending records of checkpoints: the rows for events that fail or take long. */
import type { EntityManager } from 'typeorm';

import { OF_KNOWN_SUBSCRIPTION } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { binaryArray, type ArrayItems } from '#lib/database/binary-array.js';
import { lastOfEach } from '#lib/database/columns-of.js';
import { prepared } from '#lib/database/session.js';
import type { PartitionCheckpoint, PartitionName, PendingWrite } from '../core/checkpoint.js';
import { causeOf } from '../core/failure-cause.js';
import { IS_OWNED, type Statement } from './floors.js';
import { recordParameters, statementParts } from './kept-records.js';
import { notingDeadLetters } from './new-dead-letters.js';
import { NOT_TO_BE_TAKEN, pausedMsOfLane, storedTenant } from './pending-records.js';
import { replaceLetters } from './replayed-letters.js';

/** A pending record and its partition. */
type PartitionWrite = PendingWrite & PartitionName;

/** A column of `pending_records` whose values a statement gets as one array. */
interface Column {
  /** The type of the array's items. */
  readonly type: keyof ArrayItems;
  readonly parameterOf: (writes: readonly PartitionWrite[]) => unknown;
  /** SQL that converts an item, if Postgres does not do that by itself. */
  readonly convert?: (item: string) => string;
  /** When a write replaces the value in an existing row. By default, it always does. */
  readonly change?: 'never' | 'if given';
}

type ValueOf<Value> = (write: PartitionWrite) => Value | null | undefined;

const column = <Type extends keyof ArrayItems>(
  type: Type,
  valueOf: ValueOf<ArrayItems[Type]>,
): Column => ({
  type,
  parameterOf(writes) {
    const values = writes.map(valueOf);
    // `unnest` fills an empty column with nulls.
    return values.every((value) => value == null) ? '{}' : binaryArray(type, values);
  },
});

const text = (valueOf: ValueOf<string>): Column => column('text', valueOf);
const number = (valueOf: ValueOf<number>): Column => column('float8', valueOf);
const json = (valueOf: ValueOf<object>): Column =>
  column('json', (write) => {
    const value = valueOf(write);
    return value && JSON.stringify(value);
  });
/** Times travel as Unix milliseconds, so neither side formats or parses a date. */
const time = (valueOf: ValueOf<number>): Column => ({
  ...number(valueOf),
  convert: (item) => `to_timestamp(trunc(${item}) / 1000)`,
});
const cast = (type: string, sent: Column): Column => ({
  ...sent,
  convert: (item) => `${item}::${type}`,
});
const int = (valueOf: ValueOf<number>): Column => cast('int', number(valueOf));
const uuid = (valueOf: ValueOf<string>): Column => cast('uuid', text(valueOf));
const fixed = (of: Column): Column => ({ ...of, change: 'never' });
const ifGiven = (of: Column): Column => ({ ...of, change: 'if given' });

/** The columns whose values come from a `PendingWrite`, except those for the Kafka record. */
const GIVEN: Readonly<Record<string, Column>> = {
  topic: fixed(text((write) => write.topic)),
  partition: fixed(int((write) => write.partition)),
  subscription_uid: fixed(uuid((write) => write.subscriptionUid)),
  topic_id: fixed(text((write) => write.topicId)),
  '"offset"': fixed(number((write) => write.offset)),
  state: text((write) => write.state),
  order_key: column('bytea', (write) => write.orderKey),
  key_slot: number((write) => write.keyHash),
  tenant: column('bytea', storedTenant),
  priority: text((write) => write.priority),
  summary: ifGiven(json((write) => write.summary)),
  attempts: number((write) => write.attempts),
  due: time((write) => write.due),
  timed_at: time((write) => write.timedAt),
  waits_since: time((write) => write.backoff?.since),
  not_before: time((write) => write.backoff?.notBefore),
  error: ifGiven(json((write) => write.error)),
  cause: ifGiven(text(({ error, frame }) => error && JSON.stringify(causeOf(error, frame)))),
  debug: json((write) => write.debug),
  operation_id: text((write) => write.operationId),
  burst: json((write) => write.burst),
  lease: json((write) => write.lease),
  ended_lease: json((write) => write.endedLease),
  expired_leases: number((write) => write.expiredLeases),
  first_delivered_at: time((write) => write.firstDeliveredAt),
  progress: text((write) => write.progress),
};
const given = Object.entries(GIVEN);

/**
 * The columns for the Kafka record, filled from the first six parameters. A write without a record
 * keeps the stored one.
 */
const RECORD = {
  record_key: 'record_key',
  record_headers: 'record_headers',
  record_timestamp: 'record_timestamp',
  record_value: 'substring($6::bytea FROM value_start FOR value_size)',
};

/**
 * SQL: a row's failure group. A new row that already has its group skips the trigger
 * `group_new_failure`, which would take a fifth of the insert's time. This expression must match
 * the trigger's, which still regroups rows that change.
 */
const FAILURE_GROUP = `left(encode(sha256(convert_to(
  concat(cause, readable(summary) ->> 'type'), 'UTF8')), 'hex'), 16)`;
const ifFailed = (value: string): string =>
  `CASE WHEN cause IS NOT NULL AND summary IS NOT NULL THEN ${value} END`;

/**
 * The columns that are computed from others. `paused_ms` falls back to 0 for a lane whose own row
 * is created by the same statement, because no pause has been added to that lane yet.
 */
const DERIVED = {
  blocked: 'key_slot IS NOT NULL',
  paused_ms: `CASE WHEN state = 'deferred' AND waits_since IS NOT NULL
    THEN coalesce(${pausedMsOfLane('w')}, 0) END`,
  dead_at: `CASE WHEN state = 'dead' THEN date_trunc('milliseconds', clock_timestamp()) END`,
  failure_group: ifFailed(FAILURE_GROUP),
  first_failed_at: ifFailed('now()'),
  last_failed_at: ifFailed('now()'),
};

const inserted = Object.entries({
  ...Object.fromEntries(given.map(([name]) => [name, name])),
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

const items = given.map(([, { type, convert }], at) => {
  const item = `unnest($${at + 7}::${type}[])`;
  return convert?.(item) ?? item;
});

const storeIf = (condition: string): string => `
  INSERT INTO pending_records AS e (${inserted.map(([name]) => name).join(', ')})
  SELECT ${inserted.map(([, value]) => value).join(', ')}
  FROM (SELECT unnest($1::bytea[]), unnest($2::json[]), unnest($3::bigint[]), unnest($4::int[]),
      unnest($5::int[]), ${items.join(', ')})
    AS w (record_key, record_headers, record_timestamp, value_start, value_size,
      ${given.map(([name]) => name).join(', ')})
  WHERE ${condition} AND ${OF_KNOWN_SUBSCRIPTION}
  ON CONFLICT (subscription_uid, topic_id, partition, "offset") DO UPDATE SET ${changes.join(', ')}
  WHERE ${NOT_TO_BE_TAKEN}`;
const STORE = storeIf('true');
const STORE_IF_OWNED = storeIf(IS_OWNED);

const parametersOf = (writes: readonly PartitionWrite[]): unknown[] => [
  ...recordParameters(
    writes.some(({ record }) => record) ? writes.map(({ record }) => record) : [],
  ),
  ...given.map(([, { parameterOf }]) => parameterOf(writes)),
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
 * Stores the pending records of all partitions together. If a write has no record, summary or
 * error, the stored one is kept. A `requested` row that the partition's owner has not loaded yet is
 * not changed at all, because the owner made its write without knowing of the manual retry.
 */
export async function storePending(
  manager: EntityManager,
  checkpoints: readonly PartitionCheckpoint[],
): Promise<void> {
  for (const writes of statementParts(writesOf(checkpoints))) {
    const dead = writes.filter(({ state }) => state === 'dead');
    const sql = dead.length > 0 ? notingDeadLetters(STORE) : prepared('pending', STORE);
    await manager.query(sql, parametersOf(writes));
    if (dead.length > 0) await replaceLetters(manager, dead);
  }
}

/**
 * Like `storePending`, but returns statements that `storeFloors` runs in the same round trip.
 * Returns undefined if the rows need separate statements.
 */
export function pendingWithFloors(
  checkpoints: readonly PartitionCheckpoint[],
): Statement[] | undefined {
  if (checkpoints.every(({ writes }) => writes.length === 0)) return [];
  const [writes = [], more] = statementParts(writesOf(checkpoints));
  // Dead letters also need `notingDeadLetters` and `endRequestedRetries`, and rows with a key hash
  // need `unblockFirstRows`.
  if (more || writes.some(({ state, keyHash }) => state === 'dead' || keyHash !== undefined))
    return undefined;
  return [{ name: 'pending', sql: STORE_IF_OWNED, parameters: parametersOf(writes) }];
}
