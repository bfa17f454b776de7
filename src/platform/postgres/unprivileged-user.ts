import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { StartRefused } from '#lib/config/start-refused.js';

const run = promisify(execFile);

/** The user that runs a program. */
export interface SystemUser {
  readonly uid: number;
  readonly gid: number;
}

async function idOf(flag: '-u' | '-g', user: string): Promise<number> {
  return Number((await run('id', [flag, user])).stdout);
}

async function find(user: string): Promise<SystemUser | undefined> {
  try {
    const [uid, gid] = await Promise.all([idOf('-u', user), idOf('-g', user)]);
    return { uid, gid };
  } catch {
    return undefined;
  }
}

/**
 * Selects the user for PostgreSQL, which does not run as root: `postgres` if it exists, else
 * `nobody`. Undefined if this process is not root; then PostgreSQL runs as the same user.
 */
export async function unprivilegedUser(): Promise<SystemUser | undefined> {
  if (process.getuid?.() !== 0) return undefined;
  const user = (await find('postgres')) ?? (await find('nobody'));
  if (user !== undefined) return user;
  throw new StartRefused(
    'Postgres cannot run as root, and this system has neither a user "postgres" nor "nobody". Start Millrace as another user, or set DATABASE_URL to use your own Postgres.',
  );
}
