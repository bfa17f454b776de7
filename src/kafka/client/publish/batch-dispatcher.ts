import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { pauseBeforeAttempt } from '../cluster/retrying.js';
import {
  LogError,
  LogNotStored,
  LogThrottled,
  LogTopicGone,
  LogUnavailable,
} from '../log.errors.js';
import { causeOf } from '../protocol/error-causes.js';
import { BrokerSender, type SenderCallbacks } from './broker-sender.js';
import type { PartitionQueue } from './partition-queue.js';
import type { ProduceResult, ProduceTransport, PublishLimits, PublishTopics } from './ports.js';
import { outcomeOf, type ProduceOutcome } from './produce-outcome.js';

/** Brokers learn of a new topic late, so fewer responses without it prove nothing. */
export const TRIES_BEFORE_GONE = 3;
/** With less time left after a throttle, an attempt would end in doubt. */
const TIME_TO_SEND_MS = 1_000;

/** Why an attempt failed, in sentences that a publisher may read. */
export function reasonOf(failure: unknown): string {
  if (typeof failure === 'string') return failure;
  return failure instanceof LogError ? failure.publicMessage : 'Kafka responds too slowly.';
}

/**
 * Sends the batches of each partition to its leader, one at a time, until Kafka stores or rejects
 * them or their time is over. In the last case the waiting records fail too, so that they do not
 * overtake the batch.
 */
export class BatchDispatcher implements SenderCallbacks {
  private readonly senders = new Map<number, BrokerSender>();

  constructor(
    private readonly topics: PublishTopics,
    private readonly transport: ProduceTransport,
    private readonly limits: PublishLimits,
  ) {}

  /** Works on a queue until it is empty. Has no effect if it already does. */
  send(queue: PartitionQueue): void {
    if (queue.held) return;
    queue.held = true;
    this.route(queue);
  }

  prepare(queue: PartitionQueue, maxBytes: number): boolean {
    if (this.finishedOrExpired(queue)) return false;
    if (!queue.sequence.ready) {
      this.pause(queue);
      return false;
    }
    if (queue.current === undefined) this.form(queue, maxBytes);
    return true;
  }

  handleThrottle(queue: PartitionQueue, untilMs: number): void {
    queue.extendedTo = untilMs + this.limits.deliveryTimeoutMs;
    const needed = untilMs + TIME_TO_SEND_MS;
    const throttled = () => new LogThrottled(untilMs - performance.now());
    if (queue.current !== undefined && queue.deadline < needed) this.giveUp(queue);
    queue.expire(needed, throttled);
    queue.withdrawAbandoned(throttled);
  }

  handleResult(queue: PartitionQueue, result: ProduceResult | undefined, reason?: unknown): void {
    if (result === undefined) {
      queue.failure = reason;
      this.retry(queue, true);
      return;
    }
    if (result.errorCode !== ErrorCode.NONE)
      queue.failure = causeOf(result.errorCode, result.errorMessage);
    const outcome = outcomeOf(
      result.errorCode,
      queue.topic,
      queue.perhapsStored,
      result.errorMessage,
    );
    if (outcome.kind === 'retry') this.retry(queue, outcome.perhapsStored);
    else if (outcome.kind === 'renumber' || outcome.kind === 'new-producer') {
      this.renumber(queue, outcome.kind);
    } else {
      this.settle(queue, result.baseOffset, outcome);
      this.route(queue);
    }
  }

  private settle(queue: PartitionQueue, baseOffset: number, outcome: ProduceOutcome): void {
    if (outcome.kind === 'stored') queue.stored(baseOffset);
    else if (outcome.kind === 'unknown') {
      queue.perhapsStored = true;
      this.giveUp(queue);
    } else if (outcome.kind === 'denied') this.failAll(queue, outcome.error);
    else if (outcome.kind === 'rejected') {
      if (queue.perhapsStored) this.giveUp(queue);
      else if (queue.current?.records.length === 1) queue.fail(outcome.error);
      else queue.split();
    }
  }

  private retry(queue: PartitionQueue, perhapsStored: boolean): void {
    queue.perhapsStored ||= perhapsStored;
    queue.failures += 1;
    if (this.outOfTime(queue)) this.giveUp(queue);
    this.pause(queue);
  }

  private renumber(queue: PartitionQueue, kind: 'renumber' | 'new-producer'): void {
    queue.failures += 1;
    if (kind === 'new-producer') queue.sequence.abandonId();
    else queue.sequence.raiseEpoch();
    queue.renumber(Date.now());
    this.pause(queue);
  }

  private form(queue: PartitionQueue, maxBytes: number): void {
    const topic = this.topics.cached(queue.topic);
    if (topic !== undefined && topic.id !== queue.topicId) {
      queue.topicId = topic.id;
      queue.sequence.raiseEpoch();
    }
    queue.form(Math.min(topic?.maxBatchBytes ?? Infinity, maxBytes), Date.now());
  }

  private route(queue: PartitionQueue): void {
    const leader = this.topics.cached(queue.topic)?.leaders[queue.partition] ?? -1;
    if (leader < 0) {
      queue.failure ??= causeOf(ErrorCode.LEADER_NOT_AVAILABLE);
      this.pause(queue);
      return;
    }
    const sender = this.senders.getOrInsertComputed(
      leader,
      () => new BrokerSender(leader, this, this.transport, this.limits),
    );
    sender.add(queue);
  }

  private pause(queue: PartitionQueue): void {
    if (this.finishedOrExpired(queue)) return;
    setTimeout(() => void this.resume(queue), pauseBeforeAttempt(queue.failures));
  }

  /** Asks Kafka for the present leader before the next attempt. */
  private async resume(queue: PartitionQueue): Promise<void> {
    try {
      const topic = await this.topics.load(queue.topic);
      if (topic === undefined && queue.failures >= TRIES_BEFORE_GONE) {
        this.failAll(queue, new LogTopicGone(`Topic ${queue.topic} does not exist.`));
      } else if (topic === undefined) queue.failures += 1;
      if (!queue.sequence.ready) {
        queue.sequence.adopt(await this.transport.newProducerId());
        queue.renumber(Date.now());
      }
    } catch (error) {
      queue.failures += 1;
      queue.failure = error;
      if (this.outOfTime(queue)) this.giveUp(queue);
    }
    this.route(queue);
  }

  private finishedOrExpired(queue: PartitionQueue): boolean {
    if (queue.current !== undefined && this.outOfTime(queue)) this.giveUp(queue);
    queue.expire(performance.now(), () => this.notSent(queue));
    if (!queue.idle) return false;
    queue.held = false;
    queue.failure = undefined;
    return true;
  }

  private outOfTime(queue: PartitionQueue): boolean {
    return queue.deadline <= performance.now();
  }

  /** A record is surely not stored only if Kafka has refused each attempt before the append. */
  private giveUp(queue: PartitionQueue): void {
    const { failure: cause, perhapsStored } = queue;
    const notStored = this.notSent(queue);
    const doubt = `Kafka did not acknowledge the record. It may be stored. ${reasonOf(cause)}`;
    queue.fail(perhapsStored ? new LogUnavailable(doubt, {}, { cause }) : notStored);
    queue.failWaiting(notStored);
    // Should a broker have appended what it refused, it must not take the next batch for a repeat.
    if (!perhapsStored) queue.sequence.raiseEpoch();
  }

  private notSent({ failure: cause, extendedTo }: PartitionQueue): LogError {
    // Without a failure, the record has waited behind others, which the quota may have slowed.
    const wasThrottled = cause === undefined && performance.now() < extendedTo;
    return wasThrottled ? new LogThrottled(1) : new LogNotStored(reasonOf(cause), { cause });
  }

  private failAll(queue: PartitionQueue, error: LogError): void {
    queue.fail(error);
    queue.failWaiting(error);
  }
}
