import { Injectable } from '@nestjs/common';

import type { Principal } from '../../../auth/principal.js';
import type { LeasedEvent } from '../../../delivery/engine/leases.js';
import { PullDelivery } from '../../../delivery/pull-delivery.js';
import type { SubscriptionState } from '../../../kafka/contracts/subscriptions.contracts.js';
import { QueueBroken, QueueNotFound, ResultsNotSaved } from '../domain/queues.errors.js';
import { QueueDirectory } from '../queue-directory.js';

/** Bytes of events in one response. */
export const MAX_RESPONSE_BYTES = 4 * 1024 * 1024;

/** What a worker asks for. */
export interface ReceiveRequest {
  readonly max: number;
  readonly waitSeconds: number;
  /** Undefined: as the queue says. */
  readonly leaseSeconds?: number | undefined;
}

/** Messages for a worker, and their queue as it is after the poll. */
export interface Received {
  readonly queue: SubscriptionState;
  readonly messages: readonly LeasedEvent[];
}

/** Leases messages to a worker. Waits for the first one. */
@Injectable()
export class ReceiveMessages {
  constructor(
    private readonly directory: QueueDirectory,
    private readonly delivery: PullDelivery,
  ) {}

  /**
   * @param signal aborted if the worker has gone: then it gets nothing, and nothing counts
   * @throws QueueNotFound, QueueBroken, ResultsNotSaved while nothing could be acknowledged
   */
  async execute(
    principal: Principal,
    id: string,
    { max, waitSeconds, leaseSeconds }: ReceiveRequest,
    signal: AbortSignal,
  ): Promise<Received> {
    const { uid } = await this.directory.require(principal, id);
    if (!this.delivery.saves) throw new ResultsNotSaved();
    const demand = {
      maxEvents: max,
      maxBytes: MAX_RESPONSE_BYTES,
      waitMs: waitSeconds * 1_000,
      leaseMs: leaseSeconds === undefined ? null : leaseSeconds * 1_000,
    };
    const messages = await this.delivery.receive(uid, demand, signal);
    const queue = this.directory.get(uid);
    if (queue === undefined) throw new QueueNotFound(id);
    if (messages.length > 0) return { queue, messages };
    if (queue.status === 'broken') throw new QueueBroken(id, queue.reason);
    if (!this.delivery.saves) throw new ResultsNotSaved();
    return { queue, messages };
  }
}
