import { TopicNames } from '#kafka/transport/wire/topic-names.js';
import { unlessAborted } from '#lib/async/wait.js';
import { lockDataDir, type DataDirLock } from '#lib/config/data-dir-lock.js';
import { loadInstallationKeys, removeEncryptionKey } from '#lib/config/key-files.js';
import type { Overrides, RequestedSettings, Settings } from '#lib/config/settings.js';
import { StartRefused } from '#lib/config/start-refused.js';
import { withSession } from '#lib/database/session.js';
import { messageOf } from '#lib/errors/message-of.js';
import { defaultReserveOf, diskSpaceOf, inMegabytes } from '#lib/health/disk-space.js';
import { HAS_SMALL_MEMORY } from '#lib/quota/small-memory.js';
import { completeRestore } from './backup/after-restore.js';
import { dataDirFailure, makeDataDir } from './data-dir.js';
import {
  raiseDirectoryFormat,
  requireDatabaseFormat,
  requireDirectoryFormat,
} from './data-format.js';
import { EncryptionKeyRefused } from './database/own-keys.js';
import { startEmbeddedBroker, type EmbeddedBroker } from './embedded-broker.js';
import { refuseMovedData } from './migrate/move-files.js';
import { startEmbeddedPostgres, type EmbeddedPostgres } from './postgres/embedded-postgres.js';
import type { PlatformLog } from './supervised-process.js';

/** The complete settings of the application, and the embedded servers behind them. */
export interface Platform {
  readonly settings: Settings;
  /** The part of the settings that the platform has provided, for the application's namespaces. */
  readonly overrides: Overrides;
  /** True at the start that created the admin key. Only this start shows it. */
  readonly adminKeyCreated: boolean;
  /** Stops the embedded servers. Call it after the application has drained. */
  stop(): Promise<void>;
}

/** The resources to release. */
export interface Started {
  lock?: DataDirLock;
  postgres?: EmbeddedPostgres;
  broker?: EmbeddedBroker;
}

/** What the start of a server needs besides the settings. */
interface ServerStart {
  readonly log: PlatformLog;
  readonly onSpawned: () => void;
  /** Ends the restarts. */
  readonly draining: AbortSignal;
}

/** Stops everything, even if one part fails. */
export async function stopAll(started: Started): Promise<void> {
  const outcomes = await Promise.allSettled([started.broker?.stop(), started.postgres?.stop()]);
  await started.lock?.release();
  const failed = outcomes.find((outcome) => outcome.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
}

const outcomeOf = <T>(outcome: PromiseSettledResult<T>): T => {
  if (outcome.status === 'rejected') throw outcome.reason;
  return outcome.value;
};

async function databaseOf(
  { storage, database }: RequestedSettings,
  started: Started,
  { log, onSpawned, draining }: ServerStart,
): Promise<string> {
  if (database.url !== undefined) {
    onSpawned();
    return database.url;
  }
  started.postgres = await startEmbeddedPostgres(storage.dataDir, log, onSpawned, draining);
  return started.postgres.url;
}

async function brokersOf(
  { storage: { dataDir, reserveBytes = 0, isDisposable }, kafka, notifications }: RequestedSettings,
  started: Started,
  { log, onSpawned, draining }: ServerStart,
): Promise<readonly string[]> {
  if (kafka.brokers !== undefined) {
    onSpawned();
    return kafka.brokers;
  }
  const topicPrefixes = [...new TopicNames(kafka.prefix).neededOnFullDisk, notifications.topic];
  const reserve = { bytes: reserveBytes, topicPrefixes };
  const {
    embeddedPort: port,
    externalListener: external,
    containerHost,
    isOpen,
    usersFile,
  } = kafka;
  if (isDisposable) log.warn('With MILLRACE_DISPOSABLE, a power failure loses events.');
  const options = { dataDir, isDisposable, port, external, reserve, onSpawned, draining };
  started.broker = await startEmbeddedBroker({ ...options, containerHost, isOpen, usersFile }, log);
  return [started.broker.address];
}

const hasEmbeddedServer = ({ database, kafka }: RequestedSettings): boolean =>
  database.url === undefined || kafka.brokers === undefined;

/** Each takes 2 to 10 MB in Postgres. Two for each module: with one, a busy queue fell behind. */
const CONNECTIONS_IN_SMALL_MEMORY = 26;

const connectionsFor = ({ database: { url, connections } }: RequestedSettings) =>
  connections ?? (url === undefined && HAS_SMALL_MEMORY ? CONNECTIONS_IN_SMALL_MEMORY : undefined);

/** Starts both servers at the same time and adds them to `started`. */
async function startServers(requested: RequestedSettings, started: Started, start: ServerStart) {
  const { dataDir } = requested.storage;
  // Without embedded servers, the directory contains only keys, which processes may share.
  if (hasEmbeddedServer(requested)) {
    await requireDirectoryFormat(dataDir);
    started.lock = await lockDataDir(dataDir);
  }
  await refuseMovedData(dataDir, requested);
  const [database, brokers] = await Promise.allSettled([
    databaseOf(requested, started, start),
    brokersOf(requested, started, start),
  ]);
  return { url: outcomeOf(database), brokers: outcomeOf(brokers) };
}

/** Chooses the disk's reserve, if an embedded server uses the disk. */
async function withReserve(requested: RequestedSettings): Promise<RequestedSettings> {
  const { dataDir, reserveBytes } = requested.storage;
  if (!hasEmbeddedServer(requested) || reserveBytes !== undefined) return requested;
  const storage = {
    ...requested.storage,
    reserveBytes: defaultReserveOf(await diskSpaceOf(dataDir)),
  };
  return { ...requested, storage };
}

/** Postgres needs this much for two files of its write-ahead log. */
const ROOM_TO_START_BYTES = 32 * 1024 * 1024;

/** Names a full disk as the reason of a failed start. The servers cannot even write their logs then. */
async function explained(dataDir: string, error: unknown): Promise<unknown> {
  const space = await diskSpaceOf(dataDir).catch(() => undefined);
  if (space === undefined || space.freeBytes >= ROOM_TO_START_BYTES) return error;
  return new StartRefused(
    `The disk of ${dataDir} is full: ${inMegabytes(space.freeBytes)} are free. Free some space outside that directory, or enlarge the disk. The start failed with: ${messageOf(error)}`,
  );
}

/**
 * Provides everything that the settings do not name: keys, an embedded Postgres and an embedded
 * broker. With an embedded server, it locks the data directory. Then it binds the database to this
 * installation.
 * @param stopping ends the servers' restarts, and the waiting for Kafka and Postgres; the start
 *   then rejects with its reason
 * @param onSpawned called when both servers are starting: only then is there time for other work
 * @throws StartRefused if something fails; no server is running then
 */
export async function startPlatform(
  requested: RequestedSettings,
  log: PlatformLog,
  stopping: AbortSignal,
  onSpawned: () => void = () => {},
): Promise<Platform> {
  const started: Started = {};
  let toSpawn = 2;
  const countDown = (): void => {
    toSpawn -= 1;
    if (toSpawn === 0) onSpawned();
  };
  const { dataDir } = requested.storage;
  const { ssl, tlsFiles, prefix, abandoned, declaredRestore } = requested.kafka;
  try {
    await makeDataDir(dataDir, log);
    const chosen = await withReserve(requested);
    const start = { log, onSpawned: countDown, draining: stopping };
    const { url, brokers } = await startServers(chosen, started, start);
    const { adminKeyCreated, encryptionKeyCreated, ...keys } = await loadInstallationKeys(
      dataDir,
      requested.keys,
    );
    const sasl = started.broker?.login ?? requested.kafka.sasl;
    const settings = {
      ...chosen,
      keys: { ...chosen.keys, ...keys },
      database: { ...chosen.database, url, connections: connectionsFor(chosen) },
      kafka: { brokers, ssl, tlsFiles, sasl, prefix, abandoned, declaredRestore },
    };
    // The operator's Postgres was checked before anything started.
    if (requested.database.url === undefined)
      await withSession(url, (session) => requireDatabaseFormat(url, session));
    // The Kafka client loads only now, so that it does not delay the servers.
    const { bindDatabase } = await import('./database/bind-database.js');
    const { describeMissingPermissions } = await import('./kafka-permissions.js');
    const lacking = started.broker
      ? undefined
      : await unlessAborted(describeMissingPermissions(settings.kafka), stopping);
    // The start goes on, because somebody may be granting them now.
    if (lacking) log.warn(lacking);
    const bound = bindDatabase(settings, log, stopping).catch(async (error: unknown) => {
      // The operator could take the new file for the original one.
      if (encryptionKeyCreated && error instanceof EncryptionKeyRefused)
        await removeEncryptionKey(dataDir);
      throw lacking && error instanceof StartRefused
        ? new StartRefused(`${error.message} ${lacking}`)
        : error;
    });
    const { pools, heartbeats, places, restores, moved } = await unlessAborted(bound, stopping);
    if (hasEmbeddedServer(requested)) await raiseDirectoryFormat(dataDir);
    await completeRestore(dataDir, url, log);
    const kafka = { ...settings.kafka, restores, moved };
    return {
      settings: { ...settings, kafka },
      overrides: {
        keys,
        database: { url, pools, heartbeats, places },
        // The same objects, so that the application shares the platform's token.
        kafka,
        storage: chosen.storage,
      },
      adminKeyCreated,
      stop: () => stopAll(started),
    };
  } catch (error) {
    await stopAll(started);
    throw await explained(dataDir, dataDirFailure(error, dataDir));
  }
}
