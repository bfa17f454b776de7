import { Injectable } from '@nestjs/common';

import type { Principal } from '#shared/auth/principal.js';
import { QueueDirectory } from '../front/queue-directory.js';
import { QueuesClient } from '../front/queues-client.js';
import { MetadataStore } from '../persistence/metadata.store.js';

/** Deletes all messages of a queue. As in SQS, a FIFO queue then takes the same ones again. */
@Injectable()
export class PurgeQueue {
  constructor(
    private readonly directory: QueueDirectory,
    private readonly queues: QueuesClient,
    private readonly store: MetadataStore,
  ) {}

  /** @throws the errors of `QueueDirectory.require`, and of a request */
  async execute(principal: Principal, url: string): Promise<void> {
    const queue = await this.directory.require(principal, url);
    await this.queues.purge(principal, queue.subscription.uid);
    if (!queue.isFifo) return;
    await this.store.change(queue, ({ purges }) => ({ purges: purges + 1 }));
    await this.directory.catchUp();
  }
}
