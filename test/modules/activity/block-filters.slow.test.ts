import { jest } from '@jest/globals';
import { getDataSourceToken } from '@nestjs/typeorm';
import { Kafka, logLevel, type Message } from 'kafkajs';
import type { DataSource } from 'typeorm';

import { BoundedScan } from '#kafka/client/bounded-scan.js';
import { LogUnreadable } from '#kafka/client/log.errors.js';
import { NewestRecordSearch } from '#kafka/client/newest-record-search.js';
import { offsetsIn } from '#kafka/client/offset-ranges.js';
import { PulledReader } from '#kafka/client/read/pulled-reader.js';
import { ReverseScan } from '#kafka/client/reverse-scan.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { chunksOf } from '#lib/collections/chunks-of.js';
import { messageId } from '#model/events/message-id.js';
import type { TopicState } from '#model/topics/topic-state.js';
import '#modules/activity/activity.module.js';
import type { EventList } from '#modules/activity/events/use-cases/list-events.js';
import { BlockStore } from '#modules/activity/lookups/persistence/block.store.js';
import { BlockFilters } from '#modules/activity/lookups/reading/block-filters.js';
import { BuildFilters } from '#modules/activity/lookups/use-cases/build-filters.js';
import { FilterPartition } from '#modules/activity/lookups/use-cases/filter-partition.js';
import { AskBlockFilters } from '#modules/queues/use-cases/ask-block-filters.js';
import { eventually } from '../../support/eventually.js';
import { expire } from '../../support/expire.js';
import { startModules, testBed } from '../../support/module-app.js';
import { produce } from '../../support/produce.js';
import { framed, RegistryStandIn } from '../../support/registry-stand-in.js';
import { startRestorableKafka, type RestorableKafka } from '../../support/restorable-kafka.js';
import { untilPasses } from '../../support/until-passes.js';
import { QueuesApp } from '../queues/queues-app.js';

let kafka: RestorableKafka;
let registry: RegistryStandIn;
let app: QueuesApp;
let topic: TopicState;

const get = <T>(type: new (...parts: never[]) => T): T => app.app.get(type, { strict: false });
const database = () => app.app.get<DataSource>(getDataSourceToken('activity'), { strict: false });
const sql = (text: string) => database().query(`${text} WHERE topic_id = $1`, [topic.kafkaTopicId]);
const blocks = async (): Promise<number> => (await sql('SELECT FROM block_filters')).length;
const described = async () => (await app.log.admin.describeTopic(topic.name))!;

const event = (id: string, more: Message['headers'] = {}, partition = 0): Message => ({
  partition,
  key: `key-${id}`,
  value: 'x'.repeat(400),
  headers: { ce_specversion: '1.0', ce_id: id, ...more },
});
/** A block takes about 1,250 of them. */
const many = (name: string, length = 3_000, partition = 0) =>
  Array.from({ length }, (_, at) => event(`${name}-${at}`, {}, partition));

async function store(...messages: Message[]): Promise<void> {
  for (const part of chunksOf(messages, 1_500)) await produce([kafka.address], topic.name, part);
}

/** How many offsets a lookup must read. */
async function toRead(term = 'absent', mayBeKey = true): Promise<number> {
  const ends = await app.log.admin.offsets(topic.name, 'highWatermark');
  const ranges = [...ends].map(([partition, to]) => ({ partition, from: 0, to }));
  return offsetsIn(await get(BlockFilters).narrow(await described(), ranges, term, { mayBeKey }));
}

async function runBuilder(): Promise<void> {
  const builder = get(BuildFilters);
  do await builder.execute(new AbortController().signal);
  while (builder['pauseMs'] === 0);
}
const build = () => toRead().then(runBuilder);

async function find(exact: string, more = '', client = app.client): Promise<string[]> {
  const ids: string[] = [];
  for (let cursor: string | null = ''; cursor !== null;) {
    const path = `/v1/events?topic=${topic.name}&exact=${encodeURIComponent(exact)}${more}`;
    const page: EventList = await client.must('GET', path + (cursor && `&cursor=${cursor}`));
    ids.push(...page.data.map(({ eventId }) => eventId!));
    cursor = page.nextCursor;
  }
  return ids;
}

beforeAll(async () => {
  [kafka, registry] = await Promise.all([startRestorableKafka(), RegistryStandIn.start()]);
  const bed = await testBed(kafka.address);
  app = new QueuesApp(await startModules(bed, ['activity', 'queues'], registry.settings), bed);
  // The tests decide when it runs, so that they see the time before its next turn.
  await get(BuildFilters)['task'].stop();
  get(BuildFilters)['giveWay'] = async () => undefined;
});
beforeEach(async () => {
  topic = await app.createTopic({ partitions: 2 });
  get(BlockFilters)['paused'].clear();
});
afterEach(() => {
  jest.restoreAllMocks();
  app.apply(topicsState, topic.uid, null);
});
afterAll(async () => {
  await app.stop();
  await Promise.all([app.bed.database.drop(), kafka.stop(), registry.close()]);
});

describe('an exact lookup', () => {
  it('reads one block for each name of an event, and nothing for an unknown one', async () => {
    const names = { ce_correlationid: 'chain', ce_scheduledid: 'reminder', ce_source: '/s' };
    await store(...many('a'), event('zürich', names), ...many('b'));
    await build();
    const take = jest.spyOn(ReverseScan.prototype, 'take');
    expect(await find('züri')).toEqual([]);
    expect(take.mock.calls.length).toBe(0);
    const id = messageId(topic.name, { id: 'zürich', source: '/s' });
    for (const term of ['zürich', 'key-zürich', 'chain', 'reminder', id]) {
      take.mockClear();
      expect(await find(term)).toEqual(['zürich']);
      expect(take.mock.calls.length).toBeLessThan(3_000);
    }
  });

  it('uses other filters once the topic ignores its headers', async () => {
    await store(event('old', { ce_partitionkey: 'copied' }), ...many('a'));
    await build();
    expect([await find('copied'), await find('key-old')]).toEqual([['old'], []]);
    app.apply(topicsState, topic.uid, { ...topic, cloudEventsHeaders: 'ignore' });
    expect(await find('key-old')).toHaveLength(1);
    await build();
    expect(await toRead('copied')).toBe(0);
    expect(await find('key-old')).toHaveLength(1);
  });

  it('pages through blocks and the unfiltered tail, and shows a tenant only its own', async () => {
    const hit = (id: string, partition = 0) =>
      event(id, { ce_correlationid: 'chain', ce_tenant: id }, partition);
    await store(hit('a'), ...many('a'), hit('b', 1), ...many('b', 3_000, 1), hit('c'), hit('d'));
    await build();
    await store(hit('e', 1));
    expect(await find('chain', '&limit=1')).toEqual(['e', 'd', 'c', 'b', 'a']);
    expect(await find('chain', '', app.client.as(app.createKey({ tenant: 'b' }).key))).toEqual([
      'b',
    ]);
  });

  it('reads the log if Postgres fails, and does not ask again at once', async () => {
    await store(...many('a'));
    const lacking = jest.spyOn(get(BlockStore), 'lacking').mockRejectedValue(new Error('Down.'));
    expect([await find('a-1'), await find('a-2')]).toEqual([['a-1'], ['a-2']]);
    expect(lacking).toHaveBeenCalledTimes(1);
  });

  it('gives up the filters of all topics only after three have failed in a row', async () => {
    const lacking = jest.spyOn(get(BlockStore), 'lacking').mockRejectedValue(new Error('Down.'));
    lacking.mockResolvedValueOnce([]);
    const ranges = [{ partition: 0, from: 0, to: 5_000 }];
    for (const id of 'abbcde')
      await get(BlockFilters).narrow({ ...(await described()), id }, ranges, 'x');
    expect(lacking.mock.calls.map(([id]) => id).join('')).toBe('abcd');
  });

  it('checks earlier epochs side by side, each once', async () => {
    await store(...many('a', 1_000));
    const runs = [0, 0, 1].map((partition, from) => ({
      partition,
      from,
      to: from + 1,
      leaderEpoch: 99,
    }));
    jest.spyOn(get(BlockStore), 'lacking').mockResolvedValue(runs);
    const asked: number[] = [];
    jest.spyOn(app.log.admin, 'epochEnd').mockImplementation(async (_, partition) => {
      asked.push(partition);
      await eventually(() => asked.includes(1), Boolean);
      return { leaderEpoch: 99, endOffset: 9 };
    });
    expect([await toRead(), asked]).toEqual([998, [0, 1]]);
  });

  it('finds the chain of a message id, unless the path names the message', async () => {
    const id = messageId(topic.name, { id: 'first', source: '/s' });
    await store(event('first', { ce_source: '/s' }), event('next', { ce_correlationid: id }));
    expect(await find(id, `&q=${id}`)).toEqual(['next', 'first']);
    expect(await app.client.must('GET', `/v1/events/${id}`)).toMatchObject({
      data: [{ eventId: 'first' }],
    });
  });

  it('finds the events of a log that was cut and has grown again', async () => {
    await store(...many('kept'));
    await kafka.copy();
    await store(...many('lost'));
    await untilPasses(build);
    await kafka.restart();
    await eventually(toRead, (offsets) => offsets === 0);
    await kafka.restore();
    await store(...many('new', 3_100));
    expect(await toRead()).toBe(3_100);
    expect(await find('new-7')).toEqual(['new-7']);
    await untilPasses(build);
    expect([await toRead('lost-7'), await find('new-7')]).toEqual([0, ['new-7']]);
  });

  it('finds the events of a topic that was created again', async () => {
    await store(...many('old'));
    await build();
    await app.log.admin.deleteTopic(topic.name);
    await app.log.admin.createTopic({ name: topic.name, partitions: 2 });
    await store(...many('new'));
    await build();
    expect(await find('new-7')).toEqual(['new-7']);
  });

  it.each([
    ['commit', ['late']],
    ['abort', []],
  ] as const)('sees the %s of a transaction that was open during the build', async (end, found) => {
    const client = new Kafka({ brokers: [kafka.address], logLevel: logLevel.NOTHING });
    const producer = client.producer({ transactionalId: topic.name });
    await producer.connect();
    await store(...many('a', 1_500));
    const transaction = await producer.transaction();
    await transaction.send({ topic: topic.name, messages: [event('late')] });
    await store(...many('b', 1_500));
    await build();
    expect(await toRead()).toBe(1_501);
    await transaction[end]();
    await producer.disconnect();
    await eventually(
      () => build().then(() => toRead()),
      (offsets) => offsets === 1,
    );
    expect(await find('late')).toEqual(found);
  });

  it('finds events that were unreadable during the build', async () => {
    await store(...many('a'));
    const { next } = PulledReader.prototype;
    let hole = 0;
    jest.spyOn(PulledReader.prototype, 'next').mockImplementation(function (
      this: PulledReader,
      options,
    ) {
      if (this.topic !== topic.name || this.offset === 0 || hole > 0)
        return next.call(this, options);
      hole = this.offset;
      const range = { topic: topic.name, partition: 0, offset: hole, nextOffset: hole + 10 };
      return Promise.reject(new LogUnreadable({ ...range, reason: 'damaged' }));
    });
    await build();
    expect([await toRead(), await find(`a-${hole}`)]).toEqual([10, [`a-${hole}`]]);
  });

  it('finds a decoded key as soon as the topic decodes, and reads blocks with undecoded ones', async () => {
    const known = { ...event('known'), key: registry.avro('string').frame('order-7') };
    await store(known, ...many('a'), { ...event('unknown', {}, 1), key: framed(9_999, 'k') });
    await build();
    app.apply(topicsState, topic.uid, { ...topic, decode: 'registry' });
    expect(await find('order-7')).toEqual(['known']);
    await build();
    expect([await toRead(), await find('order-7')]).toEqual([1, ['known']]);
    expect(await toRead('an id', false)).toBe(0);
  });

  it('uses all filters while a topic decodes only values', async () => {
    app.apply(topicsState, topic.uid, { ...topic, decode: 'registry-values' });
    await store({ ...event('known'), key: registry.avro('string').frame('order-7') }, ...many('a'));
    await build();
    expect(await toRead()).toBe(0);
    app.apply(topicsState, topic.uid, { ...topic, decode: 'registry' });
    expect(await find('order-7')).toEqual(['known']);
    await build();
    expect([await toRead(), await find('order-7')]).toEqual([0, ['known']]);
  });
});

describe('the builder', () => {
  it('spends nothing on small topics, or on those that nobody searches', async () => {
    await store(...many('a'));
    await runBuilder();
    expect(await blocks()).toBe(0);
    topic = await app.createTopic();
    await store(...many('a', 999));
    const lacking = jest.spyOn(get(BlockStore), 'lacking');
    await build();
    expect([await blocks(), lacking.mock.calls]).toEqual([0, []]);
  });

  it('continues after an interruption, also beside another builder with an older view', async () => {
    await store(...many('a', 4_500));
    await get(BlockStore).markSearched([topic.kafkaTopicId]);
    const slow = get(FilterPartition).execute(await described(), {
      partition: 0,
      from: 0,
      to: 2_000,
    });
    await slow.next();
    await build();
    expect(await toRead()).toBe(0);
    await slow.next();
    await slow.return(undefined);
    expect([await toRead(), await find('a-2100')]).toEqual([0, ['a-2100']]);
  });

  it('is woken once by repeated searches', async () => {
    await store(...many('a', 1_000));
    const wake = jest.spyOn(get(BlockFilters), 'onUnfiltered');
    await toRead().then(() => toRead());
    expect(wake).toHaveBeenCalledTimes(1);
  });

  it('reads one row for a few new events, and writes none', async () => {
    topic = await app.createTopic({ partitions: 32 });
    const large = many('large', 5, 1).map((each) => ({ ...each, value: 'x'.repeat(10_000) }));
    await store(...many('a', 1_500));
    await expire(topic.name, 1, kafka.address);
    await store(...large);
    await build();
    await store(...large);
    const spies = (['last', 'delete', 'save'] as const).map((name) =>
      jest.spyOn(get(BlockStore), name),
    );
    await runBuilder();
    expect(spies.map(({ mock }) => mock.calls.length)).toEqual([1, 0, 0]);
  });

  it('keeps the blocks that another builder has saved just before its lease', async () => {
    await store(...many('a', 1_500));
    jest.spyOn(get(BlockStore), 'lease').mockImplementationOnce(async () => {
      await store(...many('b'));
      await runBuilder();
      get(BuildFilters)['finished'].clear();
      return true;
    });
    await build();
    expect(await toRead()).toBe(0);
  });

  it('leaves a topic to the process that has its lease', async () => {
    await store(...many('a'));
    await get(BlockStore).markSearched([topic.kafkaTopicId]);
    await sql(`UPDATE searched_topics SET leased_until = 'infinity'`);
    await build();
    expect(await blocks()).toBe(0);
  });

  it.each<[string, number, () => unknown]>([
    ['expired events', 2, () => expire(topic.name, 1_500, kafka.address)],
    ['a deleted topic', 0, () => app.apply(topicsState, topic.uid, null)],
    ['an unused topic', 0, () => sql(`UPDATE searched_topics SET searched_at = '2020-01-01'`)],
  ])('deletes the filters of %s', async (_, left, change) => {
    await store(...many('a'));
    await build();
    expect(await blocks()).toBe(3);
    await change();
    await runBuilder();
    expect(await blocks()).toBe(left);
  });

  it.each([
    ['compact', 3],
    ['delete', 0],
  ])('after a day with the policy %s, builds %d filters again', async (policy, count) => {
    await store(...many('a'));
    await app.log.admin.setTopicConfigs(topic.name, { 'cleanup.policy': policy });
    await build();
    await sql(`UPDATE searched_topics SET reset_at = now() - interval '25 hours'`);
    const save = jest.spyOn(get(BlockStore), 'save');
    await runBuilder();
    expect(save.mock.calls.length).toBe(count);
  });
});

describe('the search for a job', () => {
  async function jobs() {
    const queue = app.know({ ...(await app.createQueue(topic.name)), topicUid: topic.uid });
    await store(...many('a', 6_000));
    return async (id: string) => (await app.ask(queue, `jobs/${id}`)).status;
  }

  it('has filters built before the first search, and then skips their blocks', async () => {
    const statusOf = await jobs();
    await eventually(() => runBuilder().then(blocks), Boolean);
    const ask = jest.spyOn(get(AskBlockFilters), 'execute');
    expect([await statusOf('a-5998'), ask.mock.calls]).toEqual([200, []]);
    const { peek } = BoundedScan.prototype;
    let read = 0;
    // Otherwise the scan of so short a log could end before the reply.
    jest.spyOn(BoundedScan.prototype, 'peek').mockImplementation(async function (
      this: BoundedScan,
      signal,
    ) {
      if ('step' in this['range']) read += 1;
      await ask.mock.results.at(-1)?.value;
      return peek.call(this, signal);
    });
    expect([await statusOf('a-3'), await statusOf('absent')]).toEqual([200, 404]);
    expect(read).toBeLessThan(4_000);
    const [{ messageId: id }] = (
      await app.client.must<{ data: [{ messageId: string }] }>(
        'GET',
        `/v1/events?topic=${topic.name}&exact=a-4`,
      )
    ).data;
    read = 0;
    expect(await statusOf(id)).toBe(200);
    expect(read).toBeLessThan(4_000);
  });

  it('asks early in a topic with many partitions', async () => {
    topic = await app.createTopic({ partitions: 20 });
    await store(...Array.from({ length: 20 }, (_, at) => many('a', 130, at)).flat());
    const kindsOf = jest.fn(() => []);
    const description = await described();
    const all = description.partitions.map(({ partition }) => ({ partition, from: 0, to: 130 }));
    await new NewestRecordSearch(app.log, description, kindsOf, async () => all).run(
      new AbortController().signal,
    );
    expect(kindsOf.mock.calls.length).toBeLessThan(1_000);
  });

  it('does not wait for the module activity', async () => {
    const statusOf = await jobs();
    jest.spyOn(get(AskBlockFilters), 'execute').mockReturnValue(new Promise(() => undefined));
    expect([await statusOf('a-3'), await statusOf('absent')]).toEqual([200, 404]);
  });
});
