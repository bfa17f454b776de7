import { Injectable } from '@nestjs/common';

import type { Principal } from '#kits/auth/principal.js';
import { queueLimits } from '#model/subscriptions/queue-settings.js';
import type { Queue } from '../domain/queue.js';
import { requireRange, type VisibilityInput } from '../domain/requests.js';
import { HandleOutdated, SqsError } from '../domain/sqs.errors.js';
import { QueueDirectory } from '../front/queue-directory.js';
import { QueuesClient, type Verdict } from '../front/queues-client.js';

/** Callers share a request to the owner, so no other text may enlarge it. */
const RECEIPT = /^[!-~]{1,160}$/;

const notAReceipt = (handle: string): SqsError =>
  new SqsError(
    'ReceiptHandleIsInvalid',
    `The input receipt handle "${handle.slice(0, 1_024)}" is not a valid receipt handle.`,
  );

const outcomeOf = (settling: Promise<void>): Promise<object | Error> =>
  settling.then(
    () => ({}),
    (error: Error) => error,
  );

/** Deletes messages or changes their visibility. Each method resolves when that is saved. */
@Injectable()
export class SettleMessages {
  constructor(
    private readonly directory: QueueDirectory,
    private readonly queues: QueuesClient,
  ) {}

  /** @returns for each entry an empty object, or its error @throws the errors of `QueueDirectory.require` */
  async delete(
    principal: Principal,
    url: string,
    entries: readonly { readonly ReceiptHandle: string }[],
  ): Promise<readonly (object | Error)[]> {
    const queue = await this.directory.require(principal, url);
    return Promise.all(
      entries.map(({ ReceiptHandle }) => outcomeOf(this.deleteOne(queue, ReceiptHandle))),
    );
  }

  /** Returns and throws as `delete` does. */
  async changeVisibility(
    principal: Principal,
    url: string,
    entries: readonly VisibilityInput[],
  ): Promise<readonly (object | Error)[]> {
    const queue = await this.directory.require(principal, url);
    return Promise.all(entries.map((entry) => outcomeOf(this.changeOne(queue, entry))));
  }

  /** As in SQS, only a FIFO queue reports that a handle is outdated. */
  private async deleteOne(queue: Queue, handle: string): Promise<void> {
    if (!(await this.settle(queue, handle, { verb: 'ack' })) && queue.isFifo)
      throw new HandleOutdated(handle, 'The receipt handle has expired');
  }

  private async changeOne(
    queue: Queue,
    { ReceiptHandle, VisibilityTimeout = 0 }: VisibilityInput,
  ): Promise<void> {
    const leaseSeconds = requireRange(
      'VisibilityTimeout',
      VisibilityTimeout,
      0,
      queueLimits.leaseSeconds.maximum,
    );
    const verdict: Verdict =
      leaseSeconds === 0 ? { verb: 'nack', delaySeconds: 0 } : { verb: 'extend', leaseSeconds };
    if (!(await this.settle(queue, ReceiptHandle, verdict)))
      throw new HandleOutdated(
        ReceiptHandle,
        'Message does not exist or is not available for visibility timeout change',
      );
  }

  /** @returns false if the handle is outdated */
  private async settle(
    { subscription }: Queue,
    handle: string,
    verdict: Verdict,
  ): Promise<boolean> {
    if (!RECEIPT.test(handle)) throw notAReceipt(handle);
    const refusal = await this.queues.settle(subscription.uid, handle, verdict);
    if (refusal === undefined) return true;
    if (refusal.kind === 'conflict') return false;
    throw refusal.code === 'QUEUES.RECEIPT_INVALID' ? notAReceipt(handle) : refusal;
  }
}
