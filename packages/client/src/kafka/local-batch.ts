import type { MillraceError } from '../errors.js';
import type { BatchEnd } from '../work/membership.js';
import { DEFAULT_TIMEOUT_SECONDS, type Task } from '../work/runner.js';
import type { Fetched } from './fetched-records.js';
import type { Caller } from './local-call.js';
import { LocalLease } from './local-job.js';
import { MemberBatch } from './member-batch.js';
import type { Partition } from './partition.js';
import { copyOf } from './payload.js';

/** What a reader wants to know of its batch. */
interface Listener {
  onDone(done: readonly Fetched[]): void;
  /** Called once. @param failure undefined if the handler has returned */
  onEnd(failure?: BatchEnd): void;
}

/** One call of `eachBatch` with records from Kafka. */
export class LocalBatch implements Task {
  readonly timeoutSeconds: number;
  deadline = Infinity;
  readonly lease: LocalLease;
  readonly batch: MemberBatch;
  readonly #ended = Promise.withResolvers<void>();
  /** Resolves after `onEnd`. */
  readonly ended = this.#ended.promise;
  #hasEnded = false;

  constructor(
    caller: Caller,
    partition: Partition,
    fetched: readonly Fetched[],
    private readonly autoResolves: boolean,
    private readonly listener: Listener,
  ) {
    this.timeoutSeconds = caller.queue.options.timeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS;
    this.lease = new LocalLease(caller);
    const messages = fetched.map(({ record }) => copyOf(record));
    this.batch = new MemberBatch(caller, partition, messages, 'kafka', (from, until) =>
      listener.onDone(fetched.slice(from, until)),
    );
  }

  call(): unknown {
    return this.batch.call(this, () => this.lease.signal, this.autoResolves);
  }

  returned(): void {
    this.#end();
  }

  threw(error: unknown): void {
    this.#end({ error });
  }

  timedOut(error: MillraceError): void {
    this.#end({ error, isTimeout: true });
    this.lease.abort(error);
  }

  #end(failure?: BatchEnd): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.batch.end(failure);
    this.listener.onEnd(failure);
    this.#ended.resolve();
  }
}
