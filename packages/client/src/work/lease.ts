import { MillraceError } from '../errors.js';
import { parse } from '../json.js';
import type { QueueMessage, WorkContext } from './handler.js';
import { jsonOf, valueDropped } from './result.js';
import type { Pending, Settler } from './settler.js';
import { StoredProgress } from './stored-progress.js';

/**
 * If there is new progress or the worker's stop to report, the next extension is due this soon
 * after the previous one.
 */
const NEWS_EVERY_MS = 250;
const MAX_PROGRESS_BYTES = 1_024;

/**
 * A worker learns of a cancellation only from the response to an extension. So once a handler uses
 * its signal, the lease is extended at least this often.
 */
const WATCH_EVERY_MS = 3_000;

/** The error for a lease that has ended without a result. */
export const leaseLost = (cause?: unknown): MillraceError =>
  new MillraceError('CLIENT.LEASE_LOST', 'The lease has ended, so the job may run again.', {
    cause,
  });

/**
 * Makes a signal call `check` whenever it is asked whether it has aborted. No timer fires while a
 * synchronous handler runs, so that handler would otherwise never see its lease run out.
 */
function checkedBy(signal: AbortSignal, check: () => void): AbortSignal {
  const aborted = (): boolean => {
    check();
    return Reflect.get(AbortSignal.prototype, 'aborted', signal);
  };
  const throwIfAborted = (): void => {
    if (aborted()) throw signal.reason;
  };
  return Object.defineProperties(signal, {
    aborted: { get: aborted },
    throwIfAborted: { value: throwIfAborted },
  });
}

/** The services that the leases of a worker share. */
export interface LeaseHolder {
  readonly settler: Settler;
  /** Called when the lease's `dueAt` may have changed, such as after an extension or its loss. */
  onChange(lease: Lease): void;
  onError(error: MillraceError, message: QueueMessage): void;
  onRevoked(reason: MillraceError, message: QueueMessage): void;
}

/**
 * The lease of one job. It has no timer: its holder calls `extendIfDue` at `dueAt`. Times are those
 * of `performance.now()`, because Millrace's clock may differ.
 */
export class Lease {
  /** Why the handler should stop. */
  revokedBy: MillraceError | undefined;
  readonly #holder: LeaseHolder;
  readonly #message: QueueMessage;
  #since: number;
  #controller: AbortController | undefined;
  readonly #lengthMs: number;
  #endsAt: number;
  #extension: Pending | undefined;
  /** The newest progress, until an extension carries it. */
  #progress: unknown;
  /** The newest valid progress. The extension that carries it may still be unsent. */
  #lastProgress: unknown;
  /** The progress of the newest extension that has succeeded. */
  #storedProgress: unknown;
  #hasDroppedProgress = false;
  #isNewestDropped = false;
  /** Resolves when the newest extension has its answer, or the lease ends. */
  #extended: Promise<void> | undefined;
  #onExtended: (() => void) | undefined;
  #stopping: AbortController | undefined;
  /** Whether the next extension must announce the worker's stop. Millrace remembers that. */
  #announcesStop = false;
  #state: 'running' | 'ended' | 'lost' = 'running';

  /**
   * @param since the lease began, or was extended, no earlier than this
   * @param receivedAt when the job arrived
   */
  constructor(holder: LeaseHolder, message: QueueMessage, since: number, receivedAt: number) {
    this.#holder = holder;
    this.#message = message;
    this.#since = since;
    this.#lengthMs = message.leaseSeconds * 1000;
    // After a long poll, the lease may have just begun or may already have expired. Only Millrace
    // knows, so count from the job's arrival, which leaves time for an extension to find out.
    this.#endsAt = (receivedAt < this.#extendAt ? since : receivedAt) + this.#lengthMs;
  }

  /**
   * Aborts when the handler should stop. It is created on first use, because that is costly and
   * most handlers never use it.
   */
  get signal(): AbortSignal {
    if (this.#controller) return this.#controller.signal;
    this.#controller = new AbortController();
    if (this.revokedBy) this.#controller.abort(this.revokedBy);
    this.#holder.onChange(this);
    return checkedBy(this.#controller.signal, () => this.isLost);
  }

  /**
   * Tells the handler that the worker is stopping. Each lease has its own controller, because Node
   * would warn about many listeners on a shared signal.
   */
  get stopping(): AbortController {
    return (this.#stopping ??= new AbortController());
  }

  /** Whether the lease has run out, or Millrace has refused to extend it. */
  get isLost(): boolean {
    if (performance.now() >= this.#endsAt) this.lose();
    return this.#state === 'lost';
  }

  /** When the lease must be extended or, if an extension is in flight, when it runs out. */
  get dueAt(): number {
    if (this.#state !== 'running') return Infinity;
    return this.#extension?.isOpen ? this.#endsAt : this.#extendAt;
  }

  /**
   * Asks for an extension if one is due, at the latest when a third of the lease may have passed.
   * @returns whether an extension was due, so that one is now in flight
   */
  extendIfDue(now: number): boolean {
    if (now < this.#extendAt || this.isLost || this.#state === 'ended') return false;
    if (!this.#extension?.isOpen) this.#extend();
    return true;
  }

  /**
   * Notes the handler's progress. The next extension is sent early, and carries the newest value.
   */
  report(progress: unknown): Promise<boolean> {
    const isPlanned = this.#progress !== undefined;
    this.#progress = progress;
    if (!isPlanned) this.#holder.onChange(this);
    return new StoredProgress(() => this.#store());
  }

  /**
   * Tells the handler and Millrace that the worker is stopping. If the lease then runs out,
   * Millrace does not count that as a crash.
   */
  announceStop(reason: MillraceError): void {
    this.#announcesStop = true;
    this.#holder.onChange(this);
    this.stopping.abort(reason);
  }

  /** Sends the progress after the extension that is under way. @returns whether it is stored */
  async #store(): Promise<boolean> {
    await this.#extended;
    if (this.#progress !== undefined) this.extendIfDue(Infinity);
    await this.#extended;
    return this.#state === 'running' && !this.#isNewestDropped;
  }

  /**
   * Returns the progress to save with the job's result, or undefined if no valid one was reported.
   */
  finalProgress(): unknown {
    this.#takeProgress();
    return this.#lastProgress;
  }

  /**
   * Like `finalProgress`, but returns undefined if Millrace already has that progress. This saves
   * requests, because acks without progress can share one.
   */
  unstoredProgress(): unknown {
    const progress = this.finalProgress();
    return progress === this.#storedProgress ? undefined : progress;
  }

  /** Stops extending. */
  end(): void {
    if (this.#state === 'running') this.#state = 'ended';
    if (this.#extension) this.#extension.isOpen = false;
    this.#onExtended?.();
  }

  /** Aborts the signal. The lease goes on, so the next job of its key waits for the handler's end. */
  abort(reason: MillraceError): void {
    this.revokedBy ??= reason;
    this.#controller?.abort(reason);
  }

  /** Stops extending, and aborts the signal. */
  revoke(reason: MillraceError): void {
    this.end();
    this.abort(reason);
    this.#holder.onRevoked(reason, this.#message);
  }

  get #extendAt(): number {
    if (this.#progress !== undefined || this.#announcesStop) return this.#since + NEWS_EVERY_MS;
    return (
      this.#since +
      Math.min(this.#lengthMs / 3, this.#controller && !this.revokedBy ? WATCH_EVERY_MS : Infinity)
    );
  }

  #extend(): void {
    this.#extended = new Promise((resolve) => (this.#onExtended = resolve));
    const progress = this.#takeProgress();
    const { receipt, leaseSeconds } = this.#message;
    const stopping = this.#announcesStop || undefined;
    this.#extension = {
      receipt,
      isOpen: true,
      resolve: (sentAt, { cancelled }) => {
        if (stopping) this.#announcesStop = false;
        if (progress !== undefined) this.#storedProgress = progress;
        this.#since = sentAt;
        this.#endsAt = sentAt + this.#lengthMs;
        this.#holder.onChange(this);
        this.#onExtended!();
        if (cancelled)
          this.abort(new MillraceError('CLIENT.JOB_CANCELLED', 'The job was cancelled.'));
      },
      reject: (error) => {
        // A refused extension is sent again without its progress, because the lease matters more.
        if ((error as MillraceError).status !== 400 || progress === undefined)
          return this.lose(error);
        this.#dropProgress(error);
        this.#onExtended!();
        this.#extend();
      },
    };
    this.#holder.settler.send(
      { verb: 'extend', leaseSeconds, progress, stopping },
      this.#extension,
    );
  }

  /**
   * Takes the unsent progress. Returns a copy, because the handler may change its object while the
   * request waits.
   */
  #takeProgress(): unknown {
    const progress = this.#progress;
    this.#progress = undefined;
    try {
      if (progress === undefined) return undefined;
      this.#isNewestDropped = false;
      return (this.#lastProgress = parse(jsonOf(progress, MAX_PROGRESS_BYTES)));
    } catch (error) {
      return this.#dropProgress(error);
    }
  }

  #dropProgress(error: unknown): void {
    this.#isNewestDropped = true;
    if (this.#hasDroppedProgress) return;
    this.#hasDroppedProgress = true;
    this.#holder.onError(
      valueDropped(`The worker cannot send the progress: ${error}`),
      this.#message,
    );
  }

  /** Marks the lease as lost and stops extending it. Tells the handler and the holder. */
  lose(cause?: unknown): void {
    if (this.#state !== 'running') return;
    this.#state = 'lost';
    this.revoke(leaseLost(cause));
    this.#holder.onChange(this);
  }
}

/** What a handler's context needs of a lease. A record from Kafka has a stand-in. */
export type Control = Pick<Lease, 'signal' | 'stopping' | 'report'>;

/**
 * A handler's second argument. The signals are own properties, so that a copy such as `{ ...context
 * }` has them too. All instances share the same getters: a getter created for each job would keep
 * that job in memory until a full garbage collection.
 */
export class HandlerContext {
  static readonly #signals = {
    signal: {
      enumerable: true,
      get(this: HandlerContext): AbortSignal {
        return this.#lease.signal;
      },
    },
    stopping: {
      enumerable: true,
      get(this: HandlerContext): AbortSignal {
        return this.#lease.stopping.signal;
      },
    },
  };
  declare readonly signal: AbortSignal;
  declare readonly stopping: AbortSignal;
  readonly queue: string;
  readonly progress = (value: unknown): Promise<boolean> => this.#lease.report(value);
  readonly #lease: Control;

  constructor(
    lease: Control,
    queue: string,
    readonly publish: WorkContext['publish'],
  ) {
    this.queue = queue;
    this.#lease = lease;
    Object.defineProperties(this, HandlerContext.#signals);
  }
}
