import { untilMatches, untilPasses } from '../support/until-passes.js';
import { RealMillrace } from './support/real-millrace.js';
import { call } from './support/rest.js';

it('refuses events when only the reserve is left, but starts, warns, delivers and deletes', async () => {
  const settings: Record<string, string> = {};
  const millrace = await RealMillrace.create(undefined, settings);
  const publish = () => call(millrace, 'POST', '/v1/topics/orders/events', { total: 1 });
  try {
    await call(millrace, 'PUT', '/v1/topics/orders', { partitions: 1 });
    await untilPasses(publish);
    await millrace.stop();
    settings['MILLRACE_DISK_RESERVE_BYTES'] = '999999999999999';
    await millrace.start();

    await untilPasses(() => expect(publish()).rejects.toThrow(/503.*LOG\.DISK_FULL/));
    const later = call(millrace, 'POST', '/v1/topics/orders/scheduled-events?delaySeconds=60', {});
    await expect(later).rejects.toThrow(/503.*LOG\.DISK_FULL/);
    const warning = { name: 'disk', ok: true, detail: expect.stringContaining('The disk is full') };
    await untilMatches(() => call(millrace, 'GET', '/readyz'), {
      checks: expect.arrayContaining([warning]),
    });
    const headers = { authorization: `Bearer ${millrace.adminKey}` };
    const metrics = await (await fetch(`${millrace.url}/metrics`, { headers })).text();
    expect(metrics).toMatch(/^millrace_disk_free_bytes \d+$/m);

    const queue = { topic: 'orders', kind: 'queue', start: 'earliest' };
    await call(millrace, 'PUT', '/v1/subscriptions/billing', queue);
    await untilPasses(async () => {
      type Received = { readonly messages: readonly { readonly receipt: string }[] };
      const { messages } = await call<Received>(millrace, 'POST', '/v1/queues/billing/receive', {});
      await call(millrace, 'POST', '/v1/queues/billing/ack', { receipts: [messages[0]!.receipt] });
    });
    for (const path of ['/v1/subscriptions/billing', '/v1/topics/orders?data=delete']) {
      await untilPasses(() => expect(call(millrace, 'DELETE', path)).rejects.toThrow('404'));
    }
  } finally {
    await millrace.remove();
  }
});
