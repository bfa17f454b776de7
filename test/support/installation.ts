import { fork, type ChildProcess } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { moduleNames, type ModuleName } from '#model/module-names.js';
import type { Upstream } from '#platform/gateway/upstreams.js';
import { eventually } from './eventually.js';
import { freshDatabase, newDatabaseName, privateDatabase } from './fresh-database.js';
import { notificationsTopicOf } from './notifications.js';
import { OpenApiContract, type Exchange } from './openapi-contract.js';
import { openApiOf, routesOf, type Route } from './routes-of.js';
import { LOG_LEVEL, logOutputOf } from './server-logs.mjs';

const main = join(import.meta.dirname, 'run-millrace.mjs');
const ADMIN_KEY = `mr_${'test-admin-key-of-an-installation'.padEnd(43, '0')}`;
const ENCRYPTION_KEY = Buffer.alloc(32, 7).toString('base64');

/** `together`: all modules in one process; `split`: a process, database and role per module. */
export type Layout = 'together' | 'split';

/** These modules send each other nothing, so one process proves as much as three, and costs less. */
const STRANGERS: readonly ModuleName[] = ['scheduler', 'sources', 'sqs', 'cluster'];
const SPLIT_PROCESSES = [
  ...moduleNames.filter((module) => !STRANGERS.includes(module)),
  STRANGERS.join(),
];

/** What differs from one installation to another. */
export interface InstallationOptions {
  /** In the layout `split`, no two modules share a process. */
  readonly eachAlone?: boolean;
  /** In the layout `split`, this module has a process, and all others share a second one. */
  readonly onlyApart?: ModuleName;
  /** Of the operator's and tenants' webhooks. Receivers of tests listen on 127.0.0.1, so that is allowed. */
  readonly webhookAllowCidrs?: string;
  /** The address of a Kafka other than the shared one. */
  readonly kafka?: string;
  /** In the layout `together`, so many processes share the database. Default: 1. */
  readonly instances?: number;
  /** Returns the URL under which Millrace reaches a database, for example through a proxy. */
  readonly reachDatabase?: (url: string) => string;
  /** Further variables for each process. */
  readonly env?: Readonly<Record<string, string>>;
}

/** A running Millrace as its users see it: HTTP addresses and the admin key. */
export interface Installation {
  readonly layout: Layout;
  readonly adminKey: string;
  /** Settings under which other programs find its messages in Kafka. */
  readonly kafka: { readonly brokers: readonly string[]; readonly prefix: string };
  /** The database that has the module's schema, as the module's own user. */
  databaseUrlOf(module: ModuleName): string;
  /** Address of a path (`/v1/…`) in the process whose module owns the route. */
  url(method: string, path: string): string;
  /** What an exchange does that OpenAPI does not say; only where there is a document. */
  faults?(exchange: Exchange): readonly string[];
  stop(): Promise<void>;
}

/** An installation whose processes a test can reach one by one. */
export interface StartedInstallation extends Installation {
  /** For `startGateway`, in the layout `split`. */
  readonly upstreams: readonly Upstream[];
  /** The address of each process. */
  readonly urls: readonly string[];
  /** Drains the process of one module, in the layout `split`. */
  stopModule(module: ModuleName): Promise<void>;
  /** Drains or kills all processes, waits for `meanwhile`, and starts them again on the same ports. */
  restart(meanwhile: () => Promise<void>, signal?: Signal): Promise<void>;
}

type Signal = 'SIGTERM' | 'SIGKILL';

interface Process {
  readonly child: ChildProcess;
  readonly env: Readonly<Record<string, string>>;
  readonly url: string;
  readonly routes: readonly Route[];
  readonly contract: OpenApiContract;
}

/** The value of MILLRACE_MODULES for each process of the layout `split`. */
function splitSets({ eachAlone, onlyApart }: InstallationOptions): readonly string[] {
  if (onlyApart === undefined) return eachAlone === true ? moduleNames : SPLIT_PROCESSES;
  return [moduleNames.filter((module) => module !== onlyApart).join(), onlyApart];
}

/** Starts one process and waits until it says where it listens. */
async function startProcess(env: Readonly<Record<string, string>>): Promise<Process> {
  const child = fork(main, [], {
    env: { ...process.env, ...env },
    execArgv: [],
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
  });
  logOutputOf(`Millrace with the modules ${env['MILLRACE_MODULES']}`, child);
  const url = await new Promise<string>((resolve, reject) => {
    child.once('message', (message) => resolve((message as { url: string }).url));
    child.once('exit', (code) => reject(new Error(`Millrace ended with ${code} at its start`)));
  });
  const document = await openApiOf(url, ADMIN_KEY);
  return { child, env, url, routes: routesOf(document), contract: new OpenApiContract(document) };
}

/** On a busy machine, a process listens before its modules have joined their consumer groups. */
async function untilReady({ url }: Process): Promise<void> {
  const ask = async () => {
    const answer = await fetch(`${url}/readyz`);
    return { isReady: answer.ok, body: await answer.text() };
  };
  await eventually(ask, ({ isReady }) => isReady, 120);
}

async function stopProcess({ child }: Process, signal: Signal = 'SIGTERM'): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = new Promise<number | null>((resolve) => {
    child.once('exit', resolve);
  });
  child.kill(signal);
  const code = await ended;
  if (code !== 0 && signal === 'SIGTERM')
    throw new Error(`Millrace did not drain: it ended with ${code}`);
}

async function restartAll(processes: Process[], meanwhile: () => Promise<void>, signal?: Signal) {
  await Promise.all(processes.map((each) => stopProcess(each, signal)));
  await meanwhile();
  for (const [index, { env, url }] of processes.entries())
    processes[index] = await startProcess({ ...env, MILLRACE_HTTP_PORT: new URL(url).port });
  await Promise.all(processes.map(untilReady));
}

/**
 * Starts the built Millrace on the shared test servers, with databases and a topic prefix of
 * its own.
 */
export async function startInstallation(
  layout: Layout,
  options: InstallationOptions = {},
): Promise<StartedInstallation> {
  const { webhookAllowCidrs = '127.0.0.0/8', kafka, env, instances = 1, ...sharing } = options;
  const { reachDatabase = (url) => url } = options;
  const name = newDatabaseName();
  const dataDir = await mkdtemp(join(tmpdir(), 'millrace-test-'));
  const prefix = `millrace.${name}.`;
  const broker = kafka ?? process.env['MILLRACE_TEST_KAFKA']!;
  const sets: readonly string[] = layout === 'together' ? ['all'] : splitSets(sharing);
  const indexOf = (module: ModuleName): number =>
    sets.findIndex((set) => set === 'all' || set.split(',').includes(module));
  const databases = await Promise.all(
    sets.map((set) =>
      set === 'all' ? freshDatabase(name) : privateDatabase(`${name}_${set.split(',')[0]}`),
    ),
  );
  const processes = await Promise.all(
    sets.map((modules, index) =>
      startProcess({
        DATABASE_URL: reachDatabase(databases[index]!.url),
        // Where Millrace has a way in of its own, with fewer rights than the tests' programs.
        KAFKA_BROKERS: kafka ?? process.env['MILLRACE_TEST_KAFKA_BROKERS'] ?? broker,
        MILLRACE_KAFKA_PREFIX: prefix,
        MILLRACE_NOTIFICATIONS_TOPIC: notificationsTopicOf(prefix),
        MILLRACE_MODULES: modules,
        MILLRACE_HTTP_PORT: '0',
        MILLRACE_DATA_DIR: join(dataDir, modules),
        MILLRACE_ADMIN_KEY: ADMIN_KEY,
        MILLRACE_ENCRYPTION_KEY: ENCRYPTION_KEY,
        MILLRACE_WEBHOOK_ALLOW_CIDRS: webhookAllowCidrs,
        MILLRACE_WEBHOOK_TENANT_ALLOW_CIDRS: webhookAllowCidrs,
        MILLRACE_FILES_ALLOW_CIDRS: '127.0.0.0/8',
        MILLRACE_LOG_LEVEL: LOG_LEVEL,
        ...env,
      }),
    ),
  );
  while (processes.length < instances) {
    const MILLRACE_DATA_DIR = join(dataDir, `instance-${processes.length}`);
    processes.push(await startProcess({ ...processes[0]!.env, MILLRACE_DATA_DIR }));
  }
  await Promise.all(processes.map(untilReady));
  // The route of the SQS front is in no OpenAPI document.
  const ownerOf = (method: string, path: string): Process =>
    processes.find(({ routes }) => routes.some((route) => route(method, path))) ??
    processes[path === '/' ? indexOf('sqs') : 0]!;
  return {
    layout,
    adminKey: ADMIN_KEY,
    kafka: { brokers: [broker], prefix },
    databaseUrlOf: (module) => databases[indexOf(module)]!.url,
    url: (method, path) => ownerOf(method, path).url + path,
    faults: (exchange) => ownerOf(exchange.method, exchange.path).contract.faults(exchange),
    upstreams: sets.flatMap((set, index) =>
      set.split(',').map((module) => ({ module, url: processes[index]!.url })),
    ),
    urls: processes.map(({ url }) => url),
    stopModule: (module) => stopProcess(processes[indexOf(module)]!),
    restart: (meanwhile, signal) => restartAll(processes, meanwhile, signal),
    stop: async () => {
      await Promise.all(processes.map((each) => stopProcess(each)));
      await Promise.all([
        ...databases.map((database) => database.drop()),
        rm(dataDir, { recursive: true, force: true }),
      ]);
    },
  };
}
