import type { QueueMessage } from '../work/handler.js';
import type { Lease } from '../work/lease.js';
import type { CallFailure } from '../work/runner.js';
import type { Settlement } from '../work/settler.js';
import { lineNameOf, type FetchedRecords } from './fetched-records.js';
import { KafkaReader } from './kafka-reader.js';
import { LocalCall } from './local-call.js';
import { bytesOf } from './payload.js';
import type { KafkaMessage } from './session.js';

/** A handler that has run for this long is trouble if its key's records leave no room for others. */
const SLOW_MS = 1_000;
const OWN_RETRY_HEADERS = ['ce_maxattempts', 'ce_backoffseconds'];

const hasOwnRetryOptions = ({ headers = {} }: KafkaMessage): boolean =>
  OWN_RETRY_HEADERS.some((name) => name in headers);

/** The reader for `eachMessage`. It runs the records of different keys side by side. */
export class MessageReader extends KafkaReader<LocalCall> {
  protected readonly mayStartMore = true;

  override update(): void {
    super.update();
    const isCrowded = !this.isFetching && this.records?.hasNext(true) === false;
    if (isCrowded && this.calls.some(({ startedAt }) => performance.now() - startedAt > SLOW_MS))
      this.partition.noteTrouble();
  }

  takeOver(job: QueueMessage, lease: Lease): Promise<Settlement | undefined> | undefined {
    if (this.calls.length + this.failures.size === 0) return undefined;
    const { offset, attempts, record } = job;
    const { replays } = this.partition;
    const own = this.calls.find(({ run }) => run.offset === offset && run.replays === replays);
    const failure = this.failures.take(offset, attempts, own !== undefined);
    if (failure) return Promise.resolve(failure);
    own?.lease.follow(lease);
    const { ordering } = this.topic.queue.rules;
    const name = lineNameOf(ordering, offset, bytesOf(record!.key));
    const before =
      own ?? this.calls.find(({ run }) => lineNameOf(ordering, run.offset, run.key) === name);
    return before?.ended.then(() =>
      own && this.partition.takeSuccess(offset) ? { verb: 'ack' } : this.takeOver(job, lease),
    );
  }

  protected start(records: FetchedRecords | undefined, now: number): void {
    if (records === undefined) return;
    const line = records.next(this.mayAdmit);
    if (line && !this.holds(line)) {
      const run = this.partition.beginFetched(line.offset, line.records[0]!.key);
      const attempt = this.failures.attemptOf(line.offset);
      const call = new LocalCall(this.caller, records, line, run, attempt, now, this.#end);
      this.calls.push(call);
      this.topic.runner.run(call, now);
    }
    this.askForSlot();
  }

  readonly #end = (call: LocalCall, failure?: CallFailure): void => {
    const { records, line, run } = call;
    this.calls.splice(this.calls.indexOf(call), 1);
    if (failure) this.#fail(call, failure);
    else {
      records.succeeded(line);
      this.noteSuccess(run.offset, call.startedAt);
    }
    this.partition.end(run, !failure);
    this.goOn(records, failure);
  };

  #fail(call: LocalCall, failure: CallFailure): void {
    const { records, line, lease, run } = call;
    const settlement = this.settlementOf(failure, lease);
    if (settlement === undefined) return records.again(line);
    const mayBeQuick = !failure.isTimeout && !hasOwnRetryOptions(line.records[0]!);
    this.log(failure, settlement, lease, line);
    // After a replay, its offset is a job of its own, and may even have another record.
    if (run.replays === this.partition.replays) this.rest(records, line, settlement, mayBeQuick);
  }
}
