import { MIN_DATABASE_CONNECTIONS } from '#common/config/database.config.js';
import { StartRefused } from '#common/config/start-refused.js';
import type { ModuleName } from '#kafka/contracts/module-names.js';

/** The modules that have a schema and a pool. The first ones get the connections that are left. */
export const modulesWithSchema: readonly ModuleName[] = [
  'queues',
  'webhooks',
  'batches',
  'streams',
  'activity',
  'subscriptions',
  'catalog',
  'access',
  'ingest',
];

/** For the checks of a process that starts, and for an operator. */
const SPARE_CONNECTIONS = 2;
const DEFAULT_CONNECTIONS = modulesWithSchema.length * 5 + SPARE_CONNECTIONS;
/** PgBouncer's `default_pool_size`. Further clients would wait, and no query reveals the size. */
const DEFAULT_BEHIND_POOLER = 20;

/** The facts that limit the connections to Postgres. */
export interface ConnectionLimits {
  /** `MILLRACE_DATABASE_CONNECTIONS` */
  readonly wanted: number | undefined;
  /** The lower of the limits of the server and the database. */
  readonly allowed: number;
  /** The user's CONNECTION LIMIT; null: none. */
  readonly allowedToUser: number | null;
  /** The modules of this process. */
  readonly modules: readonly string[];
  readonly isPooled: boolean;
}

/** @throws StartRefused if a module would get no connection */
function divide(connections: number, modules: readonly string[]): Readonly<Record<string, number>> {
  const { length } = modules;
  const shared = connections - SPARE_CONNECTIONS;
  if (shared < length)
    throw new StartRefused(
      `Postgres allows the user of DATABASE_URL ${connections} connections, and Millrace needs ${length + SPARE_CONNECTIONS}. Raise max_connections or the CONNECTION LIMIT.`,
    );
  return Object.fromEntries(
    modules.map((module, index) => [module, Math.ceil((shared - index) / length)]),
  );
}

/**
 * Divides the connections among all modules, also among those of other processes. So the sum is the
 * same in every layout, and a module that waits for another one never holds that one's connections.
 * A user whose limit is too low for all modules can only be this process's own, so that limit is
 * divided among the modules of the process.
 * @returns the size of each module's pool
 * @throws StartRefused if a module would get no connection
 */
export function poolSizesOf(limits: ConnectionLimits): Readonly<Record<string, number>> {
  const { wanted, allowed, allowedToUser, modules, isPooled } = limits;
  const limit = wanted ?? (isPooled ? DEFAULT_BEHIND_POOLER : DEFAULT_CONNECTIONS);
  if (allowedToUser === null || allowedToUser >= MIN_DATABASE_CONNECTIONS)
    return divide(Math.min(limit, allowed, allowedToUser ?? Infinity), modulesWithSchema);
  const shares = divide(Math.min(limit, allowed), modulesWithSchema);
  const own = modulesWithSchema.filter((module) => modules.includes(module));
  return Object.fromEntries(
    Object.entries(divide(allowedToUser, own)).map(([module, size]) => [
      module,
      Math.min(size, shares[module]!),
    ]),
  );
}
