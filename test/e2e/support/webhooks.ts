/** Webhook subscriptions of a test, each with a scripted receiver. */
import type { Page } from '#lib/collections/paging.js';
import type {
  DeadLetterSummary,
  DeliveryGap,
  DeliveryProgress,
  EndpointHealth,
  OperationState,
} from '#model/deliveries/delivery-shapes.js';
import type { StateCounts } from '#model/deliveries/state-counts.js';
import type { DeliveryRecord } from '#modules/activity/attempts/domain/delivery-record.js';
import { uniqueName, type MillraceClient, type Published } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { keyOf, LabelledReceiver } from '../../support/labelled-receiver.js';
import { Receiver } from '../../support/receiver.js';

/** The response to GET …/stats. */
export interface WebhookStats extends EndpointHealth, StateCounts {
  readonly partitions: readonly DeliveryProgress[];
  readonly pending: number;
  readonly waitingInOrder: number;
  readonly maxPending: number;
}

/** The part of a subscription that the tests use. */
export interface SubscriptionStatus {
  readonly uid: string;
  readonly status: string;
  readonly reason: string | null;
  readonly since: string;
}

/** One webhook subscription and its receiver. */
export class WebhookSubscription extends LabelledReceiver {
  constructor(
    private readonly millrace: MillraceClient,
    readonly id: string,
    receiver: Receiver,
  ) {
    super(receiver);
  }

  get path(): string {
    return `/v1/subscriptions/${this.id}`;
  }

  show(): Promise<SubscriptionStatus> {
    return this.millrace.must<SubscriptionStatus>('GET', this.path);
  }

  /** Pauses, resumes or enables the subscription. */
  async turn(verb: 'pause' | 'resume'): Promise<SubscriptionStatus> {
    return this.millrace.must<SubscriptionStatus>('POST', `${this.path}/${verb}`);
  }

  stats(): Promise<WebhookStats> {
    return this.millrace.must<WebhookStats>('GET', `${this.path}/stats`);
  }

  /** Waits until the subscription's stats are as wanted. */
  async shows(satisfied: (stats: WebhookStats) => boolean): Promise<WebhookStats> {
    return eventually(() => this.stats(), satisfied);
  }

  /** A page of its deliveries. */
  deliveries(query = ''): Promise<Page<DeliveryRecord>> {
    return this.millrace.must<Page<DeliveryRecord>>('GET', `${this.path}/deliveries?${query}`);
  }

  /** The path of the delivery at an offset, in a topic with one partition. */
  async deliveryPath(offset: number): Promise<string> {
    const found = await eventually(
      async () => (await this.deliveries()).data.find((each) => each.offset === offset),
      Boolean,
    );
    return `${this.path}/deliveries/${found!.id}`;
  }

  async gaps(): Promise<readonly DeliveryGap[]> {
    return (await this.millrace.must<{ data: DeliveryGap[] }>('GET', `${this.path}/gaps`)).data;
  }

  async deadLetters(): Promise<readonly DeadLetterSummary[]> {
    const path = `${this.path}/dead-letters`;
    return (await this.millrace.must<{ data: DeadLetterSummary[] }>('GET', path)).data;
  }

  /** Waits until there are this many dead letters. */
  async waitForDeadLetters(count: number): Promise<readonly DeadLetterSummary[]> {
    return eventually(
      () => this.deadLetters(),
      ({ length }) => length === count,
    );
  }

  /** Starts a retry or resend and waits until it is done. */
  async operate(what: 'retry' | 'resend', json: unknown = {}): Promise<OperationState> {
    const path = `${this.path}/${what}`;
    const { id } = await this.millrace.must<OperationState>('POST', path, { json });
    return eventually(
      () => this.millrace.must<OperationState>('GET', `/v1/operations/${id}`),
      ({ status }) => status === 'done',
    );
  }

  async delete(): Promise<void> {
    await this.millrace.must('DELETE', this.path);
  }

  /** Deletes the subscription, unless it is deleted already, and closes the receiver. */
  override async close(): Promise<void> {
    await this.millrace.call('DELETE', this.path);
    await super.close();
  }
}

/**
 * Creates the webhook subscriptions of a test, and deletes them after each test.
 * @param after `afterAll` for tests that run side by side, because Jest gives those no `afterEach`
 */
export function webhooksOf(millrace: () => MillraceClient, after = afterEach) {
  const open: WebhookSubscription[] = [];
  after(async () => {
    await Promise.all(open.splice(0).map((subscription) => subscription.close()));
  });

  /** By default, attempts are repeated each second, without jitter. */
  return async (
    topic: string,
    webhook: Readonly<Record<string, unknown>> = {},
    more: Readonly<Record<string, unknown>> = {},
  ): Promise<WebhookSubscription> => {
    const receiver = await Receiver.listen();
    const retry = { maxAttempts: 31, backoffSeconds: [1], jitter: 0 };
    const settings = { url: `${receiver.url}/hook`, retry, ...webhook };
    // It must record from the start: a backlog's first event can overtake the response below.
    const subscription = new WebhookSubscription(millrace(), uniqueName('webhook'), receiver);
    open.push(subscription);
    await millrace().createWebhook(topic, settings, { ...more, id: subscription.id });
    return subscription;
  };
}

/** Publishes events in one batch, in order. A label is an event's data, and determines its key. */
export async function publishLabels(
  millrace: MillraceClient,
  topic: string,
  ...events: readonly string[]
): Promise<readonly Published[]> {
  const batch = events.map((label) => ({
    specversion: '1.0',
    id: label,
    source: '/tests',
    type: 'told',
    partitionkey: keyOf(label),
    data: label,
  }));
  const path = `/v1/topics/${topic}/events`;
  const { events: published } = await millrace.must<{ events: Published[] }>('POST', path, {
    body: JSON.stringify(batch),
    headers: { 'content-type': 'application/cloudevents-batch+json' },
  });
  return published;
}
