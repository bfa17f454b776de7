import { Inject, Injectable } from '@nestjs/common';
import { randomUUID } from 'node:crypto';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { findRecord } from '#kafka/client/read-record.js';
import type { AttemptedEvent } from '#kafka/contracts/webhooks.contracts.js';
import { readOnce } from '#kits/schema-registry/read-once.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { requireTopic } from '#kits/subscriptions/domain/require-topic.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { ownedBy } from '#lib/quota/quota.js';
import { Quotas, ShareUsedUp } from '#lib/quota/quotas.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { TestDelivery } from '#model/deliveries/delivery-shapes.js';
import type { RebuiltRequest } from '#model/deliveries/rebuilt-request.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { parseJsonEvent } from '#model/events/codec/json-format.js';
import { EventData } from '#model/events/event-data.js';
import { messageId } from '#model/events/message-id.js';
import { EventNotFound } from '#model/events/topic.errors.js';
import type { JsonCloudEvent } from '#model/publishing/published-event.js';
import { asWebhook, TEST_EVENT_TYPE, WebhookTargets } from '../sending/webhook-targets.js';

const READ_WITHIN_MS = 2_000;

/** Helps a user to find out why an endpoint fails. */
@Injectable()
export class DebugWebhook {
  constructor(
    private readonly directory: SubscriptionDirectory,
    private readonly targets: WebhookTargets,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly quotas: Quotas,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly decoder: RecordDecoder,
  ) {}

  /**
   * Sends one event to the endpoint, without storing, retrying or counting it.
   * @param given the event to send; null: an event of type `millrace.test`
   * @param topic set for an example: a tenant does not get the fields that this topic hides
   * @throws EventError, SubscriptionNotFound, ShareUsedUp
   */
  async sendTest(
    subscriptionUid: string,
    given: JsonCloudEvent | null,
    topic?: string,
  ): Promise<TestDelivery> {
    const subscription = asWebhook(await this.directory.require(subscriptionUid));
    const now = this.clock.now();
    const event = given === null ? testEvent(subscription.id, now) : parseJsonEvent(given);
    const id = messageId(subscription.topic, event);
    const deliverable = { event, topic, messageId: id, timestamp: now.getTime(), headers: [] };
    const signal = AbortSignal.timeout((subscription.settings.timeoutSeconds + 5) * 1_000);
    const send = async () => this.targets.prepare(subscription, true).deliver(deliverable, signal);
    // A share of its own: a user tests a webhook most often when its deliveries hang.
    const holder = ownedBy(subscription.tenant, `tests of ${subscription.id}`);
    const release = this.quotas.of('webhook_requests').take(holder);
    if (release === undefined) throw new ShareUsedUp('webhook_requests');
    const result = await send().finally(release);
    const { durationMs } = result;
    if (result.outcome === 'delivered') {
      const { status } = result;
      return { delivered: true, messageId: id, status, durationMs, error: null };
    }
    const { error } = result;
    return { delivered: false, messageId: id, status: error.status ?? null, durationMs, error };
  }

  /**
   * Builds the request of an event with the code that sends it, and hides its secret values.
   * @throws SubscriptionNotFound, EventNotFound, LogError, RegistryUnavailable, DecryptionFailed,
   *   TransformFailed
   */
  async rebuildRequest(attempted: AttemptedEvent): Promise<RebuiltRequest> {
    const { subscriptionUid, messageId: id, ...position } = attempted;
    const subscription = requireTopic(
      await this.directory.require(subscriptionUid),
      position.topic,
    );
    const { topic } = subscription;
    const record = await findRecord(this.log, { ...position, topic }, READ_WITHIN_MS);
    if (record === undefined) throw new EventNotFound();
    const event = await readOnce(this.decoder, record, subscription);
    if (event === undefined || messageId(topic, event) !== id) throw new EventNotFound();
    const { timestamp, headers } = record;
    return this.targets
      .prepare(subscription)
      .rebuild({ event, topic, messageId: id, timestamp, headers });
  }
}

const testEvent = (subscription: string, at: Date): CloudEvent => ({
  specversion: '1.0',
  id: `test-${randomUUID()}`,
  source: '/millrace/test',
  type: TEST_EVENT_TYPE,
  time: at.toISOString(),
  datacontenttype: 'application/json',
  extensions: {},
  data: EventData.json({ subscription, message: 'This is a test of the endpoint.' }),
});
