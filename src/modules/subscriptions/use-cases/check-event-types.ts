import { Injectable } from '@nestjs/common';

import { checkEventTypes } from '#kafka/contracts/catalog.contracts.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { RequestInvalid } from '#lib/http/request-errors.js';
import { currentFilter, type Subscription } from '../domain/subscription.js';
import { splitFilter } from '../domain/webhook/event-types.js';

/** Refuses a customer's event type or pattern that matches nothing in the portal's catalogue. */
@Injectable()
export class CheckEventTypes {
  constructor(@InjectRequestClient('subscriptions') private readonly client: RequestClient) {}

  /**
   * @param present the endpoint, which may keep types that the catalogue has dropped
   * @throws RequestInvalid, RequestTimedOut, TransportUnavailable
   */
  async execute(chosen: readonly string[], present?: Subscription): Promise<void> {
    const saved = present && splitFilter(currentFilter(present)).types;
    const types = chosen.filter((type) => !saved?.includes(type));
    if (types.length === 0) return;
    const [unknown] = (await this.client.request(checkEventTypes, { types })).unknown;
    if (unknown !== undefined)
      throw new RequestInvalid(`"${unknown}" matches none of the listed event types.`);
  }
}
