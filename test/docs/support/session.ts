import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { eventually } from '../../support/eventually.js';
import { ROOT } from './blocks.js';

const LINKED = ['docs', 'examples', 'node_modules', 'packages', 'scripts', 'tarballs'];
const OWN_SETTING =
  /^(?:MILLRACE_|KAFKA_|SCHEMA_REGISTRY_|DATABASE_URL$|NODE_OPTIONS$|NODE_ENV$|npm_.*prefix$)/;

/** Only a hang takes this long. A busy machine needs minutes for an install or a build. */
const HANG_SECONDS = 480;

/** One bash in a temporary folder `millrace`, which stands for the repository. */
export class Session {
  private readonly folder = fs.mkdtempSync(join(tmpdir(), 'millrace-docs-'));
  /** The folder that stands for the repository. */
  readonly checkout = join(this.folder, 'home/millrace');
  private readonly shell;
  private saved = 0;

  constructor(variables: Readonly<Record<string, string>>) {
    const { checkout } = this;
    // Under root, Postgres and nginx run as other users.
    fs.chmodSync(this.folder, 0o755);
    fs.mkdirSync(checkout, { recursive: true });
    fs.copyFileSync(join(ROOT, 'package.json'), join(checkout, 'package.json'));
    for (const name of LINKED) fs.symlinkSync(join(ROOT, name), join(checkout, name));
    const inherited = Object.entries(process.env).filter(([name]) => !OWN_SETTING.test(name));
    const folders = { SESSION: this.folder, CHECKOUT: checkout, DOCS: join(ROOT, 'test/docs') };
    this.shell = spawn('bash', {
      cwd: checkout,
      env: { ...Object.fromEntries(inherited), ...folders, ...variables },
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
    });
    this.shell.stdin.write('source "$DOCS/support/session.sh"\n');
  }

  /** Saves text in a new file, and returns its path as a word for the shell. */
  save(text: string): string {
    this.saved += 1;
    fs.writeFileSync(join(this.folder, `block-${this.saved}`), text);
    return `"$SESSION/block-${this.saved}"`;
  }

  /** Runs commands. They keep their variables, and their failure ends the session. */
  run(code: string) {
    return this.send(`source ${this.save(code)}`);
  }

  /** Runs commands that may fail, in a subshell. */
  attempt(code: string) {
    return this.send(`set +e; (set -e; source ${this.save(code)})`);
  }

  /** The output of a background command so far. */
  logOf(name: string): string {
    return this.read(`${name}.log`);
  }

  /** The last output of all commands, to explain a failure. */
  report(): string {
    const logs = fs.readdirSync(this.folder).filter((name) => name.endsWith('.log'));
    return ['output', ...logs]
      .map((name) => `[${name}]\n${this.read(name).slice(-1500)}`)
      .join('\n');
  }

  /** Ends all processes, and removes the folder. */
  async close(): Promise<void> {
    if (!this.hasEnded()) {
      process.kill(-this.shell.pid!, 'SIGTERM');
      await once(this.shell, 'exit');
    }
    fs.rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }

  private async send(command: string): Promise<{ ok: boolean; output: string }> {
    for (const name of ['status', 'output', 'http-error'])
      fs.rmSync(join(this.folder, name), { force: true });
    this.shell.stdin.write(
      `{ ${command}; } > "$SESSION/output" 2>&1 < /dev/null; echo $? > "$SESSION/status"; set -e\n`,
    );
    await eventually(() => this.read('status') !== '' || this.hasEnded(), Boolean, HANG_SECONDS);
    const ok = this.read('status') === '0\n' && !fs.existsSync(join(this.folder, 'http-error'));
    return { ok, output: this.read('output') };
  }

  private hasEnded(): boolean {
    return (this.shell.exitCode ?? this.shell.signalCode) !== null;
  }

  private read(name: string): string {
    const path = join(this.folder, name);
    return fs.existsSync(path) ? fs.readFileSync(path, 'utf8') : '';
  }
}
