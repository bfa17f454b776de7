/** The SQL of the outbox as release 0.1.0 has it. Never change it. */
const WAITS = "retry_at BETWEEN now() AND now() + '2 min'";

/** @param schema without quotes, `$` and backslashes; undefined: the search path decides */
export function statementsFor(schema?: string) {
  const table = `${schema ? `"${schema}".` : ''}millrace_outbox`;
  return {
    /** Creates the tables. `CREATE INDEX IF NOT EXISTS` would block the writers of an existing one. */
    setup: `DO $$ BEGIN
PERFORM pg_advisory_xact_lock(hashtext('millrace_outbox'));
IF to_regclass(${schema ? '' : "quote_ident(current_schema)||'.'||"}'${table}') IS NULL THEN
CREATE TABLE ${table} (
  position bigserial PRIMARY KEY, topic text NOT NULL, key text, event text NOT NULL,
  added_at timestamptz NOT NULL DEFAULT now(), error text, retry_at timestamptz);
CREATE INDEX ON ${table} (topic, md5(key)) WHERE retry_at IS NOT NULL;
CREATE TABLE IF NOT EXISTS ${table}_lease (id int PRIMARY KEY, relay text, until timestamptz);
END IF; END $$`,

    /** Adds an event. */
    add: `INSERT INTO ${table} (topic, key, event) VALUES ($1, $2, $3)`,

    /**
     * Selects the oldest rows whose key does not wait for a retry, if relay $1 gets the lease for $2
     * seconds. It remembers no position, which would skip late commits. An idle relay writes nothing.
     * A round has at most 200 rows and 4 MiB, or one larger row. Postgres knows the length of a text
     * without loading it.
     */
    take: `WITH oldest AS (
SELECT * FROM ${table} o
WHERE (${WAITS}) IS NOT TRUE AND NOT EXISTS (
  SELECT FROM ${table} WHERE topic = o.topic AND md5(key) = md5(o.key) AND ${WAITS})
ORDER BY position LIMIT 200
), due AS (
SELECT position, topic, key, event
FROM (SELECT *, sum(octet_length(event)) OVER (ORDER BY position) bytes FROM oldest) s
WHERE bytes <= greatest(4194304, octet_length(event))
), lease AS (
INSERT INTO ${table}_lease AS l SELECT 1, $1, now() + $2 * interval '1 s' FROM due LIMIT 1
ON CONFLICT (id) DO UPDATE SET relay = $1, until = excluded.until
WHERE l.relay = $1 OR l.until NOT BETWEEN now() AND excluded.until + '1 h' RETURNING 1
) SELECT due.* FROM due, lease ORDER BY position`,

    /** Deletes published rows. */
    remove: `DELETE FROM ${table} WHERE position = ANY($1)`,

    /** Records the errors $2 of the rows $1. A pause grows with the row's age, up to $3 seconds. */
    postpone: `UPDATE ${table}
SET error = reason, retry_at = now() + least(greatest(now() - added_at, '0.1 s'), most * interval '1 s')
FROM unnest($1::bigint[], $2::text[], $3::int[]) f (id, reason, most) WHERE position = id`,

    /** Ends the lease of relay $1. */
    leave: `DELETE FROM ${table}_lease WHERE relay = $1`,
  };
}
