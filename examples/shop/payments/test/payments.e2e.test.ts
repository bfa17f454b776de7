import { jest } from '@jest/globals';
import { Millrace } from '@millrace/client';
import { MillraceOutbox } from '@millrace/nest';
import { Test, type TestingModule } from '@nestjs/testing';
import { DataSource } from 'typeorm';

import { AppModule } from '../src/app.module.js';
import { Payment } from '../src/entities.js';
import type { Order } from '../src/payments.worker.js';
import { eventually, useServers } from './servers.js';

useServers();

describe('payments', () => {
  let millrace: Millrace;
  let app: TestingModule;

  // The queue must exist before the application starts its worker.
  beforeAll(async () => {
    millrace = new Millrace();
    await millrace.request('PUT', '/v1/topics/{topic}', { params: { topic: 'orders' }, body: {} });
    await millrace.request('PUT', '/v1/subscriptions/{id}', {
      params: { id: 'payments' },
      body: { topic: 'orders', kind: 'queue', filter: { exact: { type: 'order.placed' } } },
    });
    app = await Test.createTestingModule({ imports: [AppModule] }).compile();
    await app.init();
  });

  afterAll(() => app.close());

  const place = (id: string, cents: number) =>
    millrace.publish('orders', {
      type: 'order.placed',
      id: `placed-${id}`,
      key: id,
      data: { id, customer: 'ada', cents },
    });

  const stats = () =>
    millrace.request('GET', '/v1/queues/{id}/stats', { params: { id: 'payments' } });

  const untilQueueIsEmpty = () =>
    eventually(stats, ({ backlog, delayed }) => backlog + delayed === 0);

  const paymentsOf = (orderId: string) => app.get(DataSource).manager.findBy(Payment, { orderId });

  async function firstPaidEvent(id: string) {
    const filter = { exact: { type: 'order.paid' } };
    for await (const { event } of millrace.tail<Order>('orders', { from: 'earliest', filter }))
      if (event.data.id === id) return event;
    throw new Error('The topic has ended.');
  }

  it('books an order once although it arrives twice, and announces it', async () => {
    await place('1', 2000);
    await place('1', 2000);

    expect(await firstPaidEvent('1')).toMatchObject({ tenant: 'ada', data: { cents: 2000 } });
    await untilQueueIsEmpty();
    expect(await paymentsOf('1')).toMatchObject([{ cents: '2000' }]);
  });

  it('rolls back the payment and its event together, and tries again', async () => {
    const outbox = app.get(MillraceOutbox);
    const add = outbox.add.bind(outbox);
    jest.spyOn(outbox, 'add').mockImplementationOnce(async (manager, topic, event) => {
      await add(manager, topic, { ...event, subject: 'rolled back' });
      throw new Error('This test fails the first delivery.');
    });

    await place('2', 500);

    expect(await firstPaidEvent('2')).not.toHaveProperty('subject');
    expect(await paymentsOf('2')).toHaveLength(1);
  });

  it('makes an order without an amount a dead letter', async () => {
    await place('3', 0);

    await eventually(stats, ({ deadLetters }) => deadLetters === 1);
    expect(await paymentsOf('3')).toEqual([]);
  });

  it('does not start with a key that may not consume', async () => {
    const { key } = await millrace.request('POST', '/v1/keys', { body: { scopes: ['read'] } });
    const refused = await Test.createTestingModule({ imports: [AppModule] })
      .overrideProvider(Millrace)
      .useValue(new Millrace({ apiKey: key }))
      .compile();

    await expect(refused.init()).rejects.toThrow('"payments" cannot start');
    await refused.close();
  });
});
