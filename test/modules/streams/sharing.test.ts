import { Client } from 'pg';

import { newUid } from '#lib/entities/ids.js';
import { GapStore } from '#modules/streams/persistence/gap.store.js';
import { LeaseStore } from '#modules/streams/persistence/lease.store.js';
import { eventually } from '../../support/eventually.js';
import { envelopes, SseConnection, type SseMessage } from '../../support/sse.js';
import { StreamsApp, testBed, type TestBed } from './streams-app.js';

const partitionsIn = ({ data }: SseMessage): number[] =>
  (JSON.parse(data!) as { partitions: number[] }).partitions;

/** Reads until the reader has this number of partitions. */
async function assigned(reader: SseConnection, count: number): Promise<readonly number[]> {
  const message = await eventually(
    () => reader.next(),
    (next) => next?.event === 'assigned' && partitionsIn(next).length === count,
  );
  return partitionsIn(message!);
}

describe('readers of one subscription', () => {
  let bed: TestBed;
  let one: StreamsApp;
  let other: StreamsApp;

  beforeAll(async () => {
    bed = await testBed();
    one = await StreamsApp.start(bed);
    other = await StreamsApp.start(bed);
  });
  afterAll(async () => {
    await one.stop();
    await other.stop();
    await bed.database.drop();
  });

  const commit = (app: StreamsApp, stream: string, cursor: string) =>
    app.client.call('POST', `/v1/streams/${stream}/commit`, { json: { cursor } });

  it('share its partitions, and take over when one disconnects', async () => {
    const topic = await one.createTopic({ partitions: 4 });
    const stream = await one.client.createStream(topic.name);
    const first = await SseConnection.open(one.client, stream);
    expect(await assigned(first, 4)).toEqual([0, 1, 2, 3]);
    const second = await SseConnection.open(one.client, stream);
    const halves = [await assigned(first, 2), await assigned(second, 2)];
    expect(halves.flat().sort()).toEqual([0, 1, 2, 3]);
    first.close();
    expect(await assigned(second, 4)).toEqual([0, 1, 2, 3]);
    second.close();
  });

  it('share them across processes too', async () => {
    const topic = await one.createTopic({ partitions: 2 });
    const stream = await one.client.createStream(topic.name);
    const here = await SseConnection.open(one.client, stream);
    await assigned(here, 2);
    const there = await SseConnection.open(other.client, stream);
    const [mine] = await assigned(here, 1);
    const [theirs] = await assigned(there, 1);
    expect(new Set([mine, theirs])).toEqual(new Set([0, 1]));
    await one.publishNumbers(topic.name, 1, 1, theirs);
    expect(envelopes(await there.events(1))).toMatchObject([{ partition: theirs }]);
    here.close();
    await assigned(there, 2);
    there.close();
  });

  /** Creates the rows of a process that disappeared with the reader of partition 0. */
  const killProcess = async (uid: string, expiresIn: string): Promise<void> => {
    const database = new Client({ connectionString: bed.database.url });
    await database.connect();
    const dead = newUid();
    await database.query('SET search_path = streams');
    await database.query(`INSERT INTO instances VALUES ($1, clock_timestamp() + $2::interval)`, [
      dead,
      expiresIn,
    ]);
    await database.query(`INSERT INTO groups VALUES ($1, 1)`, [uid]);
    await database.query(`INSERT INTO readers VALUES ($1, 'dead', $2)`, [uid, dead]);
    await database.query(`INSERT INTO leases VALUES ($1, 0, 7, 'dead')`, [uid]);
    await database.end();
  };

  it('do not count after their process has disappeared', async () => {
    const topic = await one.createTopic();
    const stream = await one.client.createStream(topic.name);
    const { uid } = await one.client.must<{ uid: string }>('GET', `/v1/subscriptions/${stream}`);
    await killProcess(uid, '-1 second');
    const stats = await one.client.must('GET', `/v1/subscriptions/${stream}/stats`);
    expect(stats).toMatchObject({ readers: 0, partitions: [{ leased: false }] });
  });

  it('take over from a process that disappeared when its row has expired', async () => {
    const topic = await one.createTopic();
    const stream = await one.client.createStream(topic.name);
    const { uid } = await one.client.must<{ uid: string }>('GET', `/v1/subscriptions/${stream}`);
    await killProcess(uid, '1 second');
    const reader = await SseConnection.open(one.client, stream);
    expect(await assigned(reader, 1)).toEqual([0]);
    await one.publishNumbers(topic.name, 1, 1);
    expect(await reader.events(1)).toHaveLength(1);
    reader.close();
  });

  it('leave no row after its deletion, not even a reader that does not know of it', async () => {
    const topic = await one.createTopic();
    const stream = await one.client.createStream(topic.name);
    const { uid } = await one.client.must<{ uid: string }>('GET', `/v1/subscriptions/${stream}`);
    await one.publishNumbers(topic.name, 1, 1);
    const reader = await SseConnection.open(one.client, stream);
    const [read] = await reader.events(1);
    await commit(one, stream, read!.id!);
    const database = new Client({ connectionString: bed.database.url });
    await database.connect();
    const tables = await database.query<{ name: string }>(
      `SELECT table_name AS name FROM information_schema.columns
       WHERE table_schema = 'streams' AND column_name = 'subscription_uid'`,
    );
    const tablesWithRows = async () => {
      const found: string[] = [];
      for (const { name } of tables.rows) {
        const query = `SELECT 1 FROM streams.${name} WHERE subscription_uid = $1`;
        if ((await database.query(query, [uid])).rowCount !== 0) found.push(name);
      }
      return found.sort();
    };
    expect(await tablesWithRows()).toEqual(
      expect.arrayContaining(['groups', 'leases', 'positions', 'readers']),
    );
    await one.client.must('DELETE', `/v1/subscriptions/${stream}`);
    await eventually(tablesWithRows, (found) => !found.includes('positions'));
    const late = { subscriptionUid: uid, readerIds: ['late'], adopting: [], partitions: [0] };
    const store = other.app.get(LeaseStore, { strict: false });
    expect(await store.coordinate({ ...late, instanceId: newUid() })).toBe('deleted');
    expect(await tablesWithRows()).toEqual([]);
    await database.end();
    reader.close();
  });

  it('commit only their own partitions: a former reader is rejected, and the rest of its cursor stored', async () => {
    const topic = await one.createTopic({ partitions: 2 });
    const stream = await one.client.createStream(topic.name);
    await one.publishNumbers(topic.name, 1, 1, 0);
    await one.publishNumbers(topic.name, 2, 2, 1);
    const first = await SseConnection.open(one.client, stream);
    const cursor = (await first.events(2))[1]!.id!;
    const second = await SseConnection.open(one.client, stream);
    const [lost] = await assigned(second, 1);
    const refused = await commit(one, stream, cursor);
    expect(refused.status).toBe(409);
    expect(refused.body).toMatchObject({
      code: 'STREAMS.LEASE_LOST',
      lost: [lost],
      committed: [1 - lost!],
    });
    first.close();
    second.close();
  });

  it('never get one epoch twice, even if a gap is recorded while partitions move', async () => {
    const topic = await one.createTopic();
    const stream = await one.client.createStream(topic.name);
    const { uid } = await one.client.must<{ uid: string }>('GET', `/v1/subscriptions/${stream}`);
    const reader = await SseConnection.open(one.client, stream);
    await assigned(reader, 1);
    const database = new Client({ connectionString: bed.database.url });
    await database.connect();
    await database.query('SET search_path = streams');
    await database.query('BEGIN');
    await database.query('SELECT 1 FROM groups WHERE subscription_uid = $1 FOR UPDATE', [uid]);
    const { rows } = await database.query<{ epoch: string }>(
      'SELECT epoch FROM leases WHERE subscription_uid = $1',
      [uid],
    );
    const epoch = Number(rows[0]!.epoch);
    const position = { topicId: topic.kafkaTopicId, offset: 0 };
    const recording = one.app.get(GapStore, { strict: false }).record({
      subscriptionUid: uid,
      topic: topic.name,
      partition: 0,
      epoch,
      gap: { reason: 'truncated', topicId: topic.kafkaTopicId, from: 0, to: 1 },
      resumeAt: position,
      startOffset: 0,
      filterRevision: 1,
    });
    await database.query('UPDATE leases SET epoch = $2 WHERE subscription_uid = $1', [
      uid,
      epoch + 1,
    ]);
    await database.query('COMMIT');
    expect(await recording).toBeUndefined();
    await database.end();
    reader.close();
  });

  it('commit only forward, and a reader that reconnects keeps its lease', async () => {
    const topic = await one.createTopic();
    const stream = await one.client.createStream(topic.name);
    await one.publishNumbers(topic.name, 1, 3);
    const first = await SseConnection.open(one.client, stream);
    const read = await first.events(3);
    first.close();
    const back = await SseConnection.open(one.client, stream, { lastEventId: read[2]!.id! });
    expect((await commit(one, stream, read[1]!.id!)).status).toBe(200);
    expect((await commit(one, stream, read[0]!.id!)).status).toBe(200);
    back.close();
    const next = await SseConnection.open(one.client, stream);
    expect(envelopes(await next.events(1))).toMatchObject([{ event: { id: '3' } }]);
    next.close();
  });

  it('reject invalid cursors, and those of other subscriptions', async () => {
    const topic = await one.createTopic();
    const stream = await one.client.createStream(topic.name);
    const foreign = await one.client.createStream(topic.name);
    await one.publishNumbers(topic.name, 1, 1);
    const reader = await SseConnection.open(one.client, foreign);
    const [message] = await reader.events(1);
    for (const cursor of ['', 'garbage', message!.id!]) {
      const { status, body } = await commit(one, stream, cursor);
      expect([status, body['code']]).toEqual([400, 'REQUEST.CURSOR_INVALID']);
    }
    reader.close();
  });
});
