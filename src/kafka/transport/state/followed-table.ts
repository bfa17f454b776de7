import { Logger } from '@nestjs/common';

import type { StateContract } from '#kafka/contracts/contract.js';
import { backOffMs } from '#lib/async/back-off.js';
import { Patience } from '#lib/async/patience.js';
import { sleep, waitAtMost } from '#lib/async/wait.js';
import type { HealthState } from '#lib/health/health-registry.js';
import { shareEqualParts } from '#lib/json/share-equal-parts.js';
import type { LogRecord } from '#model/log/log-record.js';
import { PartitionFollower, type TopicLog } from '../follow/partition-follower.js';
import { MessageNotAuthentic, TransportUnavailable } from '../transport.errors.js';
import { textHeaders } from '../wire/headers.js';
import type { MessageSigner } from '../wire/message-signer.js';
import { isRefreshNote, readRefreshNote, type RefreshNote } from '../wire/refresh-note.js';
import { Completeness } from './completeness.js';
import { isSignedByOtherKey, readStateRecord, StateUnreadable } from './state-record.js';
import { StateTable } from './state-table.js';

/** How long a caller waits after a catch-up has failed, or behind too many other callers. */
const BRIEF_WAIT_MS = 1_000;
/** Only so many callers wait long, so that a flood of unknown names cannot fill the memory. */
const MAX_PATIENT_CALLERS = 1_000;

/**
 * Shares one costly catch-up among many callers. Only one runs at a time. Callers that come while
 * it runs share the next one, because the running one may have missed their records.
 */
export class SharedCatchUp {
  private running: Promise<boolean> | undefined;
  private next: Promise<boolean> | undefined;
  private readonly patience = new Patience(BRIEF_WAIT_MS);
  private callers = 0;

  /** @param catchUp reads to the end as of its call */
  constructor(private readonly catchUp: () => Promise<void>) {}

  /**
   * Waits for a catch-up that starts after this call: up to 15 s, or 1 s in an outage. Never rejects.
   * @returns whether it succeeded in time
   */
  async wait(): Promise<boolean> {
    this.callers += 1;
    const isCrowded = this.callers > MAX_PATIENT_CALLERS;
    const waitMs = isCrowded ? BRIEF_WAIT_MS : this.patience.waitMs;
    const succeeded = (await waitAtMost(waitMs, this.join())) ?? false;
    this.callers -= 1;
    if (!succeeded && !isCrowded) this.patience.noteSilence();
    return succeeded;
  }

  private join(): Promise<boolean> {
    if (this.running === undefined) return this.begin();
    this.next ??= this.running.then(() => this.begin());
    return this.next;
  }

  private begin(): Promise<boolean> {
    this.next = undefined;
    const running = this.catchUp()
      .then(
        () => {
          // A success ends the outage even if its callers have stopped waiting.
          this.patience.noteResponse();
          return true;
        },
        () => false,
      )
      .finally(() => {
        if (this.running === running) this.running = undefined;
      });
    this.running = running;
    return running;
  }
}

/** A table uses its topic through these operations. */
export interface TableTopic {
  readonly name: string;
  /** Recreates the topic if it was deleted. */
  remake(): void;
  /** Adds a note for the owner, or for processes that wait for it. */
  send(note: RefreshNote): Promise<void>;
}

/** The key of a record without meaning, which only makes Kafka begin a new segment. */
export const ROLL_KEY = 'segment.roll';

/** A StateTable that follows its topic. */
export class FollowedTable<State> {
  private readonly logger: Logger;
  private readonly follower: PartitionFollower;
  private readonly shared: SharedCatchUp;
  private readonly completeness = new Completeness();
  private readonly stopping = new AbortController();
  /** Whether the readable part of the topic was read to its end once. */
  wasReadToEnd = false;
  private complete = false;
  private regaining: Promise<void> | undefined;
  /** Called when the owner must publish everything again. Only the owner's process sets it. */
  onRefreshDue = (): void => undefined;
  /** No record is applied before that table has everything that was written before the record. */
  after: { caughtUp(): Promise<void> } | undefined;

  readonly table: StateTable<State>;
  /** Entities, deleted or not, whose last record has the signature of a key that only reads here. */
  readonly signedByOtherKey = new Set<string>();
  private unsignedAtStart = 0;
  private lastState: State | undefined;

  constructor(
    readonly contract: StateContract<State>,
    private readonly topic: TableTopic,
    log: TopicLog,
    private readonly signer: MessageSigner,
  ) {
    this.logger = new Logger(`State ${contract.name}`);
    this.follower = new PartitionFollower(log, {
      topic: topic.name,
      partition: 0,
      from: 'earliest',
      beforeRecords: () => this.after?.caughtUp(),
      onRecord: (record) => this.take(record),
      onReset: () => this.distrustTopic(),
      onUnreadable: (toOffset) => this.lose(toOffset),
      onOvertaken: (toOffset) => this.lose(toOffset),
    });
    this.shared = new SharedCatchUp(() => this.completeNow());
    this.table = new StateTable<State>(() => this.shared.wait());
  }

  /**
   * Resolves when the table contains everything that the topic contained at the start. If a part of
   * the topic is unreadable, because of damage or an upgrade, the owner must first publish
   * everything again.
   */
  async start(): Promise<void> {
    this.follower.start();
    await this.follower.caughtUp();
    this.wasReadToEnd = true;
    if (this.unsignedAtStart > 0 && this.table.displaced.size > 0)
      this.logger.warn(`${this.unsignedAtStart} records without a valid signature are ignored.`);
    if (!this.completeness.isComplete) this.logger.log(this.waitsForOwner);
    this.reportIfDue();
    this.beginToRegain();
    await this.regaining;
    this.complete = true;
  }

  /** Resolves when the readable part of the topic was read to its present end. */
  caughtUp(): Promise<void> {
    return this.follower.caughtUp();
  }

  /** Whether this or another process waits until the owner publishes everything again. */
  get refreshIsDue(): boolean {
    return this.completeness.refreshIsDue;
  }

  /** See `Completeness.isRestored`. */
  get isRestored(): boolean {
    return this.completeness.isRestored;
  }

  /** The next offset to read. */
  get nextOffset(): number {
    return this.follower.nextOffset;
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    this.follower.stop();
    await this.regaining;
  }

  health(): HealthState {
    if (!this.completeness.isComplete) return { ok: false, detail: this.waitsForOwner };
    if (!this.complete) return { ok: false, detail: 'The topic is not read to its end yet.' };
    const { problem } = this.follower;
    return problem === undefined ? { ok: true } : { ok: false, detail: problem };
  }

  private get waitsForOwner(): string {
    const why = this.isRestored
      ? 'The topic comes from a backup'
      : 'A part of the topic cannot be read';
    return `${why}. The module ${this.contract.owner} must publish it again.`;
  }

  /** The owner must publish everything again. */
  private distrustTopic(): void {
    this.completeness.reset();
    this.signedByOtherKey.clear();
    for (const uid of this.table.uids()) this.table.displace(uid);
    this.topic.remake();
  }

  /** @throws TransportUnavailable while a part may be missing */
  private async completeNow(): Promise<void> {
    await this.follower.caughtUp();
    if (this.completeness.isComplete) return;
    throw new TransportUnavailable(`A part of ${this.topic.name} cannot be read.`);
  }

  private reportIfDue(): void {
    if (this.wasReadToEnd && this.completeness.refreshIsDue) this.onRefreshDue();
  }

  private lose(toOffset: number): void {
    this.completeness.lose(toOffset, this.table.uids());
    this.reportIfDue();
    this.beginToRegain();
  }

  private beginToRegain(): void {
    if (this.completeness.isComplete || this.stopping.signal.aborted) return;
    this.regaining ??= this.regain().finally(() => {
      this.regaining = undefined;
      this.beginToRegain();
    });
  }

  /** Asks the owner unless another process has, and waits until everything is published again. */
  private async regain(): Promise<void> {
    const { signal } = this.stopping;
    for (let tries = 1; !this.completeness.isComplete && !signal.aborted; tries += 1) {
      try {
        // The published records, or another process's request, may follow later in the topic.
        await this.follower.caughtUp();
        const { toAsk } = this.completeness;
        if (toAsk !== undefined) await this.topic.send(toAsk);
      } catch (error) {
        this.logger.debug(`The owner cannot be asked to publish again yet: ${String(error)}`);
      }
      if (this.completeness.isComplete) return;
      await sleep(backOffMs(tries), signal);
    }
  }

  /** Applies a record of the topic. Records that are not the owner's are logged and ignored. */
  private take({ offset, key, value, headers }: LogRecord): void {
    if (key?.toString('utf8') === ROLL_KEY) return;
    const record = { key, value, headers: textHeaders(headers) };
    const isNote = isRefreshNote(key);
    try {
      if (isNote) return this.hear(readRefreshNote(this.contract, record, this.signer));
      const change = readStateRecord(this.contract, record, this.signer);
      this.completeness.confirm(change.uid);
      if (isSignedByOtherKey(this.contract, record, change, this.signer))
        this.signedByOtherKey.add(change.uid);
      else this.signedByOtherKey.delete(change.uid);
      // Customers' definitions differ in little more than their names, addresses and secrets.
      const state = shareEqualParts(change.state, this.lastState);
      this.lastState = state ?? this.lastState;
      this.table.apply({ ...change, state });
    } catch (error) {
      // Until compaction, the topic still has the replaced records of a retired key.
      if (!this.wasReadToEnd && error instanceof MessageNotAuthentic) this.unsignedAtStart += 1;
      // Without the entity, a process would skip a subscription's events, for example.
      else if (!this.wasReadToEnd && error instanceof StateUnreadable)
        this.completeness.miss(String(key), offset);
      else this.logger.warn(`Record ${offset} is ignored: ${String(error)}`);
      if (key !== null && !isNote) this.table.displace(key.toString('utf8'));
    }
  }

  /** The owner did not publish these entities again, so an unreadable record has deleted them. */
  private hear(note: RefreshNote): void {
    for (const uid of this.completeness.hear(note)) {
      this.table.apply({ uid, version: this.table.versionOf(uid) ?? 1, state: null });
    }
    this.reportIfDue();
  }
}
