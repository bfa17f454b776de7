import { fork, type ChildProcess } from 'node:child_process';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { CLIENT_ID } from '#kafka/client/network/connection-options.js';
import type { ExternalListener } from '#lib/config/kafka.config.js';
import { StartRefused } from '#lib/config/start-refused.js';
import { isJsonObject } from '#lib/json/json-object.js';
import { HAS_SMALL_MEMORY } from '#lib/quota/small-memory.js';
import { keepBrokerLogin, loginArguments, type BrokerLogin } from './broker-login.js';
import {
  checkListener,
  checkUsersFile,
  listenerArguments,
  listenerWarning,
} from './external-listener.js';
import { listenBriefly } from './free-port.js';
import { portFault } from './listening.js';
import { lastLines, openLogFile } from './log-file.js';
import { readyMessage, type Announcement } from './ready-message.js';
import { commandLineOf, endProcess, waitUntilGone } from './running-processes.js';
import {
  ended,
  hasExited,
  SupervisedProcess,
  type PlatformLog,
  type ProcessPlan,
} from './supervised-process.js';

/** A running embedded broker. */
export interface EmbeddedBroker {
  /** `127.0.0.1:9092`. */
  readonly address: string;
  /** Undefined if the broker is open. */
  readonly login?: BrokerLogin;
  /** The broker's process id; undefined during a restart. */
  readonly pid: () => number | undefined;
  stop(): Promise<void>;
}

/** Options of the embedded broker. */
export interface BrokerOptions {
  readonly dataDir: string;
  /** The broker does not wait for the disk. */
  readonly isDisposable?: boolean;
  /** The broker neither expires nor compacts records. */
  readonly keepsAll?: boolean;
  /** 0 selects a free port, which the broker keeps after a restart. */
  readonly port: number;
  /** Clients on this machine need no login. */
  readonly isOpen?: boolean;
  /** A file with further users of the broker. */
  readonly usersFile?: string;
  readonly external?: ExternalListener;
  /** The name that containers use. The broker then listens on all addresses, without a login. */
  readonly containerHost?: string;
  /** Bytes of the disk that only the topics with these prefixes may use; default: none. */
  readonly reserve?: { readonly bytes: number; readonly topicPrefixes: readonly string[] };
  /** The broker's program; default: the built one. */
  readonly program?: string;
  /** Called when the process exists, long before the broker is ready. */
  readonly onSpawned?: () => void;
  /** Ends the restarts. */
  readonly draining?: AbortSignal;
}

const HOST = '127.0.0.1';
const builtProgram = fileURLToPath(import.meta.resolve('millrace-broker/main'));
/** How long a broker may take to end after its channel to the parent has closed. */
const EXIT_MS = 10_000;
/**
 * The young generation is small, because the broker has few objects. The old generation is large,
 * because V8 counts buffers there, and would otherwise run a full collection every ten megabytes.
 * With `--expose-gc`, the broker collects by the bytes that pass through it.
 */
const EXEC_ARGV = [
  '--enable-source-maps',
  '--max-semi-space-size=4',
  '--initial-old-space-size=48',
  // Otherwise V8 lets garbage grow to several times the live data.
  '--heap-growing-percent=50',
  ...(HAS_SMALL_MEMORY ? ['--expose-gc'] : []),
];
/**
 * More than Node's 4 threads, so that reads do not wait for the syncs of many partitions. The arena
 * limit keeps glibc from reserving memory for each thread.
 */
const ENVIRONMENT = { UV_THREADPOOL_SIZE: '16', MALLOC_ARENA_MAX: '2' };

const hostOf = ({ containerHost }: BrokerOptions): string => (containerHost ? '0.0.0.0' : HOST);

async function checkPort(port: number, host: string): Promise<void> {
  await listenBriefly(port, host).catch((error: unknown) => {
    const fault = portFault(error);
    if (fault === undefined) throw error;
    throw new StartRefused(
      `Port ${port} of ${host}, which the embedded broker needs, ${fault}. Set MILLRACE_KAFKA_PORT to a free port, or to 0 for any free port. Or set KAFKA_BROKERS to use your own Kafka.`,
    );
  });
}

/** Waits for the broker of a killed Millrace to end, and stops it if necessary. */
async function stopOrphan(options: BrokerOptions, log: PlatformLog): Promise<void> {
  const content = await readFile(pidFile(options), 'utf8').catch(() => '');
  const pid = Number.parseInt(content, 10);
  if (!(pid > 0) || !(await commandLineOf(pid))?.includes(brokerDirectory(options))) return;
  log.warn(`Waiting for the broker of an earlier run (process ${pid}) to end`);
  if (await waitUntilGone(pid, EXIT_MS)) return;
  await endProcess(pid, [{ signal: 'SIGKILL', timeoutMs: 1_000 }]);
}

const pidFile = ({ dataDir }: BrokerOptions): string => join(dataDir, 'broker.pid');

const brokerDirectory = ({ dataDir }: BrokerOptions): string => join(dataDir, 'kafka');

interface SpawnOptions extends BrokerOptions {
  /** The application of this data directory is only starting, so members of the last one have ended. */
  readonly isFirst: boolean;
}

/** @param log a file descriptor for the broker's output */
function spawnBroker(options: SpawnOptions, port: number, log: number): ChildProcess {
  const host = hostOf(options);
  // The application needs the broker for its drain, also if a signal goes to all processes.
  const args = ['--port', String(port), '--host', host, '--ignore-signals', '--snapshots'];
  const { external, containerHost, reserve, isFirst } = options;
  if (!options.isOpen) args.push(...loginArguments(options.dataDir, options.usersFile));
  if (containerHost) args.push(`--container-host=${containerHost}`);
  if (external) args.push(...listenerArguments(external, !isFirst));
  if (reserve) args.push(`--reserve-bytes=${reserve.bytes}`);
  for (const prefix of reserve?.topicPrefixes ?? []) args.push(`--reserve-topic-prefix=${prefix}`);
  if (options.keepsAll) args.push('--no-cleanup');
  if (isFirst) args.push('--ended-client', CLIENT_ID);
  return fork(
    options.program ?? builtProgram,
    [
      ...args,
      '--data-dir',
      brokerDirectory(options),
      '--fsync',
      options.isDisposable ? 'never' : 'always',
    ],
    // Detached, so that the terminal's signals do not reach the broker.
    {
      detached: true,
      env: { ...ENVIRONMENT, ...process.env },
      execArgv: EXEC_ARGV,
      stdio: ['ignore', log, log, 'ipc'],
    },
  );
}

const brokerLog = ({ dataDir }: BrokerOptions): string => join(dataDir, 'logs/broker.log');

const announcementOf = (options: BrokerOptions): Announcement<number> => ({
  name: 'The broker',
  read: (message) =>
    isJsonObject(message) && typeof message['port'] === 'number' ? message['port'] : undefined,
  lastOutput: async () => `See ${brokerLog(options)}: ${await lastLines(brokerLog(options), 3)}`,
});

async function stopBroker(child: ChildProcess): Promise<void> {
  if (child.pid === undefined || hasExited(child)) return;
  const gone = ended(child);
  if (child.connected) child.disconnect();
  if (!(await waitUntilGone(child.pid, EXIT_MS))) child.kill('SIGKILL');
  await gone;
}

/**
 * Stores the broker's process id, so that the next start finds a broker that is still running after
 * a kill. The broker works without the file, so a failure is only logged.
 */
async function writePid(
  options: BrokerOptions,
  { pid }: ChildProcess,
  log: PlatformLog,
): Promise<void> {
  if (pid === undefined) return;
  const file = pidFile(options);
  await writeFile(file, `${pid}\n`).catch((error: unknown) => {
    log.warn(`Cannot write the broker's process id ${pid} to ${file}: ${String(error)}`);
  });
}

/** Call it when the broker has ended. A file that stays does no harm, so a failure is only logged. */
const removePid = (options: BrokerOptions, log: PlatformLog): Promise<void> =>
  rm(pidFile(options), { force: true }).catch((error: unknown) => {
    log.warn(`Cannot remove ${pidFile(options)}: ${String(error)}`);
  });

/** Logs the broker's reports, because few people read its own log. */
function logReports(broker: ChildProcess, log: PlatformLog): void {
  broker.on('message', (message) => {
    if (typeof message !== 'object') return;
    if ('listenerFailure' in message)
      log.error(`The embedded broker: ${String(message.listenerFailure)}`);
    // The broker reports when a limit makes it reject a request or forget an entry.
    if ('limit' in message) log.warn(`The embedded broker: ${String(message.limit)}`);
    // The client cannot know why the broker closes its connections.
    if ('missingLogin' in message)
      log.warn(
        'The embedded broker has refused a Kafka client that did not log in. "millrace kafka-login" prints the login.',
      );
  });
}

async function startBroker(
  options: SpawnOptions,
  port: number,
  log: PlatformLog,
): Promise<{ child: ChildProcess; port: number }> {
  if (port !== 0) await checkPort(port, hostOf(options));
  await using output = await openLogFile(brokerLog(options));
  const child = spawnBroker(options, port, output.fd);
  logReports(child, log);
  options.onSpawned?.();
  return { child, port: await portOf(child, options, log) };
}

/** Call it immediately after the fork, so that it misses no event of the process. */
async function portOf(
  child: ChildProcess,
  options: BrokerOptions,
  log: PlatformLog,
): Promise<number> {
  try {
    const ready = readyMessage(child, announcementOf(options), log);
    const [port] = await Promise.all([ready, writePid(options, child, log)]);
    return port;
  } catch (error) {
    await stopBroker(child);
    await removePid(options, log);
    throw error;
  }
}

/**
 * Starts the embedded broker in a child process on 127.0.0.1 with the data in `dataDir`/kafka.
 * Restarts it on the same port if it ends. The caller must hold the data directory's lock.
 * @throws StartRefused if the port is in use or the broker does not start
 */
export async function startEmbeddedBroker(
  options: BrokerOptions,
  log: PlatformLog,
): Promise<EmbeddedBroker> {
  await stopOrphan(options, log);
  if (options.usersFile) await checkUsersFile(options.usersFile);
  if (options.external) await checkListener(options.external);
  const login = options.isOpen ? undefined : await keepBrokerLogin(options.dataDir);
  let { port } = options;
  let isFirst = true;
  const plan: ProcessPlan = {
    name: 'The broker',
    start: async () => {
      const started = await startBroker({ ...options, isFirst }, port, log);
      isFirst = false;
      port = started.port;
      return started.child;
    },
    stop: stopBroker,
  };
  const supervised = new SupervisedProcess(plan, log, options.draining);
  await supervised.start();
  if (options.external) log.warn(listenerWarning(options.external));
  const stop = () => supervised.stop().then(() => removePid(options, log));
  return { address: `${HOST}:${port}`, login, pid: () => supervised.pid, stop };
}
