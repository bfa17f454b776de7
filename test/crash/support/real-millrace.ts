import { execFile, fork, spawnSync, type ChildProcess } from 'node:child_process';
import { mkdtemp, readFile, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { isRunning } from '#platform/running-processes.js';
import { copyEmptyInstallation } from '../../support/empty-installation.js';
import { eventually } from '../../support/eventually.js';
import { untilJoined } from '../../support/joined.js';
import { addLogFile, LOG_LEVEL, logOutputOf } from '../../support/server-logs.mjs';
import { call } from './rest.js';

const start = join(import.meta.dirname, '../../support/run-millrace.mjs');

/** With one of these settings, a first start leaves other data than with the defaults. */
const SHAPES_DATA =
  /^(?:DATABASE_URL|KAFKA_|MILLRACE_(?:KAFKA_PREFIX|MODULES|ENCRYPTION_KEY|NOTIFICATIONS_TOPIC))/;

/** The parts to kill: all of them, or one while the others continue. */
export type Part = 'everything' | 'application' | 'broker' | 'postgres';

interface Listening {
  readonly url: string;
}

async function descendantsOf(root: number): Promise<readonly number[]> {
  const { stdout } = await promisify(execFile)('ps', ['-A', '-o', 'pid=', '-o', 'ppid=']);
  const rows = stdout.split('\n').map((line) => line.trim().split(/\s+/).map(Number));
  const below = (pid: number): number[] =>
    rows.filter(([, parent]) => parent === pid).flatMap(([child]) => [child!, ...below(child!)]);
  return below(root);
}

/**
 * Millrace as `npm start` runs it, with its embedded Postgres and broker, on its own data
 * directory. It can be killed and started again.
 */
export class RealMillrace {
  readonly adminKey = `mr_${'crash-test-admin-key'.padEnd(43, '0')}`;
  private child: ChildProcess | undefined;
  private address: string | undefined;

  private constructor(
    readonly dataDir: string,
    private readonly program: string,
    private readonly settings: Readonly<Record<string, string>>,
  ) {}

  /**
   * Starts a new installation, and waits until its modules take messages.
   * @param program the program to run; default: the bundle that `npm start` runs
   * @param settings environment variables in addition to those of all tests
   */
  static async create(
    program = start,
    settings: Readonly<Record<string, string>> = {},
  ): Promise<RealMillrace> {
    const dataDir = await mkdtemp(join(tmpdir(), 'millrace-crash-'));
    if (!Object.keys(settings).some((name) => SHAPES_DATA.test(name)))
      await copyEmptyInstallation(dataDir);
    const millrace = new RealMillrace(dataDir, program, settings);
    await millrace.start();
    await untilJoined(millrace.url!);
    return millrace;
  }

  /** The present URL; undefined while it is down. */
  get url(): string | undefined {
    return this.address;
  }

  /** The application's process id. */
  get pid(): number {
    return this.child!.pid!;
  }

  /**
   * Starts on the present data directory, and waits until Millrace listens.
   * @param variables further ones, for this start only
   */
  async start(variables: Readonly<Record<string, string>> = {}): Promise<void> {
    const child = fork(this.program, [], {
      execArgv: [],
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      env: {
        ...process.env,
        MILLRACE_HTTP_PORT: '0',
        MILLRACE_KAFKA_PORT: '0',
        MILLRACE_DATA_DIR: this.dataDir,
        MILLRACE_ADMIN_KEY: this.adminKey,
        MILLRACE_WEBHOOK_ALLOW_CIDRS: '127.0.0.0/8',
        MILLRACE_WEBHOOK_TENANT_ALLOW_CIDRS: '127.0.0.0/8',
        MILLRACE_LOG_LEVEL: LOG_LEVEL,
        ...this.settings,
        ...variables,
      },
    });
    this.child = child;
    logOutputOf('Millrace', child);
    for (const name of ['broker', 'postgres']) addLogFile(join(this.dataDir, `logs/${name}.log`));
    this.address = await new Promise<string>((resolve, reject) => {
      child.once('message', (message) => resolve((message as Listening).url));
      child.once('exit', (code) => reject(new Error(`Millrace ended with ${code} at its start`)));
    });
  }

  /** Sends SIGKILL to a part. Resolves when the application has ended, if it is affected. */
  async kill(part: Part): Promise<void> {
    const parts = part === 'everything' ? (['broker', 'postgres', 'application'] as const) : [part];
    const victims = await Promise.all(parts.map((each) => this.pidOf(each)));
    const ended = new Promise((resolve) => {
      this.child!.once('exit', resolve);
    });
    const applicationGoes = victims.includes(this.child!.pid!);
    if (applicationGoes) this.address = undefined;
    for (const pid of victims) process.kill(pid, 'SIGKILL');
    if (applicationGoes) await ended;
  }

  /** Freezes the application. */
  freeze(): void {
    this.child!.kill('SIGSTOP');
  }

  /** Resumes the frozen application. */
  thaw(): void {
    this.child!.kill('SIGCONT');
  }

  /** Stops the application, by default like Ctrl-C. @returns the exit code */
  async stop(signal: NodeJS.Signals = 'SIGINT'): Promise<number | null> {
    const child = this.child!;
    const ended = new Promise<number | null>((resolve) => {
      child.once('exit', resolve);
    });
    this.address = undefined;
    child.kill(signal);
    return ended;
  }

  /**
   * Sends SIGTERM to the application and all its descendants at once, as systemd does by default.
   * @returns the application's exit code
   */
  async terminateAll(): Promise<number | null> {
    const others = await descendantsOf(this.child!.pid!);
    const ended = this.stop('SIGTERM');
    // One of Postgres's processes may have ended meanwhile, which `kill` reports and passes over.
    spawnSync('sh', ['-c', `kill -s TERM ${others.join(' ')}`]);
    return ended;
  }

  /** How often the broker and Postgres have started, according to their logs. */
  async serverStarts(): Promise<readonly number[]> {
    const count = async (name: string, line: string): Promise<number> =>
      (await readFile(join(this.dataDir, `logs/${name}.log`), 'utf8')).split(line).length - 1;
    return [await count('broker', '{"listening"'), await count('postgres', 'starting PostgreSQL')];
  }

  /**
   * Copies the database while Millrace is stopped. @returns a function that restores the copy while
   * it is stopped again
   */
  async backUpDatabase(): Promise<() => Promise<void>> {
    const [files, copy] = [join(this.dataDir, 'postgres'), join(this.dataDir, 'postgres.copy')];
    // Keeps the owner, who is not root.
    await promisify(execFile)('cp', ['-a', files, copy]);
    return async () => {
      await rm(files, { recursive: true });
      await rename(copy, files);
    };
  }

  /** Ends all remaining processes, as after a failed test, and removes the data directory. */
  async remove(): Promise<void> {
    const { child } = this;
    if (child?.exitCode === null && child.signalCode === null) {
      this.thaw();
      await this.stop();
    }
    for (const part of ['broker', 'postgres'] as const) {
      const pid = await this.readPid(part);
      if (pid > 0 && isRunning(pid)) process.kill(pid, 'SIGKILL');
    }
    await rm(this.dataDir, { recursive: true, force: true });
  }

  /** Broker and Postgres have their own sessions, so a signal to the process group misses them. */
  private async pidOf(part: Exclude<Part, 'everything'>): Promise<number> {
    if (part === 'application') return this.child!.pid!;
    return eventually(
      () => this.readPid(part),
      (pid) => pid > 0 && isRunning(pid),
    );
  }

  /** NaN if there is none. */
  private async readPid(part: 'broker' | 'postgres'): Promise<number> {
    const file = join(this.dataDir, part === 'broker' ? 'broker.pid' : 'postgres/postmaster.pid');
    return Number.parseInt(await readFile(file, 'utf8').catch(() => ''), 10);
  }
}

/** Creates a topic with four partitions, and stream subscriptions that start at its first event. */
export async function createLoadTopic(
  millrace: RealMillrace,
  topic: string,
  streams: readonly string[],
): Promise<void> {
  await call(millrace, 'PUT', `/v1/topics/${topic}`, { partitions: 4 });
  for (const id of streams)
    await call(millrace, 'POST', '/v1/subscriptions', {
      id,
      topic,
      kind: 'stream',
      start: 'earliest',
    });
}
