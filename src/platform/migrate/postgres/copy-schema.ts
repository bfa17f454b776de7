import type { Session } from '#lib/database/session.js';
import { MigrationFailed } from '../migrate.errors.js';
import type { CopySession } from './copy-session.js';

/** The tables and sequences `c` of the schema $1. The target has its own list of migrations. */
const RELATIONS = `(SELECT * FROM pg_class WHERE relnamespace = $1::regnamespace
  AND relname NOT IN ('migrations', 'migrations_id_seq', 'migrating')) c`;

const TABLES = `SELECT c.oid::regclass::text AS name,
    string_agg(quote_ident(attname), ', ' ORDER BY attnum) AS columns
  FROM ${RELATIONS} JOIN pg_attribute ON attrelid = c.oid
  WHERE relkind = 'r' AND attnum > 0 AND NOT attisdropped AND attgenerated = '' GROUP BY 1 ORDER BY 1`;

const FOREIGN_KEYS = `pg_constraint
  WHERE connamespace = $1::regnamespace AND contype = 'f' AND conparentid = 0`;

const TRIGGERS = `pg_trigger JOIN ${RELATIONS} ON c.oid = tgrelid WHERE NOT tgisinternal`;

/** Each of these queries returns statements. */
const STATEMENTS = {
  dropForeignKeys: `SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname)
    FROM ${FOREIGN_KEYS}`,
  addForeignKeys: `SELECT format('ALTER TABLE %s ADD CONSTRAINT %I %s', conrelid::regclass, conname,
    pg_get_constraintdef(oid)) FROM ${FOREIGN_KEYS}`,
  // Triggers would add the copied rows to the copied totals.
  disableTriggers: `SELECT format('ALTER TABLE %s DISABLE TRIGGER %I', tgrelid::regclass, tgname)
    FROM ${TRIGGERS}`,
  enableTriggers: `SELECT format('ALTER TABLE %s ENABLE TRIGGER %I', tgrelid::regclass, tgname)
    FROM ${TRIGGERS}`,
  empty: `SELECT format(CASE WHEN relispartition THEN 'DROP TABLE %s' ELSE 'TRUNCATE %s' END,
    oid::regclass) FROM ${RELATIONS} WHERE relkind = 'r'`,
  partitions: `SELECT format('CREATE TABLE %s PARTITION OF %s %s', oid::regclass, inhparent::regclass,
    pg_get_expr(relpartbound, oid)) FROM ${RELATIONS} JOIN pg_inherits ON inhrelid = oid
    WHERE relkind = 'r'`,
  // A restore raises the default of the owner epochs.
  defaults: `SELECT format('ALTER TABLE %s ALTER %I SET DEFAULT %s', c.oid::regclass, attname,
    pg_get_expr(adbin, adrelid)) FROM ${RELATIONS} JOIN pg_attrdef ON adrelid = c.oid
    JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum) WHERE attgenerated = ''`,
  sequences: `SELECT format('SELECT setval(%L, %s)', oid::regclass, last_value)
    FROM ${RELATIONS} JOIN pg_sequences ON schemaname = relnamespace::regnamespace::text
    AND sequencename = relname WHERE last_value IS NOT NULL`,
  // It has the fingerprints of the encryption keys that the rows need.
  comment: `SELECT format('COMMENT ON SCHEMA %s IS %L', $1::regnamespace,
    obj_description($1::regnamespace, 'pg_namespace'))`,
};

interface Table {
  readonly name: string;
  readonly columns: string;
}

/** The checksum is a sum, so it does not depend on the order of the rows. */
async function summaryOf(session: Session, { name, columns }: Table) {
  const [summary] = await session.query<[{ rows: number; checksum: string | null }]>(
    `SELECT count(*)::float8 AS rows, sum(('x' || encode(sha256(convert_to(
       ROW(${columns})::text, 'UTF8')), 'hex'))::bit(64)::bigint) AS checksum FROM ${name}`,
  );
  return summary;
}

/**
 * Replaces the rows of a migrated schema with those of the source, in one transaction. It also
 * copies what Millrace changes at run time: partitions, defaults, sequences and the comment.
 * @param onBytes gets the size of each part that it has read
 * @returns the number of rows
 * @throws MigrationFailed if a table's count or checksum differs; the errors of `pg`
 */
export async function copySchema(
  schema: string,
  source: CopySession,
  target: CopySession,
  onBytes: (bytes: number) => void,
): Promise<number> {
  const sqlOf = async (session: Session, name: keyof typeof STATEMENTS): Promise<string> => {
    const rows = await session.query<{ format: string }[]>(STATEMENTS[name], [schema]);
    return rows.map(({ format }) => format).join(';');
  };
  await target.query('BEGIN ISOLATION LEVEL READ COMMITTED');
  // Without them, the tables can come in any order. Only a superuser could switch them off.
  const addForeignKeys = await sqlOf(target, 'addForeignKeys');
  for (const name of ['dropForeignKeys', 'disableTriggers', 'empty'] as const)
    await target.query(await sqlOf(target, name));
  for (const name of ['partitions', 'defaults', 'sequences', 'comment'] as const)
    await target.query(await sqlOf(source, name));
  let rows = 0;
  for (const table of await source.query<Table[]>(TABLES, [schema])) {
    await source.pipe(`${table.name} (${table.columns})`, target, onBytes);
    const [original, copy] = await Promise.all([
      summaryOf(source, table),
      summaryOf(target, table),
    ]);
    if (copy.rows !== original.rows || copy.checksum !== original.checksum)
      throw new MigrationFailed(
        `The copy of the table ${table.name} differs: it has ${copy.rows} rows with the checksum ${copy.checksum}, not ${original.rows} with ${original.checksum}.`,
      );
    // Statistics of an empty table would mislead the planner once it fills.
    if (copy.rows > 0) await target.query(`ANALYZE ${table.name}`);
    rows += copy.rows;
  }
  await target.query(await sqlOf(target, 'enableTriggers'));
  await target.query(`${addForeignKeys}; COMMIT`);
  return rows;
}
