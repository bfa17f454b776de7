import { getDataSourceToken } from '@nestjs/typeorm';
import type { DataSource } from 'typeorm';

import { checkTopic } from '#kafka/contracts/catalog.contracts.js';
import { RequestClient } from '#kafka/transport/client/request-client.js';
import { requestClientOf } from '#kafka/transport/tokens.js';
import { IngestClient } from '#kits/publishing/ingest-client.js';
import type { ScheduledEventView } from '#modules/scheduler/http/scheduled-event.dto.js';
import { ScheduledEventStore } from '#modules/scheduler/persistence/scheduled-event.store.js';
import type { CallOptions } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { startModules, testBed } from '../../support/module-app.js';
import { IngestApp } from '../ingest/ingest-app.js';

/** No test runs this long. */
export const FAR = 'delaySeconds=86400';
export const NOW = 'delaySeconds=0';

/** A view, a problem or a batch. */
type Body = ScheduledEventView & { code?: string; index?: number; events: ScheduledEventView[] };

export const eventOf = (id: string, more: object = {}) => ({
  specversion: '1.0',
  source: '/shop',
  type: 'reminder',
  id,
  ...more,
});

/** A process with the scheduler, and `ingest`, through which it publishes. */
export class SchedulerApp extends IngestApp {
  /** Stands in for the catalog when the scheduler asks whether a topic exists. */
  catalogHas = async (): Promise<boolean> => false;

  static override async start(): Promise<SchedulerApp> {
    const bed = await testBed();
    const started = new SchedulerApp(await startModules(bed, ['ingest', 'scheduler']), bed);
    const client = started.app.get<RequestClient>(requestClientOf('scheduler'), { strict: false });
    client.request = async (contract, ...rest) =>
      contract.name === checkTopic.name
        ? ({ exists: await started.catalogHas() } as never)
        : (RequestClient.prototype.request.call(client, contract, ...rest) as never);
    return started;
  }

  get ingest(): IngestClient {
    return this.app.get(IngestClient, { strict: false });
  }

  get dataSource(): DataSource {
    return this.app.get(getDataSourceToken('scheduler'), { strict: false });
  }

  sql<Row>(text: string, ...values: unknown[]): Promise<Row[]> {
    return this.dataSource.query(text, values);
  }

  /** @param rest of the path, with the query */
  call(method: string, topic: string, rest: string, options?: CallOptions) {
    return this.client.call<Body>(method, `/v1/topics/${topic}/scheduled-events${rest}`, options);
  }

  schedule(topic: string, query: string, options: CallOptions = {}) {
    return this.call('POST', topic, `?${query}`, { json: { n: 1 }, ...options });
  }

  scheduleBatch(topic: string, query: string, events: readonly object[], key?: string) {
    const headers = { 'content-type': 'application/cloudevents-batch+json' };
    return this.call('POST', topic, `?${query}`, { body: JSON.stringify(events), headers, key });
  }

  /** Schedules a due event as 0.2.0 did: with its plain id. */
  async scheduleAsBefore({ name: topic, uid }: { name: string; uid: string }, id: string) {
    const event = { ...eventOf(id), specversion: '1.0', extensions: {} } as const;
    await this.app
      .get(ScheduledEventStore, { strict: false })
      .addIfFree({ topic, topicUid: uid, event, timing: { delaySeconds: 0 }, keyId: 'admin' });
  }

  /** Follows the cursors. */
  async list(topic: string, query = '', key?: string): Promise<ScheduledEventView[]> {
    const events: ScheduledEventView[] = [];
    for (let cursor: string | null = ''; cursor !== null;) {
      const path = `/v1/topics/${topic}/scheduled-events?${query}${cursor && `&cursor=${cursor}`}`;
      const page: { data: ScheduledEventView[]; nextCursor: string | null } =
        await this.client.must('GET', path, { key });
      events.push(...page.data);
      cursor = page.nextCursor;
    }
    return events;
  }

  /** @param name an id, perhaps with a query */
  async until(topic: string, name: string, status: Body['status']): Promise<Body> {
    const ask = () => this.call('GET', topic, `/${name}`);
    return (await eventually(ask, ({ body }) => body.status === status)).body;
  }

  /** Waits until no event of the topic waits. @returns the callers' ids of the events in the topic */
  async drained(topic: string, header = 'ce_scheduledid'): Promise<readonly string[]> {
    const path = `/v1/topics/${topic}/scheduled-events?status=waiting&limit=1`;
    await eventually(
      () => this.client.must<{ data: unknown[] }>('GET', path),
      ({ data }) => data.length === 0,
    );
    return (await this.stored(topic)).map(({ headers }) => headers[header] ?? headers['ce_id']!);
  }
}
