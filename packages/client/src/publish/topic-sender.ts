import { MillraceError } from '../errors.js';
import type { Connection } from '../http/connection.js';
import { TOPIC } from '../http/paths.js';
import { errorOfProblem, NO_TOPIC, unexpectedResponse } from '../http/request-errors.js';
import { outsideContext } from '../runtime.js';
import { nextTurn } from '../signals.js';

/** The routes that take events: now, or for later. */
export type Route = 'events' | 'scheduled-events';

/** An event whose caller waits. */
export interface Pending {
  readonly json: string;
  readonly bytes: number;
  readonly tenant?: string | undefined;
  /** Whether its call has a signal. */
  readonly mayAbort: boolean;
  /** Whether its call rejects with this transient error, instead of waiting for a retry. */
  readonly givesUp?: ((error: MillraceError) => boolean) | undefined;
  /** Whether Millrace looks for it in the topic if an attempt says that it is a repeat. */
  readonly declaresRepeats: boolean;
  /** Creates its topic again. It is called once at most, when Millrace does not know the topic. */
  recreate?: (() => Promise<void>) | undefined;
  /** The number of attempts that may have stored it. */
  doubts: number;
  /** When the first of those began, in Unix milliseconds. A monotonic clock may stop in a suspend. */
  firstAttemptAt?: number;
  /** Whether its batch was refused as a whole, so that it needs a request of its own. */
  isAlone?: boolean;
  resolve(result: unknown): void;
  reject(reason: unknown): void;
}

/** An event's item in a response. The `error` of a scheduled event's own state has no status. */
interface Outcome {
  readonly error?: { readonly status?: number; readonly retryAfterSeconds?: number } | null;
}

/** An event to send again, and why. */
type Deferred = readonly [Pending, MillraceError];

/** Millrace's limit. */
const MAX_BATCH_EVENTS = 1_000;
/** Below nginx's default limit of 1 MiB. A larger event is sent alone. */
const MAX_BATCH_BYTES = 512 * 1024;

/** The event's JSON in the attempt that is about to be sent. */
function jsonOf({ json, declaresRepeats, doubts, firstAttemptAt }: Pending): string {
  if (doubts === 1 || !declaresRepeats) return json;
  const ageSeconds = Math.max(0, Date.now() - firstAttemptAt!) / 1_000;
  return `{"firstAttemptAgeSeconds":${ageSeconds},${json.slice(1)}`;
}

/**
 * Sends the events of one topic in the order of the calls, until none is left. Only one request is
 * under way, so no event overtakes one that needs a retry.
 */
export class TopicSender {
  readonly #connection: Connection;
  readonly #path: string;
  readonly #topic: string;
  readonly #onEmpty: () => void;
  readonly #waiting = new Set<Pending>();
  readonly #abandoned = new AbortController();
  /** The tenants that are over their rate. The events of others pass theirs. */
  readonly #held = new Map<unknown, MillraceError>();
  #wake?: () => void;
  #maxBytes = MAX_BATCH_BYTES;
  #failures = 0;

  /** @param onEmpty is called when the last event has left; add none after that */
  constructor(connection: Connection, route: Route, topic: string, onEmpty: () => void) {
    this.#connection = connection;
    this.#path = `${TOPIC}/${route}`;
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
    const [first] = this.#waiting;
    while (this.#waiting.size > 0) {
      const batch = this.#nextBatch();
      if (batch.length === 0) {
        await new Promise<void>((resolve) => (this.#wake = resolve));
        continue;
      }
      const now = Date.now();
      for (const pending of batch) if ((pending.doubts += 1) === 1) pending.firstAttemptAt = now;
      const send = () => this.#send(batch);
      const isFirstAlone = batch.length === 1 && batch[0] === first;
      const deferred = await (isFirstAlone ? send() : outsideContext(send)).then(
        (outcomes) => this.#settle(batch, outcomes),
        (error) => this.#recover(batch, error),
      );
      if (deferred.length > 0) await this.#pause(deferred);
      else this.#failures = 0;
      // Callers that have just got their results often publish again. If the waiting events left
      // without theirs, two half batches would take turns for good.
      if (this.#waiting.size > 0) await nextTurn();
    }
  }

  #nextBatch(): Pending[] {
    const batch: Pending[] = [];
    let bytes = 0;
    for (const pending of this.#waiting) {
      const refusal = this.#held.get(pending.tenant);
      if (refusal && pending.givesUp?.(refusal)) this.fail(pending, refusal);
      if (refusal) continue;
      bytes += pending.bytes;
      if (batch.length >= MAX_BATCH_EVENTS || (batch.length > 0 && bytes > this.#maxBytes)) break;
      batch.push(pending);
      if (batch[0]!.isAlone) break;
    }
    return batch;
  }

  async #send(batch: readonly Pending[]): Promise<readonly Outcome[]> {
    const answer = await this.#connection.attempt<{ events?: Outcome[] } | undefined>({
      method: 'POST',
      // The error of a single event stays the response's status, which logs and proxies show.
      path: `${this.#path}${batch.length > 1 ? '?partial=true' : ''}`,
      params: { topic: this.#topic },
      headers: { 'content-type': 'application/cloudevents-batch+json' },
      body: `[${batch.map(jsonOf).join(',')}]`,
      // Node creates a controller's signal at its first use, and that is slow.
      signal: batch.every(({ mayAbort }) => mayAbort) ? this.#abandoned.signal : undefined,
    });
    if (answer?.events?.length === batch.length) return answer.events;
    throw unexpectedResponse(this.#connection.url, { mayBeStored: true });
  }

  /** Millrace stores no event that must stay behind one with 429 or 503, so the order holds. */
  #settle(batch: readonly Pending[], outcomes: readonly Outcome[]): Deferred[] {
    const deferred: Deferred[] = [];
    batch.forEach((pending, index) => {
      const outcome = outcomes[index]!;
      const problem = outcome.error;
      if (!problem?.status) return this.#succeed(pending, outcome);
      const { status, retryAfterSeconds: seconds } = problem;
      const retryAfterMs = seconds && seconds * 1000;
      const error = errorOfProblem(this.#connection.url, { status, problem, retryAfterMs });
      if (!error.mayBeStored) pending.doubts -= 1;
      if (status === 429 || status === 503) deferred.push([pending, error]);
      else this.fail(pending, error);
    });
    return deferred;
  }

  /** Handles the error of a whole request. */
  #recover(batch: readonly Pending[], error: unknown): Deferred[] | Promise<Deferred[]> {
    if (!(error instanceof MillraceError)) throw error;
    if (!error.mayBeStored) for (const pending of batch) pending.doubts -= 1;
    if (error.transient) return batch.map((pending) => [pending, error]);
    if (error.code === NO_TOPIC && batch.some(({ recreate }) => recreate))
      return Promise.all(batch.map((pending) => this.#recreateTopic(pending, error))).then(
        () => [],
      );
    // A proxy takes less than Millrace does.
    if (error.status === 413 && batch.length > 1)
      this.#maxBytes = batch.reduce((sum, { bytes }) => sum + bytes, 0) / 2;
    // A firewall may refuse the content of one event.
    else if (error.status === 400 && batch.length > 1)
      for (const pending of batch) pending.isAlone = true;
    else for (const pending of batch) this.fail(pending, error);
    return [];
  }

  /** Each event has one try. It keeps its place meanwhile, so no later one overtakes it. */
  async #recreateTopic(pending: Pending, missing: MillraceError): Promise<void> {
    const { recreate } = pending;
    if (recreate === undefined) return this.fail(pending, missing);
    pending.recreate = undefined;
    await recreate().catch((error: unknown) => this.fail(pending, error));
  }

  /** Holds the tenants that are over their rate. Any other error makes all events wait. */
  async #pause(deferred: readonly Deferred[]): Promise<void> {
    let common: MillraceError | undefined;
    for (const [pending, error] of deferred) {
      // Only INGEST.TENANT_RATE_EXCEEDED names a tenant, and only to a key without one.
      const { tenant } = error.problem;
      if (pending.givesUp?.(error)) this.fail(pending, error);
      else if (!tenant || tenant !== pending.tenant) common ??= error;
      else if (!this.#held.has(tenant)) void this.#hold(tenant, error);
    }
    if (common) await this.#connection.backOff(common, ++this.#failures, this.#abandoned.signal);
  }

  /** Keeps one tenant's events back for the time that Millrace has asked for. */
  async #hold(tenant: unknown, error: MillraceError): Promise<void> {
    this.#held.set(tenant, error);
    await this.#connection.backOff(error, 1, this.#abandoned.signal).catch((reason: unknown) => {
      for (const pending of this.#waiting)
        if (pending.tenant === tenant) this.fail(pending, reason);
    });
    this.#held.delete(tenant);
    this.#wake?.();
  }
}
