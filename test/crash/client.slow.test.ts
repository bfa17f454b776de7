import { Millrace } from '@millrace/client';

import { eventually } from '../support/eventually.js';
import { createLoadTopic, RealMillrace } from './support/real-millrace.js';

describe('the client', () => {
  const [publishing, reading] = [new AbortController(), new AbortController()];
  let server: RealMillrace;

  beforeAll(async () => {
    server = await RealMillrace.create();
    await createLoadTopic(server, 'orders', ['all']);
  });
  afterAll(async () => {
    reading.abort();
    await server.remove();
  });

  function connect(onRetry: () => void) {
    const url = server.url!;
    return new Millrace({
      url,
      apiKey: server.adminKey,
      onRetry,
      // Each start has another port, and nothing listens on port 2.
      fetch: (address, init) =>
        fetch(address.replace(url, server.url ?? 'http://127.0.0.1:2'), init),
    });
  }

  it('gives each open wait its own result through kill -9', async () => {
    const client = connect(() => {});
    const topic = 'jobs';
    await createLoadTopic(server, topic, []);
    await client
      .queue(topic, {
        topic,
        resultSeconds: 600,
        leaseSeconds: 5,
      })
      .ensure();
    const values = Array.from({ length: 1_000 }, (_, n) => n);
    const jobs = await Promise.all(
      values.map((data) =>
        data % 4
          ? client.publish(topic, { data })
          : client.schedule(topic, { data }, { delaySeconds: data % 5 }),
      ),
    );
    const stop = new AbortController();
    const { signal } = stop;
    let ended = 0;
    const results = Promise.all(
      jobs.map(async (job) => {
        const { result } = await client.waitFor(job, { timeoutSeconds: Infinity, signal });
        ended += 1;
        return result;
      }),
    ).finally(() => stop.abort());
    const killed = eventually(
      () => ended,
      (count) => count >= 100,
    ).then(() => server.kill('everything'));
    let begun = 0;
    const worker = client.work(
      topic,
      async ({ event }) => {
        if ((begun += 1) > 500) await killed;
        return event.data;
      },
      { concurrency: 20, signal },
    );
    await Promise.all([results, worker, killed.then(() => server.start())]);
    expect(await results).toEqual(values);
  }, 300_000);

  it('publishes and reads every event in order through kill -9 and a restart', async () => {
    const { signal } = reading;
    let retries = 0;
    const client = connect(() => (retries += 1));
    const sent: number[][] = Array.from({ length: 8 }, () => []);
    const received = sent.map((): number[] => []);
    const messageIds = new Set<string>();
    const places: string[] = [];

    const publishers = Array.from({ length: 32 }, async (_, index) => {
      const key = index % sent.length;
      while (!publishing.signal.aborted) {
        const data = sent[key]!.length;
        sent[key]!.push(data);
        await client.publish('orders', { key: String(key), data }, { signal });
      }
    });
    const reader = (async () => {
      for await (const message of client.subscribe<number>('all', { signal })) {
        const { messageId, event, partition, offset } = message;
        if (!messageIds.has(messageId)) received[Number(event.partitionkey)]!.push(event.data);
        messageIds.add(messageId);
        places.push(`${partition}:${offset}`);
      }
    })();
    const reach = (count: number) =>
      eventually(
        () => messageIds.size,
        (size) => size >= count,
      );

    for (const part of ['everything', 'broker', 'application', 'SIGTERM'] as const) {
      await reach(messageIds.size + 2_000);
      await (part === 'SIGTERM' ? server.stop(part) : server.kill(part));
      if (part !== 'broker') await server.start();
    }
    await reach(messageIds.size + 2_000);
    publishing.abort();
    await Promise.all(publishers);
    await reach(sent.flat().length);
    reading.abort();
    await reader;

    expect(received).toEqual(sent);
    expect(places.length - new Set(places).size).toBe(0);
    // The repeats after each kill have stored no event twice.
    expect(places.length - messageIds.size).toBe(0);
    expect(retries).toBeGreaterThan(0);
  }, 400_000);
});
