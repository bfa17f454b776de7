import { requireThat, type Logger } from '../errors.js';
import { requireCount } from '../options.js';
import type { QueueMessage, WorkHandler } from './handler.js';
import type { Settlement } from './settler.js';

const MAX_UNHANDLED_SECONDS = 604_800;
const WARN_EVERY_MS = 60_000;
/** The most warnings in each `WARN_EVERY_MS`. Publishers choose the types, so there may be many. */
const MAX_WARNINGS = 10;

/** One handler for all jobs, or one for each event type. */
export type Handlers<Data> = WorkHandler<Data> | Readonly<Record<string, WorkHandler<Data>>>;

/** Finds the handler of a job, and warns about event types that have none. */
export class Router<Data> {
  readonly handlerOf: (message: QueueMessage) => WorkHandler<Data> | undefined;
  readonly #logger: Logger;
  readonly #seconds: number;
  readonly #warned = new Set<string>();
  #warnedAt = -Infinity;

  /** @throws MillraceError CLIENT.ARGUMENT_INVALID */
  constructor(handlers: Handlers<Data>, logger: Logger, seconds = 3_600) {
    requireCount('unhandledSeconds', seconds, MAX_UNHANDLED_SECONDS);
    this.#logger = logger;
    this.#seconds = seconds;
    if (typeof handlers === 'function') this.handlerOf = () => handlers;
    else {
      // Only own properties count. Otherwise an event of the type `constructor` would find the
      // inherited function as its handler, and be acknowledged.
      const entries = Array.isArray(handlers) ? [] : Object.entries(handlers ?? {});
      requireThat(
        entries.length > 0 && entries.every(([, each]) => typeof each === 'function'),
        'Pass a handler as the second argument, or an object with one for each type.',
      );
      const byType = new Map(entries.map(([type, each]) => [type, each.bind(handlers)]));
      this.handlerOf = ({ event }) => byType.get(event.type);
    }
  }

  /**
   * Returns the settlement for a job without a handler: a release, so that another worker can take
   * it. Warns about each such type at most once a minute.
   */
  decline(queue: string, { event }: QueueMessage): Settlement {
    const type = JSON.stringify(String(event.type).slice(0, 120));
    const reason = `The worker of "${queue}" has no handler for the type ${type}.`;
    if (performance.now() - this.#warnedAt >= WARN_EVERY_MS) {
      this.#warnedAt = performance.now();
      this.#warned.clear();
    }
    if (this.#warned.size < MAX_WARNINGS && !this.#warned.has(reason)) {
      this.#warned.add(reason);
      this.#logger.warn(
        `${reason} Such jobs wait ${this.#seconds} s for another worker, and then become dead letters.`,
      );
    }
    return { verb: 'release', reason, unhandledSeconds: this.#seconds };
  }
}
