/** The migration that converts the rows which 0.1.0 and 0.2.0 have stored. */
import { randomUUID } from 'node:crypto';

import type { PendingWrite } from '#engine/core/checkpoint.js';
import { PostgresCheckpointStore } from '#engine/persistence/checkpoint.store.js';
import { FailureGroupStore } from '#engine/persistence/failure-group.store.js';
import { ConvertEarlyRows1798588800234 } from '#engine/persistence/migrations/1798588800234-convert-early-rows.js';
import {
  acquireOne,
  checkpoint,
  dead,
  freshPartitions,
  openDeliverySchema,
  retry,
  type DeliverySchema,
} from './delivery-schema.js';

const VARIABLE = String.raw`[\w.+-]+@[\w.-]*\w|[\w-]*\d([\w.:,-]*\w)?|\m[a-z]+_[a-z]*[A-Z]\w*|\m[a-f]{8,}\M`;

/** How 0.5.0 grouped a row without a cause. Its trigger is reduced to that. */
const RELEASED = String.raw`
  CREATE FUNCTION failure_cause(summary json, error json) RETURNS text[]
  LANGUAGE plpgsql IMMUTABLE AS $$
  DECLARE
    fault json := readable(error);
    message text COLLATE "C" := left(fault ->> 'message', 1000);
  BEGIN
    RETURN ARRAY[readable(summary) ->> 'type', fault ->> 'code',
      coalesce(fault ->> 'status', CASE WHEN lower(message) LIKE ANY ('{%status%,%http%}') THEN
        substring(lower(message) FROM '(?:status|code|http|error)\W+([1-5]\d\d)\M') END),
      left(regexp_replace(message, '${VARIABLE}', '*', 'g'), 200)];
  END $$;

  CREATE FUNCTION failure_group(summary json, error json) RETURNS text LANGUAGE sql STABLE
  RETURN left(encode(sha256(convert_to(failure_cause(summary, error)::text, 'UTF8')), 'hex'), 16);

  CREATE OR REPLACE FUNCTION group_failure() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN
    NEW.failure_group := CASE WHEN NEW.cause IS NULL THEN failure_group(NEW.summary, NEW.error)
      ELSE left(md5(NEW.cause), 16) END;
    RETURN NEW;
  END $$`;

let schema: DeliverySchema;

beforeEach(async () => {
  schema = await openDeliverySchema();
});
afterEach(() => schema.close());

const sql = (text: string, ...values: unknown[]) => schema.dataSource.query(text, values);
const migrate = () =>
  schema.dataSource.transaction(({ queryRunner }) =>
    new ConvertEarlyRows1798588800234().up(queryRunner!),
  );

async function store(...writes: PendingWrite[]) {
  const checkpoints = new PostgresCheckpointStore(schema.dataSource);
  const partition = freshPartitions(1)[0]!;
  const { ownerEpoch } = await acquireOne(checkpoints, partition);
  await checkpoints.write([checkpoint(partition, ownerEpoch, { writes })]);
  return () => acquireOne(checkpoints, partition);
}

it('gives failures a cause without SQL and values, and leaves them in their groups', async () => {
  const uid = randomUUID();
  const query = `Failed query: insert into orders (${'column, '.repeat(30)})\nparams: Ada: error: `;
  const messages = [`${query}a`, `${query}b`, 'Order 17\0 ended with status 503'];
  await store(...messages.map((message, at) => dead(uid, at, { error: { code: 'X', message } })));
  await sql(RELEASED);
  await sql('UPDATE pending_records SET cause = NULL, error = error');
  const kept =
    'SELECT failure_group, first_failed_at, last_failed_at FROM pending_records ORDER BY id';
  const before = await sql(kept);
  await migrate();
  expect(await sql(kept)).toEqual(before);
  expect(await new FailureGroupStore(schema.dataSource).list(uid, 10)).toMatchObject([
    { code: 'X', status: null, pattern: 'Failed query', deadLetters: 2 },
    { code: 'X', status: 503, pattern: 'Order * ended with status *', deadLetters: 1 },
  ]);
});

it('takes the progress from a lease, unless the row has a newer one', async () => {
  const progress = JSON.stringify({ row: 7, name: 'é "\\ \0' });
  const lease = { seek: 0, ownerEpoch: 1, number: 1, worker: '\0"progress":"1"' };
  const uid = randomUUID();
  const load = await store(
    retry(uid, 0, { lease: { ...lease, progress } as never }),
    retry(uid, 1, { lease: { ...lease, progress } as never, progress: '8' }),
    retry(uid, 2, { lease }),
  );
  await migrate();
  expect((await load()).pending.map((row) => row.progress)).toEqual([progress, '8', undefined]);
});

it.each(['too-many-dead-letters', 'too-many-delayed'])('replaces the stall %s', async (reason) => {
  const [uid, report] = [randomUUID(), { health: { reason, message: 'Full.' } }];
  await sql(`INSERT INTO stalls VALUES ($1, 0, $2, 'Full.', now())`, uid, reason);
  await sql('INSERT INTO health VALUES ($1, 1, now(), $2)', uid, report);
  await sql(
    `INSERT INTO outbox (topic, key, value, headers)
     VALUES ('millrace.queues.health.reported.v1', $1, $2, '{}')`,
    uid,
    report,
  );
  await migrate();
  const renamed = { health: { reason: 'too-many-waiting', message: 'Full.' } };
  expect(await sql('SELECT assessment, value::json FROM health, outbox')).toEqual([
    { assessment: renamed, value: renamed },
  ]);
  expect(await sql('TABLE stalls')).toEqual([]);
});
