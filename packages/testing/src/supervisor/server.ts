import { fork, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import type { Addresses, StartOptions } from '../options.js';

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
/** The server's code. */
export const BUNDLE = pathOf('../../../dist/bundle/main.cjs');
/** The file in the data folder that has V8's compiled code. */
export const CODE = 'compiled-code';
/** V8 accepts that code only under the same flags, so the one that Millrace sets later is here too. */
const FLAGS = [
  '--no-allocation-site-pretenuring',
  // The optimising compiler costs a start more than it saves a test.
  '--max-optimized-bytecode-size=0',
  '--no-flush-bytecode',
  '--min-semi-space-size=16',
  '--initial-old-space-size=192',
];
/** These variables belong to the application under test. */
const NOT_INHERITED = /^(MILLRACE_|KAFKA_|DATABASE_URL$|SCHEMA_REGISTRY_|OTEL_|PG|npm_)/;
/** With these, `reset` could empty somebody's real servers, or the kit could not work. */
const NOT_SETTABLE =
  /^(DATABASE_URL|KAFKA_.*|MILLRACE_(DATA_DIR|MODULES|HTTP_(HOST|PORT)|IGNORE_ENV_FILE|KAFKA_PREFIX|.*_KEY))$/;
const LOOPBACK = '127.0.0.0/8,::1/128';
const LOG_CHARACTERS = 8_000;

/** @throws if a test gives a setting that belongs to the kit */
export function requireSettable(env: StartOptions['env'] = {}): void {
  const name = Object.keys(env).find((each) => NOT_SETTABLE.test(each));
  if (name) throw new Error(`Remove ${name} from "env": the kit has its own servers and keys.`);
}

/** A process of Millrace with new keys. It loads its code at once, and then waits for `start`. */
export class Server {
  /** Resolves with the end of the log, when the process has ended. */
  readonly ended: Promise<string>;
  private readonly apiKey = `mr_${randomBytes(24).toString('base64url')}`;
  private readonly child: ChildProcess;

  constructor(dataDir: string, env: StartOptions['env']) {
    const inherited = Object.entries(process.env).filter(([name]) => !NOT_INHERITED.test(name));
    this.child = fork(pathOf('../bin/server.mjs'), [BUNDLE, join(dataDir, CODE)], {
      execArgv: FLAGS,
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      env: {
        ...Object.fromEntries(inherited),
        MILLRACE_IGNORE_ENV_FILE: 'true',
        MILLRACE_DATA_DIR: dataDir,
        MILLRACE_FILES_DIR: join(dataDir, 'files'),
        MILLRACE_DISPOSABLE: 'true',
        MILLRACE_DISK_RESERVE_BYTES: '0',
        MILLRACE_ADMIN_KEY: this.apiKey,
        MILLRACE_ENCRYPTION_KEY: randomBytes(32).toString('hex'),
        MILLRACE_HTTP_PORT: '0',
        MILLRACE_KAFKA_PORT: '0',
        MILLRACE_KAFKA_LOGIN: 'false',
        MILLRACE_WEBHOOK_ALLOW_CIDRS: LOOPBACK,
        MILLRACE_WEBHOOK_TENANT_ALLOW_CIDRS: LOOPBACK,
        ...env,
      },
    });
    let log = '';
    for (const output of [this.child.stdout!, this.child.stderr!])
      output.on('data', (text) => (log = `${log}${text}`.slice(-LOG_CHARACTERS)));
    this.ended = once(this.child, 'close').then(
      ([code, signal]) =>
        `The server ended with ${signal ?? `exit code ${code}`}. Its log:\n${log}`,
      String,
    );
  }

  /** Resolves when Millrace is ready. @throws its log if it ends first */
  async start(): Promise<Addresses> {
    // Only a closed channel fails, which `ended` reports.
    this.child.send('start', () => {});
    const outcome = await Promise.race([once(this.child, 'message'), this.ended]);
    if (typeof outcome === 'string') throw new Error(`Millrace did not start. ${outcome}`);
    const [{ url, kafkaBrokers }] = outcome;
    return { url, apiKey: this.apiKey, kafkaBrokers };
  }

  /** Ends the process and its embedded servers. @returns whether all went well */
  async stop(): Promise<boolean> {
    this.child.kill();
    await this.ended;
    return this.child.exitCode === 0;
  }
}
