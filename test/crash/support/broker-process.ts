import { fork, type ChildProcess } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { logOutputOf } from '../../support/server-logs.mjs';

const program = join(import.meta.dirname, '../../../packages/broker/dist/main.js');

/** How a server fails: its port is closed and connections break, or it stops responding. */
export type Outage = 'refuses' | 'is silent';

/** The embedded broker as a Kafka that can fail and return on its port. */
export class BrokerProcess {
  private child: ChildProcess | undefined;
  private port = 0;

  private constructor(
    private readonly directory: string,
    private readonly more: readonly string[],
  ) {}

  /** @param more options for the command line, in addition to the default ones */
  static async start(...more: readonly string[]): Promise<BrokerProcess> {
    const directory = await mkdtemp(join(tmpdir(), 'millrace-crash-broker-'));
    const broker = new BrokerProcess(directory, more);
    await broker.run();
    return broker;
  }

  get address(): string {
    return `127.0.0.1:${this.port}`;
  }

  /** Kills or freezes the broker. A frozen one still accepts connections, but never responds. */
  async goAway(how: Outage): Promise<void> {
    if (how === 'refuses') await this.end('SIGKILL');
    else this.child!.kill('SIGSTOP');
  }

  /** Starts the broker again with its stored data, or resumes the frozen one. */
  async comeBack(how: Outage): Promise<void> {
    if (how === 'refuses') await this.run();
    else this.child!.kill('SIGCONT');
  }

  async remove(): Promise<void> {
    await this.end('SIGKILL');
    await rm(this.directory, { recursive: true, force: true });
  }

  private async end(signal: NodeJS.Signals): Promise<void> {
    const child = this.child!;
    if (child.exitCode !== null || child.signalCode !== null) return;
    const ended = new Promise((resolve) => {
      child.once('exit', resolve);
    });
    child.kill(signal);
    await ended;
  }

  private async run(): Promise<void> {
    const args = ['--port', String(this.port), '--data-dir', this.directory, '--fsync', 'always'];
    const child = fork(program, [...args, ...this.more], {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    this.child = child;
    logOutputOf('the broker', child);
    this.port = await new Promise<number>((resolve, reject) => {
      child.once('message', (message) => resolve((message as { port: number }).port));
      child.once('exit', (code) => reject(new Error(`the broker ended with ${code}`)));
    });
  }
}
