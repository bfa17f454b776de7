import { sleep } from '../signals.js';
import type { Task, CallFailure } from '../work/runner.js';
import type { Caller } from './local-call.js';
import type { Partition, Run } from './partition.js';
import { heartbeatOf } from './payload.js';
import type { BatchControl, KafkaMessage } from './session.js';

/** A handler that resolves nothing gets its records again. On Kafka, a fetch would lie between. */
const AGAIN_AFTER_MS = 10;

/** One call of `eachBatch`, with records from Kafka or from the queue. */
export class MemberBatch {
  /** How many of the records are finished. They are always the first ones. */
  done = 0;
  readonly #runs: Run[];
  #resolved = -1;
  #hasEnded = false;
  /** Whether the handler has been told to stop early. Its return then resolves nothing. */
  #isCutShort = false;

  /**
   * @param messages the handler may change them
   * @param onDone called with the range of `messages` that has just been finished
   */
  constructor(
    private readonly caller: Pick<Caller, 'name' | 'queue' | 'session'>,
    private readonly partition: Partition,
    private readonly messages: KafkaMessage[],
    private readonly source: Run['source'],
    private readonly onDone: (from: number, until: number) => void,
  ) {
    this.#runs = partition.beginBatch(messages, source);
  }

  /** Whether somebody has replayed the partition since the call began. */
  get isReplayed(): boolean {
    return this.#runs[0]!.replays !== this.partition.replays;
  }

  /** Whether the service has paused the partition. To pause and throw is no fault of a record. */
  get isPaused(): boolean {
    const { session, name } = this.caller;
    return session.isPaused(name.topic, name.partition);
  }

  /** @param autoResolves the service's `eachBatchAutoResolve` */
  async call(task: Task, signalOf: () => AbortSignal, autoResolves: boolean): Promise<void> {
    const { caller, partition } = this;
    const cutsShort = (does: boolean): boolean => does && (this.#isCutShort = true);
    let isStale = false;
    const control: BatchControl = {
      heartbeat: heartbeatOf(signalOf, task, caller.queue.options),
      resolveOffset: (offset) => void (this.#resolved = Number(offset)),
      keepResolved: () => this.#keep(),
      isRunning: () => !cutsShort(partition.isClosed && !partition.isSought),
      makeStale: () => void (isStale = cutsShort(true)),
      isStale: () => cutsShort(isStale || partition.isSought || signalOf().aborted),
    };
    await caller.session.handleBatch(caller.name, this.messages, control, this.source);
    if (autoResolves && !this.#isCutShort) this.#resolved = Infinity;
    if (!(this.#resolved >= this.#runs[0]!.offset)) await sleep(AGAIN_AFTER_MS);
  }

  /** Call it once. After a timeout, the handler may still be storing what it has resolved. */
  end(failure?: CallFailure): void {
    if (!failure?.isTimeout) this.#keep();
    this.#hasEnded = true;
    this.partition.endBatch(this.#runs);
  }

  #keep(): void {
    const [runs, from] = [this.#runs, this.done];
    if (this.#hasEnded) return;
    while (this.done < runs.length && runs[this.done]!.offset <= this.#resolved)
      this.partition.succeeded(runs[this.done++]!);
    if (this.done > from) this.onDone(from, this.done);
  }
}
