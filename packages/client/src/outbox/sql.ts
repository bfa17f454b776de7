import { creationOf, tableIn } from '../database.js';

/** An event that is not published yet. */
export interface Row {
  readonly position: string;
  readonly topic: string;
  /** Orders the rows of all tenants: only Millrace knows the tenant of an event that names none. */
  readonly key: string | null;
  /** A CloudEvent in JSON format. `jsonb` would reorder members and reject some strings. */
  readonly event: string;
  /** When it was written, in seconds since 1970. */
  readonly added: string;
}

/**
 * A pause lasts at most a minute. A much later time, or lease, is from a clock that was ahead. The
 * errors $3 are those of the tenants that are over their rate: their rows wait without a write.
 */
const WAITS = `retry_at IS NOT NULL AND (retry_at BETWEEN now() AND now() + '2 min' OR error = ANY($3::text[]))`;

/** Begins the error of a row that no repetition will publish, unless somebody changes something. */
export const REFUSED = 'Refused: ';
const IS_REFUSED = `starts_with(error, '${REFUSED}')`;

const ADDED = 'extract(epoch FROM added_at)::text';

/** The SQL of one outbox. */
export type Statements = ReturnType<typeof statementsFor>;

/** The SQL with which a relay empties one table. */
export type RelayStatements = ReturnType<typeof relaying>;

/** @param oldest selects the next rows, of which a relay gets `columns` beside those of `Row` */
const relaying = (table: string, leases: string, lease: number, oldest: string, columns = '') => ({
  /**
   * Selects the oldest rows whose key does not wait for a retry, if relay $1 gets the lease for $2
   * seconds. It remembers no position, which would skip late commits. An idle relay writes nothing.
   * A round has at most 200 rows and 4 MiB, or one larger row. Postgres knows the length of a text
   * without loading it.
   */
  take: `WITH oldest AS (${oldest} ORDER BY position LIMIT 200), due AS (
SELECT * FROM (SELECT *, sum(octet_length(event)) OVER (ORDER BY position) bytes FROM oldest) s
WHERE bytes <= greatest(4194304, octet_length(event))
), lease AS (
INSERT INTO ${leases} AS l SELECT ${lease}, $1, now() + $2 * interval '1 s' FROM due LIMIT 1
ON CONFLICT (id) DO UPDATE SET relay = $1, until = excluded.until
WHERE l.relay = $1 OR l.until NOT BETWEEN now() AND excluded.until + '1 h' RETURNING 1
) SELECT position::text, topic, key, event, ${ADDED} AS added${columns} FROM due, lease ORDER BY due.position`,

  /** Deletes the rows $1, if they were added at $2: after a failover, others may have their positions. */
  remove: `DELETE FROM ${table} WHERE position = ANY($1::text[]::bigint[]) AND ${ADDED} = ANY($2::text[])`,

  /** Records the errors $2 of the rows $1. A pause grows with the row's age, up to $3 seconds. */
  postpone: `UPDATE ${table}
SET error = reason, retry_at = now() + least(greatest(now() - added_at, '0.1 s'), most * interval '1 s')
FROM unnest($1::text[]::bigint[], $2::text[], $3::int[]) f (id, reason, most) WHERE position = id`,
});

const COLUMNS = `position bigserial PRIMARY KEY, topic text NOT NULL, key text, event text NOT NULL,
  added_at timestamptz NOT NULL DEFAULT now(), error text, retry_at timestamptz`;

/** @param schema without quotes, `$` and backslashes; undefined: the search path decides */
export function statementsFor(schema?: string) {
  const table = tableIn(schema, 'millrace_outbox');
  // Reminders have their own table and lease, so the relay of events neither reads nor delays them.
  const [leases, reminders] = [`${table}_lease`, `${table}_reminders`];
  const nextEvents = `SELECT * FROM ${table} o
WHERE (${WAITS}) IS NOT TRUE AND NOT EXISTS (
  SELECT FROM ${table} WHERE topic = o.topic AND md5(key) = md5(o.key) AND ${WAITS})`;
  // Only the first row of each id. An obsolete one pauses for at most a second.
  const sameId = `SELECT FROM ${reminders} WHERE topic = o.topic AND key = o.key
  AND (tenant = o.tenant OR '' IN (tenant, o.tenant))`;
  const nextReminders = `SELECT * FROM (
  SELECT *, EXISTS (${sameId} AND position > o.position AND action <> 'schedule'
    AND tenant = o.tenant AND coalesce(source, o.source) = o.source) AS obsolete
  FROM ${reminders} o WHERE NOT EXISTS (${sameId} AND position < o.position OFFSET 0)) firsts
WHERE (${WAITS}) IS NOT TRUE OR (obsolete AND retry_at > now() + '1 s')`;
  const details = `, action, uid, obsolete, ceil(extract(epoch FROM publish_at) * 1000)::text AS at`;
  return {
    setup: creationOf(schema, {
      [table]: `CREATE TABLE ${table} (${COLUMNS});
CREATE INDEX ON ${table} (topic, md5(key)) WHERE retry_at IS NOT NULL`,
      [leases]: `CREATE TABLE ${leases} (id int PRIMARY KEY, relay text, until timestamptz)`,
      [reminders]: `CREATE TABLE ${reminders} (${COLUMNS}, tenant text NOT NULL, source text,
  uid text NOT NULL, action text NOT NULL, publish_at timestamptz);
CREATE INDEX ON ${reminders} (topic, key, position)`,
    }),
    add: `INSERT INTO ${table} (topic, key, event) VALUES ($1, $2, $3)`,
    ...relaying(table, leases, 1, nextEvents),
    /** The oldest refused rows, or only the row $1. */
    rejected: `SELECT position::text, topic, event, error FROM ${table} o
WHERE ${IS_REFUSED} AND position = coalesce($1::text::bigint, position) ORDER BY o.position LIMIT 100`,
    /** Ends the pause of the rejected row $1, and gives it the event $2. */
    retry: `UPDATE ${table} SET event = $2, error = NULL, retry_at = NULL
WHERE position = $1::text::bigint AND ${IS_REFUSED} RETURNING 1`,
    discard: `DELETE FROM ${table} WHERE position = $1::text::bigint AND ${IS_REFUSED} RETURNING 1`,
    /** Adds the lines $1 to those that identify the service, unless none of them is there yet. */
    claim: `INSERT INTO ${leases} AS l VALUES (3, $1) ON CONFLICT (id) DO UPDATE
SET relay = (SELECT string_agg(DISTINCT line, chr(10)) FROM unnest(string_to_array(l.relay || chr(10) || excluded.relay, chr(10))) line)
WHERE string_to_array(l.relay, chr(10)) && string_to_array(excluded.relay, chr(10)) RETURNING 1`,
    /** Ends the lease of $1. */
    leave: `DELETE FROM ${leases} WHERE relay = $1`,
    reminders: {
      add: `INSERT INTO ${reminders} (topic, key, event, tenant, source, uid, action, publish_at)
VALUES ($1, $2, $3, $4, $5, $6, $7,
  coalesce(to_timestamp($8::float8), clock_timestamp() + $9::float8 * interval '1 s'))`,
      find: `SELECT 1 FROM ${reminders} WHERE position = $1::text::bigint`,
      ...relaying(reminders, leases, 2, nextReminders, details),
    },
  };
}
