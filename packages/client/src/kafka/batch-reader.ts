import { halvingText } from '../work/batch-starter.js';
import type { QueueMessage } from '../work/handler.js';
import { Halving } from '../work/isolation.js';
import type { CallFailure } from '../work/runner.js';
import type { Settlement } from '../work/settler.js';
import type { Fetched, FetchedRecords, Line } from './fetched-records.js';
import { KafkaReader } from './kafka-reader.js';
import { LocalBatch } from './local-batch.js';
import { nameOf } from './session.js';

/** The reader for `eachBatch`. It runs one batch at a time, and halves one that fails. */
export class BatchReader extends KafkaReader<LocalBatch> {
  readonly #rules = this.topic.batches!;
  #halving = new Halving(this.#rules.isolation);
  /** The records among which it searches. */
  #searched: FetchedRecords | undefined;
  #onIdle: PromiseWithResolvers<void> | undefined;

  protected get mayStartMore(): boolean {
    return this.calls.length === 0;
  }

  /** Resolves when no batch runs or can start. A client that waits for this needs no pause. */
  whenIdle(): Promise<void> | undefined {
    return this.#isIdle ? undefined : (this.#onIdle ??= Promise.withResolvers()).promise;
  }

  takeOver(job: QueueMessage): Promise<Settlement | undefined> | undefined {
    if (this.calls[0]) return this.calls[0].ended.then(() => this.takeOver(job));
    const failure = this.failures.take(job.offset, job.attempts, false);
    return failure && Promise.resolve(failure);
  }

  protected start(records: FetchedRecords | undefined, now: number): void {
    if (records && records !== this.#searched)
      [this.#searched, this.#halving] = [records, new Halving(this.#rules.isolation)];
    const [{ partition }, rules, halving] = [this, this.#rules, this.#halving];
    const size = this.mayAdmit && !halving.isSearching ? rules : undefined;
    let next = records?.batch(partition.number, size) ?? [];
    if (this.failures.size > 0)
      next = next.filter((each) => this.#mayRun(records!, records!.lineOf(each)));
    next.length = Math.min(halving.sizeOf(next), rules.maxSize);
    if (records === undefined || next.length === 0) return this.#noteIdle();
    const began = rules.isolation.begin(next[0]!);
    const call = new LocalBatch(this.caller, partition, next, rules.autoResolves, {
      onDone: (done) => {
        rules.isolation.succeeded(done, began);
        records.batchDone(done);
        for (const { offset } of done) this.noteSuccess(offset, now);
      },
      onEnd: (failure) => {
        this.calls.length = 0;
        const isShared = failure && this.#fail(call, records, next, failure);
        halving.ended(call.batch.done, isShared ? next.length - call.batch.done : 0);
        this.goOn(records, failure);
        // A handler that resolves nothing may be waiting for more records.
        if (!failure && call.batch.done === 0) this.#release();
        this.#noteIdle();
      },
    });
    this.calls.push(call);
    this.topic.runner.run(call, now);
  }

  /** A batch admits more records than may fail, so amid failures only those are tried again. */
  #mayRun(records: FetchedRecords, line: Line): boolean {
    if (!this.holds(line)) return this.mayAdmit || this.failures.has(line.offset);
    records.hold(line);
    return false;
  }

  /** @returns whether the unfinished records come again in halves */
  #fail(call: LocalBatch, records: FetchedRecords, all: Fetched[], failure: CallFailure): boolean {
    const settlement = this.settlementOf(failure, call.lease);
    if (settlement === undefined) return false;
    if (call.batch.done === all.length) {
      this.host.logFailure(failure.error, { ...all.at(-1)!, attempts: 1 });
      return false;
    }
    if (all.length > 1) {
      const text = halvingText(all.length, nameOf(this.caller.name), failure.error);
      if (!this.#halving.isSearching) this.host.logger.warn(text);
      return true;
    }
    const [line, { isolation }] = [records.lineOf(all[0]!), this.#rules];
    this.log(failure, settlement, call.lease, line);
    if (call.batch.isReplayed) return false;
    records.hold(line);
    this.rest(records, line, isolation.failedAlone(all[0]!, settlement), false);
    return false;
  }

  get #isIdle(): boolean {
    return this.calls.length === 0 && !this.awaitsSlot;
  }

  #noteIdle(): void {
    if (this.#isIdle) this.#release();
  }

  #release(): void {
    this.#onIdle?.resolve();
    this.#onIdle = undefined;
  }
}
