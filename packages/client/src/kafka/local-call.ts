import type { MillraceError } from '../errors.js';
import { inCauseScope } from '../events/cause.js';
import type { Cause } from '../events/events.js';
import { inTraceOf } from '../events/trace.js';
import { DEFAULT_TIMEOUT_SECONDS, type Task } from '../work/runner.js';
import type { FetchedRecords, Line } from './fetched-records.js';
import { LocalJob, LocalLease, type Origin } from './local-job.js';
import type { Run } from './partition.js';
import { copyOf, heartbeatFor } from './payload.js';
import type { Session } from './session.js';
import type { BatchEnd } from '../work/membership.js';

/** What the calls of one partition share. */
export interface Caller extends Origin {
  readonly session: Session;
  /** Called once for each call. @param failure undefined after a success */
  onEnd(call: LocalCall, failure?: BatchEnd): void;
}

/** One call of the handler with a record from Kafka: the first one of `line`. */
export class LocalCall implements Task {
  readonly timeoutSeconds: number;
  deadline = Infinity;
  readonly lease: LocalLease;
  readonly #job: LocalJob;
  #hasEnded = false;
  #ended: PromiseWithResolvers<void> | undefined;

  constructor(
    private readonly caller: Caller,
    readonly records: FetchedRecords,
    readonly line: Line,
    readonly run: Run,
    readonly attempt: number,
    readonly startedAt: number,
  ) {
    this.timeoutSeconds = caller.queue.options.timeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS;
    this.lease = new LocalLease(caller);
    this.#job = new LocalJob(caller, line.records[0]!, attempt, this.lease);
  }

  /** For `inCauseScope`. */
  get cause(): Cause | undefined {
    return this.#hasEnded ? undefined : this.#job.cause;
  }

  /** Resolves after `onEnd`. Ask only while it runs. */
  get ended(): Promise<void> {
    return (this.#ended ??= Promise.withResolvers()).promise;
  }

  call(): unknown {
    const { name, session, queue } = this.caller;
    const message = copyOf(this.line.records[0]!);
    const heartbeat = heartbeatFor(this.#job, this, queue.options);
    const handle = () =>
      inTraceOf(this.#job, () => session.handle(name, message, heartbeat, 'kafka'));
    return queue.link.connection.correlation ? inCauseScope(this, handle) : handle();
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
    this.caller.onEnd(this, failure);
    this.#ended?.resolve();
  }
}
