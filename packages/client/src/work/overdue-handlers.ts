import type { Logger } from '../errors.js';
import type { QueueMessage } from './handler.js';

/**
 * Identifies the jobs that should not run side by side: those with the same queue, tenant and key.
 * A job without a key can only overlap with its own next delivery.
 */
const keyOf = (queue: string, { event, key, keyBase64, messageId }: QueueMessage): string =>
  JSON.stringify([queue, event?.tenant, key, keyBase64, key ?? keyBase64 ?? messageId]);

/**
 * Counts the handlers that still run after their timeout or the end of their lease. Nothing keeps
 * the next job of their key from starting beside them.
 */
export class OverdueHandlers {
  readonly #counts = new Map<string, number>();

  /** @returns a function to call when the handler ends */
  add(queue: string, message: QueueMessage): () => void {
    const key = keyOf(queue, message);
    this.#count(key, 1);
    return () => this.#count(key, -1);
  }

  /** Warns if a job starts while an overdue handler of its key is still running. */
  check(queue: string, message: QueueMessage, logger: Logger): void {
    if (this.#counts.size === 0 || !this.#counts.has(keyOf(queue, message))) return;
    const key = message.key ?? message.keyBase64;
    const same = key === undefined ? 'the same message' : `the key ${JSON.stringify(key)}`;
    logger.warn(
      `${message.messageId} of the queue ${queue} starts while a handler of ${same} still runs after its timeout or lease. Make the handler stop when its signal aborts.`,
    );
  }

  #count(key: string, change: number): void {
    const count = (this.#counts.get(key) ?? 0) + change;
    if (count > 0) this.#counts.set(key, count);
    else this.#counts.delete(key);
  }
}
