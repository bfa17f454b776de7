import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

/** A Node program that the demo starts, kills and starts again. */
export class Program {
  /** Its standard output, over all of its starts. */
  lines = [];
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
    child.stderr.on('data', (text) => (this.#errors = (this.#errors + text).slice(-2000)));
    child.once('close', (code, signal) => {
      if (!running.isStopped) run.abort(new Error(`${path} ended with ${code ?? signal}.`));
    });
    child.once('message', () => child.emit('ready'));
    createInterface(child.stdout).on('line', (line) => {
      this.lines.push(line);
      if (/^(Postgres is )?ready\b/.test(line)) child.emit('ready');
    });
    await once(child, 'ready', { signal: run.signal });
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

  /** The end of its output, to explain a failure. */
  lastOutput() {
    return [`--- ${this.path}`, ...this.lines.slice(-3), this.#errors].join('\n');
  }
}
