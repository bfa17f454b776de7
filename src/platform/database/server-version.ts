import { StartRefused } from '#lib/config/start-refused.js';

/** The scheduler's tables have multiranges. */
const OLDEST_MAJOR = 14;

/**
 * @param version Postgres's `server_version`, such as `16.4 (Debian 16.4-1)`
 * @throws StartRefused if the server is too old
 */
export function requireServerVersion(version: string): void {
  if (Number.parseInt(version, 10) < OLDEST_MAJOR)
    throw new StartRefused(
      `DATABASE_URL names PostgreSQL ${version}. Millrace needs ${OLDEST_MAJOR} or newer.`,
    );
}
