import { RejectMessage, RetryMessage, type QueueMessage } from '@millrace/client';
import { QueueWorker } from '@millrace/nest';
import { Inject, Injectable, Scope } from '@nestjs/common';
import { REQUEST } from '@nestjs/core';

import { Backend } from './backend.js';
import type { Job } from './jobs.js';

/** Each job gets its own. */
@Injectable({ scope: Scope.REQUEST })
export class Customer {
  readonly id: string | undefined;

  constructor(@Inject(REQUEST) { event }: QueueMessage) {
    this.id = event.tenant;
  }
}

@Injectable()
export class MailWorker {
  constructor(
    private readonly backend: Backend,
    private readonly customer: Customer,
  ) {}

  // Urgent mail goes first. In the bulk queue, no customer can take all workers.
  @QueueWorker([
    { id: 'urgent-mail', topic: 'urgent-mail' },
    { id: 'bulk-mail', topic: 'bulk-mail', queue: { perTenant: { concurrency: 1 } } },
  ])
  async send({ event: { data }, attempts }: Job<'mail'>) {
    await this.backend.do(`mail ${data.to} for ${this.customer.id}`).catch(({ message }: Error) => {
      if (attempts >= data.attempts) throw new RejectMessage(message);
      throw new RetryMessage(60 * attempts, message);
    });
  }
}
