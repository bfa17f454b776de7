import { Inject, Injectable } from '@nestjs/common';

import { messageId } from '#common/events/message-id.js';
import { EventNotFound } from '#common/events/topic.errors.js';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { findRecord } from '#kafka/client/read-record.js';
import type { AttemptedEvent, RebuiltRequest } from '#kafka/contracts/webhooks.contracts.js';
import { readOnce } from '#shared/schema-registry/read-once.js';
import { RecordDecoder } from '#shared/schema-registry/record-decoder.js';
import { SubscriptionDirectory } from '#shared/subscriptions/subscription-directory.js';
import { WebhookTargets } from '../sending/webhook-targets.js';

const READ_WITHIN_MS = 2_000;

/** Builds the request of an event with the code that sends it, and hides its secret values. */
@Injectable()
export class RebuildRequest {
  constructor(
    private readonly directory: SubscriptionDirectory,
    private readonly targets: WebhookTargets,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly decoder: RecordDecoder,
  ) {}

  /** @throws SubscriptionNotFound, EventNotFound, LogError, RegistryUnavailable, DecryptionFailed */
  async execute(attempted: AttemptedEvent): Promise<RebuiltRequest> {
    const { subscriptionUid, messageId: id, ...position } = attempted;
    const subscription = await this.directory.require(subscriptionUid);
    const { topic } = subscription;
    const record = await findRecord(this.log, { topic, ...position }, READ_WITHIN_MS);
    if (record === undefined) throw new EventNotFound();
    const event = await readOnce(this.decoder, record, subscription);
    if (event === undefined || messageId(topic, event) !== id) throw new EventNotFound();
    const { timestamp, headers } = record;
    return this.targets.prepare(subscription).rebuild({ event, messageId: id, timestamp, headers });
  }
}
