import type { Connection } from '../http/connection.js';
import { after } from '../signals.js';
import type { Received, Receiver } from './receiver.js';

/** The other queues wait this long for a response. Millrace may first read for 2 s. */
const PATIENCE_MS = 2_500;
/** A place waits no longer than this for a settlement, so an unreachable queue cannot keep it. */
const RESERVE_MS = 500;

interface QueueState<Data> {
  readonly receiver: Receiver<Data>;
  /** `failed`: it gets no turn until a watch succeeds. `late`: its response is overdue. */
  status: 'ready' | 'empty' | 'failed' | 'late';
  isWatched: boolean;
  /** Whether a place was reserved for it since its last turn. */
  isOwedTurn?: boolean;
  failures: number;
  /** How long its last successful request took. */
  tookMs: number;
  /** Its messages so far, divided by its weight. The lowest goes next (stride scheduling). */
  pass: number;
}

/** A worker, as `Priorities` uses it. */
export interface PrioritiesOwner<Data> {
  readonly stopping: AbortSignal;
  /** Gets a response that is not for a free place. It must release the messages, if there are any. */
  onResponse(receiver: Receiver<Data>, received: Received<Data>): void;
  /** Gets an error that a retry cannot cure. */
  onError(error: unknown): void;
  /** A reserved place has become free. */
  onFree(): void;
}

/** An ack may free the next message of its key, so it also earns its queue a turn. */
const wantsTurn = ({ status, receiver, isOwedTurn }: QueueState<unknown>): boolean =>
  status === 'ready' || (status === 'empty' && (isOwedTurn || receiver.keptAcks > 0));

/**
 * Chooses the queue for a worker's free places (docs/design/node-client.md). It leases from one queue
 * at a time, without waiting. It watches the empty ones with long polls that lease nothing.
 */
export class Priorities<Data> {
  readonly #connection: Connection;
  readonly #owner: PrioritiesOwner<Data>;
  readonly #queues: QueueState<Data>[];
  readonly #background = new Set<Promise<unknown>>();
  readonly #reservations = new Set<() => void>();

  constructor(connection: Connection, receivers: Receiver<Data>[], owner: PrioritiesOwner<Data>) {
    this.#connection = connection;
    this.#owner = owner;
    const start = { status: 'ready', isWatched: false, failures: 0, tookMs: 0, pass: 0 } as const;
    this.#queues = receivers.map((receiver) => ({ receiver, ...start }));
    // A misspelt id must fail now, although the queue's turn may be hours away.
    for (const queue of this.#queues) this.#run(this.#watch(queue));
  }

  /** Whether some queue may have a message. */
  get hasNext(): boolean {
    return this.#queues.some(wantsTurn);
  }

  /** The number of places that `reserve` keeps. */
  get reserved(): number {
    return this.#reservations.size;
  }

  /**
   * Keeps a place while a settlement takes its own route, because it may free the next message of a key.
   * @returns a function to call when the settlement is saved
   */
  reserve(receiver: Receiver<Data>): () => void {
    const free = (): void => {
      cancel();
      if (!this.#reservations.delete(free)) return;
      this.#queues.find((each) => each.receiver === receiver)!.isOwedTurn = true;
      this.#owner.onFree();
    };
    const cancel = after(RESERVE_MS, free);
    this.#reservations.add(free);
    return free;
  }

  /** Asks the queue whose turn it is. Needs `hasNext`. @returns undefined if it fails or is late */
  async next(free: number): Promise<[Receiver<Data>, Received<Data>] | undefined> {
    const wanting = this.#queues.filter(wantsTurn);
    const queue = wanting.reduce((first, each) => (each.pass < first.pass ? each : first));
    const { receiver } = queue;
    const weights = wanting.reduce((sum, each) => sum + (each.receiver.queue.weight ?? 0), 0);
    const share = weights ? receiver.queue.weight! / weights : 1;
    const taking = this.#take(queue, Math.ceil(free * share));
    for (const each of this.#queues) {
      each.receiver.keepNextAcks();
      // An empty queue saves up no turns.
      each.pass = Math.max(each.pass, queue.pass);
    }
    let cancel: (() => void) | undefined;
    const late = new Promise<'late'>((resolve) => {
      cancel = after(PATIENCE_MS + 2 * queue.tookMs, () => resolve('late'));
    });
    const received = await Promise.race([taking, late]);
    cancel?.();
    if (received !== 'late') return received && [receiver, received];
    queue.status = 'late';
    this.#run(taking.then((overdue) => overdue && this.#owner.onResponse(receiver, overdue)));
    return undefined;
  }

  /** Waits for the open requests of a stopping worker, because a response may contain leases. */
  async end(): Promise<void> {
    await Promise.all(this.#background);
  }

  #run(work: Promise<unknown>): void {
    const running: Promise<unknown> = work
      .catch(this.#owner.onError)
      .then(() => this.#background.delete(running));
    this.#background.add(running);
  }

  async #take(queue: QueueState<Data>, max: number): Promise<Received<Data> | undefined> {
    const askedAt = performance.now();
    queue.isOwedTurn = false;
    try {
      const received = await queue.receiver.take(max);
      const { length } = received.messages;
      queue.tookMs = performance.now() - askedAt;
      queue.failures = 0;
      queue.pass += length / (queue.receiver.queue.weight ?? Infinity);
      // A short response proves nothing, because Millrace also limits its bytes.
      queue.status = length > 0 ? 'ready' : 'empty';
      if (length === 0) this.#run(this.#watch(queue));
      return received;
    } catch (error) {
      queue.status = 'failed';
      this.#run(this.#backOff(queue, error).then(() => this.#watch(queue)));
      return undefined;
    }
  }

  /** Ends when the queue may have a message, or the worker stops. */
  async #watch(queue: QueueState<Data>): Promise<void> {
    if (queue.isWatched) return;
    const { stopping } = this.#owner;
    for (queue.isWatched = true; queue.isWatched && !stopping.aborted;) {
      try {
        const received = await queue.receiver.watch(stopping);
        if (received.ready && queue.status !== 'late') queue.status = 'ready';
        if (!received.ready) queue.failures = 0;
        queue.isWatched = !received.ready;
        this.#owner.onResponse(queue.receiver, received);
      } catch (error) {
        if (!stopping.aborted) await this.#backOff(queue, error);
      }
    }
  }

  #backOff(queue: QueueState<Data>, error: unknown): Promise<void> {
    return this.#connection.backOff(error, ++queue.failures, this.#owner.stopping);
  }
}
