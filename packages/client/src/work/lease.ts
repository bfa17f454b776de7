import { MillraceError } from '../errors.js';
import type { QueueMessage, WorkContext } from './handler.js';
import { jsonOf, valueDropped } from './result.js';
import type { Pending, Settler } from './settler.js';
import { StoredProgress } from './stored-progress.js';

/** Progress, or the worker's stop, lets the next extension follow this soon. */
const NEWS_EVERY_MS = 250;
const MAX_PROGRESS_BYTES = 1_024;

/** Only an extension tells of a cancellation, so a handler that uses its signal needs them often. */
const WATCH_EVERY_MS = 3_000;

/** The error for a lease that has ended without a result. */
export const leaseLost = (cause?: unknown): MillraceError =>
  new MillraceError('CLIENT.LEASE_LOST', 'The lease has ended, so the job may run again.', {
    cause,
  });

/** Lets a signal call `check` before it answers. No timer fires while synchronous code runs. */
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
  /** The lease was extended, or is lost. */
  onChange(lease: Lease): void;
  onError(error: MillraceError, message: QueueMessage): void;
  onRevoked(reason: MillraceError, message: QueueMessage): void;
}

/**
 * The lease of one message. It has no timer: its holder calls `extendIfDue` at `dueAt`. Times are
 * those of `performance.now()`, because Millrace's clock may differ.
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
   * @param receivedAt when the message arrived
   */
  constructor(holder: LeaseHolder, message: QueueMessage, since: number, receivedAt: number) {
    this.#holder = holder;
    this.#message = message;
    this.#since = since;
    this.#lengthMs = message.leaseSeconds * 1000;
    // After a long poll the lease may be new or over. Only Millrace knows, so it gets time to answer.
    this.#endsAt = (receivedAt < this.#extendAt ? since : receivedAt) + this.#lengthMs;
  }

  /** Aborts when the handler should stop. Most handlers never ask, and it is costly. */
  get signal(): AbortSignal {
    if (this.#controller) return this.#controller.signal;
    this.#controller = new AbortController();
    if (this.revokedBy) this.#controller.abort(this.revokedBy);
    this.#holder.onChange(this);
    return checkedBy(this.#controller.signal, () => this.isLost);
  }

  /** Tells the handler of the worker's stop. Node would warn of many listeners on a shared signal. */
  get stopping(): AbortController {
    return (this.#stopping ??= new AbortController());
  }

  /** Whether it has run out, or Millrace has refused to extend it. */
  get isLost(): boolean {
    if (performance.now() >= this.#endsAt) this.lose();
    return this.#state === 'lost';
  }

  /** When it must be extended, or runs out. */
  get dueAt(): number {
    if (this.#state !== 'running') return Infinity;
    return this.#extension?.isOpen ? this.#endsAt : this.#extendAt;
  }

  /** Asks for an extension if a third of the lease may have passed. @returns whether it needs one */
  extendIfDue(now: number): boolean {
    if (now < this.#extendAt || this.isLost || this.#state === 'ended') return false;
    if (!this.#extension?.isOpen) this.#extend();
    return true;
  }

  /** Lets the next extension come early, and carry this value. */
  report(progress: unknown): Promise<boolean> {
    const isPlanned = this.#progress !== undefined;
    this.#progress = progress;
    if (!isPlanned) this.#holder.onChange(this);
    return new StoredProgress(() => this.#store());
  }

  /** Tells the handler and Millrace that the worker stops. If the lease then runs out, that is no crash. */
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

  /** The progress to save with the job's end; undefined: the handler has reported none. */
  finalProgress(): unknown {
    this.#takeProgress();
    return this.#lastProgress;
  }

  /** The same, but undefined if Millrace has it already. Acks without progress share a request. */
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
    this.#sendExtension();
  }

  #sendExtension(): void {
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
        if ((error as MillraceError).status !== 400) return this.lose(error);
        // The lease matters more than what its extension carries.
        if (!stopping && progress === undefined) return this.lose(error);
        // A server of 0.3.0 refuses the announcement. The progress then goes again without it.
        if (stopping) {
          this.#announcesStop = false;
          if (this.#progress === undefined) this.#progress = progress;
          // Whoever waits for that progress goes on waiting until it is stored.
          return this.#sendExtension();
        }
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

  /** Returns a copy, because the handler may change its object while the request waits. */
  #takeProgress(): unknown {
    const progress = this.#progress;
    this.#progress = undefined;
    try {
      if (progress === undefined) return undefined;
      this.#isNewestDropped = false;
      return (this.#lastProgress = JSON.parse(jsonOf(progress, MAX_PROGRESS_BYTES)));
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

  /** Lets it run out, and tells the handler and the holder. */
  lose(cause?: unknown): void {
    if (this.#state !== 'running') return;
    this.#state = 'lost';
    this.revoke(leaseLost(cause));
    this.#holder.onChange(this);
  }
}

/**
 * A handler's second argument. The signals are own properties, so that a copy has them. All share
 * their getters: a getter for each message would keep that message in memory until a full garbage collection.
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
  readonly #lease: Lease;

  constructor(
    lease: Lease,
    queue: string,
    readonly publish: WorkContext['publish'],
  ) {
    this.queue = queue;
    this.#lease = lease;
    Object.defineProperties(this, HandlerContext.#signals);
  }
}
