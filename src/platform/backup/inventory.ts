import { spawnSync } from 'node:child_process';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';

import { postgresArguments } from '../postgres/embedded-postgres.js';
import { findPostgresBinaries } from '../postgres/postgres-binaries.js';
import { openForChild } from '../postgres/reachable-directory.js';
import { runnableBinaries } from '../postgres/runnable-binaries.js';
import { BackupFailed } from './backup.errors.js';

/** The sorted ids of the keys and tenants that a restore brings back. */
export interface Inventory {
  readonly keys: readonly string[];
  /** The registered ones, and those that a key or a subscription only names. */
  readonly tenants: readonly string[];
}

/** In hexadecimal digits, because the single-user mode escapes nothing in its output. */
const QUERY = `SELECT encode(convert_to(json_build_object(
  'keys', ARRAY(SELECT id FROM access.keys ORDER BY 1),
  'tenants', ARRAY(SELECT id FROM access.tenants WHERE status = 'active'
    UNION SELECT tenant FROM access.keys WHERE tenant IS NOT NULL
    UNION SELECT tenant FROM subscriptions.subscriptions WHERE tenant IS NOT NULL ORDER BY 1)
  )::text, 'UTF8'), 'hex') AS inventory`;

/** The single-user mode opens no port. */
const ANY_PORT = 5432;

/**
 * Asks the stopped Postgres of a data directory, in single-user mode and as its owner. So the answer
 * is exact for every archive, also for that of a stopped Millrace.
 * @throws BackupFailed, StartRefused
 */
export async function inventoryOf(dataDir: string): Promise<Inventory> {
  const directory = join(dataDir, 'postgres');
  const { uid, gid } = await stat(directory);
  const user = process.getuid?.() === 0 ? { uid, gid } : undefined;
  const { postgres } = await runnableBinaries(findPostgresBinaries(), user, dataDir);
  const { path, handle } = await openForChild(directory);
  const args = ['--single', ...postgresArguments(path, ANY_PORT), 'postgres'];
  const { stdout, stderr, error } = spawnSync(postgres, args, {
    ...user,
    cwd: '/',
    env: { ...process.env, LC_ALL: 'C' },
    stdio: ['pipe', 'pipe', 'pipe', handle.fd],
    // Each line is a statement.
    input: `${QUERY.replaceAll('\n', ' ')}\n`,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  await handle.close();
  const hex = /inventory = "(\w+)"/.exec(stdout)?.[1];
  if (hex !== undefined) return JSON.parse(Buffer.from(hex, 'hex').toString()) as Inventory;
  throw new BackupFailed(
    /(?:ERROR|FATAL|PANIC): +(.+)/.exec(stderr)?.[1] ?? error?.message ?? stderr,
  );
}
