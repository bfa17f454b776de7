import { OWN_SCHEMA, type Query } from '../database.js';
import { argumentInvalid } from '../errors.js';

/** The readable tables that an outbox without `schema` may have filled, outside the schema $1. */
const FIND = `SELECT format('%I.%I', nspname, relname) AS name,
to_regclass(quote_ident(own) || '.millrace_outbox') IS NULL AS fresh
FROM pg_class t JOIN pg_namespace n ON n.oid = relnamespace, coalesce($1::text, current_schema) own
WHERE relname IN ('millrace_outbox', 'millrace_outbox_reminders') AND nspname <> own
AND (nspname = '${OWN_SCHEMA}' OR pg_table_is_visible(t.oid))
AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(t.oid, 'SELECT')`;

/** A relay deletes or postpones a row within a minute. */
const waitingIn = (table: string) => `SELECT 1 FROM ${table}
HAVING count(*) > 0 AND ($1 OR max(greatest(added_at, retry_at)) < now() - interval '1 minute')`;

/**
 * Looks for events that a change of `schema` has left in a default schema. They may be another
 * service's, so nothing moves them.
 * @returns an error to report, if no relay works on them
 * @throws MillraceError CLIENT.ARGUMENT_INVALID if the events of a new table would overtake them
 */
export async function checkOldTables(query: Query, schema?: string): Promise<Error | undefined> {
  const tables = await query<{ name: string; fresh: boolean }>(FIND, [schema ?? null]);
  for (const { name, fresh } of tables) {
    if ((await query(waitingIn(name), [fresh])).length === 0) continue;
    const error = argumentInvalid(
      `Events wait in ${name}, but the outbox now uses another schema. If they are this service's, give it the old schema until they are published. If they are another's, start again when they are gone.`,
    );
    if (fresh) throw error;
    return error;
  }
  return undefined;
}
