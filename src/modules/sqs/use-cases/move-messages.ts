import { Inject, Injectable, Logger } from '@nestjs/common';
import { randomUUID } from 'node:crypto';

import { KeyVerifier } from '#kits/auth/key-verifier.js';
import type { Principal } from '#kits/auth/principal.js';
import { IngestClient } from '#kits/publishing/ingest-client.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { messageOf } from '#lib/errors/message-of.js';
import { MillraceError } from '#lib/errors/millrace-error.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { LeasedJob } from '#model/deliveries/lease-shapes.js';
import { deadLetterSourceOf, movedEvent } from '../domain/message.js';
import { MAX_MOVE_RATE, type MoveStep, type MoveTask } from '../domain/move-task.js';
import { unfinishedIn, type Queue } from '../domain/queue.js';
import { invalid, noSuchQueue, SqsError, translate } from '../domain/sqs.errors.js';
import { QueueDirectory } from '../front/queue-directory.js';
import { QueuesClient } from '../front/queues-client.js';
import { MoveTaskStore } from '../persistence/move-task.store.js';

const TASKS_AT_ONCE = 8;
const MESSAGES_PER_STEP = 100;
/** After a crash, a step's task and messages are free again after this time. */
const STEP_SECONDS = 15;
/** As in SQS. */
const LONGEST_TASK_SECONDS = 36 * 3_600;
const TRY_AGAIN_MS = 1_000;
/** For tasks whose process has died. */
const LOOK_EVERY_MS = 10_000;

/**
 * Runs move tasks in steps, as a worker would: it leases messages, publishes each one, and then
 * acknowledges it. After a crash in between, the message's position is its deduplication key.
 */
@Injectable()
export class MoveMessages {
  private readonly logger = new Logger('SQS');
  private pauseMs = LOOK_EVERY_MS;
  private readonly rounds = this.tasks.add({
    name: 'Running SQS move tasks',
    run: () => this.runDueSteps(),
    pauseMs: () => this.pauseMs,
  });

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly store: MoveTaskStore,
    private readonly keys: KeyVerifier,
    private readonly directory: QueueDirectory,
    private readonly queues: QueuesClient,
    private readonly ingest: IngestClient,
    private readonly tasks: TaskRunner,
  ) {}

  /** Call this after starting a task. */
  wake(): void {
    this.rounds.wake();
  }

  private async runDueSteps(): Promise<void> {
    this.pauseMs = LOOK_EVERY_MS;
    const untilDue = await this.store.untilDue(STEP_SECONDS);
    const tasks = untilDue > 0 ? [] : await this.store.takeDue(TASKS_AT_ONCE, STEP_SECONDS);
    await Promise.all(
      tasks.map(async (task) => {
        const step = await this.step(task).catch((error: unknown) => this.failure(task, error));
        await this.store.record(task.uid, step);
      }),
    );
    this.pauseMs = Math.max(1, Math.min(untilDue, LOOK_EVERY_MS));
  }

  private async step(task: MoveTask): Promise<MoveStep> {
    const left = task.maxMoved - task.moved;
    if (left <= 0) return { moved: 0, status: 'COMPLETED' };
    if (this.clock.now().getTime() - task.startedAt.getTime() > LONGEST_TASK_SECONDS * 1_000)
      throw invalid('The task has not ended within 36 hours.');
    const [principal] = await Promise.all([
      this.keys.verifyUid(task.keyUid),
      this.directory.catchUp(),
    ]);
    const source = this.directory.findByUid(principal, task.sourceUid);
    if (source === undefined) throw noSuchQueue();
    const { transform, tenant } = source.subscription;
    if (transform || (tenant !== null && source.topic?.customerTransform))
      throw invalid(
        'The source queue or its topic has a transform, so a move would lose data. Remove it first.',
      );
    const rate = task.maxPerSecond ?? MAX_MOVE_RATE;
    const poll = { max: Math.min(left, rate, MESSAGES_PER_STEP), waitMs: 0, isWanted: () => true };
    const messages = await this.queues.receive(task.sourceUid, STEP_SECONDS, poll);
    if (messages.length === 0) {
      const isEmpty = unfinishedIn(await this.queues.stats(task.sourceUid)) === 0;
      return { moved: 0, status: isEmpty ? 'COMPLETED' : 'RUNNING', pauseMs: TRY_AGAIN_MS };
    }
    const results = await Promise.allSettled(
      messages.map((message) => this.move(task, principal, source, message)),
    );
    const unmoved = messages.filter((_, index) => results[index]!.status === 'rejected');
    const moved = messages.length - unmoved.length;
    const rejected = results.find((result) => result.status === 'rejected');
    if (rejected === undefined)
      return {
        moved,
        status: moved < left ? 'RUNNING' : 'COMPLETED',
        pauseMs: (moved / rate) * 1_000,
      };
    await this.queues.release(task.sourceUid, unmoved);
    return { ...this.failure(task, rejected.reason), moved };
  }

  private async move(
    task: MoveTask,
    principal: Principal,
    source: Queue,
    message: LeasedJob,
  ): Promise<void> {
    const destination =
      task.destinationArn === null
        ? this.originOf(principal, source, message)
        : this.directory.findByArn(principal, task.destinationArn);
    if (destination === undefined) throw noSuchQueue();
    const { topic, topicUid } = destination.subscription;
    // In a truncated log, another event may have the same offset.
    const key = `${task.uid} ${message.partition} ${message.offset} ${message.timestamp}`;
    await this.ingest.publish({
      topic,
      topicUid,
      principal,
      event: movedEvent(message, destination, randomUUID()),
      deduplication: { key, windowSeconds: LONGEST_TASK_SECONDS },
    });
    const refusal = await this.queues.settle(task.sourceUid, message.receipt, { verb: 'ack' });
    // A conflict must not end the task: its next step may get the message, and stores it once.
    if (refusal !== undefined) throw new SqsError('ServiceUnavailable', refusal.message);
  }

  /** A Kafka producer can name any origin, so it counts only if its dead letters come here. */
  private originOf(principal: Principal, source: Queue, message: LeasedJob): Queue {
    const origin = this.directory.find(principal, deadLetterSourceOf(message) ?? '');
    if (origin?.subscription.settings.deadLetterTopic === source.subscription.topic) return origin;
    throw invalid('CouldNotDetermineMessageSource');
  }

  /** A task outlasts an outage. It fails if only a person can remove the cause. */
  private failure({ uid }: MoveTask, thrown: unknown): MoveStep {
    const error = thrown instanceof MillraceError ? translate(thrown) : thrown;
    if (error instanceof SqsError && !error.isSenderFault)
      return { moved: 0, status: 'RUNNING', failureReason: error.message, pauseMs: TRY_AGAIN_MS };
    this.logger.warn(`The move task ${uid} has failed: ${messageOf(error)}`);
    let failureReason = 'InternalFailure';
    if (error instanceof SqsError)
      failureReason = error.type === 'QueueDoesNotExist' ? error.code : error.message;
    return { moved: 0, status: 'FAILED', failureReason };
  }
}
