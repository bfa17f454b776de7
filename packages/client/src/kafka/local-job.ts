import type { MillraceError } from '../errors.js';
import type { Cause, CloudEvent } from '../events/events.js';
import { after, onAbort } from '../signals.js';
import type { WorkContext } from '../work/handler.js';
import { HandlerContext, type Control, type Lease } from '../work/lease.js';
import { publishFor } from '../work/publish-for.js';
import { StoredProgress } from '../work/stored-progress.js';
import type { Naming } from './handover.js';
import type { QueuedRecord } from './payload.js';
import { eventOf, messageIdOf } from './record-event.js';
import type { KafkaMessage, TopicPartition } from './session.js';
import type { TopicQueue } from './topic-queue.js';

/** An awaited `progress` waits this long for the queue to take its record over. */
const TAKE_OVER_MS = 5_000;

/** Where the records of local jobs come from. */
export interface Origin {
  readonly name: TopicPartition;
  readonly queue: TopicQueue;
  naming(): Naming | undefined;
  /** Called when a handler reports progress, which only a queue can store. */
  onProgress(): void;
}

/** Stands in for the lease of a record from Kafka, until the queue has taken the record over. */
export class LocalLease implements Control {
  /** Why the handler should stop. */
  revokedBy: unknown;
  #controller: AbortController | undefined;
  #stopping: AbortController | undefined;
  #lease: Lease | undefined;
  #progress: unknown;
  #onLease: PromiseWithResolvers<void> | undefined;

  constructor(private readonly origin: Origin) {}

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.revokedBy) this.#controller.abort(this.revokedBy);
    return this.#controller.signal;
  }

  get stopping(): AbortController {
    return (this.#stopping ??= new AbortController());
  }

  report(progress: unknown): Promise<boolean> {
    if (this.#lease) return this.#lease.report(progress);
    this.#progress = progress;
    this.origin.onProgress();
    return new StoredProgress(async () => {
      const { promise, resolve } = (this.#onLease ??= Promise.withResolvers());
      // Only the first call waits, or a handler that reports often would crawl in an outage.
      const cancel = after(this.origin.queue.failure ? 0 : TAKE_OVER_MS, resolve);
      await promise.then(cancel);
      return this.#lease?.report(this.#progress) ?? false;
    });
  }

  abort(reason: MillraceError): void {
    this.revokedBy ??= reason;
    this.#controller?.abort(reason);
  }

  /** From now on, the job's lease gets the progress, and its end or cancellation aborts the signal. */
  follow(lease: Lease): void {
    this.#lease = lease;
    if (this.#progress !== undefined) void lease.report(this.#progress);
    onAbort(lease.signal, () => this.abort(lease.revokedBy!));
    this.#onLease?.resolve();
  }
}

/**
 * The job of a record from Kafka. Most handlers never look at it, so its parts are made on first
 * use. Its fields are private, so that a logger does not print the record.
 */
export class LocalJob implements QueuedRecord {
  readonly source = 'kafka';
  readonly #origin: Origin;
  readonly #message: KafkaMessage;
  readonly #attempts: number;
  readonly #lease: LocalLease;
  #event: CloudEvent | undefined;
  #job: QueuedRecord['job'] | undefined;
  #work: WorkContext | undefined;

  /** @param message its fields must not change */
  constructor(origin: Origin, message: KafkaMessage, attempts: number, lease: LocalLease) {
    this.#origin = origin;
    this.#message = message;
    this.#attempts = attempts;
    this.#lease = lease;
  }

  get event(): CloudEvent {
    return (this.#event ??= eventOf(this.#origin.name, this.#message, this.#origin.naming()));
  }

  get job(): QueuedRecord['job'] {
    if (this.#job) return this.#job;
    const [{ name, queue }, { event }] = [this.#origin, this];
    const id = messageIdOf(name.topic, event);
    return (this.#job = {
      ...name,
      id,
      messageId: id,
      offset: Number(this.#message.offset),
      ...(event.partitionkey !== undefined && { key: event.partitionkey }),
      ...(event.partitionkeybase64 !== undefined && { keyBase64: event.partitionkeybase64 }),
      event,
      type: event.type,
      data: undefined,
      attempts: this.#attempts,
      ...(queue.rules.maxAttempts === 1 && { lastDelivery: true }),
      receipt: '',
      leaseSeconds: 0,
    });
  }

  get work(): WorkContext {
    const { id, link } = this.#origin.queue;
    return (this.#work ??= new HandlerContext(this.#lease, id, (...given) =>
      publishFor(link.client, this.job, id)(...given),
    ));
  }

  /** What the events that the handler publishes name as their cause. */
  get cause(): Cause {
    return { messageId: this.job.id, event: this.event, subscription: this.#origin.queue.id };
  }
}
