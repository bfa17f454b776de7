/**
 * A restore over a newer database sets `migrations` back, and leaves the newer tables
 * (docs/design/start.md).
 */
import { escapeIdentifier, escapeLiteral } from 'pg';
import { StartRefused } from '#lib/config/start-refused.js';
import type { Session } from './session.js';

/** The comment of a table begins with this, and ends with the name of a migration. */
const TABLE_MARK = 'Millrace has this table since ';

/** A schema has tables or columns of a migration that it does not list. */
export class MixedSchema extends StartRefused {
  constructor(schema: string, sign: string, options?: ErrorOptions) {
    super(
      `The schema ${schema} mixes two versions of Millrace, as after pg_restore --clean: ${sign}. Restore the dump into a new, empty database.`,
      options,
    );
  }
}

/** The user's tables in a schema, without partitions. */
function tablesOf(session: Session, schema: string) {
  return session.query<{ name: string; mark: string | null }[]>(
    `SELECT relname AS name, obj_description(c.oid, 'pg_class') AS mark
     FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
     WHERE nspname = $1 AND relkind IN ('r', 'p') AND NOT relispartition
       AND pg_has_role(relowner, 'USAGE')
     ORDER BY relname`,
    [schema],
  );
}

/** The marks of the migrations that have run, newest first. */
async function marksOfMigrations(session: Session, schema: string): Promise<readonly string[]> {
  const rows = await session.query<{ name: string }[]>(
    `SELECT name FROM ${escapeIdentifier(schema)}.migrations ORDER BY id DESC`,
  );
  return rows.map(({ name }) => TABLE_MARK + name);
}

/** Notes the latest migration in the comment of each table that has no comment yet. */
export async function markNewTables(session: Session, schema: string): Promise<void> {
  const unmarked = (await tablesOf(session, schema)).filter(({ mark }) => mark === null);
  if (unmarked.length === 0) return;
  const [latest] = await marksOfMigrations(session, schema);
  if (latest === undefined) return;
  const comment = ({ name }: { name: string }) =>
    `COMMENT ON TABLE ${escapeIdentifier(schema)}.${escapeIdentifier(name)} IS ${escapeLiteral(latest)}`;
  await session.query(unmarked.map(comment).join(';'));
}

/**
 * Only reads. Another process may migrate meanwhile, because a mark follows its migration.
 * @throws MixedSchema if a table names a migration that the schema does not list
 */
export async function refuseMixedSchema(session: Session, schema: string): Promise<void> {
  const tables = await tablesOf(session, schema);
  const hasMigrations = tables.some(({ name }) => name === 'migrations');
  const known = hasMigrations ? await marksOfMigrations(session, schema) : [];
  const newer = tables.find(({ mark }) => mark?.startsWith(TABLE_MARK) && !known.includes(mark));
  if (newer !== undefined)
    throw new MixedSchema(schema, `the table ${newer.name} is newer than the rest`);
}
