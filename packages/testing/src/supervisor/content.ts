import type { components } from '@millrace/client';
import { randomBytes } from 'node:crypto';
import { PassThrough } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';

import { definedPartOf, type Definitions } from '../../../cli/src/apply/definitions.js';
import { unless } from '../../../cli/src/failure.js';
import type { Host } from '../../../cli/src/host.js';
import { entriesOf, Session } from '../../../cli/src/session.js';
import type { Addresses } from '../options.js';
import { define } from './definitions.js';
import type { ResetProxy } from './reset-proxy.js';

export type Subscription = components['schemas']['SubscriptionView'];
type Topic = components['schemas']['TopicView'];
type Tenant = components['schemas']['TenantView'];
type Removable = 'subscriptions' | 'schedules' | 'sources' | 'batch-jobs';

const POLL_MS = 10;

/**
 * The topics, subscriptions and other entities of a test's Millrace. Everything that Millrace
 * stores belongs to the uid of one of them, so an entity that is created again starts clean.
 */
export class Content {
  private readonly request: Session['request'];
  /** A topic that the test removes from the catalog afterwards stays out. */
  private readonly adopted = new Set<string>();

  constructor(
    private readonly addresses: Addresses,
    readonly definitions: Definitions,
    private readonly proxy: ResetProxy,
  ) {
    this.request = this.session().request;
    // An application that has read a secret can verify with it after a reset.
    for (const { webhook } of Object.values(definitions.subscriptions ?? {}))
      if (webhook) webhook.secret ??= `whsec_${randomBytes(32).toString('base64')}`;
  }

  /** See `TestMillrace.reset`. */
  reset(): Promise<void> {
    return this.proxy.hold(async (isRead) => {
      // A tenant's deletion would remove entities between their listing and their deletion here.
      const deleting = (await this.list<Tenant>('tenants')).filter(
        ({ status }) => status !== 'active',
      );
      await Promise.all(deleting.map((each) => this.removeTenant(each)));
      const [subscriptions, topics, tenants] = await Promise.all([
        this.list<Subscription>('subscriptions'),
        this.list<Topic>('topics'),
        this.list<Tenant>('tenants'),
        ...(['schedules', 'sources', 'batch-jobs'] as const).map(async (kind) =>
          this.remove(kind, await this.list(kind)),
        ),
      ]);
      this.proxy.deleted.push(...subscriptions.map(({ uid }) => uid));
      await Promise.all([
        this.remove('subscriptions', subscriptions),
        ...topics.map(({ name }) => this.cancelScheduledEvents(name)),
      ]);
      await Promise.all([
        ...topics.map((each) => this.removeTopic(each)),
        ...tenants.map((each) => this.removeTenant(each)),
      ]);
      const inUse = subscriptions.filter(({ id }) => isRead(id));
      this.adopted.clear();
      await define(this.session(), this.definitionsWith(inUse, topics));
    });
  }

  /** Adopts the topics that Kafka's clients have created. */
  async adoptTopics(): Promise<void> {
    const offered = await entriesOf((query) =>
      this.request('GET', '/v1/adoptable-topics', { query }),
    );
    for (const { name: topic } of offered.filter(({ name }) => !this.adopted.has(name))) {
      const adoption = { params: { topic }, query: { adopt: true }, body: {} };
      await unless('TOPICS.BUSY', this.request('PUT', '/v1/topics/{topic}', adoption));
      this.adopted.add(topic);
    }
  }

  /** A connection with the admin key. */
  session(): Session {
    const { url, apiKey } = this.addresses;
    const host: Partial<Host> = {
      stderr: new PassThrough().resume(),
      env: { MILLRACE_API_KEY: apiKey },
      fetch,
      signal: new AbortController().signal,
    };
    return new Session(host as Host, { url, patience: 30 });
  }

  /** A worker may have created its own queue and topic, and does so only at its start. */
  private definitionsWith(inUse: readonly Subscription[], present: readonly Topic[]): Definitions {
    const names = inUse.flatMap(({ topic, queue }) => [
      topic,
      queue?.deadLetterTopic,
      queue?.outcomeTopic,
    ]);
    const topics = present
      .filter(({ name }) => names.includes(name))
      .map(({ name, managed: _managed, kafkaTopicId: _id, copiedHeaders: _sign, ...view }) => [
        name,
        definedPartOf(view),
      ]);
    // An adopted topic keeps the records of earlier tests. A consumer group knows its own position.
    const skipsRecords = ({ topic, queue }: Subscription) =>
      !queue?.consumerGroup && present.some(({ name, managed }) => name === topic && !managed);
    const subscriptions = inUse.map((view) => [
      view.id,
      { ...definedPartOf(view), start: skipsRecords(view) ? 'latest' : 'earliest' },
    ]);
    return {
      ...this.definitions,
      topics: { ...Object.fromEntries(topics), ...this.definitions.topics },
      subscriptions: { ...Object.fromEntries(subscriptions), ...this.definitions.subscriptions },
    };
  }

  private list<View>(kind: Removable | 'topics' | 'tenants'): Promise<View[]> {
    return entriesOf((query) => this.request('GET', `/v1/${kind}`, { query }) as never);
  }

  private remove(kind: Removable, all: readonly { id: string }[]): Promise<unknown> {
    const path = `/v1/${kind}/{id}` as const;
    const query = kind === 'subscriptions' ? { force: true } : undefined;
    return Promise.all(
      all.map(({ id }) => this.request('DELETE', path, { params: { id }, query } as never)),
    );
  }

  /** The scheduler would clear those of a deleted topic later, and their ids are taken until then. */
  private async cancelScheduledEvents(topic: string): Promise<void> {
    const path = '/v1/topics/{topic}/scheduled-events';
    for (;;) {
      const { data } = await this.request('GET', path, { params: { topic } });
      if (data.length === 0) return;
      const cancelling = data.map(({ id, source, tenant }) => {
        const options = { params: { topic, id }, query: { source, tenant: tenant ?? undefined } };
        return unless('SCHEDULER.TOO_LATE', this.request('DELETE', `${path}/{id}`, options));
      });
      await Promise.all(cancelling);
    }
  }

  private removeTopic({ name: topic, managed }: Topic): Promise<unknown> {
    const query = { data: managed ? 'delete' : undefined, force: true } as const;
    return this.request('DELETE', '/v1/topics/{topic}', { params: { topic }, query });
  }

  /** A tenant of the definitions stays, so that its keys do. */
  private async removeTenant({ id, status }: Tenant): Promise<void> {
    if (status === 'active' && this.definitions.tenants?.[id] !== undefined) return;
    const params = { id };
    while ((await this.request('DELETE', '/v1/tenants/{id}', { params })).status !== 'done')
      await sleep(POLL_MS);
    await this.request('POST', '/v1/tenants/{id}/release', { params, body: { force: true } });
  }
}
