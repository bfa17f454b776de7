import { Injectable } from '@nestjs/common';

import type { Principal } from '#shared/auth/principal.js';
import type { AttemptedEvent } from '#shared/auth/portal/opaque-ids.js';
import { AskDelivery } from './ask-delivery.js';

/**
 * Sends events again for a customer, who does not know whether they wait for a retry, are dead
 * letters or were delivered. Both methods return the number of events.
 */
@Injectable()
export class SendAgain {
  constructor(private readonly askDelivery: AskDelivery) {}

  /** @throws EventNotFound, and the errors of AskDelivery */
  async one(principal: Principal, id: string, event: AttemptedEvent): Promise<number> {
    const { messageId, ...position } = event;
    const resent = await this.askDelivery.start(principal, id, 'resend', { events: [position] });
    if (resent.total > 0 || messageId === null) return resent.total;
    // A resend leaves an event alone that waits for its next attempt.
    await this.askDelivery.start(principal, id, 'retry', { messageIds: [messageId] });
    return 1;
  }

  /**
   * Retries all events that wait, and redrives those that were given up since a time.
   * @throws the errors of AskDelivery
   */
  async failedSince(principal: Principal, id: string, since: Date): Promise<number> {
    // First, because it would count the redriven events again.
    const retried = await this.askDelivery.start(principal, id, 'retry', { messageIds: null });
    const letters = { ids: null, filter: null, deadSince: since.toISOString() };
    const redriven = await this.askDelivery.start(principal, id, 'redrive', letters);
    return retried.total + redriven.total;
  }
}
