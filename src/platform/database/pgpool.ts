import { DatabaseError } from 'pg';
import { StartRefused } from '#lib/config/start-refused.js';
import { meansDatabaseUnavailable } from '#lib/database/database.errors.js';
import { describeDatabase, type Session } from '#lib/database/session.js';

/** The settings that must be off, and what Pgpool-II does otherwise. */
const HARMFUL = {
  load_balance_mode: 'may send reads to a replica',
  // The cache also ignores the search path, so one module would get the rows of another.
  memory_cache_enabled: 'answers reads from a cache',
};

/**
 * A setting of Pgpool-II; undefined: the peer is something else. Only this question tells, because
 * Pgpool-II passes on a real process id. Postgres logs it as an error, with the comment.
 */
async function settingOf(session: Session, name: string): Promise<string | undefined> {
  try {
    const [row] = await session.query<Record<string, string>[]>(
      `PGPOOL SHOW ${name} /* Millrace looks for Pgpool-II. This error is harmless. */`,
    );
    return row?.[name];
  } catch (error) {
    if (error instanceof DatabaseError && !meansDatabaseUnavailable(error)) return undefined;
    throw error;
  }
}

/**
 * Checks that Pgpool-II, if it is the peer, lets the primary answer each read. A trial read would
 * not show that, because Pgpool-II draws a server for each session
 * (docs/design/foundations.md#reads-must-reach-the-primary).
 * @throws StartRefused
 */
export async function requirePgpoolOnPrimary(databaseUrl: string, session: Session): Promise<void> {
  for (const [name, harm] of Object.entries(HARMFUL)) {
    const value = await settingOf(session, name);
    if (value === undefined) return;
    if (value !== 'off')
      throw new StartRefused(
        `Pgpool-II at ${describeDatabase(databaseUrl)} ${harm}, and Millrace must read its own writes. Set ${name} = off, or set DATABASE_URL to the primary.`,
      );
  }
}

/** How many clients Pgpool-II serves at once; undefined: the peer is something else. */
export async function pgpoolSessions(session: Session): Promise<number | undefined> {
  const children = await settingOf(session, 'num_init_children');
  if (children === undefined) return undefined;
  return Number(children) - Number(await settingOf(session, 'reserved_connections'));
}
