import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { createNotificationsTopic, topicsState } from '#kafka/contracts/catalog.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { RequestClient } from '#kafka/transport/client/request-client.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectRequestClient, InjectStateTable } from '#kafka/transport/tokens.js';
import { TransportUnavailable } from '#kafka/transport/transport.errors.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { notificationsConfig } from '#lib/config/notifications.config.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { toRecord } from '#model/events/codec/to-record.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { subscribedTopics } from '#model/subscriptions/subscription-topics.js';
import type { TopicState } from '#model/topics/topic-state.js';
import {
  failoverNotificationOf,
  groupNotificationOf,
  keyNotificationOf,
  notificationOf,
  reportedNotificationOf,
  type Incident,
} from '../domain/notification.js';
import { IncidentStore } from '../persistence/incident.store.js';

/** For incidents that a failure or another process has left behind. */
const LOOK_EVERY_MS = 10_000;

/** Publishes a notification about each stored incident, at least once. */
@Injectable()
export class SendNotifications {
  private readonly task = this.tasks.add({
    name: 'Sending notifications',
    run: () => this.execute(),
    pauseMs: () => LOOK_EVERY_MS,
  });
  private readonly byName = this.topics.indexBy(({ name }) => name);
  /** The ids that Kafka has of the last round. After a failure, the whole round comes again. */
  private stored: ReadonlySet<string> = new Set();

  constructor(
    @Inject(notificationsConfig.KEY)
    private readonly settings: ConfigType<typeof notificationsConfig>,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    @InjectStateTable(subscriptionsState)
    private readonly subscriptions: StateTable<SubscriptionState>,
    private readonly incidents: IncidentStore,
    private readonly tasks: TaskRunner,
    @InjectRequestClient('activity') private readonly requests: RequestClient,
  ) {}

  /** Call it when an incident is being stored. */
  soon(): void {
    this.task.wakeSoon();
  }

  /** Creates the topic if it is missing. @throws LogError, RemoteError, DatabaseUnavailable; then the incidents keep waiting */
  async execute(): Promise<void> {
    if (!(await this.incidents.hasWaiting())) return;
    await this.incidents.prune();
    const name = this.settings.topic;
    if ((await this.byName.lookup(name)) === undefined)
      await this.requests.request(createNotificationsTopic, { name });
    await this.incidents.handOver((incidents) => this.publish(incidents));
    this.soon();
  }

  private async publish(incidents: readonly Incident[]): Promise<void> {
    // Otherwise a new topic or subscription would look like a deleted one.
    const current = await Promise.all([this.topics.caughtUp(), this.subscriptions.caughtUp()]);
    if (current.includes(false)) throw new TransportUnavailable('The state tables are behind.');
    const topic = this.byName.get(this.settings.topic);
    if (topic === undefined) throw new TopicNotFound(this.settings.topic);
    const events = incidents.flatMap((incident) => {
      if (incident.type === 'key-expiring') return [keyNotificationOf(incident)];
      if (incident.type === 'database.failed-over') return [failoverNotificationOf(incident)];
      if ('group' in incident) return [groupNotificationOf(incident)];
      if (!('subscriptionUid' in incident)) return [reportedNotificationOf(incident)];
      const subscription = this.subscriptions.get(incident.subscriptionUid);
      // A notification about the topic's own subscription would fail there, and raise the next.
      if (subscription === undefined || subscribedTopics(subscription).includes(topic.name))
        return [];
      return [notificationOf(incident, subscription)];
    });
    await this.publishMissing(topic.name, events);
  }

  /** Sends each subject's events from its first missing one, so that they end with the newest. */
  private async publishMissing(topic: string, events: readonly CloudEvent[]): Promise<void> {
    const incomplete = new Set<CloudEvent['subject']>();
    const due = events.filter(({ id, subject }) => {
      if (!this.stored.has(id)) incomplete.add(subject);
      return incomplete.has(subject);
    });
    if (due.length === 0) return;
    const outcomes = await this.log.publisher.publish(
      topic,
      due.map((event) => toRecord(event)),
    );
    const failed = new Set(due.filter((_, index) => outcomes[index] instanceof Error));
    this.stored = new Set(events.filter((event) => !failed.has(event)).map(({ id }) => id));
    for (const outcome of outcomes) if (outcome instanceof Error) throw outcome;
  }
}
