/** Keeps this build from starting beside one with an older format of the data (ADR 282). */
import type { InstallationFacts } from '#kafka/transport/installation/installation-log.js';
import { sleep } from '#lib/async/wait.js';
import { FORMAT } from '#lib/database/format-mark.js';
import { applicationNameOf, type Session } from '#lib/database/session.js';
import type { PlatformLog } from '../supervised-process.js';
import type { InstallationTopic } from './installation-topic.js';
import { modulesWithSchema } from './pool-sizes.js';
import { whenAvailable } from './prepare-database.js';

const POLL_MS = 1_000;
const REPORT_EVERY_MS = 5_000;

/** Names the registered processes that have an older format. */
export const olderProcessesIn = ({ processes }: InstallationFacts): readonly string[] =>
  [...processes.values()]
    .filter(({ format = 1 }) => format < FORMAT)
    .map(({ pid, host }) => `process ${pid} on ${host}`);

/**
 * Finds an older process that misses the roll call, by the names of its sessions. A silent session
 * does not count, because a dead host or a pooler can leave it open for hours.
 */
async function olderClientsOf(session: Session): Promise<readonly string[]> {
  const olderNames = modulesWithSchema.flatMap((module) =>
    Array.from({ length: FORMAT }, (_, format) => applicationNameOf(module, format)),
  );
  const rows = await session.query<{ host: string }[]>(
    `SELECT DISTINCT coalesce(host(client_addr), 'localhost') AS host FROM pg_stat_activity
     WHERE datname = current_database() AND application_name = ANY ($1)
       AND state_change > now() - interval '15 seconds'`,
    [olderNames],
  );
  return rows.map(({ host }) => `a client of Postgres at ${host}`);
}

/**
 * Waits without a limit until no older process of the installation runs. A killed one delays it by
 * one roll call. It changes no data, so the operator can still stay with the older version.
 * @returns whether one was running
 */
export async function waitForOlderProcesses(
  topic: InstallationTopic,
  databaseUrl: string,
  log: PlatformLog,
  stopping: AbortSignal,
): Promise<boolean> {
  for (let reportAt = 0; ; await sleep(POLL_MS, stopping)) {
    stopping.throwIfAborted();
    let older = olderProcessesIn(await topic.read());
    if (older.length > 0) {
      if (reportAt === 0) log.warn('Checking for up to 10 s whether an older Millrace still runs.');
      older = olderProcessesIn(await topic.patiently(() => topic.records.callRoll()));
    }
    if (older.length === 0) older = await whenAvailable(databaseUrl, log, olderClientsOf);
    if (older.length === 0) return reportAt > 0;
    if (performance.now() < reportAt) continue;
    log.warn(
      `Waiting for an older Millrace to stop: ${older.join(', ')}. The two versions cannot run side by side. Stop all older processes, and this one goes on by itself: see docs/operations/upgrade.md.`,
    );
    reportAt = performance.now() + REPORT_EVERY_MS;
  }
}
