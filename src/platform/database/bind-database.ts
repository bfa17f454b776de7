import { escapeIdentifier } from 'pg';
import type {
  InstallationChange,
  InstallationFacts,
  SharedKeys,
} from '#kafka/transport/installation/installation-log.js';
import type { PoolPlan } from '#lib/config/database.config.js';
import type { KafkaRestore, MovedPartition } from '#lib/config/kafka.config.js';
import type { Settings } from '#lib/config/settings.js';
import { acceptRestore } from '#lib/database/failover/heartbeat-table.js';
import { EPOCH_STEP, isPlausible, type Heartbeat } from '#lib/database/failover/heartbeat.js';
import { ForeignSchema, NO_PRIVILEGE } from '#lib/database/migrate-schema.js';
import { describeDatabase, type Session } from '#lib/database/session.js';
import { newUid } from '#lib/entities/ids.js';
import { errorCode } from '#lib/errors/error-code.js';
import { messageOf } from '#lib/errors/message-of.js';
import { isRestored, raiseOwnerEpochs } from '../backup/after-restore.js';
import { moveInto, requireOpen } from '../migrate/gates.js';
import { requireDatabaseFormat } from '../data-format.js';
import type { PlatformLog } from '../supervised-process.js';
import { checkEncryptionKey } from './encryption-key.js';
import { InstallationTopic } from './installation-topic.js';
import { KafkaCheck } from './kafka-check.js';
import { checkHomes, nextHome, type Home, type ModuleFacts } from './module-homes.js';
import { waitForOlderProcesses } from './older-processes.js';
import { OwnKeys, unreadableFor } from './own-keys.js';
import { schemasAmong } from './pool-sizes.js';
import { prepareDatabase, whenAvailable } from './prepare-database.js';
import { readMarks } from './stored-marks.js';

const TOKENS_END = 'Earlier portal links, sessions and read tokens no longer work.';

interface Schema {
  readonly module: string;
  readonly place: string;
  readonly database: string;
  readonly hasMigrations: boolean;
}

/** The result of `bindDatabase`, which the application needs for its start. */
export interface Binding {
  readonly pools: PoolPlan;
  /** Kafka's copy of each module's heartbeat. A schema that lacks it has lost commits. */
  readonly heartbeats: ReadonlyMap<string, Heartbeat>;
  readonly places: ReadonlyMap<string, string>;
  readonly restores: readonly KafkaRestore[];
  readonly moved: readonly MovedPartition[];
}

/** Object ids repeat on other servers. A host may withhold the server's own id. */
async function serverIdOf(session: Session): Promise<string> {
  const rows = await session.query<unknown[]>(
    `SELECT WHERE has_function_privilege('pg_control_system()', 'EXECUTE')`,
  );
  if (rows.length === 0) return '';
  const [{ id }] = await session.query<[{ id: string }]>(
    'SELECT system_identifier::text AS id FROM pg_control_system()',
  );
  return id;
}

/** The existing schemas of the process's modules. */
export async function schemasIn(
  session: Session,
  settings: Pick<Settings, 'modules'>,
): Promise<readonly Schema[]> {
  return session.query(
    `SELECT nspname AS module, concat_ws('/', $2::text, d.oid, n.oid) AS place, datname AS database,
       EXISTS (SELECT FROM pg_class WHERE relnamespace = n.oid AND relname = 'migrations')
         AS "hasMigrations"
     FROM pg_namespace n, pg_database d WHERE nspname = ANY ($1) AND datname = current_database()`,
    [schemasAmong(settings), await serverIdOf(session)],
  );
}

/** A dump without data has the table, but no row in it. */
async function isMigrated(session: Session, schema: Schema | undefined): Promise<boolean> {
  if (!schema?.hasMigrations) return false;
  const first = `SELECT FROM ${escapeIdentifier(schema.module)}.migrations LIMIT 1`;
  const rows = await session.query<unknown[]>(first).catch((error: unknown) => {
    // The rows may well be there, so the operator must not be told to give them up.
    throw errorCode(error) === NO_PRIVILEGE ? new ForeignSchema(schema.module) : error;
  });
  return rows.length > 0;
}

/** Only reads, so a dump can still be restored into a refused database. */
async function check(topic: InstallationTopic, settings: Settings, log: PlatformLog) {
  const { url: databaseUrl, abandoned } = settings.database;
  const modules = schemasAmong(settings);
  requireOpen(settings.kafka.brokers.join(','), await topic.patiently(() => topic.gate.closedBy()));
  // Kafka first: a replica that starts now writes to the database before it writes there.
  const known = await topic.read();
  const publishers = await topic.publishersAmong(modules.filter((each) => !known.homes.has(each)));
  const { facts, needed } = await whenAvailable(databaseUrl, log, async (session) => {
    requireOpen(describeDatabase(databaseUrl), await moveInto(session));
    const stored = await checkEncryptionKey(session, {
      ...settings,
      retired: known.keys?.retired ?? [],
    });
    const schemas = await schemasIn(session, settings);
    const found: ModuleFacts[] = [];
    for (const module of modules) {
      const schema = schemas.find((each) => each.module === module);
      found.push({
        module,
        home: known.homes.get(module),
        hasPublished: publishers.includes(module),
        place: schema?.place,
        isMigrated: await isMigrated(session, schema),
      });
    }
    return { facts: found, needed: stored.needed };
  });
  const keys = new OwnKeys(settings.keys).join(known.keys, needed);
  const abandoning = checkHomes(facts, describeDatabase(databaseUrl), abandoned);
  return { known, keys, abandoning };
}

/** Refuses a key that a running process lacks. One that has only an abandoned key ends instead. */
async function checkProcesses(
  topic: InstallationTopic,
  known: InstallationFacts,
  { needed }: SharedKeys,
): Promise<void> {
  const replaces = known.keys?.needed.some((each) => !needed.includes(each));
  if (replaces || unreadableFor(known.processes.values(), needed) === undefined) return;
  const { processes } = await topic.patiently(() => topic.records.callRoll());
  const refusal = unreadableFor(processes.values(), needed);
  if (refusal !== undefined) throw refusal;
}

/** The homes that Kafka must learn, so that the modules live in these schemas. */
export function changedHomes(
  known: InstallationFacts,
  schemas: readonly Schema[],
): Map<string, Home> {
  return new Map(
    schemas.flatMap(({ module, place, database }) => {
      const home = nextHome(known.homes.get(module), place, database);
      return home === undefined ? [] : [[module, home] as const];
    }),
  );
}

/** The modules whose restore the operator declares with a name that Kafka does not know yet. */
function declaredRestores(settings: Settings, known: InstallationFacts): readonly string[] {
  const name = settings.database.declaredRestore;
  return schemasAmong(settings).filter((each) => name && known.databaseRestores.get(each) !== name);
}

/**
 * Lets the rows of the modules that the operator has restored win over Kafka's newer states. Any
 * other database that has gone back counts as a failover.
 * @param moved the modules at a new place, as after `pg_restore`
 * @returns those modules, and what Kafka must learn
 */
async function acceptRestores(
  settings: Settings,
  log: PlatformLog,
  known: InstallationFacts,
  moved: ReadonlyMap<string, Home>,
) {
  const { url, declaredRestore: name } = settings.database;
  const modules = schemasAmong(settings);
  const declared = declaredRestores(settings, known);
  const isCertain = isRestored(settings.storage.dataDir);
  const restored = modules.filter(
    (each) => isCertain || moved.has(each) || declared.includes(each),
  );
  if (restored.length > 0)
    await whenAvailable(url, log, async (session) => {
      for (const each of restored) {
        const newName = declared.includes(each) ? name : undefined;
        await acceptRestore(session, each, {
          newPlace: moved.get(each)?.place,
          newName,
          isCertain,
        });
        // At its first start, a module has no earlier owners.
        if (!known.homes.has(each)) continue;
        const last = known.heartbeats.get(each);
        const epoch = last !== undefined && isPlausible(last, Date.now()) ? last.epoch : 0;
        await raiseOwnerEpochs(session, [each], epoch + EPOCH_STEP);
      }
    });
  if (declared.length > 0)
    log.warn(`The rows of ${declared.join(', ')} count as restored. ${TOKENS_END}`);
  const change: InstallationChange = {
    heartbeats: new Map(
      restored.filter((each) => known.heartbeats.has(each)).map((each) => [each, null]),
    ),
    databaseRestores: new Map(declared.map((each) => [each, name!])),
  };
  return { restored, change };
}

/**
 * Compares the database and the encryption key with what Kafka knows of the installation, prepares
 * the database, and makes it the home of the process's modules (docs/design/start.md).
 * @param stopping ends the waiting for Kafka, and for the processes of an older version
 * @throws StartRefused if a module's rows are in another database or belong to another Kafka, and
 *   as `prepareDatabase` does
 */
export async function bindDatabase(
  settings: Settings,
  log: PlatformLog,
  stopping: AbortSignal,
): Promise<Binding> {
  const topic = new InstallationTopic(settings.kafka, log, stopping);
  try {
    // A wrong setting must show before the operator stops the older version.
    let checked = await check(topic, settings, log);
    const { url } = settings.database;
    if (await waitForOlderProcesses(topic, url, log, stopping)) {
      // An older process may have been stopped in the middle of its migrations.
      await whenAvailable(url, log, (session) => requireDatabaseFormat(url, session));
      checked = await check(topic, settings, log);
    }
    const { known, keys, abandoning } = checked;
    if (keys !== undefined) await checkProcesses(topic, known, keys);
    const pools = await prepareDatabase(settings, log, known.keys?.retired);
    const { schemas, marks } = await whenAvailable(settings.database.url, log, async (session) => ({
      schemas: await schemasIn(session, settings),
      marks: await readMarks(session, schemasAmong(settings)),
    }));
    const kafka = new KafkaCheck(topic, settings, log, marks);
    const leaders = await topic.patiently(() => topic.leaders());
    const homes = changedHomes(known, schemas);
    const isDatabaseOld =
      declaredRestores(settings, known).length > 0 ||
      homes.keys().some((each) => known.homes.has(each));
    // If both servers have gone back, neither knows what was revoked or deleted since.
    const restores = await topic.patiently(() =>
      kafka.compare(leaders, async (isDetected) => {
        if (isDatabaseOld || !isDetected) await topic.noteRestore(settings.keys);
      }),
    );
    if (isRestored(settings.storage.dataDir)) await topic.noteRestore(settings.keys);
    // The process may be needed to free space in Kafka. Its KafkaWatch tries again.
    await kafka.mark(leaders).catch((error: unknown) => {
      log.warn(`This process may miss a restore of Kafka: ${messageOf(error)}`);
    });
    const { restored, change } = await acceptRestores(settings, log, known, homes);
    // Before the homes, because afterwards no start would see that `access` has moved.
    if (restored.includes('access') || isRestored(settings.storage.dataDir))
      await topic.write({ tokenSalt: newUid() });
    if (homes.has('access') && known.homes.has('access'))
      log.warn(`The keys and tenants are in another database now. ${TOKENS_END}`);
    await topic.write({ keys, homes, ...change });
    // Processes with different keys may have found the topic empty at the same time.
    if (keys !== undefined) new OwnKeys(settings.keys).requireCurrent((await topic.read()).keys);
    if (abandoning.length > 0)
      log.warn(`The former rows of ${abandoning.join(', ')} are abandoned.`);
    const heartbeats = new Map([...known.heartbeats].filter(([each]) => !restored.includes(each)));
    const places = new Map(schemas.map(({ module, place }) => [module, place]));
    return { pools, heartbeats, places, restores, moved: known.moved };
  } finally {
    await topic.close();
  }
}
