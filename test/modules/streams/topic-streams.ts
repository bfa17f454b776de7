import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { Kafka, logLevel, Partitioners } from 'kafkajs';

import { Readers } from '#modules/streams/reading/readers.js';
import { eventually } from '../../support/eventually.js';
import { expire } from '../../support/expire.js';
import { envelopes, SseConnection, type SseMessage } from '../../support/sse.js';
import type { StreamsApp } from './streams-app.js';

const kafka = () =>
  new Kafka({ brokers: [process.env['MILLRACE_TEST_KAFKA']!], logLevel: logLevel.NOTHING });

async function storeAt(topic: string, times: readonly string[]): Promise<void> {
  const producer = kafka().producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  const messages = times.map((time) => ({ value: '1', timestamp: String(Date.parse(time)) }));
  await producer.send({ topic, messages });
  await producer.disconnect();
}

async function rest(connection: SseConnection) {
  const all: SseMessage[] = [];
  for (let next = await connection.next(); next; next = await connection.next()) all.push(next);
  const named = (name?: string) =>
    all.filter(({ event }) => event === name).map(({ data }) => JSON.parse(data!));
  const offsets = named().map(({ offset }) => offset);
  return { offsets, gaps: named('gap'), end: named('end')[0]?.reason, cursor: all.at(-1)?.id };
}

const now = Date.now();
const hoursAgo = (hours: number) => new Date(now - hours * 3_600_000).toISOString();

/** Streams of a topic, without a subscription. */
export function topicStreamTests(app: () => StreamsApp): void {
  const open = (topic: string, query = '', more: { key?: string; lastEventId?: string } = {}) =>
    SseConnection.open(app().client, topic, { of: 'topics', query: `?${query}`, ...more });
  const read = async (...args: Parameters<typeof open>) => rest(await open(...args));
  const topicOf = async (events: number) => {
    const { name } = await app().createTopic();
    if (events > 0) await app().publishNumbers(name, 1, events);
    return name;
  };

  describe('of a topic', () => {
    it('keeps its end when it is resumed', async () => {
      const topic = await topicOf(3);
      const first = await open(topic, 'to=latest');
      const [event] = await first.events(1);
      first.close();
      await app().publishNumbers(topic, 4, 5);
      const resumed = await read(topic, 'to=latest', { lastEventId: event!.id });
      expect(resumed).toMatchObject({ offsets: [1, 2], end: 'complete' });
      const again = await read(topic, '', { lastEventId: resumed.cursor });
      expect(again).toMatchObject({ offsets: [], end: 'complete' });
      await expect(open(await topicOf(3), '', { lastEventId: event!.id })).rejects.toThrow(
        'CURSOR_INVALID',
      );
    });

    it('has each event in one range of time, even if the times are out of order', async () => {
      const topic = await topicOf(0);
      await storeAt(topic, [9, 5, 7, 4].map(hoursAgo));
      const ranges = [10, 8, 6, 4].map(
        (hours) => `from=${hoursAgo(hours)}&to=${hoursAgo(hours - 2)}`,
      );
      const parts = await Promise.all(ranges.map((range) => read(topic, range)));
      expect(parts.map(({ offsets }) => offsets)).toEqual([[0], [], [1, 2], [3]]);
      expect(
        await app().client.must('GET', `/v1/topics/${topic}/events?${ranges[2]}`),
      ).toMatchObject({
        data: [{ storedAt: hoursAgo(5) }, { storedAt: hoursAgo(7) }],
        nextCursor: null,
      });
    });

    it.each(
      [
        [`to=${hoursAgo(-24)}`, 'in the future'],
        [`from=${hoursAgo(1)}&to=${hoursAgo(2)}`, 'not be before'],
        ['to=offset:0:1', 'has no offset 1'],
        ['to=soon', '`to` must be'],
        ['partition=1', 'no partition 1'],
        ['cursor=t1', 'CURSOR_INVALID'],
      ].map(([query, message]) => ({ query, message })),
    )('rejects a bad range: $message', async ({ query, message }) => {
      await expect(open(await topicOf(0), query)).rejects.toThrow(message);
    });

    it('reports the expired events of its range', async () => {
      const topic = await topicOf(5);
      await expire(topic, 3);
      expect(await read(topic, 'from=offset:0:1&to=offset:0:2')).toMatchObject({
        offsets: [],
        gaps: [{ partition: 0, fromOffset: 1, toOffset: 2, reason: 'expired' }],
        end: 'complete',
      });
      const since = (from: string) => read(topic, `from=${from}&to=latest`);
      expect(await since(hoursAgo(1_000))).toMatchObject({
        offsets: [3, 4],
        gaps: [{ toOffset: 3 }],
      });
      expect(await since(hoursAgo(1))).toMatchObject({ offsets: [3, 4], gaps: [] });
      expect(await since('earliest')).toMatchObject({ offsets: [3, 4], gaps: [] });
    });

    it("shows a tenant's key only its events, until the key is revoked", async () => {
      const topic = await topicOf(1);
      const { key, revoke } = app().createKey({ tenant: 'blue' });
      const reader = await open(topic, '', { key });
      await app().publish(
        topic,
        ['red', 'blue'].map((id) => ({ id, tenant: id })),
      );
      expect(envelopes(await reader.events(1))[0]!.event.id).toBe('blue');
      revoke();
      expect(await rest(reader)).toMatchObject({ offsets: [], end: 'revoked' });
      const other = app().createKey({ topics: ['other'] });
      await expect(open(topic, '', other)).rejects.toThrow(': 403');
    });

    it("ends for a tenant's key when the topic is closed to tenants", async () => {
      const topic = await app().createTopic();
      const key = app().createKey({ tenant: 'blue' });
      const reader = await open(topic.name, '', key);
      app().apply(topicsState, topic.uid, { ...topic, openToTenants: false });
      expect(await rest(reader)).toMatchObject({ end: 'revoked' });
      await expect(open(topic.name, '', key)).rejects.toThrow(': 403');
    });

    // One test, because all three wait for the same periodic check.
    it('notices added partitions, a shorter log and a deleted topic', async () => {
      const [grown, cut, deleted] = [await topicOf(1), await topicOf(2), await topicOf(0)];
      const [following, ending] = [await open(grown, 'from=latest'), await open(deleted)];
      const { cursor } = await read(cut, 'to=latest');
      const longer = await open(cut, '', { lastEventId: cursor!.replace(/2\.2$/, '1.5') });
      await app().log.admin.deleteTopic(deleted);
      await app().log.admin.addPartitions(grown, 2);
      await app().publishNumbers(grown, 2, 2, 1);
      expect(envelopes(await following.events(1))).toMatchObject([{ partition: 1, offset: 0 }]);
      following.close();
      expect(await rest(longer)).toMatchObject({
        offsets: [1],
        gaps: [{ fromOffset: 2, toOffset: 5, reason: 'truncated' }],
      });
      expect((await rest(ending)).end).toBe('deleted');
    });

    it('counts as a reader while it is open', async () => {
      const counts = (wanted: number) =>
        eventually(
          async () => app().app.get(Readers, { strict: false }).count,
          (count) => count === wanted,
        );
      await counts(0);
      const reader = await open(await topicOf(0));
      expect(app().app.get(Readers, { strict: false }).count).toBe(1);
      reader.close();
      await counts(0);
    });
  });
}
