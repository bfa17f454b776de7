import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isRunning } from '#platform/running-processes.js';
import { copyEmptyInstallation } from '../support/empty-installation.js';
import { eventually } from '../support/eventually.js';
import { logOutputOf } from '../support/server-logs.mjs';

const SCRIPTS = join(import.meta.dirname, '../../scripts');

/** None of the machine's own settings, and any free port. */
function environment(dataDir: string, more: Readonly<Record<string, string>>): NodeJS.ProcessEnv {
  const own = Object.entries(process.env).filter(
    ([name]) => !/^(?:MILLRACE_|KAFKA_|SCHEMA_REGISTRY_|DATABASE_URL$|NODE_OPTIONS$)/.test(name),
  );
  return {
    ...Object.fromEntries(own),
    MILLRACE_IGNORE_ENV_FILE: 'true',
    MILLRACE_DATA_DIR: dataDir,
    MILLRACE_HTTP_PORT: '0',
    MILLRACE_KAFKA_PORT: '0',
    ...more,
  };
}

const numberIn = async (path: string): Promise<number> =>
  Number.parseInt(await readFile(path, 'utf8').catch(() => ''), 10);

const started = new Set<MillraceProcess>();

/** `npm start` for a user: a process with output, exit code and a data directory. */
export class MillraceProcess {
  private output = '';
  private readonly ended: Promise<number | null>;

  private constructor(
    private readonly child: ChildProcess,
    readonly dataDir: string,
    /** Whether the child is npm, which leads a process group of its own. */
    private readonly isNpm = false,
  ) {
    logOutputOf('npm start', child);
    child.stdout?.on('data', (chunk: Buffer) => (this.output += chunk.toString()));
    child.stderr?.on('data', (chunk: Buffer) => (this.output += chunk.toString()));
    this.ended = new Promise((resolve) => {
      child.once('close', (code) => {
        started.delete(this);
        resolve(code);
      });
    });
    started.add(this);
  }

  /** Starts without waiting. */
  static spawn(
    dataDir: string,
    more: Readonly<Record<string, string>> = {},
    script: 'start' | 'start-split' = 'start',
  ): MillraceProcess {
    const env = environment(dataDir, more);
    return new MillraceProcess(
      spawn(process.execPath, [join(SCRIPTS, `${script}.mjs`)], { env }),
      dataDir,
    );
  }

  /** Starts and waits for the greeting. Rejects with the output if the process ends instead. */
  static async start(
    dataDir: string,
    more: Readonly<Record<string, string>> = {},
  ): Promise<MillraceProcess> {
    return MillraceProcess.spawn(dataDir, more).greeted();
  }

  /** Like `start`, but through npm and its shell. Signals go to npm, and the exit code is npm's. */
  static async startByNpm(dataDir: string): Promise<MillraceProcess> {
    const options = { cwd: join(SCRIPTS, '..'), env: environment(dataDir, {}), detached: true };
    return new MillraceProcess(spawn('npm', ['start'], options), dataDir, true).greeted();
  }

  private async greeted(): Promise<this> {
    await eventually(
      () => this.text,
      (text) => text.includes('  Admin key  ') || this.child.exitCode !== null,
      170,
    );
    if (this.child.exitCode !== null) throw new Error(`it ended: ${this.text}`);
    return this;
  }

  /** Its whole output so far. */
  get text(): string {
    return this.output;
  }

  get url(): string {
    return /listens on (\S+)/.exec(this.output)?.[1] ?? '';
  }

  /** The curl commands in the greeting. */
  get curlLines(): readonly string[] {
    return this.output.split('\n').filter((line) => line.startsWith('  curl '));
  }

  /** Resolves with the exit code; null after a signal. */
  exitCode(): Promise<number | null> {
    return this.ended;
  }

  /** Sends a signal and waits for the end of the process. */
  async end(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    // A terminal sends Ctrl-C to the whole group, and npm cannot pass a SIGKILL on.
    if (this.isNpm && signal !== 'SIGTERM') process.kill(-this.child.pid!, signal);
    else this.child.kill(signal);
    return this.ended;
  }

  postgresPid(): Promise<number> {
    return numberIn(join(this.dataDir, 'postgres/postmaster.pid'));
  }

  brokerPid(): Promise<number> {
    return numberIn(join(this.dataDir, 'broker.pid'));
  }

  /** Sends a request with the admin key. */
  async call(method: string, path: string, body?: unknown): Promise<Response> {
    const key = await readFile(join(this.dataDir, 'admin.key'), 'utf8');
    return fetch(this.url + path, {
      method,
      headers: { authorization: `Bearer ${key.trim()}`, 'content-type': 'application/json' },
      body: body === undefined ? undefined : JSON.stringify(body),
    });
  }
}

/** Ends the remaining processes of a killed Millrace, like the end of a container. */
async function endLeftovers(dataDir: string): Promise<void> {
  for (const path of ['postgres/postmaster.pid', 'broker.pid']) {
    const pid = await numberIn(join(dataDir, path));
    if (pid > 0 && isRunning(pid)) process.kill(pid, 'SIGKILL');
  }
}

/** Runs `use` with a new data directory. Then removes it, and ends all processes that use it. */
export async function withDataDir(use: (dataDir: string) => Promise<void>): Promise<void> {
  const dataDir = await mkdtemp(join(tmpdir(), 'millrace-crash-'));
  try {
    await use(dataDir);
  } finally {
    const running = [...started].filter((millrace) => millrace.dataDir === dataDir);
    await Promise.all(running.map((millrace) => millrace.end('SIGKILL')));
    await endLeftovers(dataDir);
    await rm(dataDir, { recursive: true, force: true });
  }
}

/** Like `withDataDir`, for a test that is not about the first start: the directory has had one. */
export const withInstallation = (use: (dataDir: string) => Promise<void>): Promise<void> =>
  withDataDir(async (dataDir) => {
    await copyEmptyInstallation(dataDir);
    await use(dataDir);
  });
