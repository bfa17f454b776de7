import type { Queryable } from '@millrace/client/outbox';

import { misconfigured } from '../errors.js';

const FIND = `SELECT own IS NULL AS "isNew" FROM to_regclass(quote_ident($1) || '.millrace_outbox') AS own
  WHERE has_table_privilege(nullif(to_regclass('millrace_outbox'), own), 'SELECT')`;

/** A relay deletes or postpones a row within a minute. */
const WAITING = `SELECT FROM millrace_outbox
  HAVING count(*) > 0 AND ($1 OR max(greatest(added_at, retry_at)) < now() - interval '1 minute')`;

/** The table in the default schema. Its rows may be another service's, so nothing moves them. */
export class OldTable {
  constructor(
    private readonly database: Queryable,
    private readonly schema: string,
  ) {}

  /**
   * Looks for events in the default schema.
   * @returns an error to report, if no relay works on them
   * @throws MillraceError CLIENT.ARGUMENT_INVALID if the events of a new table would overtake them
   */
  async check(): Promise<Error | undefined> {
    const [own] = (await this.database.query(FIND, [this.schema])) as { isNew: boolean }[];
    if (own === undefined) return undefined;
    if (((await this.database.query(WAITING, [own.isNew])) as unknown[]).length === 0)
      return undefined;
    const error = misconfigured(
      `Events wait in millrace_outbox of the default schema, but the outbox now uses "${this.schema}". Give MillraceOutboxModule the old schema, mostly 'public', until they are published.`,
    );
    if (own.isNew) throw error;
    return error;
  }
}
