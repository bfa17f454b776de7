import { TopicNames } from '#kafka/transport/wire/topic-names.js';
import { unlessAborted } from '#lib/async/wait.js';
import { lockDataDir } from '#lib/config/data-dir-lock.js';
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
import { startEmbeddedPostgres } from './postgres/embedded-postgres.js';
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

/** What the start of a server needs besides the settings. */
interface ServerStart {
  /** Gets what must be stopped or released. */
  readonly started: AsyncDisposableStack;
  readonly log: PlatformLog;
  readonly onSpawned: () => void;
  /** Ends the restarts. */
  readonly draining: AbortSignal;
}

async function databaseOf(
  { storage, database }: RequestedSettings,
  { started, log, onSpawned, draining }: ServerStart,
): Promise<string> {
  if (database.url !== undefined) {
    onSpawned();
    return database.url;
  }
  const postgres = await startEmbeddedPostgres(storage.dataDir, log, onSpawned, draining);
  started.defer(() => postgres.stop());
  return postgres.url;
}

async function brokersOf(
  { storage: { dataDir, reserveBytes = 0, isDisposable }, kafka, notifications }: RequestedSettings,
  { started, log, onSpawned, draining }: ServerStart,
): Promise<{ readonly brokers: readonly string[]; readonly embedded?: EmbeddedBroker }> {
  if (kafka.brokers !== undefined) {
    onSpawned();
    return { brokers: kafka.brokers };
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
  const embedded = await startEmbeddedBroker({ ...options, containerHost, isOpen, usersFile }, log);
  started.defer(() => embedded.stop());
  return { brokers: [embedded.address], embedded };
}

const hasEmbeddedServer = ({ database, kafka }: RequestedSettings): boolean =>
  database.url === undefined || kafka.brokers === undefined;

/** Each takes 2 to 10 MB in Postgres. Two for each module: with one, a busy queue fell behind. */
const CONNECTIONS_IN_SMALL_MEMORY = 26;

const connectionsFor = ({ database: { url, connections } }: RequestedSettings) =>
  connections ?? (url === undefined && HAS_SMALL_MEMORY ? CONNECTIONS_IN_SMALL_MEMORY : undefined);

/** Starts both servers at the same time. If one fails, it still waits for the other. */
async function startServers(requested: RequestedSettings, start: ServerStart) {
  const { dataDir } = requested.storage;
  // Without embedded servers, the directory contains only keys, which processes may share.
  if (hasEmbeddedServer(requested)) {
    await requireDirectoryFormat(dataDir);
    start.started.adopt(await lockDataDir(dataDir), (lock) => lock.release());
  }
  await refuseMovedData(dataDir, requested);
  const [database, kafka] = [databaseOf(requested, start), brokersOf(requested, start)];
  await Promise.allSettled([database, kafka]);
  return { url: await database, ...(await kafka) };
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
  const started = new AsyncDisposableStack();
  let stopped: Promise<void> | undefined;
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
    const start = { started, log, onSpawned: countDown, draining: stopping };
    const { url, brokers, embedded } = await startServers(chosen, start);
    const { adminKeyCreated, encryptionKeyCreated, ...keys } = await loadInstallationKeys(
      dataDir,
      requested.keys,
    );
    const sasl = embedded?.login ?? requested.kafka.sasl;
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
    const lacking = embedded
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
      // A second `disposeAsync` would not wait for the first.
      stop: () => (stopped ??= started.disposeAsync()),
    };
  } catch (error) {
    await started.disposeAsync();
    throw await explained(dataDir, dataDirFailure(error, dataDir));
  }
}
