import { MillraceError } from '../errors.js';
import type { Connection } from '../http/connection.js';
import type { QueueMessage } from './handler.js';
import type { Membership } from './membership.js';
import { BREAKER_OPEN, stallText, type WorkOptions } from './options.js';
import type { Received, Receiver } from './receiver.js';
import type { Router } from './router.js';
import { DEFAULT_TIMEOUT_SECONDS } from './runner.js';

/** What the parts of a worker share: whether it stops, and how they wake it and tell its user. */
export class WorkerState<Data> {
  /** One for each queue. */
  receivers: Receiver<Data>[] = [];
  /** Only without a `membership`. */
  router: Router<Data> | undefined;
  isStopping = false;
  isPastGrace = false;
  readonly stopping = new AbortController();
  readonly stopReason = new MillraceError('CLIENT.WORKER_STOPPED', 'The worker is stopping.');
  readonly stallReasons = new Map<string, string>();
  /** Wakes the caller that waits in `change`, so that it checks its condition again. */
  wake = (): void => {};

  /** @param fail stops the worker with an error */
  constructor(
    readonly connection: Connection,
    readonly options: WorkOptions,
    readonly fail: (error: unknown) => void,
    readonly membership?: Membership,
  ) {}

  /** Resolves at the next call of `wake`. Only the polling loop waits here, so one waiter is enough. */
  change(): Promise<void> {
    return new Promise((resolve) => (this.wake = resolve));
  }

  async until(condition: () => boolean): Promise<void> {
    while (!condition()) await this.change();
  }

  flush(): void {
    for (const receiver of this.receivers) receiver.flush();
  }

  timeoutSecondsOf({ leaseSeconds }: QueueMessage): number {
    return this.options.timeoutSeconds ?? Math.max(DEFAULT_TIMEOUT_SECONDS, leaseSeconds);
  }

  /** A success closes the queue's circuit breaker, so its next opening is news again. */
  noteSuccess(queue: string): void {
    if (this.stallReasons.get(queue) === BREAKER_OPEN) this.stallReasons.delete(queue);
  }

  noteStall(queue: string, received: Received<Data>): void {
    if (received.status !== 'stalled') {
      // An open circuit breaker still hands out jobs as probes. Their success shows its end.
      const mayBeProbe = received.ready || received.messages.length > 0;
      if (!mayBeProbe || this.stallReasons.get(queue) !== BREAKER_OPEN)
        this.stallReasons.delete(queue);
      return;
    }
    const { reason, message } = received;
    if (reason === this.stallReasons.get(queue)) return;
    this.stallReasons.set(queue, reason);
    try {
      if (this.options.onStall) this.options.onStall({ reason, message }, queue);
      else this.connection.logger.warn(stallText(queue, received));
    } catch (thrown) {
      this.fail(thrown);
    }
  }

  notify(error: unknown, message: QueueMessage): void {
    const { onError } = this.options;
    try {
      if (onError) onError(error, message);
      else this.connection.logger.error(error);
    } catch (thrown) {
      this.fail(thrown);
    }
  }
}
