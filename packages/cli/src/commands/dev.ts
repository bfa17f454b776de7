import { findDevServer, Millrace } from '@millrace/client';
import { Option } from 'commander';
import { fork, type ChildProcess } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

import type { Command } from '../command.js';
import {
  advertising,
  envFile,
  isInUse,
  portFor,
  serverEnvironment,
  textIn,
} from '../dev/environment.js';
import { Feed, type FailedAttempt } from '../dev/feed.js';
import { followDefinitions } from '../dev/followed-file.js';
import { Failure, failureOf } from '../failure.js';
import type { Host } from '../host.js';
import { findServer } from '../server.js';
import { Session } from '../session.js';
import { addSettings, refuseOptionsOfClients } from './serve.js';

/** `findDevServer` reads it. */
const RECORD = '.millrace/dev.json';
const POLL_MS = 500;

type Environment = ReturnType<typeof serverEnvironment>;
type Ready = { readonly url: string; readonly kafkaBrokers: readonly string[] };

/** Adds `millrace dev`. */
export function addDev(program: Command, host: Host): void {
  const command = program
    .command('dev')
    .summary('start Millrace for development on this machine')
    .description(
      'Starts Millrace on loopback, and shows each event and failure. It creates a topic at its first event, lets webhooks reach this machine, and applies millrace.yaml whenever you save it. The client and the command line find it from this folder. It ignores DATABASE_URL and KAFKA_BROKERS.',
    )
    .option('--link', 'only print a new link into the console of the one that runs')
    .addOption(
      new Option(
        '--advertise <name>',
        "also serve containers that know Millrace by this name; whoever reaches the broker then has the admin key's power",
      ).conflicts('link'),
    )
    .configureHelp({ showGlobalOptions: false })
    .examples('dev', 'dev --port 8090', 'dev --advertise kafka', 'dev --link');
  const variables = addSettings(command, /^--(host|port|data-dir|kafka-port|files-dir) /);
  command.action(async ({ link, advertise }) => {
    refuseOptionsOfClients(program, 'dev');
    if (link) return void host.stdout.write(`${await consoleLink()}\n`);
    const settings = serverEnvironment({ ...host.env, ...variables }, envFile(host.env));
    if (advertise !== undefined) Object.assign(settings.env, advertising(advertise, settings.env));
    await dev(host, settings);
  });
}

async function consoleLink(
  { url, apiKey }: { url?: string; apiKey?: string } = findDevServer() ?? {},
): Promise<string> {
  if (!apiKey) throw new Failure('unavailable', 'No millrace dev is ready in this folder.');
  // The OpenAPI document lacks this route, because `serve` does not have it.
  const link = await new Millrace({ url, apiKey }).request('POST', '/v1/dev/links' as never);
  return (link as { url: string }).url;
}

/** Tells clients where the server is. Without a key, they wait. */
function record(url: string, apiKey?: string): void {
  const draft = `${RECORD}.${process.pid}`;
  mkdirSync('.millrace', { recursive: true, mode: 0o700 });
  writeFileSync('.millrace/.gitignore', '*\n');
  writeFileSync(draft, JSON.stringify({ url, apiKey, pid: process.pid }), {
    mode: 0o600,
    flag: 'wx',
  });
  renameSync(draft, RECORD);
}

async function dev(host: Host, { env, ignored }: Environment): Promise<void> {
  const program = new URL(findServer('serve'));
  const other = findDevServer();
  if (other?.folder === process.cwd() && (await isInUse(Number(new URL(other.url).port))))
    throw new Failure('failed', `millrace dev already runs in this folder, at ${other.url}.`);
  // The record needs the port before the server listens. The system hands out only higher ones.
  env['MILLRACE_HTTP_PORT'] = await (env['MILLRACE_HTTP_PORT'] === '0'
    ? portFor('--port', undefined, randomInt(20_000, 30_000))
    : portFor('--port', env['MILLRACE_HTTP_PORT'], 8080));
  env['MILLRACE_KAFKA_PORT'] = await portFor('--kafka-port', env['MILLRACE_KAFKA_PORT'], 9092);
  host.signal.throwIfAborted();
  host.stderr.write('Starting Millrace…\n');
  if (other?.folder !== process.cwd()) record(`http://127.0.0.1:${env['MILLRACE_HTTP_PORT']}`);

  // In its own process group, the server drains even if this one is killed or loses its terminal.
  const server = fork(program, {
    env,
    execArgv: [],
    detached: true,
    stdio: ['ignore', 1, 2, 'ipc'],
  });
  const ended = new AbortController();
  const exit = once(server, 'exit').finally(() => ended.abort());
  host.signal.addEventListener('abort', () => ended.abort());
  // A closed terminal must not leave the record behind.
  process.on('SIGHUP', () => ended.abort());
  // npx passes SIGTERM only to a shell, which ends without passing it on (docs/design/start.md).
  const shell = /^['"]?millrace\b[^&]*$/.test(env['npm_lifecycle_script'] ?? '') && process.ppid;
  if (shell) setInterval(() => process.ppid === shell || ended.abort(), POLL_MS).unref();
  try {
    await accompany(server, { ...host, signal: ended.signal }, { env, ignored });
  } catch (error) {
    if (!ended.signal.aborted) throw error;
  } finally {
    if (textIn(RECORD)?.endsWith(`:${process.pid}}`)) rmSync(RECORD);
    server.kill();
    await exit;
  }
  if (server.exitCode !== 0 && server.signalCode !== 'SIGTERM')
    throw new Failure(
      'failed',
      `Millrace has ended with ${server.signalCode ?? 'the error above'}.`,
    );
}

/** Greets when the server is ready. Then it follows the file and the topics, until the signal aborts. */
async function accompany(server: ChildProcess, host: Host, settings: Environment): Promise<never> {
  const { signal } = host;
  const { env } = settings;
  const feed = new Feed((line) => host.stdout.write(`${line}\n`));
  const ready = await new Promise<Ready>((onReady, reject) => {
    signal.addEventListener('abort', reject);
    server.on('message', (message: Ready | { failure: FailedAttempt }) =>
      'failure' in message ? feed.failure(message.failure) : onReady(message),
    );
  });
  // Clients trust only a record that names loopback.
  const url = ready.url.replace('//0.0.0.0:', '//127.0.0.1:');
  const apiKey = (env['MILLRACE_ADMIN_KEY'] ||
    textIn(`${env['MILLRACE_DATA_DIR']}/admin.key`))!.trim();
  mkdirSync(env['MILLRACE_FILES_DIR']!, { recursive: true });
  const session = new Session(
    { ...host, env: { ...host.env, MILLRACE_API_KEY: apiKey } },
    { url, patience: Infinity },
  );
  const applyChanges = followDefinitions(session);
  const report = (error: unknown) => {
    signal.throwIfAborted();
    session.note(`error: ${failureOf(error).message}`);
  };
  try {
    await applyChanges().catch(report);
    record(url, apiKey);
    await session.print(greeting({ ...ready, url }, await consoleLink({ url, apiKey }), settings));
    for (;;) {
      await feed.followTopics(session).catch(report);
      await sleep(POLL_MS, undefined, { signal });
      await applyChanges().catch(report);
    }
  } finally {
    session.close();
  }
}

const forContainers = (name: string, env: Environment['env']) => [
  `\nContainers use the broker ${name}:${env['MILLRACE_KAFKA_PORT']}. With Millrace's client, they also need:\n`,
  `  MILLRACE_URL      http://${name}:${env['MILLRACE_HTTP_PORT']}`,
  `  MILLRACE_API_KEY  the key in ${env['MILLRACE_ADMIN_KEY'] ? 'MILLRACE_ADMIN_KEY' : resolve(env['MILLRACE_DATA_DIR']!, 'admin.key')}, which stays the same over restarts`,
  "\nWarning: the broker listens on all addresses, without a login. Whoever reaches it, also from your network, has the admin key's power.",
];

const greeting = ({ url, kafkaBrokers }: Ready, link: string, { env, ignored }: Environment) => [
  `\nMillrace listens on ${url}  (for development; Ctrl-C stops it)\n`,
  `  Console  ${link}  (works once)`,
  `  Kafka    ${kafkaBrokers.join(', ')}`,
  `  Data     ${resolve(env['MILLRACE_DATA_DIR']!)}`,
  `  Files    ${pathToFileURL(env['MILLRACE_FILES_DIR']!).href}`,
  ...(ignored.length > 0 ? [`  Ignored  ${ignored.join(', ')}`] : []),
  ...['MILLRACE_URL', 'MILLRACE_API_KEY']
    .filter((name) => env[name] && env[name] !== url)
    .map((name) => `  Warning  ${name} is set. Clients use it instead of what they find here.`),
  ...(env['MILLRACE_DEV_ADVERTISE'] ? forContainers(env['MILLRACE_DEV_ADVERTISE'], env) : []),
  '\nIn this folder, new Millrace() and the command line find the address and the key. Try:\n',
  `  ${env['npm_lifecycle_script'] ? 'npx ' : ''}millrace publish orders '{"total":12.5}'\n`,
];
