import type { Query } from '../database.js';
import { argumentInvalid } from '../errors.js';
import type { Connection } from '../http/connection.js';
import { foldersUpwards } from '../http/dev-server.js';
import { hostProcess } from '../runtime.js';
import type { Statements } from './sql.js';

/** The name in the package.json of the working directory, or of the nearest one above it. */
function packageName(): string | undefined {
  const host = hostProcess();
  for (const folder of host ? foldersUpwards(host) : []) {
    const fs = host!.getBuiltinModule('fs');
    const file = `${folder}/package.json`;
    if (fs.existsSync(file)) return host!.getBuiltinModule('module').createRequire(file)(file).name;
  }
  return undefined;
}

/**
 * Keeps a second service out of the tables, where each relay would publish the other's
 * events with its own key. A service is the same as before if its package's name or its key is, so
 * either of them may change. A process that lacks one of them, such as a migration, is not checked.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID
 */
export async function claimTables(
  query: Query,
  sql: Statements,
  connection: Connection | undefined,
): Promise<void> {
  const [name, key] = [packageName(), await connection?.keyDigest()];
  if (!name || !key) return;
  if ((await query(sql.claim, [`package ${name}\nkey ${key}`])).length > 0) return;
  throw argumentInvalid(
    `Another service uses the outbox of this database, and would publish the events of "${name}" with its own key. Give this one its own tables, with the option { schema: 'its_name' }. If both are one service, start this one once with the other's API key.`,
  );
}
