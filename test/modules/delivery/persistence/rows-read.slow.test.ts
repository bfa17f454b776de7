/** The tables grow from empty to large in seconds, long before Postgres analyzes them again. */
import type { DataSource } from 'typeorm';

import { OF_LANE, type PartitionCheckpoint } from '#engine/core/checkpoint.js';
import { PostgresCheckpointStore } from '#engine/persistence/checkpoint.store.js';
import { DelayedStore } from '#engine/persistence/delayed.store.js';
import { HASHES_AT_ONCE } from '#engine/persistence/lanes.js';
import { IndexMessageLists1798588800046 } from '#engine/persistence/migrations/1798588800046-index-message-lists.js';
import { PendingTotals } from '#engine/persistence/pending-totals.js';
import { RequestedRetryStore } from '#engine/persistence/requested-retries.js';
import { removeResults } from '#engine/persistence/results.js';
import { RowSweep } from '#engine/persistence/row-sweep.js';
import { OperationStore } from '#kits/subscriptions/persistence/operations.js';
import type { Priority } from '#model/events/priority.js';
import { MemberStore, MOST_DELAYED_KEYS } from '#engine/persistence/member.store.js';
import {
  checkpoint,
  dead,
  end,
  lane,
  NEW,
  openDeliverySchema,
  retry,
  TOPIC_ID,
  type DeliverySchema,
} from './delivery-schema.js';
import { openRowMeter } from './row-meter.js';

/** Postgres chooses other indexes at other sizes. */
const SIZES = [10_000, 100_000];
/** Each case is about this many events, keys or subscriptions. */
const FEW = 20;
/** No step of its statements may read more, unless the case says why. */
const MOST = 400;
/** For a case that has to visit each row of a table, which it may do twice. */
const WHOLE = 'the whole table';

const AT = { topic: 'large', partition: 0, topicId: TOPIC_ID };
const uidOf = (number: number) => `00000000-0000-4000-8000-${String(number).padStart(12, '0')}`;
const UID_OF_N = `('00000000-0000-4000-8000-' || lpad(n::text, 12, '0'))::uuid`;
/** The subscription that has the pending records. */
const UID = uidOf(1);
const GONE = uidOf(1e6);

/** The pending records lie in one lane, one kind after the other. These are their first offsets. */
const FIRST = {
  ownKey: 0,
  sameKey: 1e5,
  deferredRetry: 2e5,
  dead: 3e5,
  retried: 4e5,
  inMemory: 5e5,
  done: 6e5,
  unread: 7e5,
};

const numbers = (from: number, count: number) =>
  `generate_series(${from}, ${from + count - 1}) AS n`;
const SUMMARY = `('{"messageId":"' || md5(n::text) || '"}')::json`;

function pending(from: number, count: number, columns: Record<string, string>, uid = UID): string {
  const all = {
    attempts: '0',
    due: `now() + interval '1 day' + n / 10 * interval '1 ms'`,
    summary: SUMMARY,
    ...columns,
  };
  return `INSERT INTO pending_records
      (subscription_uid, topic, topic_id, partition, "offset", ${Object.keys(all).join()})
    SELECT '${uid}', '${AT.topic}', '${TOPIC_ID}', 0, n, ${Object.values(all).join()}
    FROM ${numbers(from, count)}`;
}
const KEYED = { state: `'deferred'`, order_key: `('key-' || n)::bytea`, key_slot: 'n' };
const RARELY_HIGH = `CASE WHEN n % 1000 = 999 THEN 'high' ELSE 'normal' END`;
const FAILED = {
  attempts: '1',
  waits_since: 'now()',
  record_headers: `'[]'`,
  error: `'{}'`,
  cause: `'[]'`,
};

const fill = (size: number, all = numbers(1, size)) => [
  pending(FIRST.ownKey, 0.8 * size, { ...KEYED, priority: RARELY_HIGH }),
  pending(FIRST.sameKey, size / 20, { ...KEYED, order_key: `'key-0'`, blocked: 'true' }),
  pending(FIRST.deferredRetry, size / 20, { ...FAILED, state: `'deferred'`, paused_ms: '0' }),
  pending(FIRST.dead, size / 20, { ...FAILED, state: `'dead'`, dead_at: 'now()' }),
  pending(FIRST.retried, size / 20, { state: `'requested'`, taken: 'false' }),
  pending(FIRST.inMemory, FEW, { ...FAILED, state: `'active'`, operation_id: `'1'` }),
  pending(FIRST.done, FEW, { state: `'done'` }),
  pending(0, FEW, { state: `'dead'` }, GONE),
  `INSERT INTO partition_floors (topic, partition, topic_id, floor)
   SELECT 'other-' || n / 10, n % 10, 'id-' || n / 10, 0 FROM ${all}`,
  `INSERT INTO lanes (subscription_uid, topic, partition, filter_revision, seek, put_at)
   SELECT ${UID_OF_N}, '${AT.topic}', 0, 1, 0, 0 FROM ${all}`,
  `INSERT INTO covered_lanes SELECT ${UID_OF_N}, '${AT.topic}', '{"0": 1}' FROM ${all}`,
  `INSERT INTO deleted_subscriptions SELECT ${UID_OF_N} FROM ${numbers(1e6, size)}`,
  `INSERT INTO offset_history SELECT ${UID_OF_N}, '${TOPIC_ID}', 0, 1e6 FROM ${all}`,
  `INSERT INTO offset_history_pages
   SELECT ${UID_OF_N}, 'id-' || n / 10, 0, 'removed', 0, 1, '{}' FROM ${all}`,
  `INSERT INTO operations (id, subscription_uid, type) SELECT n, '${UID}', 'retry' FROM ${all}`,
  `INSERT INTO gaps (subscription_uid, topic, partition, topic_id, reason, from_offset, to_offset)
   SELECT ${UID_OF_N}, '${AT.topic}', 0, '${TOPIC_ID}', 'expired', 0, 1 FROM ${all}`,
  `INSERT INTO early_ends SELECT '${UID}', '${TOPIC_ID}', 0, n, 0, '{}' FROM ${all}`,
  `INSERT INTO results (subscription_uid, topic_id, partition, "offset", expires_at)
   SELECT '${UID}', '${TOPIC_ID}', 0, n, now() + interval '1 day' FROM ${all}`,
  `INSERT INTO pending_counts SELECT ${UID_OF_N}, '${AT.topic}', 0, 'dead', false, 1, true FROM ${all}`,
  `INSERT INTO requested_retries
   SELECT ${UID_OF_N}, '${AT.topic}', '${OF_LANE.topicId}', 0, ${OF_LANE.offset}, n FROM ${all}`,
];

const few = <Item>(from: number, itemAt: (offset: number) => Item): Item[] =>
  Array.from({ length: FEW }, (_, index) => itemAt(from + index));
const nameAt = (offset: number) => ({ subscriptionUid: UID, topicId: TOPIC_ID, offset });
const keyAt = (offset: number) => ({ orderKey: Buffer.from(`key-${offset}`), keyHash: offset });
const deferred = (offset: number, key: number) =>
  retry(UID, offset, { state: 'deferred', ...keyAt(key) });

type Case = readonly [
  name: string,
  run: (source: DataSource) => Promise<unknown>,
  most?: number | typeof WHOLE,
];

const write = (changes: Partial<PartitionCheckpoint>) => async (source: DataSource) => {
  const written = checkpoint(AT, 1, { floor: FIRST.unread, ...changes });
  expect(await new PostgresCheckpointStore(source).write([written])).toEqual([]);
};
const lanes = few(1, (number) => lane(uidOf(number)));
const results = few(1, (offset) => ({ ...nameAt(offset), json: '1', seconds: 1 }));

const CHECKPOINTS: readonly Case[] = [
  ['a floor', write({})],
  [
    'acks and retries',
    write({
      lanes,
      results,
      writes: few(FIRST.unread, (offset) => retry(UID, offset, { state: 'deferred' })),
      outcomes: [{ subscriptionUid: UID, tenant: undefined, text: '{}', ...NEW }],
    }),
  ],
  ['new keys', write({ lanes, writes: few(FIRST.unread, (offset) => deferred(offset, offset)) })],
  ['the end of a long line', write({ writes: few(FIRST.unread, (offset) => deferred(offset, 0)) })],
  ['freed keys', write({ freedKeys: few(0, (key) => ({ subscriptionUid: UID, ...keyAt(key) })) })],
  [
    'the statements after a freed key, which avoid sorts too',
    write({
      freedKeys: [{ subscriptionUid: UID, ...keyAt(0) }],
      failedRetries: few(1, (at) => ({ ...nameAt(at), operationId: '1' })),
      operations: few(1, (id) => ({ operationId: String(id), delivered: 0, failed: 1, ...NEW })),
      covered: lanes,
    }),
  ],
  ['dead letters', write({ writes: few(FIRST.inMemory, (offset) => dead(UID, offset)) })],
  ['settled rows', write({ ends: few(FIRST.inMemory, (offset) => end(UID, offset, false)) })],
  [
    'the ends of a resend',
    write({
      ends: few(FIRST.inMemory, (offset) => end(UID, offset, true)),
      operations: few(1, (id) => ({ operationId: String(id), delivered: 1, failed: 0, ...NEW })),
    }),
  ],
  ['early ends', write({ earlyEnds: few(1, (at) => ({ ...nameAt(at), cause: 'cancelled' })) })],
  [
    'failed requests',
    write({ failedRetries: few(1, (at) => ({ ...nameAt(at), operationId: '1' })) }),
  ],
  ['the end of a pause', write({ shifts: [{ subscriptionUid: UID, byMs: 1, ...NEW }] })],
  ['proofs', write({ covered: lanes })],
  [
    'gaps',
    write({
      gaps: lanes.map(({ subscriptionUid }) => ({
        subscriptionUid,
        gap: { reason: 'truncated', topicId: TOPIC_ID, from: 1, to: 2 },
      })),
    }),
  ],
  // This is too rare for an index of results and requests by partition.
  ['a truncated log', write({ retire: { fromOffset: 1e7, as: 'former' } }), WHOLE],
];

const checkpoints = (source: DataSource) => new PostgresCheckpointStore(source);
const search = (until: number, priority?: Priority) => (source: DataSource) =>
  new DelayedStore(source).dueUntil(UID, {
    partitions: [AT],
    until,
    limit: FEW,
    priority,
    schedule: { backoffsMs: [3_600_000], jitter: 0 },
  });
const OTHER = { topic: 'other-1', partition: 0 };

const LOADS: readonly Case[] = [
  // A new owner counts the key slots.
  ['a first page', (source) => checkpoints(source).acquire([AT], FEW), HASHES_AT_ONCE * 1.5],
  [
    'a later page',
    (source) =>
      checkpoints(source).nextPage(
        {
          ...AT,
          ownerEpoch: 1,
          stored: undefined,
          lanes: [],
          covered: [],
          pending: [],
          nextCursor: UID,
        },
        FEW,
      ),
  ],
  ['records', (source) => checkpoints(source).records(AT, few(FIRST.dead, nameAt))],
  [
    'records up to a size',
    (source) => checkpoints(source).records(AT, few(FIRST.dead, nameAt), 1e6),
  ],
  [
    "a member's progress",
    (source) => new MemberStore(source).progress({ uid: UID, topic: AT.topic }, [0]),
    // It lists the first row of each key that waits outside memory, up to a limit.
    MOST_DELAYED_KEYS * 1.1,
  ],
  ['the poll for requests', (source) => checkpoints(source).hasRequests()],
  [
    'retried rows',
    async (source) => {
      const store = checkpoints(source);
      store['epochs'].set(`${AT.topic}/0`, 1);
      await store.takeManualRetries([AT], () => [FEW]);
    },
  ],
  ['requested retries', (source) => checkpoints(source).requestedRetries(['1'], [AT]), WHOLE],
  ['a small partition', (source) => checkpoints(source).acquire([OTHER])],
  ['a delayed row', (source) => new DelayedStore(source).find(UID, [{ ...AT, offset: FEW }])],
  ['a search before anything is due', search(0)],
  ['a search when everything is due', search(9e12)],
  ['a search for the few urgent jobs', search(9e12, 'high')],
  ['a search for a priority that no job has', search(9e12, 'low')],
  [
    'the rows behind keys',
    (source) =>
      new DelayedStore(source).followers(
        few(0, (offset) => ({ ...AT, ...deferred(offset, offset) })),
        FEW,
      ),
  ],
  [
    'the first rows of keys',
    (source) =>
      new DelayedStore(source).linesOf(
        UID,
        few(0, (at) => ({ ...AT, orderKey: deferred(at, at).orderKey!.toString('latin1') })),
        FEW,
      ),
  ],
  [
    'the last delayed offsets',
    (source) => new DelayedStore(source).offsetsFrom(UID, { ...AT, offset: FIRST.inMemory }),
  ],
  ['the count of delayed rows', (source) => new DelayedStore(source).count(UID, 0, [0])],
];

const SWEEPS: readonly Case[] = [
  ['settled rows', (source) => new RowSweep(source).sweepDone()],
  ['floors', (source) => new RowSweep(source).sweepFloors(), WHOLE],
  ['seeks', (source) => new RowSweep(source).sweepSeeks()],
  ['orphans', (source) => new RowSweep(source)['uidsAfter'](uidOf(1e6 - 1))],
  ['the count of an orphan', (source) => new RowSweep(source)['countRows'](GONE)],
  ['the rows of an orphan', (source) => new RowSweep(source).removeRows(GONE)],
  ['deleted subscriptions', (source) => new DelayedStore(source).sweepDeleted(), WHOLE],
  ['partitions with waiting rows', (source) => new DelayedStore(source).partitions(), WHOLE],
  ['expired delays', (source) => new DelayedStore(source).expire(AT, FEW)],
  ['expired events', (source) => new DelayedStore(source).gapsAhead(AT, FIRST.unread)],
  ['blocked requests', (source) => new RequestedRetryStore(source).failBlocked(), WHOLE],
  ['results', ({ manager }) => removeResults(manager, 'expires_at <= now()')],
  ['operations', (source) => new OperationStore(source).deleteOld(1), WHOLE],
  ['totals', (source) => new PendingTotals(source).fold(Infinity, () => new Map())],
];

const GROUPS = { 'a checkpoint with': CHECKPOINTS, 'the load of': LOADS, 'the sweep of': SWEEPS };

const HISTORIES = [
  ['were never analyzed', []],
  ['were analyzed while empty', ['VACUUM ANALYZE']],
  [
    'were analyzed with the few rows of another subscription',
    [pending(0, 200, KEYED, uidOf(0)).replace(AT.topic, 'small'), 'VACUUM ANALYZE'],
  ],
] as const;

describe.each(
  SIZES.flatMap((size) => HISTORIES.map(([history, before]) => ({ size, history, before }))),
)('in tables of $size rows that $history', ({ size, before }) => {
  let schema: DeliverySchema;
  const meters: Awaited<ReturnType<typeof openRowMeter>>[] = [];

  beforeAll(async () => {
    schema = await openDeliverySchema();
    const { dataSource } = schema;
    await dataSource.transaction(({ queryRunner }) =>
      new IndexMessageLists1798588800046().up(queryRunner!),
    );
    const tables = await dataSource.query<{ name: string }[]>(
      `SELECT tablename AS name FROM pg_tables WHERE schemaname = current_schema()`,
    );
    for (const { name } of tables)
      await dataSource.query(`ALTER TABLE ${name} SET (autovacuum_enabled = off)`);
    for (const sql of before) await dataSource.query(sql);
    await dataSource.query(
      `INSERT INTO partition_floors VALUES ('${AT.topic}', 0, '${TOPIC_ID}', ${FIRST.unread})`,
    );
    meters.push(await openRowMeter(dataSource, 'generic'));
    for (const [, run] of Object.values(GROUPS).flat()) await meters[0]!.measure(run);
    for (const sql of fill(size)) await meters[0]!.run(sql);
    // A session also remembers the depth of each index, so a new one makes other plans.
    meters.push(await openRowMeter(dataSource, 'custom'));
  });
  afterAll(async () => {
    for (const meter of meters) await meter.close();
    await schema.close();
  });

  describe.each(Object.entries(GROUPS))('%s', (_, cases) => {
    it.each(
      cases.map(([name, run, most = MOST]) => ({
        name,
        run,
        most: most === WHOLE ? 2 * size : most,
      })),
    )('$name reads at most $most rows', async ({ run, most }) => {
      for (const meter of meters) {
        const readings = await meter.measure(run);
        expect(readings).not.toEqual([]);
        expect(readings.filter(({ rows }) => rows > most)).toEqual([]);
      }
    });
  });
});
