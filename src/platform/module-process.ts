import { fork, type ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { Settings } from '#lib/config/settings.js';
import { keyRingOf } from '#lib/encryption/key-ring.js';
import { isJsonObject } from '#lib/json/json-object.js';
import { loginVariables } from './broker-login.js';
import { readyMessage } from './ready-message.js';
import { endProcess } from './running-processes.js';
import {
  ended,
  hasExited,
  SupervisedProcess,
  type PlatformLog,
  type ProcessPlan,
} from './supervised-process.js';

/** A process that runs one domain module. */
export interface ModuleProcess {
  readonly module: string;
  /** `http://127.0.0.1:8081`; stays the same after a restart. */
  readonly url: string;
  stop(): Promise<void>;
}

const program = fileURLToPath(new URL('../main.js', import.meta.url));

const HEAP_FLAG = /^--([a-z-]+-space-size|heap-growing-percent)=/;

/**
 * Node's flags for a module's process. It inherits those for the heap (docs/design/start.md), and
 * no others: with `--inspect`, all processes would want the same port.
 */
export const moduleFlags = (parentFlags: readonly string[]): string[] => [
  '--enable-source-maps',
  ...parentFlags.filter((flag) => HEAP_FLAG.test(flag)),
];

function environmentOf(settings: Settings, module: string, port: number): NodeJS.ProcessEnv {
  const { sasl } = settings.kafka;
  return {
    ...process.env,
    ...(sasl && 'password' in sasl && loginVariables(sasl)),
    // It inherits the file's variables. A restart must not read a file that has changed since.
    MILLRACE_IGNORE_ENV_FILE: 'true',
    DATABASE_URL: settings.database.url,
    KAFKA_BROKERS: settings.kafka.brokers.join(','),
    // The parent runs the embedded broker.
    MILLRACE_KAFKA_LISTEN: undefined,
    MILLRACE_KAFKA_ADVERTISE: undefined,
    MILLRACE_KAFKA_USERS_FILE: undefined,
    MILLRACE_ADMIN_KEY: settings.keys.adminKey,
    MILLRACE_ENCRYPTION_KEY: keyRingOf(settings.keys)
      .map((key) => key.toString('hex'))
      .join(','),
    MILLRACE_DATA_DIR: settings.storage.dataDir,
    MILLRACE_DISK_RESERVE_BYTES: settings.storage.reserveBytes?.toString(),
    MILLRACE_HTTP_PORT: String(port),
    MILLRACE_MODULES: module,
  };
}

const urlIn = (message: unknown): string | undefined =>
  isJsonObject(message) && typeof message['url'] === 'string' ? message['url'] : undefined;

async function stopProcess(child: ChildProcess): Promise<void> {
  if (child.pid === undefined || hasExited(child)) return;
  const gone = ended(child);
  await endProcess(child.pid, [
    { signal: 'SIGTERM', timeoutMs: 27_000 },
    { signal: 'SIGKILL', timeoutMs: 1_000 },
  ]);
  await gone;
}

/** Starts a process for one module, and restarts it on the same port if it ends. */
export async function startModuleProcess(
  module: string,
  settings: Settings,
  log: PlatformLog,
): Promise<ModuleProcess> {
  let { port } = settings.http;
  let url = '';
  const plan: ProcessPlan = {
    name: `The process of ${module}`,
    start: async () => {
      const child = fork(program, [], {
        detached: true,
        execArgv: moduleFlags(process.execArgv),
        env: environmentOf(settings, module, port),
      });
      try {
        url = await readyMessage(
          child,
          {
            name: plan.name,
            read: urlIn,
            lastOutput: async () => '',
          },
          log,
        );
      } catch (error) {
        await stopProcess(child);
        throw error;
      }
      port = Number(new URL(url).port);
      return child;
    },
    stop: stopProcess,
  };
  const supervised = new SupervisedProcess(plan, log);
  await supervised.start();
  return { module, url, stop: () => supervised.stop() };
}
