import { jest } from '@jest/globals';
import { Millrace } from '@millrace/client';
import { MillraceOutbox } from '@millrace/nest';
import { Test, type TestingModule } from '@nestjs/testing';
import { startMillrace, type Definitions, type TestMillrace } from 'millrace/testing';
import { DataSource } from 'typeorm';

import { AppModule } from '../src/app.module.js';
import { Payment } from '../src/entities.js';

const definitions: Definitions = {
  topics: { orders: {} },
  subscriptions: {
    payments: { topic: 'orders', kind: 'queue', filter: { exact: { type: 'order.placed' } } },
  },
};

describe('payments', () => {
  let millrace: TestMillrace;
  let app: TestingModule;

  beforeAll(async () => {
    millrace = await startMillrace({ definitions });
    Object.assign(process.env, millrace.env, { DATABASE_URL: await millrace.createDatabase() });
    app = await Test.createTestingModule({ imports: [AppModule] }).compile();
    await app.init();
  });

  afterAll(() => app.close().finally(() => millrace.stop()));

  const place = (id: string, cents: number) =>
    millrace.client.publish('orders', {
      type: 'order.placed',
      id: `placed-${id}`,
      key: id,
      data: { id, customer: 'ada', cents },
    });

  const paymentsOf = (orderId: string) => app.get(DataSource).manager.findBy(Payment, { orderId });

  async function paidEventsOf(key: string) {
    const range = { key, filter: { exact: { type: 'order.paid' } }, to: 'latest' };
    const events = [];
    for await (const { event } of millrace.client.tail('orders', range)) events.push(event);
    return events;
  }

  it('books an order once although it arrives twice, and announces it', async () => {
    await place('1', 2000);
    await place('1', 2000);
    await millrace.idle();

    expect(await paidEventsOf('1')).toMatchObject([{ tenant: 'ada', data: { cents: 2000 } }]);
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
    await millrace.makeDue();
    await millrace.idle();

    expect((await paidEventsOf('2')).map(({ subject }) => subject)).toEqual([undefined]);
    expect(await paymentsOf('2')).toHaveLength(1);
  });

  it('makes an order without an amount a dead letter', async () => {
    await place('3', 0);
    await millrace.idle();

    const stats = await millrace.client.subscriptions.stats('payments');
    expect(stats).toMatchObject({ dead: 1 });
    expect(await paymentsOf('3')).toEqual([]);
  });

  it('does not start with a key that may not consume', async () => {
    const { key } = await millrace.client.keys.create({ scopes: ['read'] });
    const refused = await Test.createTestingModule({ imports: [AppModule] })
      .overrideProvider(Millrace)
      .useValue(new Millrace({ apiKey: key }))
      .compile();

    await expect(refused.init()).rejects.toThrow('"payments" cannot start');
    await refused.close();
  });
});
