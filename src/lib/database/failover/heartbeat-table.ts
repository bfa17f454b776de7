/** The table `heartbeat`, which has one row in each module's schema. */
import { DatabaseError, escapeIdentifier, escapeLiteral, type ClientBase } from 'pg';
import type { EntityManager } from 'typeorm';

import { errorCode } from '#lib/errors/error-code.js';
import { DatabaseUnavailable, meansDatabaseUnavailable } from '../database.errors.js';
import type { Session } from '../session.js';
import { EPOCH_STEP, type Server, type StoredHeartbeat } from './heartbeat.js';

/** SQL: the schema's epoch. A row that is fenced by an epoch of its own must begin above it. */
export const DATABASE_EPOCH = '(SELECT epoch FROM heartbeat)';

/** Epochs are seconds, so ids cannot repeat unless more than this many are drawn each second. */
const IDS_PER_EPOCH = 100_000;

/** SQL: add it to an id that counts rows, so that a failover makes it jump like a sequence. */
export const FIRST_ID = `(${DATABASE_EPOCH} * ${IDS_PER_EPOCH})`;

/**
 * SQL that fences the owners of a table's rows, and gives no later owner an epoch that was lost.
 * The default is for rows that were lost altogether.
 */
export const raiseEpochsIn = (table: string, column: string, epoch: number): string =>
  `ALTER TABLE ${table} ALTER COLUMN ${column} SET DEFAULT ${epoch};
   UPDATE ${table} SET ${column} = greatest(${column} + ${EPOCH_STEP}, ${epoch})`;

const UNDEFINED_TABLE = '42P01';

const tableOf = (module: string): string => `${escapeIdentifier(module)}.heartbeat`;
const textOf = (time: string): string =>
  `to_char(${time} AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`;

const COLUMNS = `epoch::float8, number::float8, timeline, compared_on AS "comparedOn",
  failed_over_to AS "failedOverTo", is_pending AS "isPending", ${textOf('replay_since')} AS "replaySince",
  CASE WHEN lost_until IS NOT NULL THEN json_build_object(
    'since', ${textOf('lost_since')}, 'until', ${textOf('lost_until')}) END AS "lastFailover",
  current_setting('synchronous_standby_names') <> '' AS "isSynchronous"`;

/** The name of a WAL file begins with its timeline. The control file learns of it minutes later. */
const TIMELINE = `left(pg_walfile_name(pg_current_wal_lsn()), 8)`;

/** A host may withhold the WAL's functions. */
const isWithheld = (error: unknown): boolean =>
  error instanceof DatabaseError && !meansDatabaseUnavailable(error);

/** Asks a connection for its server. */
export async function serverOf(client: ClientBase): Promise<Server> {
  const ask = (timeline: string) =>
    client.query<Server>(
      `SELECT concat(timeline, '/', extract(epoch FROM pg_postmaster_start_time())) AS id, timeline
       FROM (SELECT ${timeline} AS timeline) AS server`,
    );
  const { rows } = await ask(TIMELINE).catch((error: unknown) => {
    if (!isWithheld(error)) throw error;
    // The heartbeats alone then show a loss.
    return ask(`''::text`);
  });
  return rows[0]!;
}

/** How far the server has written its WAL, in bytes. */
export async function writtenPosition(client: ClientBase): Promise<bigint> {
  const { rows } = await client.query<{ at: string }>(`SELECT pg_current_wal_lsn() - '0/0' AS at`);
  return BigInt(rows[0]!.at);
}

/**
 * How far a promoted server has replayed the WAL of its former primary, in bytes. Undefined if it
 * has restarted since: after a crash, the function would return a position in its own timeline.
 */
export async function replayedPosition(client: ClientBase): Promise<bigint | undefined> {
  try {
    const { rows } = await client.query<{ at: string }>(
      `SELECT pg_last_wal_replay_lsn() - '0/0' AS at WHERE pg_last_wal_receive_lsn() IS NOT NULL`,
    );
    return rows[0] && BigInt(rows[0].at);
  } catch (error) {
    if (isWithheld(error)) return undefined;
    throw error;
  }
}

/** Runs a statement for each module, all in one transaction. @returns the row of each, if any */
async function forEach(
  client: ClientBase,
  modules: readonly string[],
  sqlOf: (table: string, module: string) => string,
): Promise<(StoredHeartbeat | undefined)[]> {
  const text = modules.map((module) => sqlOf(tableOf(module), module)).join(';');
  // As an object, because `TimelyClient` would take a heartbeat's text for a write that needs the next one.
  const results = await client.query<StoredHeartbeat>({ text }).catch((cause: unknown) => {
    if (errorCode(cause) !== UNDEFINED_TABLE) throw cause;
    throw new DatabaseUnavailable(
      { cause },
      'The database has lost the tables of this version, so Millrace must be restarted.',
    );
  });
  // pg returns a list only if there are several statements.
  return [results].flat().map(({ rows }) => rows[0]);
}

/** The rows of these modules, in their order. */
export const readHeartbeats = (client: ClientBase, modules: readonly string[]) =>
  forEach(client, modules, (table) => `SELECT ${COLUMNS} FROM ${table}`) as Promise<
    StoredHeartbeat[]
  >;

/**
 * Stores a heartbeat in each schema. It leaves out those that are not compared yet, so that their
 * last heartbeat still shows when a loss began.
 * @param modules sorted, because all processes must lock the rows in the same order
 * @param hasWritten without a write, only the time moves
 */
export const storeHeartbeats = (
  client: ClientBase,
  modules: readonly string[],
  server: Server,
  hasWritten: boolean,
) =>
  forEach(
    client,
    modules,
    (table) => `UPDATE ${table} SET number = number + ${Number(hasWritten)}, at = now()
      WHERE compared_on = ${escapeLiteral(server.id)} AND NOT is_pending RETURNING ${COLUMNS}`,
  );

/**
 * Moves a schema to the next timeline without a new epoch, because nothing was lost.
 * @returns the row, which another process may have moved before, with or without a failover
 */
export async function recordSwitchover(
  client: ClientBase,
  module: string,
  from: string,
  to: string,
): Promise<StoredHeartbeat> {
  const [row] = await forEach(
    client,
    [module],
    (table) => `UPDATE ${table} SET timeline = CASE timeline WHEN ${escapeLiteral(from)}
      THEN ${escapeLiteral(to)} ELSE timeline END RETURNING ${COLUMNS}`,
  );
  return row!;
}

/** A failover of one schema. */
export interface Failover {
  readonly module: string;
  readonly server: Server;
  /** Gets the locked row. Undefined: another process has recorded the failover meanwhile. */
  readonly epochAfter: (stored: StoredHeartbeat) => number | undefined;
  /** See `ModuleSchema.afterFailover`. */
  readonly afterFailover?: ((epoch: number) => string) | undefined;
}

/** Begins a new epoch in one transaction, so that no lost id or owner epoch is given out again. */
export async function recordFailover(
  client: ClientBase,
  { module, server, epochAfter, afterFailover }: Failover,
): Promise<StoredHeartbeat> {
  await client.query(`BEGIN; SET LOCAL search_path = ${escapeIdentifier(module)}`);
  try {
    let { rows } = await client.query<StoredHeartbeat>(
      `SELECT ${COLUMNS} FROM heartbeat FOR UPDATE`,
    );
    const epoch = epochAfter(rows[0]!);
    if (epoch !== undefined) {
      await client.query(`
        SELECT setval(oid, greatest(coalesce(pg_sequence_last_value(oid), 0) + ${EPOCH_STEP * IDS_PER_EPOCH},
          ${epoch * IDS_PER_EPOCH}))
        FROM pg_class JOIN pg_sequence ON seqrelid = oid
        WHERE relnamespace = current_schema()::regnamespace AND seqtypid = 'bigint'::regtype;
        ${afterFailover?.(epoch) ?? ''}`);
      ({ rows } = await client.query<StoredHeartbeat>(
        `UPDATE heartbeat SET epoch = $1, timeline = $2, failed_over_to = $3, is_pending = true, lost_since = at,
           lost_until = clock_timestamp(), replay_since = least(replay_since, at)
         RETURNING ${COLUMNS}`,
        [epoch, server.timeline, server.id],
      ));
    }
    await client.query('COMMIT');
    return rows[0]!;
  } catch (error) {
    // On a lost connection this fails too, and the first error says why.
    await client.query('ROLLBACK').catch(() => undefined);
    throw error;
  }
}

/**
 * Notes that the schema's rows were compared with the state topics.
 * @param epoch and `server`: as they were when the comparison began
 * @param place of the schema, if the platform has found it
 * @returns undefined if a failover has come between, or another process was first
 */
export async function markCompared(
  manager: EntityManager,
  epoch: number,
  server: Server,
  place?: string,
): Promise<StoredHeartbeat | undefined> {
  const [rows] = await manager.query<[StoredHeartbeat[], number]>(
    `UPDATE heartbeat SET compared_on = $2, timeline = coalesce(timeline, $3), is_pending = false,
       place = coalesce($4, place), number = number + 1, at = now()
     WHERE epoch = $1 AND (is_pending OR compared_on IS DISTINCT FROM $2) RETURNING ${COLUMNS}`,
    [epoch, server.id, server.timeline, place],
  );
  return rows[0];
}

/** Notes that the domain events were handled again, unless another failover has come between. */
export async function markReplayed(manager: EntityManager, epoch: number): Promise<void> {
  await manager.query(`UPDATE heartbeat SET replay_since = NULL WHERE epoch = $1`, [epoch]);
}

/** The signs that the operator has restored a schema on purpose. */
export interface RestoreSigns {
  /** The schema's place, if Kafka knows another one. */
  readonly newPlace?: string | undefined;
  /** The name of a declared restore, if Kafka does not know it. */
  readonly newName?: string | undefined;
  /** Whether `millrace restore` has filled the data directory. */
  readonly isCertain: boolean;
}

/**
 * Makes a restored schema's rows the truth, whatever the state topics have. That brings revoked
 * keys back, and Kafka's word is not signed. So the place or the name must be new to the row too.
 */
export async function acceptRestore(
  session: Session,
  module: string,
  { newPlace, newName, isCertain }: RestoreSigns,
): Promise<void> {
  const table = tableOf(module);
  const found = await session.query<unknown[]>('SELECT WHERE to_regclass($1) IS NOT NULL', [table]);
  if (found.length === 0) return;
  await session.query(
    `UPDATE ${table} SET timeline = NULL, compared_on = NULL, is_pending = false,
       replay_since = NULL, declared_as = coalesce($2, declared_as)
     WHERE $1 <> coalesce(place, '') OR $2 <> coalesce(declared_as, '') OR $3`,
    [newPlace, newName, isCertain],
  );
}
