import { Millrace } from '@millrace/client';

import { createScratchDatabase } from '../modules/database/scratch-database.js';
import { eventually } from '../support/eventually.js';
import { hasPgBouncer, startPgBouncer } from '../support/pgbouncer.js';
import { Receiver } from '../support/receiver.js';
import { untilPasses } from '../support/until-passes.js';
import { RealMillrace } from './support/real-millrace.js';
import { call } from './support/rest.js';

const quiet = { warn: () => undefined, error: () => undefined };

(hasPgBouncer ? describe : describe.skip)('a pooler that is switched (needs pgbouncer)', () => {
  const afterwards: (() => Promise<unknown>)[] = [];
  afterAll(async () => {
    for (const undo of afterwards.toReversed()) await undo();
  });

  it('stops Millrace in transaction mode, and lets it deliver everything in session mode', async () => {
    const database = await createScratchDatabase();
    afterwards.push(() => database.drop());
    const pooler = await startPgBouncer(['pool_mode = session']);
    afterwards.push(() => pooler.stop());
    const receiver = await Receiver.listen();
    afterwards.push(() => receiver.close());
    const millrace = await RealMillrace.create(undefined, {
      DATABASE_URL: pooler.urlOf(database.url).href,
    });
    afterwards.push(() => millrace.remove());
    const client = new Millrace({ url: millrace.url!, apiKey: millrace.adminKey, logger: quiet });
    const queue = client.queue<{ placed: number }>('invoices', { topic: 'orders' });
    const handled = new Set<number>();
    await queue.ensure();
    const worker = queue.work(({ data }) => void handled.add(data));
    afterwards.push(() => worker.close());
    const webhook = { topic: 'orders', kind: 'webhook', webhook: { url: receiver.url } };
    await call(millrace, 'PUT', '/v1/subscriptions/mail', webhook);
    let published = 0;
    const publish = () => client.publish('orders', { type: 'placed', data: published++ });
    await publish();
    await receiver.received(1);

    await pooler.reload(['pool_mode = transaction']);
    await untilPasses(async () => {
      await publish();
      await expect(call(millrace, 'GET', '/readyz')).rejects.toThrow(/503.*transaction mode/);
    });
    await expect(call(millrace, 'PUT', '/v1/topics/other', {})).rejects.toThrow(
      /DATABASE.UNAVAILABLE/,
    );
    await publish();

    await pooler.reload(['pool_mode = session']);
    await untilPasses(() => call(millrace, 'GET', '/readyz'));
    await publish();
    await eventually(
      () => [handled.size, new Set(receiver.requests.map(({ body }) => String(body))).size],
      (counts) => counts.every((count) => count === published),
    );
  }, 300_000);
});
