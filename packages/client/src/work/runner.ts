import { MillraceError } from '../errors.js';
import { outsideContext } from '../runtime.js';
import { nextTurn } from '../signals.js';
import { Alarm } from './alarm.js';

export const DEFAULT_TIMEOUT_SECONDS = 900;
/** Handlers that never wait start back to back for this long. Then commits and requests get a turn. */
const TURN_MS = 10;

/** One call of a handler. */
export interface Task {
  readonly timeoutSeconds: number;
  /** The end of its timeout in monotonic milliseconds. The runner sets it, and it may be put off. */
  deadline: number;
  call(): unknown;
  /** Called when the handler ends, also after its timeout. The same holds for `threw`. */
  returned(value: unknown): void;
  threw(error: unknown): void;
  /** Nothing can end the handler, but it has lost its slot. */
  timedOut(error: MillraceError): void;
}

/**
 * Calls handlers, limits how many run at once, and times them. The workers and the Kafka readers of
 * a consumer share one, so a record runs the same way from both. One alarm serves all timeouts,
 * because a timer for each would slow a quick consumer.
 */
export class Runner {
  /** An array, because the outdated tables of a long-lived set keep finished tasks alive in V8. */
  readonly #running: Task[] = [];
  readonly #waiting: (() => void)[] = [];
  readonly #alarm: Alarm;
  #isServing = false;
  #turnEndsAt = 0;

  /** @param slots how many of a consumer's handlers may run at once. A worker counts its own. */
  constructor(private readonly slots = Infinity) {
    // A consumer's runner outlives its sessions, and a handler that hangs must not delay the exit.
    this.#alarm = new Alarm(() => this.#endOverdue(), slots === Infinity);
  }

  /** Calls back when a slot is free, in the order of the calls. `start` may then call `run` once. */
  whenFree(start: () => void): void {
    if (this.slots === Infinity) return start();
    this.#waiting.push(start);
    this.#serve();
  }

  /** Calls a handler in a free slot. */
  run(task: Task, now = performance.now()): void {
    task.deadline = now + task.timeoutSeconds * 1000;
    this.#running.push(task);
    this.#alarm.setBy(task.deadline);
    const threw = (error: unknown): void => {
      this.#remove(task);
      task.threw(error);
      this.#serve();
    };
    const returned = (value: unknown): void => {
      this.#remove(task);
      task.returned(value);
      this.#serve();
    };
    try {
      Promise.resolve(task.call()).then(returned, threw);
    } catch (error) {
      threw(error);
    }
  }

  /** Stops the timer if no handler runs, or if `force` is set. It would keep the process alive. */
  rest(force = false): void {
    if (force || this.#running.length === 0) this.#alarm.clear();
  }

  #remove(task: Task): void {
    const at = this.#running.indexOf(task);
    if (at >= 0) this.#running.splice(at, 1);
  }

  #serve(): void {
    if (this.#isServing) return;
    this.#isServing = true;
    while (this.#waiting.length > 0 && this.#running.length < this.slots) {
      if (performance.now() > this.#turnEndsAt) return void nextTurn().then(this.#beginTurn);
      // No handler may inherit the asynchronous context of another.
      outsideContext(this.#waiting.shift()!);
    }
    this.#isServing = false;
  }

  readonly #beginTurn = (): void => {
    this.#turnEndsAt = performance.now() + TURN_MS;
    this.#isServing = false;
    this.#serve();
  };

  #endOverdue(): void {
    const now = performance.now();
    for (const task of this.#running.filter(({ deadline }) => deadline <= now)) {
      this.#remove(task);
      const text = `The handler did not finish within ${task.timeoutSeconds} s. For long work, raise timeoutSeconds.`;
      task.timedOut(new MillraceError('CLIENT.HANDLER_TIMEOUT', text));
    }
    this.#alarm.setBy(this.#running.reduce((at, { deadline }) => Math.min(at, deadline), Infinity));
    this.#serve();
  }
}
