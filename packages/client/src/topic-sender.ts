import type { Connection } from './connection.js';
import { MillraceError, unexpectedResponse } from './errors.js';
import { nextTurn } from './signals.js';
import { outsideTrace } from './trace.js';

/** The routes that take events: now, or for later. */
export type Route = 'events' | 'scheduled-events';

/** When a scheduled event is due. */
export interface Timing {
  readonly publishAt?: string;
  readonly delaySeconds?: number;
}

/** An event whose caller waits. */
export interface Pending {
  readonly json: string;
  readonly bytes: number;
  readonly tenant?: string | undefined;
  readonly idempotencyKey?: string;
  readonly timing?: Timing;
  /** The number of attempts that may have stored it. */
  doubts: number;
  resolve(result: unknown): void;
  reject(reason: unknown): void;
}

interface Outcome {
  readonly error?: { readonly code: string; readonly detail: string };
}

/** The errors of single events that a retry may cure. */
const TRANSIENT = ['LOG.UNAVAILABLE', 'DATABASE.UNAVAILABLE', 'INGEST.REPEAT_UNDECIDED'];

/** Millrace's limit. */
const MAX_BATCH_EVENTS = 1_000;
/** Below nginx's default limit of 1 MiB. A larger event is sent alone. */
const MAX_BATCH_BYTES = 512 * 1024;

/** An Idempotency-Key and a time hold for a whole request. */
const shareRequest = (one: Pending, other: Pending): boolean =>
  !one.idempotencyKey &&
  !other.idempotencyKey &&
  one.timing?.publishAt === other.timing?.publishAt &&
  one.timing?.delaySeconds === other.timing?.delaySeconds;

/**
 * Sends the events of one topic in the order of the calls, until none is left. Only one request is
 * under way, so no event overtakes one that needs a retry.
 */
export class TopicSender {
  readonly #connection: Connection;
  readonly #route: Route;
  readonly #topic: string;
  readonly #onEmpty: () => void;
  readonly #waiting = new Set<Pending>();
  readonly #abandoned = new AbortController();
  /** The tenants that are over their rate. The events of others pass theirs. */
  readonly #held = new Set<unknown>();
  #wake?: () => void;
  #maxBytes = MAX_BATCH_BYTES;
  /** Falls while the sender searches for an event that Millrace rejects without naming it. */
  #maxEvents = MAX_BATCH_EVENTS;
  #failures = 0;

  /** @param onEmpty is called when the last event has left; add none after that */
  constructor(connection: Connection, route: Route, topic: string, onEmpty: () => void) {
    this.#connection = connection;
    this.#route = route;
    this.#topic = topic;
    this.#onEmpty = onEmpty;
    void Promise.resolve()
      .then(() => this.#run())
      .catch((error) => this.#waiting.forEach((pending) => this.fail(pending, error)));
  }

  /** Puts an event behind all others. */
  add(pending: Pending): void {
    this.#waiting.add(pending);
    this.#wake?.();
  }

  /** Rejects an event's call, and sends the event no more. */
  fail(pending: Pending, reason: unknown): void {
    this.#remove(pending);
    pending.reject(reason);
    if (this.#waiting.size === 0) this.#abandoned.abort();
  }

  #succeed(pending: Pending, result: unknown): void {
    this.#remove(pending);
    pending.resolve(result);
  }

  #remove(pending: Pending): void {
    if (this.#waiting.delete(pending) && this.#waiting.size === 0) this.#onEmpty();
  }

  async #run(): Promise<void> {
    // This loop runs in the context of the first call. Millrace gives a request's trace to its events.
    const first = new WeakSet([...this.#waiting].slice(0, 1));
    while (this.#waiting.size > 0) {
      const batch = this.#nextBatch();
      if (batch.length === 0) {
        await new Promise<void>((resolve) => (this.#wake = resolve));
        continue;
      }
      for (const pending of batch) pending.doubts += 1;
      try {
        const send = () => this.#send(batch);
        const isFirstAlone = batch.length === 1 && first.has(batch[0]!);
        const results = await (isFirstAlone ? send() : outsideTrace(send));
        batch.forEach((pending, index) => this.#succeed(pending, results[index]));
        this.#failures = 0;
        this.#maxEvents = Math.min(MAX_BATCH_EVENTS, this.#maxEvents * 2);
      } catch (error) {
        if (!(error instanceof MillraceError)) throw error;
        await this.#recover(batch, error);
      }
      // Callers that have just got their results often publish again. If the waiting events left
      // without theirs, two half batches would take turns for good.
      if (this.#waiting.size > 0) await nextTurn();
    }
  }

  #nextBatch(): Pending[] {
    const batch: Pending[] = [];
    let bytes = 0;
    for (const pending of this.#waiting) {
      if (this.#held.has(pending.tenant)) continue;
      bytes += pending.bytes;
      if (batch.length >= this.#maxEvents || (batch.length > 0 && bytes > this.#maxBytes)) break;
      if (batch.length > 0 && !shareRequest(batch[0]!, pending)) break;
      batch.push(pending);
    }
    return batch;
  }

  async #send(batch: readonly Pending[]): Promise<readonly unknown[]> {
    const { idempotencyKey, timing } = batch[0]!;
    const answer = await this.#connection.attempt<{ events?: unknown[] } | undefined>({
      method: 'POST',
      path: `/v1/topics/{topic}/${this.#route}`,
      params: { topic: this.#topic },
      query: timing,
      headers: {
        'content-type': 'application/cloudevents-batch+json',
        ...(idempotencyKey && { 'idempotency-key': idempotencyKey }),
      },
      body: `[${batch.map(({ json }) => json).join(',')}]`,
      signal: this.#abandoned.signal,
    });
    if (answer?.events?.length === batch.length) return answer.events;
    throw unexpectedResponse(this.#connection.url, { mayBeStored: true });
  }

  /** Millrace stores no event behind one of its partition that needs a retry, so the order holds. */
  #settle(batch: readonly Pending[], outcomes: readonly Outcome[]): void {
    batch.forEach((pending, index) => {
      const outcome = outcomes[index]!;
      const { error } = outcome;
      if (error === undefined) this.#succeed(pending, outcome);
      else if (error.code === 'LOG.RECORD_TOO_LARGE') {
        pending.doubts -= 1;
        this.fail(
          pending,
          new MillraceError('INGEST.EVENT_TOO_LARGE', error.detail, { status: 413 }),
        );
      } else if (!TRANSIENT.includes(error.code))
        this.fail(pending, new MillraceError(error.code, error.detail));
    });
  }

  async #recover(batch: readonly Pending[], error: MillraceError): Promise<void> {
    if (!error.mayBeStored) for (const pending of batch) pending.doubts -= 1;
    if (!error.transient) return this.#blame(batch, error);
    // Only INGEST.TENANT_RATE_EXCEEDED names a tenant, and only to a key without one.
    const { tenant } = error.problem;
    if (tenant && batch.some((pending) => pending.tenant === tenant))
      return void this.#hold(tenant, error);
    if (error.code === 'INGEST.PARTLY_STORED') {
      this.#settle(batch, error.problem['events'] as Outcome[]);
      if (!batch.some((pending) => this.#waiting.has(pending))) return;
    }
    await this.#connection.backOff(error, ++this.#failures, this.#abandoned.signal);
  }

  /** Keeps one tenant's events back for the time that Millrace has asked for. */
  async #hold(tenant: unknown, error: MillraceError): Promise<void> {
    this.#held.add(tenant);
    await this.#connection.backOff(error, 1, this.#abandoned.signal).catch((reason: unknown) => {
      for (const pending of this.#waiting)
        if (pending.tenant === tenant) this.fail(pending, reason);
    });
    this.#held.delete(tenant);
    this.#wake?.();
  }

  /** Fails the events that caused a rejection, or makes the next batch smaller to find them. */
  #blame(batch: readonly Pending[], error: MillraceError): void {
    const guilty = batch[batch.length === 1 ? 0 : (error.problem['index'] as number)];
    const half = Math.ceil(batch.length / 2);
    if (guilty) {
      this.fail(guilty, error);
      // More may be invalid, and each costs a request.
      this.#maxEvents = half;
    } else if (error.status === 413)
      this.#maxBytes = batch.reduce((sum, { bytes }) => sum + bytes, 0) / 2;
    else if (error.status === 400 || error.status === 500) this.#maxEvents = half;
    else for (const pending of batch) this.fail(pending, error);
  }
}
