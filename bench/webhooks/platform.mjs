/** The Millrace that is measured: `npm start` as a process, on a directory of its own. */
import { fork } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildCheckout } from '../support/former-build.mjs';
import { freePort } from '../support/free-port.mjs';
import { startArguments } from '../support/start-arguments.mjs';

const ROOT = join(import.meta.dirname, '../..');

/**
 * `BENCH_CPU_PROF=directory` writes a profile for Chrome's developer tools when it ends.
 * `BENCH_NODE_FLAGS` adds flags of Node's.
 */
function nodeFlags(root) {
  const { BENCH_CPU_PROF: profiles, BENCH_NODE_FLAGS: flags } = process.env;
  const profiling = profiles ? ['--cpu-prof', `--cpu-prof-dir=${profiles}`] : [];
  return [...startArguments(root), ...profiling, ...(flags ? flags.split(' ') : [])];
}

const ended = (child) =>
  new Promise((resolve) => {
    if (child.exitCode !== null || child.signalCode !== null) resolve();
    else child.once('exit', resolve);
  });

const numberIn = async (path) => Number.parseInt(await readFile(path, 'utf8').catch(() => ''), 10);

export class Platform {
  /**
   * @param without variables of the environment that it does not get
   * @param root folder of the checkout to run
   * @param variables further ones for its environment
   * @param launcher a command that replaces itself with the command in its further arguments
   */
  static async create({ without = [], root, variables, launcher = [] } = {}) {
    const platform = new Platform();
    platform.launcher = launcher;
    platform.use(root);
    platform.dataDir = await mkdtemp(join(tmpdir(), 'millrace-bench-'));
    platform.environment = {
      ...process.env,
      ...Object.fromEntries(without.map((name) => [name, ''])),
      MILLRACE_IGNORE_ENV_FILE: 'true',
      MILLRACE_DATA_DIR: platform.dataDir,
      MILLRACE_FILES_DIR: join(platform.dataDir, 'files'),
      MILLRACE_HTTP_PORT: String(await freePort()),
      MILLRACE_KAFKA_PORT: String(await freePort()),
      MILLRACE_KAFKA_LOGIN: 'false',
      MILLRACE_KAFKA_PREFIX: `bench-${Date.now()}.`,
      MILLRACE_ABANDON_KAFKA: 'always',
      MILLRACE_ADMIN_KEY: `mr_${randomBytes(32).toString('base64url')}`,
      // The same in each run, because a database of DATABASE_URL refuses another key.
      MILLRACE_ENCRYPTION_KEY: '0'.repeat(64),
      MILLRACE_WEBHOOK_ALLOW_CIDRS: '127.0.0.0/8',
      MILLRACE_WEBHOOK_TENANT_ALLOW_CIDRS: '127.0.0.0/8',
      MILLRACE_LOG_LEVEL: process.env.BENCH_LOG_LEVEL ?? 'error',
      ...variables,
    };
    try {
      await platform.start();
    } catch (error) {
      await platform.remove();
      throw error;
    }
    return platform;
  }

  /** The next start runs the checkout in this folder. */
  use(root = ROOT) {
    this.root = root;
    buildCheckout(root, startArguments(root));
  }

  get authorization() {
    return `Bearer ${this.environment.MILLRACE_ADMIN_KEY}`;
  }

  get pid() {
    return this.child.pid;
  }

  /** Starts, or starts again after a kill: on the same ports and the same directory. */
  async start(forkOptions) {
    const program = join(this.root, 'scripts/start.mjs');
    const [execPath, ...execArgv] = [...this.launcher, process.execPath, ...nodeFlags(this.root)];
    this.child = fork(program, [], {
      env: this.environment,
      execPath,
      execArgv,
      ...forkOptions,
    });
    this.origin = await new Promise((resolve, reject) => {
      this.child.once('message', ({ url }) => resolve(url));
      this.child.once('exit', (code) => reject(new Error(`Millrace ended with ${code}`)));
    });
  }

  /** One call of the REST interface that must succeed. */
  async call(method, path, body, type = 'application/json') {
    const headers = {
      authorization: this.authorization,
      ...(body ? { 'content-type': type } : {}),
    };
    const text = body && JSON.stringify(body);
    const answer = await fetch(this.origin + path, { method, headers, body: text });
    const answered = await answer.text();
    if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${answered}`);
    return answered ? JSON.parse(answered) : undefined;
  }

  /** `kill -9` of the application, and of its broker and its Postgres if they are embedded. */
  async kill() {
    const pids = await Promise.all([
      numberIn(join(this.dataDir, 'broker.pid')),
      numberIn(join(this.dataDir, 'postgres/postmaster.pid')),
    ]);
    for (const pid of [this.child.pid, ...pids.filter(Boolean)]) process.kill(pid, 'SIGKILL');
    await ended(this.child);
  }

  /** Ends it and keeps what it stored. */
  async stop() {
    if (this.child === undefined) return;
    this.child.kill('SIGTERM');
    await ended(this.child);
  }

  /** Ends it and removes what it stored. */
  async remove() {
    await this.stop();
    await rm(this.dataDir, { recursive: true, force: true });
  }
}
