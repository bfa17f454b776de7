import { requireThat, type Logger } from '../errors.js';
import { requireCount } from '../options.js';
import { clockMs, stringify } from '../runtime.js';
import type { QueueMessage, WorkHandler } from './handler.js';
import type { Settlement } from './settler.js';

const MAX_UNHANDLED_SECONDS = 604_800;
const WARN_EVERY_MS = 60_000;
/** Publishers choose the types, so there may be any number. */
const MAX_WARNINGS = 10;

/** One handler for all messages, or one for each event type. */
export type Handlers<Data> = WorkHandler<Data> | Readonly<Record<string, WorkHandler<Data>>>;

/** Finds the handler of a message, and reports the types that have none. */
export interface Router<Data> {
  handlerOf(message: QueueMessage): WorkHandler<Data> | undefined;
  /** The settlement of a message without a handler. It warns of each type once a minute. */
  decline(queue: string, message: QueueMessage): Settlement;
}

const lookupIn = <Data>(handlers: Handlers<Data>): Router<Data>['handlerOf'] => {
  if (typeof handlers === 'function') return () => handlers;
  // Only own fields count, or `constructor` would acknowledge events of that type.
  const entries = Array.isArray(handlers) ? [] : Object.entries(handlers ?? {});
  requireThat(
    entries.length > 0 && entries.every(([, each]) => typeof each === 'function'),
    'Pass a handler as the second argument, or an object with one for each type.',
  );
  const byType = new Map(entries.map(([type, each]) => [type, each.bind(handlers)]));
  return ({ event }) => byType.get(event.type);
};

/** @throws MillraceError CLIENT.ARGUMENT_INVALID */
export const routerOf = <Data>(
  handlers: Handlers<Data>,
  logger: Logger,
  seconds = 3_600,
): Router<Data> => {
  requireCount('unhandledSeconds', seconds, MAX_UNHANDLED_SECONDS);
  const warned = new Set<string>();
  let warnedAt = -Infinity;
  return {
    handlerOf: lookupIn(handlers),
    decline(queue, { event }) {
      const type = stringify(String(event.type).slice(0, 120));
      const reason = `The worker of "${queue}" has no handler for the type ${type}.`;
      if (clockMs() - warnedAt >= WARN_EVERY_MS) {
        warnedAt = clockMs();
        warned.clear();
      }
      if (warned.size < MAX_WARNINGS && !warned.has(reason)) {
        warned.add(reason);
        logger.warn(
          `${reason} Such jobs wait ${seconds} s for another worker, and then become dead letters.`,
        );
      }
      return { verb: 'release', reason, unhandledSeconds: seconds };
    },
  };
};
