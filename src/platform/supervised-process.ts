import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { backOffMs } from '#lib/async/back-off.js';
import { sleep } from '#lib/async/wait.js';
import { messageOf } from '#lib/errors/message-of.js';

/** The platform's log; Nest's Logger is assignable to it. */
export interface PlatformLog {
  log(message: string): void;
  warn(message: string): void;
  error(message: string): void;
}

/** How to start and stop a process. */
export interface ProcessPlan {
  /** For the log: `Postgres`. */
  readonly name: string;
  /**
   * Starts the process and resolves when it is ready. If it rejects, no process is running. All
   * calls must use the same address.
   */
  start(signal: AbortSignal): Promise<ChildProcess>;
  /** Stops the process cleanly. */
  stop(child: ChildProcess): Promise<void>;
}

/** A process that has run this long is not in a crash loop. */
const STABLE_AFTER_MS = 10_000;

export const hasExited = (child: ChildProcess): boolean =>
  child.exitCode !== null || child.signalCode !== null;

/** Resolves when a child process has ended. */
export const ended = (child: ChildProcess): Promise<void> =>
  hasExited(child)
    ? Promise.resolve()
    : new Promise((resolve) => {
        child.once('exit', () => resolve());
      });

/** Restarts a process with back-off whenever it ends unexpectedly. */
export class SupervisedProcess {
  private readonly stopping = new AbortController();
  private child: ChildProcess | undefined;
  private startedAt = 0;
  private failures = 0;
  private watching: Promise<void> = Promise.resolve();

  /**
   * @param draining ends the restarts, and leaves the process running until `stop`. A signal that
   *   begins the drain may have reached the process too (docs/design/start.md).
   */
  constructor(
    private readonly plan: ProcessPlan,
    private readonly log: PlatformLog,
    private readonly draining?: AbortSignal,
  ) {}

  /** The process id; undefined during a restart. */
  get pid(): number | undefined {
    return this.child?.pid;
  }

  /** Starts the process. Does not retry if the first start fails. */
  async start(): Promise<void> {
    await this.startOne();
    if (this.draining?.aborted) return;
    this.draining?.addEventListener('abort', () => this.stopping.abort(), { once: true });
    this.watching = this.watch();
  }

  /** Stops the process without a restart. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await this.watching;
    if (this.child !== undefined && !hasExited(this.child)) await this.plan.stop(this.child);
    this.child = undefined;
  }

  /** Sends a signal. For `exit` handlers, which cannot wait for `stop`. */
  signal(name: NodeJS.Signals): void {
    this.child?.kill(name);
  }

  private async startOne(): Promise<void> {
    this.child = await this.plan.start(this.stopping.signal);
    this.startedAt = performance.now();
  }

  private async watch(): Promise<void> {
    while (await this.endedUnexpectedly()) {
      const how = this.child?.signalCode ?? `code ${this.child?.exitCode ?? 'unknown'}`;
      this.log.warn(`${this.plan.name} ended unexpectedly (${how}); restarting it`);
      this.child = undefined;
      await this.restart();
    }
  }

  private async endedUnexpectedly(): Promise<boolean> {
    const { child } = this;
    if (child === undefined || this.stopping.signal.aborted) return false;
    await Promise.race([ended(child), once(this.stopping.signal, 'abort')]);
    return !this.stopping.signal.aborted;
  }

  private async restart(): Promise<void> {
    const { signal } = this.stopping;
    if (performance.now() - this.startedAt > STABLE_AFTER_MS) this.failures = 0;
    while (!signal.aborted) {
      this.failures += 1;
      await sleep(backOffMs(this.failures), signal);
      if (signal.aborted) return;
      const failure = await this.startOne().then(() => undefined, messageOf);
      if (failure === undefined) {
        this.log.log(`${this.plan.name} is running again`);
        return;
      }
      if (!signal.aborted) this.log.error(`${this.plan.name} did not restart: ${failure}`);
    }
  }
}
