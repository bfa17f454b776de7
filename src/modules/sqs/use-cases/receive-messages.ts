import { Injectable, Logger } from '@nestjs/common';
import { setTimeout as pause } from 'node:timers/promises';

import { holderOf } from '#kits/auth/holder.js';
import { KeyVerifier } from '#kits/auth/key-verifier.js';
import type { Principal } from '#kits/auth/principal.js';
import { MillraceError } from '#lib/errors/millrace-error.js';
import { throttledWarning } from '#lib/logging/throttled-warning.js';
import { Quotas, ShareUsedUp } from '#lib/quota/quotas.js';
import { queueLimits } from '#model/subscriptions/queue-settings.js';
import { receivedMessage, type MessageView } from '../domain/message.js';
import { visibilityTimeoutOf, waitTimeOf } from '../domain/queue-attributes.js';
import { arnOf } from '../domain/queue.js';
import { requireRange, type Input } from '../domain/requests.js';
import { noSuchQueue } from '../domain/sqs.errors.js';
import { QueueDirectory } from '../front/queue-directory.js';
import { QueuesClient } from '../front/queues-client.js';
import { SqsMetrics } from '../front/sqs-metrics.js';

/** A worker asks again at once after an empty response. */
const PAUSE_AFTER_FAILURE_MS = 250;

/** The sender of a receive. */
export interface Worker {
  readonly principal: Principal;
  readonly region: string;
  /** Whether a response can no longer reach it. */
  readonly isGone: () => boolean;
}

/** Leases messages to a worker. */
@Injectable()
export class ReceiveMessages {
  private readonly warn = throttledWarning(new Logger('SQS'));

  constructor(
    private readonly directory: QueueDirectory,
    private readonly queues: QueuesClient,
    private readonly keys: KeyVerifier,
    private readonly quotas: Quotas,
    private readonly metrics: SqsMetrics,
  ) {}

  /**
   * During an outage it returns no messages, because an error would end a worker of Celery. The log
   * and a metric report that instead.
   * @throws SqsError, KeyInvalid, KeyExpired, SubscriptionBroken, ShareUsedUp
   */
  async execute(worker: Worker, input: Input<'ReceiveMessage'>): Promise<readonly object[]> {
    const leave = this.quotas.of('readers').take(holderOf(worker.principal));
    if (leave === undefined) throw new ShareUsedUp('readers');
    try {
      return await this.receive(worker, input);
    } catch (error) {
      if (!(error instanceof MillraceError) || error.kind !== 'unavailable') throw error;
      if (!this.queues.isEnding) await this.noteUnserved(error);
      return [];
    } finally {
      leave();
    }
  }

  private async receive(
    { principal, region, isGone }: Worker,
    input: Input<'ReceiveMessage'>,
  ): Promise<readonly object[]> {
    const queue = await this.directory.require(principal, input.QueueUrl);
    const { uid } = queue.subscription;
    const {
      MaxNumberOfMessages = 1,
      WaitTimeSeconds = waitTimeOf(queue),
      VisibilityTimeout = visibilityTimeoutOf(queue),
    } = input;
    requireRange('VisibilityTimeout', VisibilityTimeout, 0, queueLimits.leaseSeconds.maximum);
    const messages = await this.queues.receive(uid, VisibilityTimeout, {
      max: requireRange('MaxNumberOfMessages', MaxNumberOfMessages, 1, 10),
      waitMs: requireRange('WaitTimeSeconds', WaitTimeSeconds, 0, 20) * 1_000,
      isWanted: () => {
        if (!this.directory.findByUid(this.keys.verifyUidNow(principal.keyUid), uid))
          throw noSuchQueue();
        return !isGone();
      },
    });
    const view: MessageView = {
      queue,
      systemNames: [...(input.AttributeNames ?? []), ...(input.MessageSystemAttributeNames ?? [])],
      attributeNames: input.MessageAttributeNames ?? [],
      arnOfId: (id) => {
        const source = this.directory.find(principal, id);
        return source && arnOf(region, source.name);
      },
    };
    return messages.map((message) => receivedMessage(message, view));
  }

  private async noteUnserved({ code, message }: MillraceError): Promise<void> {
    this.metrics.unserved.inc();
    this.warn(`Workers get empty responses in place of ${code}: ${message}`);
    await pause(PAUSE_AFTER_FAILURE_MS);
  }
}
