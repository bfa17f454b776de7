import { Injectable } from '@nestjs/common';
import { isUUID } from 'class-validator';

import { requirePublishing, requireScope, seesTopicFigures } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { newUid } from '#lib/entities/ids.js';
import { KEPT_TASKS, MAX_MOVE_RATE, taskView } from '../domain/move-task.js';
import { unfinishedIn, type Queue } from '../domain/queue.js';
import { requireRange, type Input } from '../domain/requests.js';
import { invalid, SqsError } from '../domain/sqs.errors.js';
import { QueueDirectory } from '../front/queue-directory.js';
import { QueuesClient } from '../front/queues-client.js';
import { MoveTaskStore } from '../persistence/move-task.store.js';
import { MoveMessages } from './move-messages.js';

/** Starts, lists and cancels message move tasks. Every method throws SqsError for wrong input. */
@Injectable()
export class ManageMoveTasks {
  constructor(
    private readonly directory: QueueDirectory,
    private readonly queues: QueuesClient,
    private readonly store: MoveTaskStore,
    private readonly mover: MoveMessages,
  ) {}

  /** @returns the TaskHandle @throws ScopeMissing, TopicForbidden */
  async start(principal: Principal, input: Input<'StartMessageMoveTask'>): Promise<string> {
    const { MaxNumberOfMessagesPerSecond: maxPerSecond = null } = input;
    const destinationArn = input.DestinationArn || null;
    requireScope(principal, 'publish');
    requireRange('MaxNumberOfMessagesPerSecond', maxPerSecond ?? 1, 1, MAX_MOVE_RATE);
    const source = await this.require(principal, 'SourceArn', input.SourceArn);
    const { uid: sourceUid, topic } = source.subscription;
    const origins = this.directory.sourcesOf(principal, source);
    if (origins.length === 0)
      throw invalid('Source queue must be configured as a Dead Letter Queue.');
    const destination =
      destinationArn === null
        ? undefined
        : await this.require(principal, 'DestinationArn', destinationArn);
    if (
      destination &&
      (destination.isFifo !== source.isFifo || destination.subscription.topic === topic)
    )
      throw invalid('The destination must have the same type as the source, and another topic.');
    for (const { subscription } of destination ? [destination] : origins)
      requirePublishing(principal, subscription.topic);
    const stats = await this.queues.stats(sourceUid);
    const maxMoved = unfinishedIn(stats);
    const toMove = seesTopicFigures(principal) ? maxMoved : maxMoved - stats.unread;
    const task = { uid: newUid(), keyUid: principal.keyUid, sourceUid, destinationArn };
    if (!(await this.store.start({ ...task, maxPerSecond, toMove, maxMoved })))
      throw invalid(
        'There is already a task running. Only one active task is allowed for a source queue arn at a given time.',
      );
    this.mover.wake();
    return task.uid;
  }

  /** Newest first. */
  async list(
    principal: Principal,
    { SourceArn, MaxResults = 1 }: Input<'ListMessageMoveTasks'>,
  ): Promise<readonly object[]> {
    const limit = requireRange('MaxResults', MaxResults, 1, KEPT_TASKS);
    const { subscription } = await this.require(principal, 'SourceArn', SourceArn);
    return (await this.store.list(subscription.uid, limit)).map((task) =>
      taskView(task, SourceArn),
    );
  }

  /** A step that has begun still ends. @returns the number of messages that were moved so far */
  async cancel(principal: Principal, handle: string): Promise<number> {
    if (!isUUID(handle)) throw invalid('Value for parameter TaskHandle is invalid.');
    const task = await this.store.find(handle);
    if (task === undefined || !this.directory.findByUid(principal, task.sourceUid))
      throw new SqsError('ResourceNotFoundException', 'Task does not exist.');
    if (task.status !== 'RUNNING') throw invalid('Only a running task can be cancelled.');
    await this.store.record(task.uid, { moved: 0, status: 'CANCELLED' });
    return task.moved;
  }

  private async require(principal: Principal, parameter: string, arn: string): Promise<Queue> {
    await this.directory.catchUp();
    const queue = this.directory.findByArn(principal, arn);
    if (queue !== undefined) return queue;
    throw new SqsError(
      'ResourceNotFoundException',
      `The resource that you specified for the ${parameter} parameter doesn't exist.`,
    );
  }
}
