import type { MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';

/** Publishing and reading with `@millrace/client`. */
export function clientStory(millrace: () => MillraceClient): void {
  const setUp = async (ids = '') => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const id = await millrace().createStream(topic);
    const client = millrace().library();
    await Promise.all([...ids].map((each) => client.publish(topic, { id: each })));
    return { client, topic, id };
  };

  describe('the client', () => {
    it('fails only the invalid events of a batch', async () => {
      const { client, topic } = await setUp();
      const events = [{}, { time: 'noon' }, {}, { data: 'x'.repeat(1_100_000) }, {}];
      const calls = events.map((event) => client.publish(topic, event).catch((error) => error));
      expect(await Promise.all(calls)).toMatchObject([
        { offset: 0 },
        { code: 'EVENTS.ATTRIBUTE_INVALID', mayBeStored: false },
        { offset: 1 },
        { code: 'INGEST.EVENT_TOO_LARGE', mayBeStored: false },
        { offset: 2 },
      ]);
    });

    it('delivers the event in hand again after break, but not after an abort', async () => {
      const { client, id } = await setUp('abcd');
      const read = async (last: string, leave: 'break' | 'abort') => {
        const stop = new AbortController();
        let ids = '';
        for await (const { event } of client.subscribe(id, { signal: stop.signal })) {
          ids += event.id;
          if (event.id !== last) continue;
          if (leave === 'break') break;
          stop.abort();
        }
        return ids;
      };
      expect(await read('b', 'break')).toBe('ab');
      expect(await read('c', 'abort')).toBe('bc');
      expect(await read('d', 'break')).toBe('d');
    });

    it('follows a seek without working off its buffer', async () => {
      const { client, id } = await setUp(`a${'b'.repeat(2_000)}`);
      const loop = client.subscribe(id);
      await loop.next();
      await client.request('POST', '/v1/subscriptions/{id}/seek', {
        params: { id },
        body: { to: 'earliest' },
      });
      const offsets: number[] = [];
      await eventually(
        async () => offsets.push((await loop.next()).value!.offset),
        () => offsets.includes(0),
      );
      await loop.return();
      expect(offsets).not.toContain(2_000);
    });

    it('shows an event with all its attributes to each watcher', async () => {
      const { client, topic, id } = await setUp();
      const same = { id: '1', type: 'a', source: '/b', subject: 'c', tenant: 'd' };
      const time = new Date(0);
      await client.publish(topic, {
        ...same,
        time,
        key: 'k',
        data: Uint8Array.of(255),
        extensions: { e: 'f' },
      });
      const token = async () =>
        (await client.request('POST', '/v1/streams/{id}/tokens', { params: { id }, body: {} }))
          .token;
      const tabs = [1, 2].map(() => client.watch(id, { token, from: 'earliest' }));
      const event = {
        ...same,
        time: time.toISOString(),
        partitionkey: 'k',
        data_base64: '/w==',
        e: 'f',
      };
      for (const tab of tabs) expect((await tab.next()).value).toMatchObject({ event });
      for (const tab of tabs) await tab.return();
    });
  });
}
