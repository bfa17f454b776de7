import type { MillraceError } from '../errors.js';
import type { Connection } from '../http/connection.js';
import { QUEUE } from '../http/paths.js';
import { stringify } from '../json.js';
import { hostAndPid } from '../runtime.js';
import { after } from '../signals.js';
import { Alarm } from './alarm.js';
import { binaryJobsOver } from './binary-jobs.js';
import type { QueueMessage } from './handler.js';
import type { Membership } from './membership.js';
import type { PartitionEpochs, QueueStall, WorkOptions } from './options.js';
import { Prefetch } from './prefetch.js';
import type { WorkQueue } from './queue-list.js';
import {
  conclude,
  lengthOf,
  MAX_MESSAGES,
  MAX_RESULTS_LENGTH,
  type Pending,
  type Result,
  type Settler,
} from './settler.js';

/**
 * How long a poll waits for jobs. It is short because a stopping worker must let its poll finish: a
 * cancelled response may contain leases.
 */
export const WAIT_SECONDS = 2;
/**
 * How long a watch waits, which is the most that Millrace allows. A watch is a long poll that
 * leases nothing, so a stopping worker can cancel it.
 */
const WATCH_SECONDS = 20;
/**
 * Watching costs the next job an extra round trip, so it begins only after this many empty polls.
 */
const IDLE_AFTER_POLLS = 5;
/** A poll that carries acks is shorter, because their results come with its response. */
export const WAIT_WITH_ACKS_SECONDS = 1;
/**
 * Acks wait no longer than this for a slow `receive`. Then they are also sent on the `ack` route.
 */
const PATIENCE_MS = 500;
/** If acks were delayed and no job arrived meanwhile, acks are not delayed again for this long. */
const NO_DELAY_MS = 1_000;
/**
 * After an early request has brought nothing, none is sent for this long. The next job may be one
 * that needs a free slot, and only an ordinary request gets that.
 */
const NOT_EARLY_MS = 1_000;

/**
 * After a request with return values or errors was refused, `receive` carries none for this long.
 * A firewall may dislike their content.
 */
const PLAIN_AFTER_REFUSAL_MS = 60_000;
const REFUSALS = [400, 403, 413];

const WAIT = { waitSeconds: WAIT_SECONDS };
const WAIT_WITH_ACKS = { waitSeconds: WAIT_WITH_ACKS_SECONDS, waitAfterAck: true };

/** The response to `receive`. */
export type Received<Data> = {
  messages: QueueMessage<Data>[];
  results?: Result[];
  ackDelayMs?: number;
  mayPrefetch?: true;
  maxResultBytes?: number;
  ready?: true;
} & (({ status: 'stalled' } & QueueStall) | { status?: 'paused' | 'disabled' });

const isPlain = ({ entry, nack }: Pending): boolean => !entry && !nack;

const nackOf = ({ receipt, nack }: Pending) => ({
  receipt,
  reason: nack!.reason,
  stack: nack!.stack,
});

/**
 * Asks one queue for jobs, and decides how acks are sent (docs/design/node-client.md). An ack is
 * kept for the next `receive` request if that starts soon enough, which saves a request. Otherwise
 * the ack is sent on the `ack` route. In this class, "ack" includes an ack with a return value, and
 * a nack that leaves the backoff to the queue.
 */
export class Receiver<Data> {
  readonly queue: WorkQueue;
  readonly settler: Settler;
  readonly prefetch: Prefetch;
  /** Whether the last response with jobs allowed prefetch. */
  mayPrefetch = false;
  /** For a member of a consumer group: the partitions whose jobs it asks for. */
  partitions: PartitionEpochs | undefined;
  readonly #connection: Connection;
  readonly #signal: AbortSignal | undefined;
  readonly #leaseSeconds: number | undefined;
  readonly #alarm = new Alarm(() => this.#endDelay());
  readonly #kept: Pending[] = [];
  readonly #workerName: string | undefined;
  readonly #inOrder: true | undefined;
  #keptSince = 0;
  /** The characters of the return values and errors among the kept acks. */
  #keptLength = 0;
  #plainUntil = 0;
  /** Whether the next `receive` follows soon, so that acks can wait for it. */
  #isKeeping = false;
  /** How long an ack may currently wait, so that it shares a request with later acks. */
  #delayMs = 0;
  #noDelayUntil = 0;
  #notEarlyUntil = 0;
  #lastMessageAt = -Infinity;
  #wasFull = false;
  #emptyPolls = 0;

  /** @param signal aborts the requests that lease jobs */
  constructor(
    connection: Connection,
    settler: Settler,
    queue: WorkQueue,
    {
      leaseSeconds,
      prefetch,
      workerName = hostAndPid(),
      membership,
    }: WorkOptions & { readonly membership?: Membership | undefined },
    signal?: AbortSignal,
  ) {
    this.#signal = signal;
    this.#connection = connection;
    this.settler = settler;
    this.queue = queue;
    const onPause = (lateMs: number): void =>
      connection.logger.warn(
        `A blocked event loop has held up jobs of the queue ${queue.id} for ${Math.round(lateMs)} ms, so prefetch pauses. If that is normal here, set prefetch to 0.`,
      );
    this.prefetch = new Prefetch(onPause, prefetch);
    this.#leaseSeconds = leaseSeconds;
    this.#workerName = workerName;
    this.partitions = membership?.partitions;
    this.#inOrder = membership?.inOrder || undefined;
  }

  /** The number of acks that wait for the next `receive`. */
  get keptAcks(): number {
    return this.#kept.length;
  }

  /** Whether the queue has been empty for so long that a watch should come before `receive`. */
  get isIdle(): boolean {
    return this.#emptyPolls >= IDLE_AFTER_POLLS;
  }

  /** Whether it may ask without a free slot. That needs acks to carry, so that it does not wait. */
  mayAskEarly(now: number): boolean {
    return this.#kept.length > 0 && now >= this.#notEarlyUntil;
  }

  /** Sends an ack, now or with a later request, and retries it for as long as it is open. */
  ack(pending: Pending): void {
    const mayWait = this.#isKeeping || this.#delayMs > 0;
    const length = lengthOf(pending, pending.nack);
    const fits =
      this.#kept.length < MAX_MESSAGES &&
      this.#keptLength + length <= MAX_RESULTS_LENGTH &&
      (isPlain(pending) || performance.now() >= this.#plainUntil);
    if (!mayWait || !fits) return this.#sendAlone(pending);
    this.#keptLength += length;
    if (this.#kept.push(pending) === 1) this.#keptSince = performance.now();
    if (!this.#isKeeping) this.#awaitDelay();
  }

  /**
   * Sends the kept acks on the `ack` route, and keeps no further ones until the next response. Call
   * it whenever no `receive` follows at once.
   */
  flush(carried: Pending[] = []): void {
    this.#isKeeping = false;
    this.#delayMs = 0;
    for (const pending of [...carried, ...this.#takeKept()]) this.ack(pending);
  }

  /** Like `flush`, but acks may still wait for each other as long as Millrace allows. */
  stopKeeping(): void {
    if (this.#delayMs === 0) return this.flush();
    this.#isKeeping = false;
    if (this.#kept.length > 0) this.#awaitDelay();
  }

  /**
   * Sends one `receive` request. Millrace saves the request's acks before it leases, so the request
   * asks for one more job for each ack that it carries.
   * @param room how many more jobs the worker may lease
   * @param slots how many jobs it can start at once. 0 asks early, only for jobs that may wait.
   * @param isWorking whether handlers may finish during the request
   * @param followers how many more jobs it may lease that wait for an earlier job of their key
   * @throws MillraceError
   */
  async receive(
    room: number,
    slots: number,
    isWorking: boolean,
    followers = 0,
  ): Promise<Received<Data>> {
    const acks = slots === 0 ? this.#takeKept() : this.#acksToCarry(room);
    const total = Math.min(MAX_MESSAGES, room + acks.length);
    const max = Math.min(slots, total);
    const prefetch = total - max || undefined;
    const carries = acks.length > 0;
    // In a backlog, the response must come at once, because further acks wait for the next request.
    const waits = carries && slots > 0 && !(this.#wasFull && isWorking);
    this.#isKeeping = carries && !waits;
    const patienceMs = PATIENCE_MS + (waits ? WAIT_WITH_ACKS_SECONDS * 1000 : 0);
    const cancel = carries ? after(patienceMs, () => this.flush(acks)) : undefined;
    try {
      const wait = waits ? WAIT_WITH_ACKS : WAIT;
      const received = await this.#request(max, acks, {
        ...wait,
        prefetch,
        followers: Math.min(MAX_MESSAGES, followers) || undefined,
      });
      this.#note(received, max);
      const unanswered = acks.filter(({ isOpen }) => isOpen);
      if (unanswered.length > 0) this.flush(unanswered);
      return received;
    } catch (error) {
      this.flush(acks);
      this.mayPrefetch = false;
      return this.#unlessAcksRefused(acks, error);
    } finally {
      cancel?.();
    }
  }

  /**
   * Sends one `receive` request that carries the kept acks and does not wait for jobs.
   * @throws MillraceError
   */
  async take(max: number, followers = 0): Promise<Received<Data>> {
    const acks = this.#takeKept();
    const sendOpen = (): void => {
      for (const pending of acks) if (pending.isOpen) this.#sendAlone(pending);
    };
    const cancel = after(PATIENCE_MS, sendOpen);
    // A request with acks does not wait anyway, and `waitSeconds: 0` would cost Millrace a request
    // to Kafka.
    const wait = acks.length > 0 ? WAIT : { waitSeconds: 0 };
    try {
      return await this.#request(Math.min(MAX_MESSAGES, max), acks, {
        ...wait,
        followers: followers || undefined,
      });
    } catch (error) {
      if (acks.every(isPlain)) throw error;
      return this.#unlessAcksRefused(acks, error);
    } finally {
      cancel();
      sendOpen();
    }
  }

  /** Sends the kept acks, and lets the following ones wait a moment for `take`. */
  keepNextAcks(): void {
    this.flush();
    this.#delayMs = PATIENCE_MS / 5;
  }

  /** Makes one long poll that leases nothing. @throws MillraceError, or the signal's reason */
  watch(signal: AbortSignal): Promise<Received<Data>> {
    return this.#request(0, [], { waitSeconds: WATCH_SECONDS }, signal);
  }

  /**
   * Returns the kept acks for this request to carry. Returns none if they can still wait for a
   * later request, and the worker can lease enough jobs (`room`) without them.
   */
  #acksToCarry(room: number): Pending[] {
    const { length } = this.#kept;
    const isEarly = performance.now() - this.#keptSince < (this.#delayMs * 2) / 3;
    if (length === 0 || length >= room || !isEarly) return this.#takeKept();
    this.#awaitDelay();
    return [];
  }

  #sendAlone(pending: Pending): void {
    this.settler.send(pending.nack ?? { verb: 'ack' }, pending);
  }

  /**
   * Turns the refusal of a request into an empty response if its acks may have caused it. They then
   * take their own routes, which can cope with that, and the next request has none.
   */
  #unlessAcksRefused(acks: Pending[], error: unknown): Received<Data> {
    const { status = 0 } = error as MillraceError;
    const hasContent = !acks.every(isPlain);
    if (!(hasContent ? REFUSALS.includes(status) : acks.length > 0 && status === 400)) throw error;
    if (hasContent) this.#plainUntil = performance.now() + PLAIN_AFTER_REFUSAL_MS;
    return { messages: [] };
  }

  #takeKept(): Pending[] {
    this.#alarm.clear();
    this.#keptLength = 0;
    if (this.#kept.length > 0) this.prefetch.pauseIfLate(this.#keptSince, performance.now());
    return this.#kept.splice(0);
  }

  /** Sets the alarm for the end of the oldest kept ack's delay. */
  #awaitDelay(): void {
    this.#alarm.setBy(this.#keptSince + this.#delayMs);
  }

  #endDelay(): void {
    // No job arrived during the delay. The publisher may be waiting for each result before it sends
    // the next event, and then delaying acks only slows it down.
    if (this.#lastMessageAt <= this.#keptSince)
      this.#noDelayUntil = performance.now() + NO_DELAY_MS;
    this.flush();
  }

  #note({ messages, ackDelayMs, mayPrefetch }: Received<Data>, max: number): void {
    this.#isKeeping = true;
    this.#wasFull = messages.length >= max;
    this.#delayMs = 0;
    this.#emptyPolls = messages.length === 0 ? this.#emptyPolls + 1 : 0;
    const now = performance.now();
    if (max === 0 && messages.length === 0) this.#notEarlyUntil = now + NOT_EARLY_MS;
    if (messages.length === 0) return;
    const gapMs = now - this.#lastMessageAt;
    this.#lastMessageAt = now;
    this.mayPrefetch = mayPrefetch === true;
    // Under the fake timers of an application's test, no time passes, and no delay would end.
    if (ackDelayMs && gapMs > 0 && gapMs < ackDelayMs && now >= this.#noDelayUntil)
      this.#delayMs = ackDelayMs;
  }

  async #request(
    max: number,
    carried: Pending[],
    fields: object,
    signal = this.#signal,
  ): Promise<Received<Data>> {
    const sentAt = performance.now();
    const leaseSeconds = this.#leaseSeconds;
    const [acks, nacks] = [carried.filter(({ nack }) => !nack), carried.filter(({ nack }) => nack)];
    const ack = acks.length > 0 ? acks.map(({ receipt }) => receipt) : undefined;
    const nack = nacks.length > 0 ? nacks.map(nackOf) : undefined;
    const worker = this.#workerName;
    const [{ partitions }, inOrder] = [this, this.#inOrder];
    let body = stringify({ max, ...fields, leaseSeconds, ack, nack, worker, partitions, inOrder });
    if (acks.some(({ entry }) => entry))
      body = `${body.slice(0, -1)},"results":[${acks.map(({ entry = '{}' }) => entry)}]}`;
    const received = await this.#connection.attempt<Received<Data>>({
      method: 'POST',
      path: `${QUEUE}/receive`,
      params: { id: this.queue.id },
      signal,
      body,
      // Only the member of a consumer group passes a record on as bytes.
      binary: binaryJobsOver(this.#connection, partitions !== undefined),
    });
    if (received.results?.length === carried.length)
      conclude([...acks, ...nacks], received.results, sentAt);
    return received;
  }
}
