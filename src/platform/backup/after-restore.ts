import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';

import { raiseEpochsIn } from '#lib/database/failover/heartbeat-table.js';
import { epochAt } from '#lib/database/failover/heartbeat.js';
import { withSession, type Session } from '#lib/database/session.js';
import { CONFIRM_RESTORE } from '#model/access/restore.js';
import { moduleNames } from '#model/module-names.js';
import type { PlatformLog } from '../supervised-process.js';

/** This file is in a restored data directory until its first start. */
export const RESTORED = 'restored';

/** Warns the operator after any restore, and names the next steps. */
export const RESTORE_WARNING = `A restore undoes later revocations and deletions. So the keys that it brings back may only publish, and its webhooks and batch subscriptions send nothing. ${CONFIRM_RESTORE} Earlier portal links, sessions and read tokens no longer work.`;

/** Whether no start has completed the directory's restore yet. */
export const isRestored = (dataDir: string): boolean => existsSync(join(dataDir, RESTORED));

/**
 * Raises the owner epochs of restored modules to the seconds since 2026. Otherwise they would
 * repeat those after the backup. A worker's receipt for a lost event would then acknowledge the new
 * event at its offset, or wait for an owner that never comes (ADR 169).
 * @param atLeast an epoch above those that a failover may have given out since the backup
 */
export async function raiseOwnerEpochs(
  session: Session,
  modules: readonly string[],
  atLeast = 1,
): Promise<void> {
  const tables = await session.query<{ name: string }[]>(
    `SELECT format('%I.%I', schemaname, tablename) AS name FROM pg_tables
     WHERE schemaname = ANY ($1) AND tablename = 'partition_floors'`,
    [modules],
  );
  const epoch = Math.max(atLeast, epochAt(Date.now()));
  // This runs before the migrations. Without the setting, a trigger of 0.4.0 refuses the change.
  await session.query('SET millrace.data_format = 3');
  for (const { name } of tables) await session.query(raiseEpochsIn(name, 'owner_epoch', epoch));
}

const EXPORT_RESTORED = {
  code: 'SUBSCRIPTIONS.RESTORE_UNCONFIRMED',
  message:
    'A restore has stopped this export, which you may have cancelled since. Retry it if not.',
};

/** An export needs no key to send events away. As a failed one, it waits for a person. */
async function stopExports(session: Session): Promise<void> {
  const tables = await session.query<unknown[]>(
    `SELECT WHERE to_regclass('batches.jobs') IS NOT NULL`,
  );
  if (tables.length === 0) return;
  await session.query(
    `UPDATE batches.jobs SET status = 'failed', error = $1, error_since = now(), ended_at = now()
     WHERE is_export AND status = 'running'`,
    [JSON.stringify(EXPORT_RESTORED)],
  );
}

/**
 * At the first start after `millrace restore`, raises the owner epochs of all modules, also of those
 * that do not run now. Call it after `bindDatabase`, which ends the earlier tokens, and before any
 * module runs.
 */
export async function completeRestore(
  dataDir: string,
  databaseUrl: string,
  log: PlatformLog,
): Promise<void> {
  if (!isRestored(dataDir)) return;
  await withSession(databaseUrl, async (session) => {
    await raiseOwnerEpochs(session, moduleNames);
    await stopExports(session);
  });
  await rm(join(dataDir, RESTORED));
  log.warn(
    `This is the first start after a restore. Later events are gone, and later deliveries may come again. ${RESTORE_WARNING}`,
  );
}
