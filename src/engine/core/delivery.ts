import type { AttemptFault, EventSummary } from '#model/deliveries/delivery-shapes.js';
import type { Priority } from '#model/events/priority.js';
import type { KeptRecord, PendingName, PendingRecord } from './checkpoint.js';
import { isAhead } from './clock-steps.js';
import type { DeliveryState } from './delivery-state.js';
import { ListLinks } from './list-links.js';
import { postpone, type Backoff } from './retry-schedule.js';
import { withoutSeek } from './stored-states.js';

/**
 * The states of a delivery's pending record. `writing`: a checkpoint with the row was sent but is
 * not confirmed, so the row may exist.
 */
export type RowState = 'none' | 'writing' | 'stored';

/** A retry that a user requested outside the schedule. */
export interface RequestedRetry {
  readonly operationId: string;
  /** `requested`: the next attempt starts as soon as possible. `running`: it has started. */
  readonly state: 'requested' | 'running' | 'finished';
}

/** The initial properties of a delivery. */
export interface DeliveryOrigin {
  readonly topicId: string;
  readonly offset: number;
  /** The event's tenant and key, from `orderKeyOf`. */
  readonly recordKey: string | null;
  /** The lane serves tenants round-robin. All deliveries without a tenant count as one tenant. */
  readonly tenant?: string | undefined;
  /** Whether the round-robin treats the delivery as if it had no tenant. Defaults to false. */
  readonly sharesTurn?: boolean;
  readonly priority?: Priority | undefined;
  /** Whether deliveries of its key are sent one after the other. */
  readonly ordered: boolean;
  /** When the lane read or restored the event, in monotonic milliseconds. */
  readonly readAt: number;
  /**
   * Whether `topicId` differs from the topic's current id, for example because the topic was
   * recreated. Defaults to false.
   */
  readonly ofFormerTopic?: boolean;
  readonly record?: KeptRecord;
}

/**
 * One event for one subscription, from the moment it is read until it is settled and its pending
 * record (its "row" in Postgres), if any, is deleted.
 *
 * Three states change independently: `state` says what happens next, `rowState` whether Postgres
 * knows of the delivery, and `requestedRetry` whether a user has asked to retry it now. Queues and
 * webhooks add their own fields in subclasses. test/architecture/engine.test.ts lists which file
 * may write which field.
 */
export class Delivery extends ListLinks<Delivery> {
  /** The simulations set this, to check each transition against the table. */
  static onTransition: ((from: DeliveryState, to: DeliveryState) => void) | undefined;

  // The event.
  readonly topicId: string;
  readonly offset: number;
  readonly recordKey: string | null;
  /**
   * The key within which the delivery keeps its order, or null if it waits for no other delivery.
   * `LaneOrder.lineUp` may set it later.
   */
  orderKey: string | null;
  readonly tenant: string | undefined;
  readonly sharesTurn: boolean;
  /** Set only in a queue with `priorities`. Change it with `LaneOrder.setPriority`. */
  priority: Priority | undefined;
  readonly readAt: number;
  readonly ofFormerTopic: boolean;

  // Its record.
  /** Undefined if the record is not in memory, but only in the row or in the log. */
  record: KeptRecord | undefined;
  /**
   * The size and timestamp of a record that was evicted from memory. Responses and metrics still
   * need them.
   */
  unloaded: Readonly<Record<'bytes' | 'bytesInKafka' | 'timestamp', number>> | null = null;
  /** The summary for the delivery's first row, if the record leaves memory before that. */
  summary: EventSummary | null = null;
  /** When its record was read, or its last load began, in monotonic milliseconds. */
  loadedAt: number;

  // Attempts.
  #state: DeliveryState = 'new';
  /** When its last attempt started, in monotonic milliseconds. */
  startedAt = -Infinity;
  /**
   * A sequence number that records the order in which the lane handed out its deliveries, so that
   * returned ones keep that order. It is 0 while the delivery waits to be handed out.
   */
  sequence = 0;
  /** Failed attempts. */
  attempts = 0;
  #due: number | null = null;
  #timedAt: number | null = null;
  /**
   * When an early retry (an attempt before `due`) may start, in Unix milliseconds. It is `used` if
   * an early retry has already failed during this backoff. No row stores this field. See
   * `LaneOutcomes.retryEarly`.
   */
  earlyAt: number | 'used' | null = null;
  /** The backoff since the last failed attempt, if known. */
  backoff: Backoff | null = null;
  /** Why the last attempt failed. */
  error: AttemptFault | null = null;

  // What survives a crash: the floor waits for the event, or a pending record stores it.
  holdsFloor = false;
  rowState: RowState = 'none';
  rowHasRecord = false;

  // Requests of users.
  /** The manual retry or resend that the delivery belongs to, or null if there is none. */
  operationId: string | null = null;
  /** Whether it has come from the row of a resend. Its event may still lie ahead of the reader. */
  isResend = false;
  /** The newest requested retry. */
  requestedRetry: RequestedRetry | null = null;

  constructor(origin: DeliveryOrigin) {
    super();
    const { topicId, offset, recordKey, ordered, readAt, ofFormerTopic = false, record } = origin;
    this.topicId = topicId;
    this.offset = offset;
    this.recordKey = recordKey;
    this.orderKey = ordered ? recordKey : null;
    this.tenant = origin.tenant;
    this.sharesTurn = origin.sharesTurn === true;
    this.priority = origin.priority;
    this.readAt = readAt;
    this.loadedAt = readAt;
    this.ofFormerTopic = ofFormerTopic;
    this.record = record;
  }

  get state(): DeliveryState {
    return this.#state;
  }

  /** The end of its delay, of its backoff, or of its lease, in Unix milliseconds. */
  get due(): number | null {
    return this.#due;
  }

  /** When the wait until `due` began, in Unix milliseconds. Null if `due` is a fixed time. */
  get timedAt(): number | null {
    return this.#timedAt;
  }

  get isWaiting(): boolean {
    return this.#state === 'ready' || this.#state === 'blocked' || this.#state === 'scheduled';
  }

  /**
   * Whether the delivery waits for a checkpoint that moves it out of memory or back into it. Its
   * row is changing to or from `deferred`, so an ack or a cancellation must not simply end it in
   * memory: a running search for due rows could bring it back.
   */
  get isMoving(): boolean {
    return this.#state === 'deferring' || this.#state === 'recalling';
  }

  get isActive(): boolean {
    return this.isWaiting || this.#state === 'running';
  }

  /** Whether a queue's worker holds a lease on the delivery, or has held one. */
  get leased(): 'now' | 'before' | 'never' {
    return 'never';
  }

  /** Bytes of its record in memory. */
  get bytes(): number {
    const { record } = this;
    return record?.bytes ?? (record?.value?.length ?? 0) + (record?.key?.length ?? 0);
  }

  /** The record's size in bytes, without its decoded form. */
  get bytesInKafka(): number {
    return this.bytes - (this.record?.decodedBytes ?? 0);
  }

  /**
   * Whether a requested retry lets the delivery start before `due`. That needs an earlier failure:
   * without one, `due` may stand for an attempt that a former owner is still running.
   */
  get skipsSchedule(): boolean {
    return this.isRequested && this.hasFailed;
  }

  /** Whether a user has requested a retry that has not started yet. */
  get isRequested(): boolean {
    return this.requestedRetry?.state === 'requested';
  }

  /** When a `scheduled` delivery may start: at `due`, or sooner as a requested or early retry. */
  get startsAt(): number {
    const due = this.skipsSchedule ? 0 : (this.due ?? 0);
    return typeof this.earlyAt === 'number' ? Math.min(this.earlyAt, due) : due;
  }

  /**
   * Whether the running attempt is an extra retry that a user requested after an earlier failure.
   * If it fails, it uses up none of the delivery's attempts.
   */
  get isRequestedAttempt(): boolean {
    return this.requestedRetry?.state === 'running' && this.hasFailed;
  }

  /**
   * Whether the Kafka record in memory is only a cached copy of the log: no pending record stores
   * it, and no attempt has failed. Kafka may have erased the event since, so an old copy is read
   * again before it is used.
   */
  get hasCachedRecord(): boolean {
    return this.record !== undefined && !this.rowHasRecord && !this.hasFailed;
  }

  /**
   * Whether the delivery must go after the earlier events of its key in the log. That is false for
   * unordered deliveries, for manual retries and resends, and for events of a former topic id.
   */
  get keepsOrder(): boolean {
    return this.orderKey !== null && this.operationId === null && !this.ofFormerTopic;
  }

  /** Whether the delivery has had an attempt before, and so is scheduled as a retry. */
  get isRetry(): boolean {
    return this.attempts > 0;
  }

  get hasFailed(): boolean {
    return this.attempts > 0;
  }

  // The transitions. `LaneOrder` calls the first five, because its lists must change with them.

  makeReady(): void {
    this.moveTo('ready');
  }

  block(): void {
    this.moveTo('blocked');
  }

  waitUntil(due: number): void {
    this.#due = due;
    this.moveTo('scheduled');
  }

  start(): void {
    this.moveTo('running');
  }

  withdraw(): void {
    this.moveTo('withdrawn');
  }

  deadLetter(error: AttemptFault): void {
    this.error = error;
    this.#due = null;
    this.moveTo('dead-lettering');
  }

  defer(): void {
    this.moveTo('deferring');
  }

  recall(): void {
    this.moveTo('recalling');
  }

  finish(): void {
    this.moveTo('finished');
  }

  protected moveTo(state: DeliveryState): void {
    Delivery.onTransition?.(this.#state, state);
    this.#state = state;
  }

  // These methods change `due` and `timedAt`. A heap sorts the `scheduled` deliveries by `due`, so
  // use `LaneOrder.wait` to reschedule a delivery in that state.

  /**
   * Sets the time of the first attempt: the end of a delay or of a debounce. Null means at once.
   */
  delayUntil(due: number | null): void {
    this.#due = due;
  }

  /** Begins the backoff before a retry. `LaneOrder.wait` then sets its end. */
  beginBackoff(backoff: Backoff, now: number | null): void {
    this.backoff = backoff;
    // `since` is not always now: a paused queue backdates its retries, and for a job that waits for
    // a handler, `since` is the end of the backoff.
    this.#timedAt = Math.min(backoff.since, now ?? Infinity);
    this.earlyAt = null;
  }

  /**
   * Changes the time of the next attempt.
   * @param timedAt when the new wait begins. By default, the current wait continues.
   */
  reschedule(due: number | null, timedAt = this.#timedAt): void {
    this.#due = due;
    this.#timedAt = timedAt;
  }

  /**
   * Gives the delivery a due time that has already come. It then need not wait, but is sorted by
   * that time among the retries and delayed jobs. A `deferred` row needs such a time to be found
   * again.
   */
  makeDueSince(time: number): void {
    this.#due = this.#timedAt = time;
  }

  /** Postpones the backoff by the time for which the subscription was paused. */
  postponeRetry(byMs: number): void {
    this.backoff &&= postpone(this.backoff, byMs);
    this.#timedAt &&= this.#timedAt + byMs;
    if (this.#state !== 'scheduled' && this.#due !== null) this.#due += byMs;
  }

  /** Removes the due time, so that the delivery no longer waits for one. */
  clearDue(): void {
    this.#due = null;
  }

  /** Copies the attempts and times from the delivery's pending record. */
  restore(stored: PendingRecord, rowHasRecord: boolean): void {
    this.rowState = 'stored';
    this.rowHasRecord = rowHasRecord;
    this.attempts = stored.attempts;
    // A `requested` row with attempts is a retry that a seek has kept.
    const hasTime = stored.state === 'requested' ? stored.attempts > 0 : stored.state !== 'queued';
    this.#due = hasTime ? stored.due : null;
    this.#timedAt = hasTime ? (stored.timedAt ?? null) : null;
    this.backoff = stored.backoff;
    this.operationId = stored.operationId;
    this.isResend = stored.state === 'requested' && stored.due === null;
  }

  /**
   * Restarts the delivery's wait if it began before the clock went back. There is no way to tell
   * how much of the wait has passed, and a lease or a backoff must not end early.
   * @returns whether the delivery's times have changed
   */
  restartIfAhead(now: number): boolean {
    if (this.due === null || !isAhead(this.timedAt, now)) return false;
    const byMs = now - this.timedAt!;
    this.reschedule(Math.max(0, this.due + byMs), now);
    this.backoff &&= postpone(this.backoff, byMs);
    if (typeof this.earlyAt === 'number') this.earlyAt += byMs;
    return true;
  }

  /** Gives the delivery all its attempts again, for a manual retry. */
  resetAttempts(): void {
    this.attempts = 0;
    this.operationId = null;
  }

  /**
   * Sets the record. Do not call this on a waiting delivery: the byte counts of `LaneOrder` would
   * become wrong.
   */
  load(record: KeptRecord): void {
    this.record = record;
  }

  /** Removes its record from memory. For a waiting delivery, call `LaneOrder.unload`. */
  unload(summary = this.summary): void {
    const { record, bytes, bytesInKafka } = this;
    if (record !== undefined) this.unloaded = { bytes, bytesInKafka, timestamp: record.timestamp };
    this.record = undefined;
    this.summary = summary;
  }

  /**
   * Whether an attempt at this time is an early retry: an extra attempt before the backoff has
   * ended, which `LaneOutcomes.retryEarly` has allowed. Its failure uses up no attempt.
   */
  isEarly(now: number): boolean {
    return typeof this.earlyAt === 'number' && now < (this.due ?? 0);
  }

  /** Changes the state of the retry that a user has requested, if there is one. */
  setRetryState(state: RequestedRetry['state']): void {
    if (this.requestedRetry !== null) this.requestedRetry = { ...this.requestedRetry, state };
  }

  nameFor(subscriptionUid: string): PendingName {
    return { subscriptionUid, topicId: this.topicId, offset: this.offset };
  }
}

/**
 * A delivery's topic id, without the suffix `#seek<n>` that a seek adds to dead letters. This is
 * the id under which the event's offset is valid in Kafka.
 */
export const topicIdOf = ({ topicId, ofFormerTopic }: Delivery): string =>
  ofFormerTopic ? withoutSeek(topicId) : topicId;
