/**
 * An e2e test in Nest's usual form, for you to copy. The application runs inside the test, so you can
 * replace a provider with `overrideProvider`, or get one with `app.get`. Postgres and Kafka are real.
 */
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';

import { connectTransports, startTransports } from '#kafka/transport/connect-transports.js';
import { configureHttp } from '#lib/http/configure-http.js';
import { httpAdapter } from '#lib/http/http-adapter.js';
import { moduleNames } from '#model/module-names.js';
import { stopApp } from '#platform/application.js';
import { AppModule } from '../../src/app.module.js';
import { uniqueName } from '../support/client.js';
import { settingsOf, testBed, type TestBed } from '../support/module-app.js';
import { untilMatches } from '../support/until-passes.js';

describe('AppModule (e2e)', () => {
  let bed: TestBed;
  let app: NestFastifyApplication;

  async function request(method: 'GET' | 'PUT' | 'POST', url: string, payload?: object) {
    const headers = { authorization: `Bearer ${bed.adminKey}` };
    const response = await app.inject({ method, url, headers, ...(payload && { payload }) });
    return { status: response.statusCode, body: response.json() };
  }

  beforeAll(async () => {
    bed = await testBed();
    const moduleRef = await Test.createTestingModule({
      imports: [AppModule.compose(settingsOf(bed, moduleNames))],
    }).compile();

    app = moduleRef.createNestApplication<NestFastifyApplication>(httpAdapter());
    configureHttp(app);
    connectTransports(app);
    await app.init();
    await startTransports(app);
    await untilMatches(() => request('GET', '/readyz'), { status: 200 });
  });

  afterAll(async () => {
    await stopApp(app);
    await bed.database.drop();
  });

  it('refuses a request without a key', async () => {
    const response = await app.inject({ method: 'GET', url: '/v1/topics' });
    expect(response.statusCode).toBe(401);
  });

  // Four modules take part, and hear of each other only through Kafka.
  it('hands a published event to a worker of a queue', async () => {
    const topic = uniqueName('orders');
    await request('PUT', `/v1/topics/${topic}`, {});
    await request('PUT', '/v1/subscriptions/invoices', { kind: 'queue', topic });
    const published = await request('POST', `/v1/topics/${topic}/events?type=order.placed`, {
      total: 12.5,
    });
    expect(published.body).toMatchObject({ offset: 0 });

    await untilMatches(() => request('POST', '/v1/queues/invoices/receive', {}), {
      status: 200,
      body: { messages: [{ event: { type: 'order.placed', data: { total: 12.5 } } }] },
    });
  });
});
