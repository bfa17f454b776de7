import { Injectable } from '@nestjs/common';
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';

import { requirePublishing } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { IngestClient, type EventToPublish } from '#kits/publishing/ingest-client.js';
import { errorCode } from '#lib/errors/error-code.js';
import {
  outgoingMessage,
  requireSendableBatch,
  sequenceNumberOf,
  type OutgoingMessage,
} from '../domain/message.js';
import type { Queue } from '../domain/queue.js';
import type { MessageInput } from '../domain/requests.js';
import { orRefusal, SqsError } from '../domain/sqs.errors.js';
import { QueueDirectory } from '../front/queue-directory.js';
import { QueuesClient } from '../front/queues-client.js';

/** An attempt takes up to 12 s more, and the least patient SDK waits for 30 s. */
const HOLD_MS = 15_000;
const TRY_AGAIN_MS = 100;
/** The errors while another process takes over the requests of `ingest`. */
const OF_HANDOVER: ReadonlySet<string | undefined> = new Set([
  'INGEST.REPEAT_UNDECIDED',
  'TRANSPORT.OVERLOADED',
  'TRANSPORT.REQUEST_TIMED_OUT',
]);

/** Publishes messages to a queue's topic. Each has a deduplication key, for the way through `ingest`. */
@Injectable()
export class SendMessages {
  constructor(
    private readonly directory: QueueDirectory,
    private readonly ingest: IngestClient,
    private readonly queues: QueuesClient,
  ) {}

  /**
   * Resolves when Kafka has the messages.
   * @returns for each message the members of its response, or its error
   * @throws SqsError, TopicForbidden, SubscriptionBroken, and the errors of `IngestClient.takeRate`
   */
  async execute(
    principal: Principal,
    url: string,
    inputs: readonly MessageInput[],
    { isBatch = false } = {},
  ): Promise<readonly (object | Error)[]> {
    const queue = await this.directory.require(principal, url);
    requirePublishing(principal, queue.subscription.topic);
    if (isBatch) requireSendableBatch(queue, inputs);
    const messages = inputs.map((input) =>
      orRefusal(() => outgoingMessage(queue, input, randomUUID())),
    );
    const until = performance.now() + HOLD_MS;
    const { topic, topicUid } = queue.subscription;
    let isUnique = !queue.isFifo;
    const callOf = ({ event, deduplication }: OutgoingMessage): EventToPublish => ({
      topic,
      topicUid,
      principal,
      event,
      deduplication,
      isRateTaken: isBatch,
      isUnique,
    });
    if (isBatch) {
      // SDKs retry a throttled request, but not the failed entries of a successful one.
      const calls = messages.flatMap((each) => (each instanceof SqsError ? [] : callOf(each)));
      await this.ingest.takeRate(topic, calls);
    }
    let outcomes: (object | Error | undefined)[] = [];
    for (;;) {
      const results = await Promise.all(
        messages.map(
          (message, index) =>
            outcomes[index] ??
            (message instanceof SqsError ? message : this.publish(callOf(message), queue, message)),
        ),
      );
      outcomes = results.map((each) => (OF_HANDOVER.has(errorCode(each)) ? undefined : each));
      if (!outcomes.includes(undefined) || this.queues.isEnding || performance.now() > until)
        return results;
      // `ingest` may have stored a message, and only it can find that one.
      isUnique = false;
      await pause(TRY_AGAIN_MS);
    }
  }

  private publish(
    call: EventToPublish,
    { isFifo }: Queue,
    { event, sums }: OutgoingMessage,
  ): Promise<object | Error> {
    return this.ingest.publish(call).then(
      ({ id = event.id, offset }) => ({
        MessageId: id,
        SequenceNumber: isFifo ? sequenceNumberOf(offset) : undefined,
        ...sums,
      }),
      (error: Error) => error,
    );
  }
}
