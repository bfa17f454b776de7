import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

/** Nest's logger begins a line with the process, the time, the level and the context. */
const NEST_PREFIX = /^\[Nest\] .*?\] /;

/** A Node program that the demo starts, kills and starts again. */
export class Program {
  /** Its standard output, over all of its starts. */
  lines = [];
  /** Whether its latest start has finished. */
  isReady = false;
  #errors = '';
  #running;

  /** @param run an AbortController; the program aborts it if it ends without being asked to */
  constructor(run, path, { args = [], execArgv = [], env = {} }) {
    Object.assign(this, { run, path, args, execArgv, env });
  }

  /** Resolves when the program prints "ready", or sends a message as Millrace does. */
  async start() {
    const { run, path, args, execArgv, env } = this;
    run.signal.throwIfAborted();
    // Detached, so that Ctrl-C reaches only the demo, which stops the programs in order.
    const child = fork(path, args, { execArgv, env, silent: true, detached: true });
    const running = { child, closed: once(child, 'close'), isStopped: false };
    this.#running = running;
    this.#errors = '';
    this.isReady = false;
    child.stderr.on('data', (text) => (this.#errors = (this.#errors + text).slice(-20_000)));
    child.once('close', (code, signal) => {
      if (running.isStopped) return;
      // After a signal, its last error is not the reason.
      const reason = code === null ? '' : this.#lastError();
      run.abort(new Error(`${path} ended with ${code ?? signal}. ${reason}`));
    });
    child.once('message', () => child.emit('ready'));
    createInterface(child.stdout).on('line', (text) => {
      const line = text.replace(NEST_PREFIX, '');
      this.lines.push(line);
      if (/^(Postgres is )?ready\b/.test(line)) child.emit('ready');
    });
    await once(child, 'ready', { signal: run.signal });
    this.isReady = true;
  }

  /** Resolves when the program has ended. */
  async stop(signal = 'SIGTERM') {
    if (this.#running === undefined) return;
    this.#running.isStopped = true;
    this.#running.child.kill(signal);
    await this.#running.closed;
  }

  /** The second words of the lines that begin with `verb`: "paid 7" gives "7". */
  printed(verb) {
    return this.lines
      .filter((line) => line.startsWith(`${verb} `))
      .map((line) => line.split(' ')[1]);
  }

  /** The message of the last stack that it printed, or else its last line of errors. */
  #lastError() {
    const lines = this.#errors.trim().split('\n');
    return (
      lines.findLast((line) => /^(millrace:|\w*(Error|Refused)\b)/i.test(line)) ?? lines.at(-1)
    );
  }
}
