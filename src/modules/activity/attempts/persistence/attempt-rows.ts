import type { EntityManager } from 'typeorm';

import { PACK_LIMITS, unpackRanges } from '#kits/telemetry/attempt-log/attempt-ranges.js';
import { binaryArray } from '#lib/database/binary-array.js';
import { arrayOf, columnsOf } from '#lib/database/columns-of.js';
import type { AttemptGroup } from '#model/deliveries/attempt-report.js';

/**
 * A row's width is the smallest of these that spans its offsets. A search for an offset looks back
 * by each width among the rows of that width, so wide rows do not make it scan many narrow ones.
 */
export const WIDTHS: readonly number[] = [1, 16, 256, 4_096, PACK_LIMITS.offsets];

function rowOf(group: AttemptGroup) {
  const { subscriptionUid: uid, topicId, partition, status } = group;
  const ranges = Buffer.from(group.ranges, 'base64');
  const { trigger, number, responseStatus, error, messageId, file, worker, stack } = group;
  const facts = JSON.stringify({
    trigger,
    number,
    responseStatus,
    error,
    messageId,
    file,
    worker,
    stack,
  });
  let [first, last, firstAt, lastAt] = [Infinity, -Infinity, Infinity, -Infinity];
  for (const { offset, count, at } of unpackRanges(ranges)) {
    first = Math.min(first, offset);
    last = Math.max(last, offset + count - 1);
    firstAt = Math.min(firstAt, at);
    lastAt = Math.max(lastAt, at);
  }
  const width = WIDTHS.find((each) => last - first < each);
  const names = group.names === undefined ? null : JSON.stringify(group.names);
  return {
    uid,
    topicId,
    partition,
    status,
    facts,
    ranges,
    names,
    first,
    last,
    firstAt,
    lastAt,
    width,
  };
}

/** Adds rows to the newest period. Lock `attempt_log` first. @throws RangeError for a damaged pack */
export async function insertAttempts(
  manager: EntityManager,
  groups: readonly AttemptGroup[],
): Promise<void> {
  if (groups.length === 0) return;
  const rows = groups.map(rowOf);
  await manager.query(
    `WITH newest AS (
       UPDATE attempt_periods SET written_at = now()
       WHERE number = (SELECT max(number) FROM attempt_periods) RETURNING number)
     INSERT INTO attempts (period, subscription_uid, topic_id, partition, status, facts, ranges,
       first_offset, last_offset, first_at, last_at, width, names)
     SELECT (SELECT number FROM newest), unnest($1::uuid[]), unnest($2::text[]), unnest($3::int[]),
       unnest($4::text[]), unnest($5::text[]), unnest($6::bytea[]),
       unnest($7::bigint[]), unnest($8::bigint[]), unnest($9::bigint[]), unnest($10::bigint[]),
       unnest($11::int[]), unnest($12::text[])`,
    [
      ...columnsOf(rows, 'uid', 'topicId', 'partition', 'status').map(arrayOf),
      binaryArray(
        'text',
        rows.map(({ facts }) => facts),
      ),
      binaryArray(
        'bytea',
        rows.map(({ ranges }) => ranges),
      ),
      ...columnsOf(rows, 'first', 'last', 'firstAt', 'lastAt', 'width').map(arrayOf),
      binaryArray(
        'text',
        rows.map(({ names }) => names),
      ),
    ],
  );
}
