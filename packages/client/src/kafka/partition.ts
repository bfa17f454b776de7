/**
 * The rules by which a member of a consumer group runs one of its partitions, from the queue or from
 * Kafka. docs/design/group-members.md explains why they lose nothing. Pure: the caller makes the
 * requests, reports their results, and passes monotonic times in milliseconds.
 */
import type { RequestOptions, ResponseOf } from '../http/request.js';
import { Calm } from './calm.js';
import { FetchedRecords, type Ordering } from './fetched-records.js';
import { HandledCounts } from './handled-counts.js';
import { decodeHandover, type Handover, type Naming } from './handover.js';
import { cutAt, hashOf, isFinished, type Mark } from './mark.js';
import { RecentSuccesses } from './recent-successes.js';
import type { KafkaMessage } from './session.js';

type Route = '/v1/queues/{id}/heartbeat';
/** Millrace's response to a heartbeat. */
export type Heartbeat = ResponseOf<'POST', Route>;
/** What a heartbeat says about one partition. */
export type Report = NonNullable<RequestOptions<'POST', Route>['body']>['partitions'][number];
type Progress = Heartbeat['partitions'][number];
/** A queue as the last heartbeat has found it. */
type Found = { readonly name: string; readonly progress: Progress };

/** A partition at the moment of its assignment. */
export interface Assigned {
  readonly partition: number;
  /** The group's commit. It is -1 if there is none. kafkajs resets to the log's start with -2. */
  readonly committed: number;
  readonly metadata: string | null;
  /** The first offset that the log has, its last stable offset, and its high watermark. */
  readonly start: number;
  readonly end: number;
  readonly highWatermark: number;
}

/** What the consumer's settings mean for a partition. */
export interface PartitionRules {
  readonly fromBeginning: boolean;
  readonly autoCommit: boolean;
  /** Whether it reads Kafka while it has no trouble. Otherwise it does so only in an outage. */
  readonly readsFirst: boolean;
  readonly ordering: () => Ordering;
  /** Whether the member knows a reason not to read Kafka, before Millrace has said anything. */
  readonly mustWait: boolean;
  /** A commit proves for this long that the partition is still this member's. */
  readonly fenceMs: number;
  /** Called with a range of offsets that somebody else's commit has passed, and the queue had not. */
  readonly onPassed: (from: number, until: number) => void;
}

/** A record in one call of the handler. */
export interface Run {
  readonly offset: number;
  /** The offset after the last record of its call. */
  readonly until: number;
  readonly key: Buffer | null;
  readonly source: Mark['source'];
  /** The partition's `replays` at its start. */
  readonly replays: number;
  /** Whether the service has committed this very record meanwhile. */
  isCommitted: boolean;
}

/** A commit to send. Pass it to `committed` when Kafka has accepted it. */
export interface Commit {
  /** Undefined: commit -1, which means no commit, only to prove the membership. */
  readonly mark: Handover | undefined;
  readonly version: number;
  readonly sentAt: number;
}

/** So many heartbeats outlast the lease of a member that has died. */
const LEASE_HEARTBEATS = 60;
/** A move waits this long for the next of the records that a former member's mark speaks of. */
const RECORDS_WITHIN_MS = 3_000;
/** A heartbeat without a move names no more unfinished offsets. */
const MOST_REPORTED = 200;
const EARLIEST = -2;

const queueOf = ({ uid }: Heartbeat): string => uid.slice(-8);

/**
 * At any time, a partition's records start from one source or from none. Before the source changes,
 * Kafka accepts a commit whose mark names the new one. So the next member always finds out where
 * the work has gone on. Running jobs end before a change. Records from Kafka may go on, and the
 * queue's jobs then wait for them (`KafkaReader.takeOver`).
 */
export class Partition {
  readonly number: number;
  /** Set while Kafka is fetched. The mark follows it. */
  records: FetchedRecords | undefined;
  naming: Naming | undefined;
  /** Rises when somebody wants records to run again. */
  replays = 0;
  readonly counts = new HandledCounts();
  #mark: Handover;
  readonly #calm: Calm;
  /**
   * By offset, with its key's hash: records from Kafka that have succeeded too late for a move. When
   * the queue hands them out, they are only acknowledged.
   */
  readonly #lateSuccesses: Map<number, number>;
  /** How far `records` had got at the last heartbeat, and since when. */
  #admitted = { until: -1, since: 0, isStuck: false };
  #source: Mark['source'] | undefined;
  /** Rises when the mark gets another source or epoch. */
  #version = 1;
  #committedVersion = 0;
  #committedAt = -Infinity;
  /** Whether the mark is a former member's, which may have run more records than it has committed. */
  #isInherited = true;
  /** Somebody else's commit, or the log's start if that has passed ours, until the queue has followed it. */
  #foreignOffset: number | undefined;
  /** The last heartbeat's response, or why there is none. */
  #queue: Found | 'away' | 'refused' | undefined;
  #move: Report['move'];
  /** The epoch that a move replaces, once Millrace has accepted that move. */
  #movedFrom: number | undefined;
  /** Whether the mark's offsets may belong to a deleted topic of the same name. */
  #isOfFormerTopic = false;
  #heartbeats = 0;
  /** The epoch that Millrace knows this member to have. Until then, it refuses seeks. */
  #reportedEpoch: number | undefined;
  isClosed = false;
  /** Whether the service has sought in it. */
  isSought = false;
  /** An array, because the outdated tables of a long-lived set keep finished runs alive in V8. */
  readonly #running: Run[] = [];
  readonly #successes = new RecentSuccesses();
  /** The offset after the highest one that a handler has got. */
  #next = 0;
  /**
   * A service without `autoCommit` that starts at the log's end may never commit. A commit of ours
   * would then make each of its starts repeat everything since.
   */
  #hasNoCommit: boolean;
  /** The lowest offset to which the service has sought back. */
  #soughtBack = Infinity;
  /**
   * With `autoCommit: false`: the service's highest commit, how far it has flushed all records, and
   * the offset after its highest success.
   */
  #service: { highest: number; flushed: number; handled: number } | undefined;

  constructor(
    { partition, committed: given, metadata, start, end, highWatermark }: Assigned,
    private readonly rules: PartitionRules,
  ) {
    this.number = partition;
    const committed = given === EARLIEST ? start : given;
    // Kafka's own consumers ignore a commit beyond the end too. It belongs to a former topic.
    const hasCommit = committed >= 0 && committed <= highWatermark;
    const own = hasCommit ? decodeHandover(committed, metadata) : undefined;
    const offset = Math.max(start, hasCommit ? committed : rules.fromBeginning ? start : end);
    const guessedFrom = hasCommit ? undefined : offset;
    const plain = { source: 'kafka', queue: '', epoch: 0, until: offset, unfinished: [] } as const;
    const mustWait = rules.mustWait || own?.mustWait === true;
    const { isClean, naming, alsoFinished, ...mark }: Handover = own ?? {
      ...plain,
      guessedFrom,
      offset,
      mustWait,
    };
    if (hasCommit && (!own || committed < start)) this.#foreignOffset = offset;
    const readFrom = committed < start ? undefined : mark.readFrom;
    this.#mark = { ...mark, offset, mustWait, readFrom };
    this.naming = naming;
    this.#lateSuccesses = new Map(alsoFinished);
    // Only the queue's leases can catch a record that kills its process.
    this.#calm = new Calm(own !== undefined && !isClean);
    this.#hasNoCommit = !hasCommit && !rules.autoCommit && !rules.fromBeginning;
    const flushed = Math.max(offset, this.#mark.until);
    if (!rules.autoCommit) this.#service = { highest: flushed, flushed, handled: 0 };
  }

  /** The lowest unfinished offset, from which Kafka is read. */
  get offset(): number {
    return Math.min((this.records ?? this.#mark).offset, this.#soughtBack);
  }

  /** The epoch for which the queue hands out jobs. */
  get epoch(): number {
    return this.#mark.epoch;
  }

  get isRunning(): boolean {
    return this.#running.length > 0;
  }

  /** Whether its records start from Kafka, as long as its commits are accepted. */
  get readsKafka(): boolean {
    return this.#source === 'kafka';
  }

  /** Whether it may want a fetch in a moment. */
  get mayReadSoon(): boolean {
    if (this.isClosed || this.mustWait || !this.rules.readsFirst) return false;
    return this.#source === undefined || (this.#source === 'queue' && this.#calm.mayLeaveSoon);
  }

  /** Whether no queue can take a record that fails now. */
  get lacksQueue(): boolean {
    return this.#queue === 'away' || this.laterStart !== undefined;
  }

  /** Whether a move waits for fetched records. */
  get awaitsRecords(): boolean {
    return this.#isInherited && this.#source === undefined && this.records !== undefined;
  }

  /** Whether it does not read Kafka, although the queue cannot serve it. */
  get mustWait(): boolean {
    return this.#mark.mustWait;
  }

  /** The queue's start, if the queue cannot serve it because the group's commit lies before that. */
  get laterStart(): number | undefined {
    const queue = this.#queue;
    const isLater = typeof queue === 'object' && this.#plan(queue) === 'before-start';
    return isLater ? queue.progress.startOffset : undefined;
  }

  /** Whether Kafka has lately accepted a commit, which proves that the partition is this member's. */
  isConfirmedAt(now: number): boolean {
    return now - this.#committedAt <= this.rules.fenceMs;
  }

  /** Whether it waits for a commit, which should then not wait for its turn. */
  get awaitsCommit(): boolean {
    return this.#committedVersion < this.#version;
  }

  /** The same for a heartbeat. */
  get awaitsHeartbeat(): boolean {
    if (typeof this.#queue !== 'object' || this.isClosed) return false;
    if (this.#source) return this.readsKafka && this.#calm.hasTrouble && !this.#calm.wantsQueue;
    if (this.#move || this.#movedFrom !== undefined || this.#calm.isLeaving) return true;
    if (this.awaitsRecords && this.records!.admittedUntil !== this.#admitted.until) return true;
    return this.#isAttached(this.#queue) && !this.awaitsCommit && !this.#runsJobs;
  }

  /**
   * Where records may come from now. A member whose commits have failed for a while may have lost
   * the partition, so it starts nothing.
   */
  sourceAt(now: number): Mark['source'] | undefined {
    return this.isConfirmedAt(now) ? this.#source : undefined;
  }

  // Kafka

  /** The next commit. With `autoCommit: false`, it makes a successor start at the service's own. */
  commit(now: number): Commit {
    this.#followRecords();
    const limit = Math.min(this.#service?.flushed ?? Infinity, this.#soughtBack);
    const isClean = this.isClosed && !this.isRunning;
    const own = { ...this.#mark, isClean, naming: this.naming };
    const mark: Handover =
      limit < Infinity
        ? { ...cutAt(own, limit), source: 'kafka' }
        : { ...own, alsoFinished: isClean ? [...this.#lateSuccesses] : undefined };
    return { mark: this.#hasNoCommit ? undefined : mark, version: this.#version, sentAt: now };
  }

  committed({ version, sentAt }: Commit): void {
    this.#committedVersion = version;
    this.#committedAt = sentAt;
    this.#step();
  }

  /** Takes a commit of the service itself. It never moves the queue. */
  serviceCommitted(offset: number): void {
    const service = this.#service;
    if (service === undefined) return;
    this.#hasNoCommit = false;
    for (const run of this.#running) run.isCommitted ||= offset > run.offset && offset <= run.until;
    service.highest = Math.max(service.highest, offset);
    if (offset > service.flushed) service.flushed = service.highest;
  }

  /**
   * Takes a seek of the service, before the partition is closed. A seek among the records that have
   * just run must not skip an earlier one that waits for its retry.
   * @returns false if it leads elsewhere, and is for Kafka to carry out
   */
  serviceSought(offset: number): boolean {
    this.isSought = true;
    if (!(offset >= 0 && offset <= Math.max(this.#next, this.offset))) return false;
    this.#soughtBack = Math.min(this.#soughtBack, offset);
    return true;
  }

  // Millrace

  /** What the next heartbeat says. */
  report(now: number): Report {
    const [queue, { records, epoch, naming }] = [this.#queue, this];
    const isActive = !this.isClosed && this.isConfirmedAt(now);
    const takesJobs = this.#mark.source === 'queue' && !this.#isInherited && !this.awaitsCommit;
    const report = {
      partition: this.number,
      ...(isActive && (this.#move ? { move: this.#move } : takesJobs && { epoch })),
    };
    if (typeof queue !== 'object' || !queue.progress.topicId) return report;
    const isInStep = this.#isInStep(queue) && !this.#move && !this.#service;
    const isAhead = records && records.admittedUntil > queue.progress.offset;
    return {
      ...report,
      follows: (isActive && !('epoch' in report) && !this.lacksQueue) || undefined,
      handled:
        isInStep && isAhead
          ? { epoch, topicId: naming!.topicId, ...records.finished(MOST_REPORTED) }
          : undefined,
      counts: this.counts.report(now),
    };
  }

  /** @param sent the report that this heartbeat has carried */
  answered(heartbeat: Heartbeat, progress: Progress, sent: Report, now: number): void {
    const queue = (this.#queue = { name: queueOf(heartbeat), progress });
    const { topicId, isTroubled, state, attributeRules: rules } = progress;
    this.#heartbeats += 1;
    this.#reportedEpoch = sent.epoch;
    if (topicId && this.naming && this.naming.topicId !== topicId)
      this.#isOfFormerTopic = !this.#isAttached(queue);
    if (topicId)
      this.naming = { topicId, ignoresHeaders: heartbeat.ignoresHeaders, ...(rules && { rules }) };
    if (sent.counts) this.counts.confirmed(sent.counts);
    this.#noteAdmitted(now);
    const isReordered = this.records && this.records.ordering !== this.rules.ordering();
    if (state === 'sought' || isReordered) this.noteTrouble();
    const mayRead = this.rules.readsFirst && heartbeat.mayReadKafka && !heartbeat.isFailing;
    const reported = sent.handled && (sent.handled.except[0] ?? sent.handled.until);
    const isStuck = reported && reported > progress.offset && reported >= progress.until;
    this.#calm.answered(now, !mayRead || isTroubled, isStuck ? progress.offset : undefined);
    if (sent.move && sent.move === this.#move && heartbeat.moved.includes(this.number))
      this.#movedFrom = sent.move.epoch;
    this.#mark = { ...this.#mark, mustWait: heartbeat.reasonToWait !== null };
    if (this.#isAttached(queue)) {
      const { offset, until, unfinished } = progress;
      this.#mark = { ...this.#mark, offset, until, unfinished };
      this.#successes.age(offset);
      // The service never commits a dead letter. While it buffers nothing, the commit may pass those.
      const service = this.#service;
      if (service && service.handled <= service.flushed && service.flushed < offset)
        service.highest = service.flushed = offset;
    }
    // During a move, the mark may be ahead of what the queue is being told.
    for (const offset of this.#source ? this.#lateSuccesses.keys() : [])
      if (offset < this.#mark.offset) this.#lateSuccesses.delete(offset);
    this.#step();
  }

  /**
   * Notes a heartbeat that has failed.
   * @param how `away`: they have failed for long enough to read Kafka. `refused`: the key is at fault.
   */
  failed(how?: 'away' | 'refused'): void {
    this.#queue = how;
    this.#step();
  }

  // The handler

  /** Notes something that only the queue can deal with. The partition goes there, or stays there. */
  noteTrouble(): void {
    this.#calm.hasTrouble = true;
  }

  /**
   * Starts a job of the queue.
   * @returns undefined if it is finished already
   */
  begin(offset: number, key: Buffer | null): Run | undefined {
    return this.skips(offset, key) ? undefined : this.#begin(offset, key, 'queue');
  }

  /** Whether a job of the queue is finished already. Otherwise it must run next. */
  skips(offset: number, key: Buffer | null): boolean {
    // If the queue hands out a job that it has called finished, a user has sent it again.
    if (isFinished(this.#mark, offset, key) || !this.#hasJustSucceeded(offset, key)) return false;
    this.takeSuccess(offset);
    return true;
  }

  /** Starts the records of one call of `eachBatch`. Pass those that are done to `succeeded`. */
  beginBatch(records: readonly KafkaMessage[], source: Run['source']): Run[] {
    const until = Number(records.at(-1)!.offset) + 1;
    return records.map(({ offset, key }) => this.#begin(Number(offset), key, source, until));
  }

  endBatch(runs: readonly Run[]): void {
    this.#running.splice(this.#running.indexOf(runs[0]!), runs.length);
    if (this.#source === undefined) this.#step();
  }

  /** Starts a record that `records` has given. */
  beginFetched(offset: number, key: Buffer | null): Run {
    return this.#begin(offset, key, 'kafka');
  }

  /** Whether a record from Kafka has succeeded too late for the move. Its job is then acknowledged. */
  takeSuccess(offset: number): boolean {
    const hasSucceeded = this.#lateSuccesses.delete(offset);
    if (hasSucceeded) this.#successes.add(offset);
    if (hasSucceeded) this.counts.takeBack();
    return hasSucceeded;
  }

  /** Ends a run, also one whose handler has outlasted its timeout. */
  end(run: Run, hasSucceeded: boolean): void {
    const at = this.#running.indexOf(run);
    if (at >= 0) this.#running.splice(at, 1);
    if (hasSucceeded) this.succeeded(run);
    else if (run.source === 'queue') this.noteTrouble();
    if (this.#source === undefined) this.#step();
  }

  /** Notes a record's success. */
  succeeded({ offset, key, source, replays, isCommitted }: Run): void {
    const service = this.#service;
    if (service) service.handled = Math.max(service.handled, offset + 1);
    // A retry can reach the service's buffer after it has committed later records.
    if (service && !isCommitted && (source === 'kafka' || offset >= this.offset))
      service.flushed = Math.min(service.flushed, offset);
    if (source === 'queue') this.#successes.add(offset);
    else if (!this.readsKafka && replays === this.replays)
      this.#lateSuccesses.set(offset, hashOf(key));
  }

  /** Starts no more records. Heartbeats and commits go on, so that the last commit is exact. */
  close(): void {
    this.isClosed = true;
    this.#step();
  }

  #isAttached({ name, progress }: Found): boolean {
    const { source, queue, epoch } = this.#mark;
    return source === 'queue' && !this.#isInherited && queue === name && epoch === progress.epoch;
  }

  /** Whether members have read Kafka since they have left the queue, and that has not moved since. */
  #isInStep({ name, progress }: Found): boolean {
    const { source, queue, epoch } = this.#mark;
    const isSame = queue === name && epoch === progress.epoch && progress.state === 'known';
    if (this.#isOfFormerTopic) return false;
    return isSame && source === 'kafka' && (this.#movedFrom ?? this.#foreignOffset) === undefined;
  }

  get #runsJobs(): boolean {
    return this.isRunning && this.#running.some(({ source }) => source === 'queue');
  }

  #begin(offset: number, key: Buffer | null, source: Run['source'], until = offset + 1): Run {
    const run = { offset, until, key, source, replays: this.replays, isCommitted: false };
    this.#running.push(run);
    this.#next = Math.max(this.#next, offset + 1);
    return run;
  }

  /** Call it only for a record that runs otherwise. The later ones of its key must then run too. */
  #hasJustSucceeded(offset: number, key: Buffer | null): boolean {
    if (this.#lateSuccesses.has(offset) || this.#successes.skips(offset, key)) return true;
    const hash = this.#lateSuccesses.size > 0 && hashOf(key);
    if (hash !== false)
      for (const [later, its] of this.#lateSuccesses)
        if (its === hash && later > offset) this.#lateSuccesses.delete(later);
    return false;
  }

  #followRecords(): void {
    if (this.records) this.#mark = { ...this.#mark, ...this.records.position() };
  }

  #fetchRecords(): FetchedRecords {
    if (this.records) return this.records;
    const start = (this.#mark = { ...this.#mark, readFrom: this.#mark.readFrom ?? this.offset });
    return (this.records = new FetchedRecords(start, this.rules.ordering(), (offset, key) => {
      this.#successes.reached(offset);
      return isFinished(start, offset, key) || this.#hasJustSucceeded(offset, key);
    }));
  }

  #noteAdmitted(now: number): void {
    const until = this.records?.admittedUntil ?? -1;
    const since = until === this.#admitted.until ? this.#admitted.since : now;
    this.#admitted = { until, since, isStuck: until >= 0 && now - since > RECORDS_WITHIN_MS };
  }

  /**
   * A former member's mark names unfinished records by their keys, but a move needs their offsets.
   * So those records are fetched first. If they do not come, the finished ones among them run again.
   */
  #knowsOffsets(): boolean {
    const { offset, until, readFrom } = this.#mark;
    if (!this.#isInherited || readFrom === undefined || until <= offset) return true;
    return this.#fetchRecords().admittedUntil >= until || this.#admitted.isStuck;
  }

  #serveOrLeave({ progress }: Found): void {
    const { isLeaving } = this.#calm;
    if (this.#calm.stays(this.isRunning)) {
      if (isLeaving || !this.#runsJobs) this.#source = 'queue';
      return;
    }
    this.#source = undefined;
    if (this.isRunning) return;
    // With the last acks in the mark, a successor repeats nothing either.
    if (this.#successes.areStoredIn(progress) || this.#calm.isOverdue) this.#readKafka();
  }

  /** Takes the next step that the present facts allow. */
  #step(): void {
    const queue = this.#queue;
    const move = this.#move;
    this.#move = undefined;
    if (this.isClosed || queue === 'refused') this.#source = undefined;
    else if (queue === 'away') this.#readKafka();
    // The same move is sent again. Otherwise its failure would never last, and nobody would be told.
    else if (queue === undefined) this.#move = move;
    else if (this.#isAttached(queue)) {
      const isKnown = queue.progress.state === 'known' && this.#reportedEpoch === this.epoch;
      if (isKnown && !this.awaitsCommit) this.#serveOrLeave(queue);
    } else if (this.#isInStep(queue) && !(move || this.#calm.wantsQueue || this.#calm.needsMove))
      this.#readKafka();
    else {
      this.#followRecords();
      const plan = this.#plan(queue);
      if (plan === 'before-start') return this.#readKafka();
      this.#source = undefined;
      this.#calm.settled();
      if (this.#runsJobs || plan === 'wait') return;
      if (plan === 'move')
        this.#move = this.#knowsOffsets() ? this.#moveTo(queue, move) : undefined;
      else this.#follow(queue, plan === 'start-over');
    }
  }

  #readKafka(): void {
    this.#calm.settled();
    if (this.#mark.mustWait) {
      // Its worker goes on asking, and so finds the queue again at once.
      if (this.#source === 'kafka') this.#source = undefined;
      return;
    }
    if (this.#source === 'kafka') return;
    this.#source = undefined;
    this.#movedFrom = undefined;
    if (this.#mark.source === 'queue') {
      this.#mark = { ...this.#mark, source: 'kafka' };
      this.#version += 1;
    }
    // Its running records belong to `records`, if it still has those.
    if ((this.isRunning && !this.records) || this.awaitsCommit) return;
    if (!this.records) this.#successes.keep();
    this.#fetchRecords();
    this.#source = 'kafka';
  }

  /**
   * Decides whether the queue or the mark is right. `follow` and `start-over` both take the queue's
   * position, and the second also drops what this member has done.
   */
  #plan({ name, progress }: Found) {
    const { state, epoch, offset, until, startOffset } = progress;
    const mark = this.#mark;
    const isSameQueue = mark.queue === name;
    if (state === 'seeking' || epoch === this.#movedFrom) return 'wait';
    if (state === 'sought' && !(isSameQueue && mark.epoch === epoch)) return 'start-over';
    if (this.#isOfFormerTopic) return 'start-over';
    if (this.#movedFrom !== undefined) return 'follow';
    if (isSameQueue && mark.source === 'queue') return 'follow';
    // A guess may pass only the records that were handled since.
    const hasRunAhead = mark.readFrom !== undefined && mark.until > mark.offset;
    const isLevel = mark.offset === offset && !hasRunAhead;
    if (mark.guessedFrom !== undefined)
      return mark.guessedFrom <= offset && offset <= mark.offset && !isLevel
        ? 'move'
        : 'start-over';
    // A queue of 0.4.0 has worked without committing, so the higher position wins this once.
    // A new queue also passes what its filter drops, but then the commit may lie before its start.
    const hasHistory = until > startOffset && (epoch > 0 || mark.offset >= startOffset);
    if (state === 'new' && (hasHistory ? mark.offset <= offset : isLevel)) return 'start-over';
    if (mark.offset < startOffset) return 'before-start';
    // Without `autoCommit`, each new member moves the queue, which ends leases uncounted. A record
    // that kills the process becomes a dead letter only if its lease runs out first.
    const awaitsLeases = this.#service && this.#isInherited && progress.leased > 0;
    return awaitsLeases && this.#heartbeats < LEASE_HEARTBEATS ? 'wait' : 'move';
  }

  /** The move says what members have finished on Kafka, and how far the queue's own word counts. */
  #moveTo(queue: Found, former: Report['move']): Report['move'] {
    const { epoch, offset: passed, topicId } = queue.progress;
    const { offset, until, readFrom = offset } = this.#mark;
    const read = this.records?.finished() ?? { until: offset, except: [] };
    const knowsAll = this.records !== undefined && read.until >= until;
    // The successes since then are in `#lateSuccesses`.
    if (knowsAll && former?.epoch === epoch && former.until === former.offset) return former;
    const from = Math.min(readFrom, offset);
    const handled = topicId && from < read.until ? { from, ...read } : undefined;
    const move = {
      epoch,
      offset,
      until: knowsAll ? offset : this.#cutOf(queue, read.until),
      handled,
    };
    if (this.#foreignOffset !== undefined && this.#foreignOffset > passed)
      this.rules.onPassed(passed, this.#foreignOffset);
    this.#foreignOffset = undefined;
    // `answered` knows the move that it has sent by its identity.
    return JSON.stringify(move) === JSON.stringify(former) ? former : move;
  }

  /**
   * The queue keeps what it has finished beyond the mark's offset, up to the first record that may
   * have run again from Kafka. The later ones of that key must then run again too.
   */
  #cutOf({ name, progress }: Found, readUntil: number): number | undefined {
    const { offset, until, unfinished, queue } = this.#mark;
    if (queue !== name) return offset;
    const stillUnfinished = new Set(progress.unfinished.map(([each]) => each));
    const hasRunAgain = (each: number): boolean =>
      (this.#isInherited || (each < readUntil && !this.#successes.has(each))) &&
      each < progress.until &&
      !stillUnfinished.has(each);
    const first = unfinished.find(([each]) => hasRunAgain(each!))?.[0];
    return first ?? (this.#isInherited || readUntil > until ? until : undefined);
  }

  #follow({ name, progress }: Found, startsOver: boolean): void {
    const { epoch, offset, until, unfinished } = progress;
    const { mustWait } = this.#mark;
    this.#mark = { source: 'queue', queue: name, epoch, mustWait, offset, until, unfinished };
    this.#version += 1;
    this.#isInherited = this.#isOfFormerTopic = false;
    this.records = this.#movedFrom = this.#foreignOffset = undefined;
    if (!startsOver) return;
    this.replays += 1;
    this.#lateSuccesses.clear();
    this.#successes.clear();
    this.#service &&= { highest: offset, flushed: offset, handled: 0 };
  }
}
