import type { Connection } from '../connection.js';
import type { MillraceError } from '../errors.js';
import type { QueueMessage, QueueStall } from './handler.js';
import { conclude, MAX_MESSAGES, type Pending, type Result, type Settler } from './settler.js';

/** A stopping worker waits for its poll, because a cancelled response may contain leases. */
const WAIT_SECONDS = 2;
/** Acks wait no longer than this for a slow `receive`. Then they take their own route as well. */
const PATIENCE_MS = 500;

/** The response to `receive`. */
export type Received<Data> = { messages: QueueMessage<Data>[]; results?: Result[] } & (
  | ({ status: 'stalled' } & QueueStall)
  | { status?: 'paused' | 'disabled' }
);

/**
 * Asks a queue for messages, and chooses the way of acks (docs/design/node-client.md). After a full
 * response more messages probably wait, so the next `receive` carries the acks. Otherwise it must
 * be a long poll, and they take their own route.
 */
export class Receiver<Data> {
  readonly #connection: Connection;
  readonly #settler: Settler;
  readonly #id: string;
  readonly #leaseSeconds: number | undefined;
  #kept: Pending[] = [];
  #isKeeping = false;

  constructor(
    connection: Connection,
    settler: Settler,
    id: string,
    leaseSeconds: number | undefined,
  ) {
    this.#connection = connection;
    this.#settler = settler;
    this.#id = id;
    this.#leaseSeconds = leaseSeconds;
  }

  /** The number of acks that wait for the next `receive`. */
  get keptAcks(): number {
    return this.#kept.length;
  }

  /** Repeats an ack while it is open. */
  ack(pending: Pending): void {
    if (this.#isKeeping && this.#kept.length < MAX_MESSAGES) this.#kept.push(pending);
    else this.#settler.send({ verb: 'ack' }, pending);
  }

  /** Lets no ack wait until the next response. Call it whenever no `receive` follows at once. */
  flush(carried: Pending[] = []): void {
    this.#isKeeping = false;
    for (const pending of [...carried, ...this.#kept.splice(0)]) this.ack(pending);
  }

  /**
   * Makes one attempt. Millrace saves its acks before it leases, so `max` may count their room.
   * @throws MillraceError
   */
  async receive(max: number): Promise<Received<Data>> {
    const acks = this.#kept.splice(0);
    this.#isKeeping = acks.length > 0;
    const patience = this.#isKeeping ? setTimeout(() => this.flush(acks), PATIENCE_MS) : undefined;
    try {
      const received = await this.#request(max, acks);
      const isFull = received.messages.length === max;
      const unanswered = acks.filter(({ isOpen }) => isOpen);
      if (isFull && unanswered.length === 0) this.#isKeeping = true;
      else this.flush(unanswered);
      return received;
    } catch (error) {
      this.flush(acks);
      // During an upgrade, an older Millrace may refuse `ack`. The next request has none.
      if (acks.length > 0 && (error as MillraceError).status === 400) return { messages: [] };
      throw error;
    } finally {
      clearTimeout(patience);
    }
  }

  async #request(max: number, acks: Pending[]): Promise<Received<Data>> {
    const sentAt = performance.now();
    const leaseSeconds = this.#leaseSeconds;
    const ack = acks.length > 0 ? acks.map(({ receipt }) => receipt) : undefined;
    const received = await this.#connection.attempt<Received<Data>>({
      method: 'POST',
      path: '/v1/queues/{id}/receive',
      params: { id: this.#id },
      body: JSON.stringify({ max, waitSeconds: WAIT_SECONDS, leaseSeconds, ack }),
    });
    if (received.results?.length === acks.length) conclude(acks, received.results, sentAt);
    return received;
  }
}
