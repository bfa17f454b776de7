import type { Query } from '../database.js';
import { MillraceError } from '../errors.js';

const FIND = `SELECT own IS NULL AS "isNew",
  has_table_privilege(to_regclass('millrace_outbox_reminders'), 'SELECT') AS "hasReminders"
  FROM to_regclass(quote_ident($1) || '.millrace_outbox') AS own
  WHERE has_table_privilege(nullif(to_regclass('millrace_outbox'), own), 'SELECT')`;

/** A relay deletes or postpones a row within a minute. */
const waiting = (hasReminders: boolean) => `SELECT 1 FROM (
  SELECT added_at, retry_at FROM millrace_outbox
  ${hasReminders ? 'UNION ALL SELECT added_at, retry_at FROM millrace_outbox_reminders' : ''}) old
  HAVING count(*) > 0 AND ($1 OR max(greatest(added_at, retry_at)) < now() - interval '1 minute')`;

/** The table in the default schema. Its rows may be another service's, so nothing moves them. */
export class OldTable {
  constructor(
    private readonly query: Query,
    private readonly schema: string,
  ) {}

  /**
   * Looks for events in the default schema.
   * @returns an error to report, if no relay works on them
   * @throws MillraceError CLIENT.ARGUMENT_INVALID if the events of a new table would overtake them
   */
  async check(): Promise<Error | undefined> {
    const [own] = await this.query<{ isNew: boolean; hasReminders: boolean }>(FIND, [this.schema]);
    if (own === undefined) return undefined;
    if ((await this.query(waiting(own.hasReminders), [own.isNew])).length === 0) return undefined;
    const error = new MillraceError(
      'CLIENT.ARGUMENT_INVALID',
      `Events wait in millrace_outbox of the default schema, but the outbox now uses "${this.schema}". If they are this service's, give it the old schema, mostly 'public', until they are published. If they are another's, start again when they are gone.`,
    );
    if (own.isNew) throw error;
    return error;
  }
}
