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

  it('publishes and reads every event in order through kill -9 and a restart', async () => {
    const { signal } = reading;
    const url = server.url!;
    let retries = 0;
    const client = new Millrace({
      url,
      apiKey: server.adminKey,
      onRetry: () => (retries += 1),
      // Each start has another port, and nothing listens on port 2.
      fetch: (address, init) =>
        fetch(address.replace(url, server.url ?? 'http://127.0.0.1:2'), init),
    });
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
    expect(retries).toBeGreaterThan(0);
  }, 400_000);
});
