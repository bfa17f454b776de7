import { StartRefused } from '#common/config/start-refused.js';
import { moduleNames, type ModuleName } from '#kafka/contracts/module-names.js';

/** The modules that store nothing. */
const WITHOUT_SCHEMA: readonly ModuleName[] = ['cluster'];
/** They get the connections that are left, in this order. */
const BUSIEST: readonly ModuleName[] = [
  'queues',
  'webhooks',
  'ingest',
  'scheduler',
  'batches',
  'streams',
  'activity',
  'subscriptions',
  'catalog',
];

/** The modules that have a schema and a pool, the busiest first. */
export const modulesWithSchema: readonly ModuleName[] = [
  ...new Set([...BUSIEST, ...moduleNames]),
].filter((module) => !WITHOUT_SCHEMA.includes(module));

/** Those of a process's modules that have a schema. */
export const schemasAmong = ({
  modules,
}: {
  readonly modules: readonly string[];
}): readonly string[] => modulesWithSchema.filter((module) => modules.includes(module));

/** For the checks of a process that starts, and for an operator. */
const SPARE_CONNECTIONS = 2;
const LEAST_FOR_ALL = modulesWithSchema.length + SPARE_CONNECTIONS;
/** Two instances fit into the 97 that Postgres allows by default, as during a rolling update. */
const DEFAULT_CONNECTIONS = 48;
/** PgBouncer's `default_pool_size`. Further clients would wait, and no query reveals the size. */
const DEFAULT_BEHIND_POOLER = 20;

/** The facts that limit the connections to Postgres. */
export interface ConnectionLimits {
  /** `MILLRACE_DATABASE_CONNECTIONS` */
  readonly wanted: number | undefined;
  /** The lowest of the limits of the server, the database and Pgpool-II. */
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
      `Postgres allows the user of DATABASE_URL ${connections} connections, and Millrace needs ${length + SPARE_CONNECTIONS}. Raise max_connections, the CONNECTION LIMIT or Pgpool-II's num_init_children.`,
    );
  return Object.fromEntries(
    modules.map((module, index) => [module, Math.ceil((shared - index) / length)]),
  );
}

/**
 * Divides the connections among all modules, also among those of other processes. So the sum is the
 * same in every layout, and a module that waits for another one never holds that one's connections.
 * A server, database or user whose limit is too low for all modules can only be this process's own,
 * so that limit is divided among the modules of the process.
 * @returns the size of each module's pool
 * @throws StartRefused if a module would get no connection
 */
export function poolSizesOf(limits: ConnectionLimits): Readonly<Record<string, number>> {
  const { wanted, allowed, allowedToUser, modules, isPooled } = limits;
  const limit = wanted ?? (isPooled ? DEFAULT_BEHIND_POOLER : DEFAULT_CONNECTIONS);
  if (limit < LEAST_FOR_ALL)
    throw new StartRefused(`MILLRACE_DATABASE_CONNECTIONS must be at least ${LEAST_FOR_ALL}.`);
  const ofPostgres = [allowed, allowedToUser ?? Infinity];
  const shared = ofPostgres.filter((each) => each >= LEAST_FOR_ALL);
  const shares = divide(Math.min(limit, ...shared), modulesWithSchema);
  if (shared.length === ofPostgres.length) return shares;
  const own = modulesWithSchema.filter((module) => modules.includes(module));
  return Object.fromEntries(
    Object.entries(divide(Math.min(...ofPostgres), own)).map(([module, size]) => [
      module,
      Math.min(size, shares[module]!),
    ]),
  );
}
