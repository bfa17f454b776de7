import { messageOf, MillraceError, requireThat } from '../errors.js';
import { withChain } from '../events/cause.js';
import {
  encodeEvent,
  refuseList,
  type EventOptions,
  type NewEvent,
  type Published,
} from '../events/events.js';
import { IN_EVENT, QUEUE_OPTIONS } from '../events/job-options.js';
import { timingOf, type Timing } from '../events/timing.js';
import { withCallersTrace } from '../events/trace.js';
import type { Connection } from '../http/connection.js';
import type { components } from '../openapi.generated.js';
import { known } from '../options.js';
import { byteLength, isEdge } from '../runtime.js';
import { GIVES_UP, onAbort, type Attempts } from '../signals.js';
import { TopicSender, type Pending, type Route } from './topic-sender.js';

/** The error of one call of `publish` or `schedule`. `mayBeStored` covers all its attempts. */
export class PublishError extends MillraceError {
  constructor(
    reason: unknown,
    /**
     * Publish the event again with this `id`, so that it keeps its message id. Undefined if the call
     * had an `idempotencyKey` and no `id`: repeat the call as it was.
     */
    readonly eventId: string | undefined,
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

/** Options of one call of `publish`. */
export interface PublishOptions {
  /** Stops the retries. */
  readonly signal?: AbortSignal;
  /**
   * Millrace stores one event for this key, its topic and its tenant within 24 hours. Such an event
   * gets its default `id` from Millrace.
   */
  readonly idempotencyKey?: string;
  /** Only for `publish`: Kafka headers that are no attributes. It needs the scope `manage`. */
  readonly recordHeaders?: readonly { name: string; value?: string; valueBase64?: string }[];
}

/** Options of one call of `schedule`: either a time or a delay. */
export type ScheduleOptions = Omit<PublishOptions, 'recordHeaders'> & Timing;

/** An event that Millrace publishes later. */
export type Scheduled = components['schemas']['ScheduledEventView'];

type Prepare = (isTopicMissing?: true) => Promise<void>;

const OPTIONS = ['signal', 'idempotencyKey'] as const;

/** The memory that a waiting call takes beside its event, roughly. */
const CALL_BYTES = 500;

const bufferFull = () =>
  new MillraceError(
    'CLIENT.BUFFER_FULL',
    'Too many events are pending. Await earlier calls, or raise maxPendingBytes.',
    { transient: true },
  );

/** The calls that share requests, their order, and the memory limit. */
interface Backlog {
  readonly senders: Map<string, TopicSender>;
  bytes: number;
}

/** Accepts events within a memory limit, and passes them to the sender of their topic. */
export class Publisher {
  readonly #connection: Connection;
  readonly #maxPendingBytes: number;
  #backlog: Backlog | undefined;
  #hasWarned = false;

  constructor(connection: Connection, maxPendingBytes = 64 * 1024 * 1024) {
    this.#connection = connection;
    this.#maxPendingBytes = maxPendingBytes;
  }

  /**
   * @param prepare runs when the event is copied and counted, before it is sent, and once more
   *   if its topic is missing
   * @throws PublishError
   */
  async publish(
    topic: string,
    event: NewEvent,
    options: PublishOptions = {},
    prepare?: Prepare,
  ): Promise<Published> {
    for (const name of QUEUE_OPTIONS) requireThat(!(name in Object(options)), IN_EVENT);
    const { idempotencyKey, recordHeaders } = known(options, ...OPTIONS, 'recordHeaders');
    // A generated id already names this call. Your own id may have named earlier ones too.
    const sent = {
      idempotencyKey,
      recordHeaders,
      callId: event?.id == null ? undefined : crypto.randomUUID(),
    };
    return this.#send('events', topic, event, sent, options, prepare);
  }

  /** @throws PublishError */
  async schedule(topic: string, event: NewEvent, options: ScheduleOptions): Promise<Scheduled> {
    known(options, ...OPTIONS, 'publishAt', 'delaySeconds', 'replace');
    const { publishAt, delaySeconds, replace } = timingOf(event, options);
    // Without a key, a late retry would fire a second time, or undo a newer call.
    const { idempotencyKey = replace ? crypto.randomUUID() : undefined } = options;
    const sent = { idempotencyKey, publishAt, delaySeconds, ...(replace && { replace }) };
    return this.#send('scheduled-events', topic, event, sent, options);
  }

  async #send<Result>(
    route: Route,
    topic: string,
    event: NewEvent,
    options: EventOptions,
    { signal, [GIVES_UP]: givesUp }: Attempts,
    prepare?: Prepare,
  ): Promise<Result> {
    const { idempotencyKey } = options;
    requireThat(typeof topic === 'string' && event, 'Pass a topic and an event: { type, data }.');
    // With a key, Millrace makes the id. A random one would give a repeated call another body, which
    // Millrace refuses. The key itself would give a later event the old message id.
    const id = event.id ?? (idempotencyKey === undefined ? crypto.randomUUID() : undefined);
    const backlog = (this.#backlog ??= this.#newBacklog());
    let pending: Pending | undefined;
    let heldBytes = 0;
    let cancel: (() => void) | undefined;
    try {
      signal?.throwIfAborted();
      refuseList(event);
      const json = encodeEvent(topic, withChain(withCallersTrace(event)), id, options);
      const bytes = byteLength(json);
      if (backlog.bytes + bytes + CALL_BYTES > this.#maxPendingBytes) throw bufferFull();
      heldBytes = bytes + CALL_BYTES;
      backlog.bytes += heldBytes;
      if (prepare) await prepare();
      const result = await new Promise<Result>((resolve, reject) => {
        const sender = this.#senderOf(backlog, route, topic);
        const { tenant } = event;
        pending = {
          json,
          bytes,
          tenant,
          mayAbort: signal !== undefined,
          givesUp,
          declaresRepeats: route === 'events' && idempotencyKey === undefined,
          recreate: prepare && (() => prepare(true)),
          doubts: 0,
          resolve,
          reject,
        };
        sender.add(pending);
        if (signal) cancel = onAbort(signal, () => sender.fail(pending!, signal.reason));
      });
      // After a retry, the duplicate may be this call's own event.
      if (route === 'scheduled-events' && pending!.doubts === 1)
        this.#warnOnce(result as Scheduled);
      return result;
    } catch (error) {
      throw new PublishError(error, id, Boolean(pending?.doubts));
    } finally {
      cancel?.();
      backlog.bytes -= heldBytes;
    }
  }

  #warnOnce({ warning }: Scheduled): void {
    if (!warning || this.#hasWarned) return;
    this.#hasWarned = true;
    this.#connection.logger.warn(warning);
  }

  /**
   * An edge runtime drops a request's work without notice, so no other request may wait for it.
   * Only the calls of one synchronous run are known to belong to one request.
   */
  #newBacklog(): Backlog {
    if (isEdge) queueMicrotask(() => (this.#backlog = undefined));
    return { senders: new Map(), bytes: 0 };
  }

  /** Each route has its own senders, because one module may be down while the other works. */
  #senderOf({ senders }: Backlog, route: Route, topic: string): TopicSender {
    const name = `${route} ${topic}`;
    let sender = senders.get(name);
    if (sender === undefined) {
      sender = new TopicSender(this.#connection, route, topic, () => senders.delete(name));
      senders.set(name, sender);
    }
    return sender;
  }
}
