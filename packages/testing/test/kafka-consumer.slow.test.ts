import { withMillrace } from '@millrace/client/kafka';
import { Kafka, logLevel, type Consumer } from 'kafkajs';
import { startMillrace, type TestMillrace } from 'millrace/testing';

import { produce } from '../../../test/support/produce.js';

describe('a Kafka consumer whose topic no definition names', () => {
  let millrace: TestMillrace;
  let consumer: Consumer;
  let handled: string[] = [];
  const send = (topic: string, key: string) =>
    produce(millrace.kafkaBrokers, topic, [{ key, value: '{}' }]);

  beforeAll(async () => {
    millrace = await startMillrace();
    const { url, apiKey, kafkaBrokers: brokers } = millrace;
    const queue = { retry: { maxAttempts: 2, backoffSeconds: [3600] } };
    const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });
    consumer = withMillrace(kafka, { url, apiKey, queue }).consumer({ groupId: 'billing' });
    await consumer.connect();
    await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
    await consumer.run({
      async eachMessage({ message }) {
        handled.push(String(message.key));
        if (String(message.key) === 'bad') throw new Error('It is bad.');
      },
    });
  });
  beforeEach(() => {
    handled = [];
  });
  afterAll(() => consumer.disconnect().finally(millrace.stop));

  it('gets its retries and dead letters', async () => {
    await send('orders', 'bad');
    await millrace.makeDue();
    await millrace.idle();
    expect(handled).toEqual(['bad', 'bad']);
    const { data } = await millrace.client.request('GET', '/v1/subscriptions/{id}/dead-letters', {
      params: { id: 'billing.orders' },
    });
    expect(data).toMatchObject([{ key: 'bad' }]);
  });

  it('keeps its queue over a reset, and gets no finished record again', async () => {
    await millrace.reset();
    await send('orders', 'good');
    await millrace.idle();
    await millrace.reset();
    await send('orders', 'bad');
    await millrace.makeDue();
    await millrace.idle();
    expect(handled).toEqual(['good', 'bad', 'bad']);
  });

  it('finds the topics that it only writes to in the catalog', async () => {
    await send('invoices', 'good');
    await millrace.idle();
    expect(await millrace.client.topics.get('invoices')).toMatchObject({ managed: false });
  });
});
