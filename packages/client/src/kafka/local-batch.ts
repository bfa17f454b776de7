import { endingOf } from '../work/batch-end.js';
import { DEFAULT_TIMEOUT_SECONDS, type Task, type CallFailure } from '../work/runner.js';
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
  onEnd(failure?: CallFailure): void;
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
  readonly returned: Task['returned'];
  readonly threw: Task['threw'];
  readonly timedOut: Task['timedOut'];

  constructor(
    caller: Caller,
    partition: Partition,
    fetched: readonly Fetched[],
    private readonly autoResolves: boolean,
    listener: Listener,
  ) {
    this.timeoutSeconds = caller.queue.options.timeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS;
    this.lease = new LocalLease(caller);
    const messages = fetched.map(({ record }) => copyOf(record));
    this.batch = new MemberBatch(caller, partition, messages, 'kafka', (from, until) =>
      listener.onDone(fetched.slice(from, until)),
    );
    const end = (failure?: CallFailure): void => {
      this.batch.end(failure);
      listener.onEnd(failure);
      this.#ended.resolve();
    };
    ({
      returned: this.returned,
      threw: this.threw,
      timedOut: this.timedOut,
    } = endingOf(end, (reason) => this.lease.abort(reason)));
  }

  call(): unknown {
    return this.batch.call(this, () => this.lease.signal, this.autoResolves);
  }
}
