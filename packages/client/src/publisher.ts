import type { Connection } from './connection.js';
import { messageOf, MillraceError, requireThat } from './errors.js';
import { encodeEvent, type NewEvent, type Published } from './events.js';
import { onAbort } from './signals.js';
import { TopicSender, type Pending } from './topic-sender.js';
import { withCallersTrace } from './trace.js';

/** The error of one call of `publish`. `mayBeStored` covers all its attempts. */
export class PublishError extends MillraceError {
  constructor(
    reason: unknown,
    /** Publish the event again with this `id`, so that it keeps its message id. */
    readonly eventId: string,
    mayBeStored: boolean,
  ) {
    const outcome = mayBeStored ? 'may be stored' : 'is not stored';
    const error =
      reason instanceof MillraceError
        ? reason
        : new MillraceError(
            'CLIENT.ABORTED',
            `Publishing stopped, and the event ${outcome}: ${messageOf(reason)}`,
            { cause: reason },
          );
    super(error.code, error.message, { ...error, cause: error.cause, mayBeStored });
  }
}

/** The memory that a waiting call takes beside its event, roughly. */
const CALL_BYTES = 500;

const byteLength = (text: string): number =>
  globalThis.Buffer?.byteLength(text) ?? new Blob([text]).size;

const bufferFull = () =>
  new MillraceError(
    'CLIENT.BUFFER_FULL',
    'Too many events wait for Millrace. Await earlier calls, or raise maxPendingBytes.',
    { transient: true },
  );

/** Accepts events within a memory limit, and passes them to the sender of their topic. */
export class Publisher {
  readonly #connection: Connection;
  readonly #maxPendingBytes: number;
  readonly #senders = new Map<string, TopicSender>();
  #pendingBytes = 0;

  constructor(connection: Connection, maxPendingBytes = 64 * 1024 * 1024) {
    this.#connection = connection;
    this.#maxPendingBytes = maxPendingBytes;
  }

  /** @throws PublishError */
  async publish(topic: string, event: NewEvent, signal?: AbortSignal): Promise<Published> {
    requireThat(typeof topic === 'string' && event, 'Pass a topic and an event: { type, data }.');
    const id = event.id ?? crypto.randomUUID();
    let pending: Pending | undefined;
    let cancel: (() => void) | undefined;
    try {
      signal?.throwIfAborted();
      const json = encodeEvent(topic, withCallersTrace(event), id);
      const bytes = byteLength(json);
      if (this.#pendingBytes + bytes + CALL_BYTES > this.#maxPendingBytes) throw bufferFull();
      this.#pendingBytes += bytes + CALL_BYTES;
      return await new Promise<Published>((resolve, reject) => {
        const sender = this.#senderOf(topic);
        pending = { json, bytes, doubts: 0, resolve, reject };
        sender.add(pending);
        cancel = onAbort(signal, () => sender.fail(pending!, signal!.reason));
      });
    } catch (error) {
      throw new PublishError(error, id, Boolean(pending?.doubts));
    } finally {
      cancel?.();
      if (pending) this.#pendingBytes -= pending.bytes + CALL_BYTES;
    }
  }

  #senderOf(topic: string): TopicSender {
    let sender = this.#senders.get(topic);
    if (sender === undefined) {
      sender = new TopicSender(this.#connection, topic, () => this.#senders.delete(topic));
      this.#senders.set(topic, sender);
    }
    return sender;
  }
}
