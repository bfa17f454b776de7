import { Injectable } from '@nestjs/common';

import type { Principal } from '../../../auth/principal.js';
import { newOperationId } from '../../../delivery/operation-id.js';
import type { SeekReply } from '../../../kafka/contracts/delivery-shapes.js';
import type { PartitionOffsets } from '../../../kafka/contracts/subscriptions.contracts.js';
import { parseStart, type StartPosition } from '../../../delivery/positions/start-position.js';
import { TransitionRefused } from '../domain/subscription.errors.js';
import { DeliveryKinds } from '../kinds/delivery-kinds.js';
import { GetSubscription } from './get-subscription.js';
import { LogPositions } from '../../../delivery/positions/log-positions.js';

/** Moves a subscription to another place of its topic. */
@Injectable()
export class SeekSubscription {
  constructor(
    private readonly getSubscription: GetSubscription,
    private readonly positions: LogPositions,
    private readonly kinds: DeliveryKinds,
  ) {}

  /**
   * @param to a start position as unchecked JSON; partitions without an offset stay where they are
   * @param dryRun whether only to return the places
   * @throws SubscriptionNotFound, StartInvalid, TransitionRefused if it is broken,
   *   SubscriptionTopicUnknown, LogUnavailable, RequestTimedOut, RemoteError
   */
  async execute(
    principal: Principal,
    id: string,
    to: unknown,
    dryRun: boolean,
  ): Promise<SeekReply> {
    const { uid, kind, topic, status, filters } = await this.getSubscription.execute(principal, id);
    const place = parseStart(to, 'to');
    if (status === 'broken') throw new TransitionRefused('seek', status);
    const { kafkaTopicId, offsets } = await this.positions.fixStart(topic, place);
    return this.kinds.ask(kind, 'seek', {
      subscriptionUid: uid,
      operationId: newOperationId(kind),
      topicId: kafkaTopicId,
      offsets: chosen(place, offsets),
      filterRevision: filters.at(-1)?.number ?? 0,
      dryRun,
    });
  }
}

const chosen = (place: StartPosition, all: PartitionOffsets): PartitionOffsets =>
  typeof place === 'object' && 'offsets' in place ? place.offsets : all;
