import { randomBytes } from 'node:crypto';

import { Millrace } from '@millrace/client';
import { MillraceProcess, withDataDir } from '../crash/millrace-process.js';
import { eventually } from '../support/eventually.js';
import { Receiver } from '../support/receiver.js';
import { untilPasses } from '../support/until-passes.js';
import { startApacheKafka } from './apache-kafka.mjs';
import { setQuotas } from './quotas.mjs';

const ADMIN_KEY = `mr_${'quota-test-admin-key'.padEnd(43, '0')}`;
const QUOTA = 100_000;
/** Together they take about twice the ten seconds of a quota that Kafka allows as a burst. */
const [SENDERS, EVENTS_EACH, EVENT_BYTES] = [4, 12, 50_000];
const logger = { warn: () => undefined, error: console.error };

describe('Millrace under a produce quota and a fetch quota', () => {
  let kafka: Awaited<ReturnType<typeof startApacheKafka>>;
  let receiver: Receiver;

  beforeAll(async () => {
    kafka = await startApacheKafka(['-Xmx512m', '-XX:TieredStopAtLevel=1']);
    receiver = await Receiver.listen();
  }, 300_000);
  afterAll(() => Promise.all([kafka?.stop(), receiver?.close()]));

  it('delivers each event once and in order, and names the quota', async () => {
    await withDataDir(async (dataDir) => {
      const millrace = await MillraceProcess.start(dataDir, {
        KAFKA_BROKERS: kafka.address,
        MILLRACE_ADMIN_KEY: ADMIN_KEY,
        MILLRACE_WEBHOOK_ALLOW_CIDRS: '127.0.0.0/8',
      });
      const connect = () => new Millrace({ url: millrace.url, apiKey: ADMIN_KEY, logger });
      const text = async (path: string) =>
        (
          await fetch(millrace.url + path, { headers: { authorization: `Bearer ${ADMIN_KEY}` } })
        ).text();
      const queue = connect().queue<{ placed: { n: number } }>('invoices', {
        topic: 'orders',
        ordering: 'key',
      });
      const handled: number[][] = Array.from({ length: SENDERS }, () => []);
      await queue.ensure();
      const worker = queue.work(({ key, data }) => void handled[Number(key)]!.push(data.n));
      const webhook = { topic: 'orders', kind: 'webhook', webhook: { url: receiver.url } } as const;
      await connect().request('PUT', '/v1/subscriptions/{id}', {
        params: { id: 'mail' },
        body: webhook,
      });
      await setQuotas(kafka.address, { producer_byte_rate: QUOTA, consumer_byte_rate: QUOTA / 2 });

      const numbers = Array.from({ length: EVENTS_EACH }, (_, n) => n);
      const senders = handled.map(async (_, sender) => {
        const client = connect();
        for (const n of numbers) {
          const data = { n, padding: randomBytes(EVENT_BYTES / 2).toString('hex') };
          // An event with an idempotency key has a reservation, and so takes another way.
          const idempotencyKey = sender % 2 === 0 ? `${sender}-${n}` : undefined;
          await client.publish(
            'orders',
            {
              type: 'placed',
              key: `${sender}`,
              data,
            },
            { idempotencyKey },
          );
        }
      });
      await Promise.all(senders);
      await untilPasses(async () =>
        expect(await text('/readyz')).toMatch(/"ok":true,"detail":"Warning: [^"]*throttles/),
      );
      await receiver.received(SENDERS * EVENTS_EACH, 300);
      await eventually(
        () => handled.flat().length,
        (count) => count >= SENDERS * EVENTS_EACH,
      );
      await worker.close();

      expect(handled).toEqual(handled.map(() => numbers));
      expect(new Set(receiver.requests.map(({ body }) => String(body))).size).toBe(
        receiver.requests.length,
      );
      const metrics = await text('/metrics');
      for (const request of ['produce', 'fetch'])
        expect(metrics).toMatch(new RegExp(`throttled_seconds_total{request="${request}"} [1-9]`));
      expect(millrace.text).toMatch(/used up its quota in Kafka.*consumer_byte_rate/);
      expect(millrace.text).not.toMatch(/did not respond|connection to Kafka was lost/);
    });
  }, 600_000);
});
