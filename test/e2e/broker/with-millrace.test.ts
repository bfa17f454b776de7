import { jest } from '@jest/globals';
import { RejectMessage } from '@millrace/client';
import { jobOf, withMillrace, type WithMillraceOptions } from '@millrace/client/kafka';
import {
  Partitioners,
  type Consumer,
  type ConsumerRunConfig,
  type EachBatchPayload,
  type EachMessagePayload,
} from 'kafkajs';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';

import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { foreignKafka } from '../../support/kafka-groups.js';
import { produce } from '../../support/produce.js';
import { untilMatches } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { useServices } from '../support/nest-clients.js';

const millrace = useMillrace();

// ../kafka-consumers.test.ts has the deployments and outages.
describe('code that worked on kafkajs, under withMillrace', () => {
  const services = useServices(millrace);
  const consumers: Consumer[] = [];
  const disconnect = () => Promise.all(consumers.splice(0).map((each) => each.disconnect()));
  afterEach(disconnect);
  // Jest runs no `afterEach` for concurrent tests.
  afterAll(disconnect);

  /** A consumer of a new topic with a record for each letter, which is also its key. */
  async function setUp(
    letters: string,
    options: WithMillraceOptions = {},
    { topic = uniqueName('adopted'), groupId = uniqueName('replaced') } = {},
  ) {
    const logs: string[] = [];
    const { brokers } = millrace().installation.kafka;
    const send = (more: string, to = topic) =>
      produce(
        brokers,
        to,
        Array.from(more, (key) => ({ key, value: key })),
      );
    await services().createTopics(topic);
    await send(letters);
    const log = (text: unknown) => void logs.push(String(text));
    const kafka = withMillrace(foreignKafka(brokers), {
      ...millrace().connection(),
      adoptTopics: true,
      startCheckSeconds: 600,
      queue: { retry: { backoffSeconds: [3_600] } },
      logger: { log, warn: log, error: log },
      ...options,
    });
    const consumer = kafka.consumer({
      groupId,
      maxWaitTimeInMs: 100,
      heartbeatInterval: 200,
      allowAutoTopicCreation: false,
    });
    consumers.push(consumer);
    /** Each value, in capitals if its topic has a queue. */
    const seen: string[] = [];
    const run = async (
      handle: (payload: EachMessagePayload) => unknown = () => {},
      more: ConsumerRunConfig = {},
      topics: (string | RegExp)[] = [topic],
    ) => {
      await consumer.subscribe({ topics, fromBeginning: true });
      const eachMessage = async (payload: EachMessagePayload) => {
        const value = String(payload.message.value);
        seen.push(jobOf(payload) ? value.toUpperCase() : value);
        await handle(payload);
      };
      await consumer.run(more.eachBatch ? more : { eachMessage, ...more });
    };
    const untilCommitted = (offset: number, of = topic) =>
      untilMatches(
        () => services().withAdmin((admin) => admin.fetchOffsets({ groupId, topics: [of] })),
        [{ partitions: [{ offset: String(offset) }] }],
      );
    const untilSeen = (text: string) =>
      eventually(
        () => seen.join(''),
        (all) => all === text,
      );
    return { topic, groupId, kafka, consumer, logs, seen, send, run, untilSeen, untilCommitted };
  }

  it.concurrent('has its events, its patterns, and topics that stay on Kafka', async () => {
    const { topic, consumer, send, run, untilSeen, untilCommitted } = await setUp('ab', {
      forTopic: (name) => (name.endsWith('.left') ? false : undefined),
    });
    await services().createTopics(`${topic}.left`);
    const { GROUP_JOIN, COMMIT_OFFSETS, HEARTBEAT, END_BATCH_PROCESS } = consumer.events;
    const [events, lags] = [new Set<string>(), [] as string[]];
    for (const name of [GROUP_JOIN, COMMIT_OFFSETS, HEARTBEAT])
      consumer.on(name as never, ({ type }: { type: string }) => events.add(type));
    consumer.on(END_BATCH_PROCESS, ({ payload }) => lags.push(payload.offsetLag));
    await run(({ heartbeat }) => heartbeat(), {}, [new RegExp(`^${topic}`)]);
    await untilCommitted(2);
    expect(lags).toEqual(['1', '0']);
    await send('c', `${topic}.left`);
    await untilSeen('ABc');
    await untilCommitted(1, `${topic}.left`);
    await eventually(
      () => events.size,
      (size) => size === 3,
    );
  });

  it.concurrent('is one service in Millrace, with an arrow to the topic that its plain producer writes to', async () => {
    const groupId = uniqueName('millrace.billing');
    const { topic, kafka, run, untilSeen } = await setUp('ab', {}, { groupId });
    const paid = await millrace().createTopic({ partitions: 1 });
    const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
    await producer.connect();
    await run(({ message: { offset, value } }) => {
      if (offset === '0') throw new Error('It is bad.');
      return producer.send({ topic: paid, messages: [{ value }] });
    });
    expect(await untilSeen('AB')).toBe('AB');
    await untilMatches(() => millrace().must('GET', `/v1/activity/groups/${groupId}`), {
      state: 'healthy',
      topics: [{ topic, lag: 2, queue: { state: 'behind' }, partitions: { fromQueue: [0] } }],
    }).finally(() => producer.disconnect());
    const key = await millrace().createKey({ scopes: ['inspect'], topics: [topic, paid] });
    const box = `group:${groupId}`;
    await untilMatches(() => millrace().as(key).must('GET', '/v1/activity/map'), {
      nodes: [{ id: box, state: 'behind' }, { kind: 'topic' }, { kind: 'topic' }],
      edges: [
        { from: box, to: `topic:${paid}`, learntFrom: 'events' },
        { from: `topic:${topic}`, to: box, state: 'behind' },
      ],
    });
  });

  it.concurrent.each([
    [undefined, 'AB'],
    [true, ''],
  ])(
    'with enforceSchemas %s gets %j of the records that break a schema',
    async (enforceSchemas, got) => {
      const { topic, send, run, seen, untilCommitted } = await setUp('', {
        queue: { enforceSchemas },
      });
      await millrace().must('PUT', `/v1/topics/${topic}`, { json: { requireSchemas: true } });
      await send('ab');
      await run();
      await untilCommitted(2);
      expect(seen.join('')).toBe(got);
    },
  );

  it.concurrent("gets a record's tenant and message id from Kafka as from its queue", async () => {
    const { topic, run, untilSeen } = await setUp('', {
      // With more attempts, the first retry would stay in memory.
      queue: { retry: { backoffSeconds: [0], maxAttempts: 2 } },
    });
    await millrace().must('PUT', `/v1/topics/${topic}`, { json: { tenantFrom: { header: 't' } } });
    const jobs: { source: string; id: string; tenant: unknown; headers: string[] }[] = [];
    await run((payload) => {
      const { source, job } = jobOf(payload)!;
      const headers = Object.keys(payload.message.headers!);
      jobs.push({ source, id: job.messageId, tenant: job.event.tenant, headers });
      if (jobs.length === 1) throw new Error('Once.');
    });
    const record = { key: 'a', value: 'a', headers: { t: 'acme' } };
    await produce(millrace().installation.kafka.brokers, topic, [record]);
    await untilSeen('AA');
    const same = { id: jobs[0]!.id, tenant: 'acme', headers: ['t'] };
    expect(jobs).toMatchObject([
      { ...same, source: 'kafka' },
      { ...same, source: 'queue' },
    ]);
  });

  it.concurrent('pauses and resumes', async () => {
    const { topic, consumer, run, untilSeen, untilCommitted } = await setUp('abc');
    await run(({ message }) => message.offset === '0' && consumer.pause([{ topic }]));
    await untilCommitted(1);
    await untilSeen('A');
    expect(consumer.paused()).toEqual([{ topic, partitions: [0] }]);
    consumer.resume([{ topic }]);
    await untilSeen('ABC');
  });

  describe('with eachBatch', () => {
    /** Runs the handler, and notes each batch's values. */
    async function setUpBatches(
      letters: string,
      handle: (payload: EachBatchPayload) => unknown,
      more: ConsumerRunConfig = {},
      options: WithMillraceOptions = {},
    ) {
      const service = await setUp(letters, options);
      const eachBatch = async (payload: EachBatchPayload) => {
        service.seen.push(`${payload.batch.messages.map(({ value }) => value).join('')} `);
        await handle(payload);
      };
      await service.run(undefined, { eachBatch, ...more });
      return service;
    }
    const SOURCES: [string, WithMillraceOptions][] = [
      ['Kafka', {}],
      ['the queue', { queue: { concurrency: 5_000 } }],
      ['a topic without a queue', { forTopic: () => false }],
    ];

    it.concurrent.each(SOURCES)('gets what is not resolved again, from %s', async (_, options) => {
      const lags: string[] = [];
      const handle = ({ batch, resolveOffset, isRunning, isStale }: EachBatchPayload) => {
        lags.push(`${batch.highWatermark} ${batch.offsetLagLow()} ${isRunning()} ${isStale()}`);
        resolveOffset(batch.firstOffset()!);
      };
      const more = { eachBatchAutoResolve: false };
      const { untilSeen, untilCommitted } = await setUpBatches('abc', handle, more, options);
      await untilSeen('abc bc c ');
      await untilCommitted(3);
      expect(lags).toEqual(['3 2 true false', '3 1 true false', '3 0 true false']);
    });

    it.concurrent.each(SOURCES)(
      'commits by hand only what it has resolved, from %s',
      async (_, options) => {
        const handle = async ({ batch, resolveOffset, ...commits }: EachBatchPayload) => {
          if (batch.firstOffset() !== '0') return;
          resolveOffset('1');
          await commits.commitOffsetsIfNecessary(commits.uncommittedOffsets());
        };
        const service = await setUpBatches('abc', handle, { autoCommit: false }, options);
        await service.send('d');
        await eventually(
          () => service.seen.join(''),
          (all) => all.includes('d'),
        );
        await service.consumer.disconnect();
        await service.untilCommitted(2);
      },
    );

    it.concurrent('commits in the middle of a long batch, if it has a threshold', async () => {
      const rest = Promise.withResolvers<void>();
      const handle = async ({ resolveOffset, commitOffsetsIfNecessary }: EachBatchPayload) => {
        resolveOffset('0');
        await commitOffsetsIfNecessary();
        await rest.promise;
      };
      const { seen, untilCommitted } = await setUpBatches('abc', handle, {
        autoCommitThreshold: 1,
      });
      await untilCommitted(1).finally(rest.resolve);
      await untilCommitted(3);
      expect(seen).toEqual(['abc ']);
    });

    it.concurrent('pauses and throws without a failure', async () => {
      let hasPaused = false;
      const { logs, untilSeen } = await setUpBatches('abc', ({ pause, resolveOffset }) => {
        if (hasPaused) return;
        hasPaused = true;
        resolveOffset('0');
        void sleep(10).then(pause());
        throw new Error('Later.');
      });
      await untilSeen('abc bc ');
      expect(logs.join()).not.toContain('Later');
    });

    it('says in its status that it stays on Kafka after a seek', async () => {
      const stale: boolean[] = [];
      const service = await setUp('abc');
      const { topic, groupId, kafka, consumer, run, untilCommitted } = service;
      const eachBatch = async ({ isStale }: EachBatchPayload) => {
        if (stale.length === 0) consumer.seek({ topic, partition: 0, offset: '0' });
        stale.push(isStale());
      };
      await run(undefined, { eachBatch });
      await untilCommitted(3);
      expect([stale, kafka.millrace.status().withoutQueue]).toEqual([
        [true, false],
        [{ groupId, topic: null, reason: 'it seeks' }],
      ]);
    });
  });

  it.concurrent('returns to Kafka when it seeks, and skips no record that waits for its retry', async () => {
    const { topic, consumer, logs, run, untilSeen, untilCommitted } = await setUp('ab');
    await run((payload) => {
      if (!jobOf(payload)) return;
      if (payload.message.offset === '0') throw new Error('It is bad.');
      const resume = payload.pause();
      consumer.seek({ topic, partition: 0, offset: '2' });
      resume();
    });
    await untilSeen('ABab');
    await untilCommitted(2);
    expect(logs).toContainEqual(expect.stringContaining('because it seeks'));
  });

  it('seeks to offsets of its own when it joins', async () => {
    const { topic, consumer, run, untilSeen, untilCommitted } = await setUp('abcd');
    consumer.on(consumer.events.GROUP_JOIN, () =>
      consumer.seek({ topic, partition: 0, offset: '2' }),
    );
    await run();
    await untilCommitted(4);
    expect(await untilSeen('cd')).toBe('cd');
  });

  it('obeys the later of two seeks', async () => {
    const { topic, consumer, run, untilSeen } = await setUp('abcd');
    await run((payload) => {
      if (!jobOf(payload)) return;
      for (const offset of ['3', '0']) consumer.seek({ topic, partition: 0, offset });
    });
    expect(await untilSeen('Aabcd')).toBe('Aabcd');
  });

  it('commits a seek in a topic on Kafka, so that a record which it holds back is not skipped', async () => {
    const { topic, groupId, consumer, run, untilCommitted } = await setUp('abc', {
      forTopic: () => false,
    });
    await run(({ message: { offset }, pause }) => {
      if (offset !== '1') return;
      pause();
      consumer.seek({ topic, partition: 0, offset });
    });
    await untilCommitted(1);
    await consumer.disconnect();
    expect(
      await services().withAdmin((admin) => admin.fetchOffsets({ groupId, topics: [topic] })),
    ).toMatchObject([{ partitions: [{ offset: '1' }] }]);
  });

  it.concurrent('keeps its queue if a listener runs it again after a stop', async () => {
    const { consumer, send, run, untilSeen, untilCommitted } = await setUp('a');
    await run();
    await untilCommitted(1);
    const restarted = new Promise((resolve) => {
      const remove = consumer.on(consumer.events.STOP, () => (remove(), resolve(run())));
    });
    await Promise.all([consumer.stop(), restarted]);
    await send('b');
    expect(await untilSeen('AB')).toBe('AB');
  });

  it('stays stopped if it is disconnected during its first join', async () => {
    const { consumer, groupId, run } = await setUp('a');
    const events: string[] = [];
    const stopped = new Promise((resolve) => {
      consumer.on(consumer.events.REQUEST, ({ payload }) => {
        if (payload.apiName === 'JoinGroup') resolve(consumer.disconnect());
      });
    });
    consumer.on(consumer.events.CRASH, ({ type }) => events.push(type));
    await Promise.all([run(), stopped]);
    const { groups } = await services().withAdmin((admin) => admin.describeGroups([groupId]));
    expect([events, groups[0]!.members]).toEqual([[], []]);
  });

  it.each(['this', 'another'])('commits in the transactions of %s client', async (whose) => {
    const { topic, groupId, kafka, logs, send, run, untilCommitted } = await setUp('a');
    const client = whose === 'this' ? kafka : foreignKafka(millrace().installation.kafka.brokers);
    // kafkajs fails if Kafka is still ending the producer's last transaction.
    const producers = [0, 1].map((at) =>
      client.producer({ transactionalId: `${topic}-${at}`, idempotent: true }),
    );
    await Promise.all(producers.map((producer) => producer.connect()));
    const commit = async ({ partition, message }: EachMessagePayload) => {
      const transaction = await producers[Number(message.offset)]!.transaction();
      const partitions = [{ partition, offset: String(Number(message.offset) + 1) }];
      await transaction.sendOffsets({ consumerGroupId: groupId, topics: [{ topic, partitions }] });
      await transaction.commit();
    };
    try {
      await run(commit, { autoCommit: false });
      await eventually(
        () => logs.join(),
        (text) => text.includes('in transactions'),
      );
      await send('b');
      await untilCommitted(2);
      await untilMatches(async () => kafka.millrace.status(), { topics: [] });
    } finally {
      await consumers.pop()!.disconnect();
      await Promise.all(producers.map((producer) => producer.disconnect()));
    }
  });

  it("does not count the wait for another topic's handler against a timeout", async () => {
    const { topic, logs, send, run, untilCommitted } = await setUp('a', { timeoutSeconds: 2 });
    const others = [1, 2, 3].map((number) => `${topic}.${number}`);
    await services().createTopics(...others);
    for (const other of others) await send('a', other);
    await run(() => sleep(700), {}, [topic, ...others]);
    for (const each of [topic, ...others]) await untilCommitted(1, each);
    expect(logs.filter((line) => line.includes('failed'))).toEqual([]);
  });

  it('works with a key for only its topic and queue, from Kafka until the topic is adopted', async () => {
    const { keys, topics } = millrace().library();
    const [topic, groupId] = [uniqueName('adopted'), uniqueName('replaced')];
    const limits = { topics: [topic], subscriptions: [`${groupId}.${topic}`] };
    const { key: apiKey } = await keys.create({ scopes: ['consume', 'manage'], ...limits });
    const options = { apiKey, adoptTopics: false };
    const { kafka, logs, send, run, untilSeen } = await setUp('a', options, {
      topic,
      groupId,
    });
    await run();
    await untilSeen('A');
    expect(logs).toEqual([expect.stringContaining(`Run "millrace topics adopt ${topic}"`)]);
    await topics.put(topic, {}, { adopt: true });
    await eventually(kafka.millrace.status, ({ ok }) => ok);
    await send('b');
    await untilSeen('AB');
    await millrace().library().waitUntilEmpty(`${groupId}.${topic}`);

    // Another service of the same topic, and another topic of this service.
    const other = await setUp('a', options, { topic });
    await expect(other.run()).rejects.toThrow(`"${other.groupId}.${topic}"`);
    const more = await setUp('a', options, { groupId });
    await expect(more.run()).rejects.toThrow(more.topic);
  });

  it('ends a loop of retries in its handler through the heartbeat, after the timeout', async () => {
    const { run, untilSeen } = await setUp('ab', { timeoutSeconds: 1 });
    const ended = Promise.withResolvers<unknown>();
    await run(async ({ message, heartbeat }) => {
      if (message.offset !== '0') return;
      try {
        for (;;) await heartbeat().then(() => sleep(20));
      } catch (error) {
        void heartbeat();
        ended.resolve(error);
      }
    });
    await untilSeen('AB');
    expect(await ended.promise).toMatchObject({ message: expect.stringContaining('within 1 s') });
  });

  it.concurrent('commits past its dead letters although it commits by hand, unless it buffers a record', async () => {
    const { topic, groupId, consumer, send, run, untilSeen, untilCommitted } = await setUp('ax');
    const commit = (offset: number) =>
      consumer.commitOffsets([{ topic, partition: 0, offset: String(offset) }]);
    await run(
      async ({ message }) => {
        if (String(message.value) === 'x') throw new RejectMessage('It is bad.');
        if (message.offset === '0') await commit(1);
      },
      { autoCommit: false },
    );
    await untilCommitted(2);
    await send('bx');
    await untilSeen('AXBX');
    await untilMatches(
      () => millrace().call('GET', `/v1/subscriptions/${groupId}.${topic}/dead-letters`),
      { body: { data: [{}, {}] } },
    );
    await consumer.stop();
    const asked = { groupId, topics: [topic] };
    expect(await services().withAdmin((admin) => admin.fetchOffsets(asked))).toMatchObject([
      { partitions: [{ offset: '2' }] },
    ]);
  });

  describe('while it is healthy', () => {
    const library = () => millrace().library();
    const jobsOf = (payloads: EachMessagePayload[]) => payloads.map((each) => jobOf(each)!);

    it.concurrent('reads Kafka, and Millrace shows its records as completed jobs', async () => {
      const { topic, groupId, run, untilSeen } = await setUp('aba');
      const [queue, payloads] = [
        library().queue(`${groupId}.${topic}`),
        [] as EachMessagePayload[],
      ];
      await run((payload) => payloads.push(payload));
      await untilSeen('ABA');
      await library().waitUntilEmpty(queue.id);
      for (const { source, job } of jobsOf(payloads)) {
        expect([source, job.attempts]).toEqual(['kafka', 1]);
        const path = `/v1/queues/${queue.id}/jobs/${job.id}`;
        expect(await millrace().must('GET', path)).toMatchObject({
          state: 'completed',
          offset: job.offset,
        });
      }
      await untilMatches(() => library().subscriptions.stats(queue.id), { readFromKafka: [] });
      await untilMatches(() => library().subscriptions.get(queue.id), {
        health: { state: 'healthy' },
      });
    });

    it.concurrent('can be awaited, and lets a new subscription have all that the server has skipped', async () => {
      const { topic, groupId, run, send, untilSeen } = await setUp('a');
      const id = `${groupId}.${topic}`;
      await run();
      await untilSeen('A');
      await library().waitUntilEmpty(id);
      await send('bcd');
      const event = await library().publish(topic, { type: 'last', data: 1 });
      await library().waitFor(event, { subscriptions: [id] });
      expect(await library().subscriptions.stats(id)).toMatchObject({ dead: 0 });
      const other = await millrace().createQueue(topic, { start: 'earliest' });
      await send('ef');
      await untilMatches(() => library().subscriptions.stats(other), { waiting: 7 });
      await untilMatches(() => library().subscriptions.stats(id), { undelivered: { events: 0 } });
    });

    it.concurrent('retries once in memory, and the queue counts on from there', async () => {
      const retry = { backoffSeconds: [0], maxAttempts: 4 };
      const { topic, groupId, run, untilCommitted } = await setUp('a', { queue: { retry } });
      const payloads: EachMessagePayload[] = [];
      await run((payload) => Promise.reject(new Error(`Try ${payloads.push(payload)}.`)));
      await untilCommitted(1);
      const jobs = jobsOf(payloads);
      expect(jobs.map(({ source, job }) => `${source} ${job.attempts}`).join()).toBe(
        'kafka 1,kafka 2,queue 3,queue 4',
      );
      expect(new Set(jobs.map(({ job }) => job.id)).size).toBe(1);
      const letters = await millrace().must(
        'GET',
        `/v1/subscriptions/${groupId}.${topic}/dead-letters`,
      );
      expect(letters).toMatchObject({ data: [{ attempts: 4, error: { message: 'Try 4.' } }] });
    });

    it.concurrent('goes to the queue for progress, a cancellation and a retried dead letter', async () => {
      const { topic, groupId, send, run, untilSeen, untilCommitted } = await setUp('a');
      const [path, stored] = [
        `/v1/queues/${groupId}.${topic}/jobs`,
        Promise.withResolvers<string>(),
      ];
      let isMended = false;
      await run(async (payload) => {
        const { job, work } = jobOf(payload)!;
        if (job.offset === 1 && !isMended) throw new RejectMessage('Not yet.');
        if (job.offset > 0) return;
        while (!(await work.progress('half'))) await sleep(50);
        stored.resolve(job.id);
        await once(work.signal, 'abort');
      });
      const id = await stored.promise;
      await untilMatches(() => millrace().must('GET', `${path}/${id}`), {
        state: 'running',
        progress: 'half',
      });
      await millrace().must('POST', `${path}/${id}/cancel`);
      await send('b');
      await untilCommitted(2);
      isMended = true;
      await library().subscriptions.retry(`${groupId}.${topic}`, { state: 'dead' });
      expect(await untilSeen('ABB')).toBe('ABB');
    });

    it.concurrent('takes the queue for a cancelled record that it has not reached yet', async () => {
      const { topic, groupId, consumer, send, run, untilSeen, untilCommitted } = await setUp('a');
      const queue = `${groupId}.${topic}`;
      await run();
      await library().waitUntilEmpty(queue);
      consumer.pause([{ topic }]);
      const { messageId } = await library().publish(topic, { key: 'b', data: 'b' });
      await send('c');
      await millrace().must('POST', `/v1/queues/${queue}/jobs/${messageId}/cancel`);
      const asked = { groupId, topics: [topic] };
      await untilMatches(
        () => services().withAdmin((admin) => admin.fetchOffsets(asked)),
        [{ partitions: [{ metadata: expect.stringMatching(/^millrace1 q/) }] }],
      );
      consumer.resume([{ topic }]);
      await untilCommitted(3);
      expect(await untilSeen('AC')).toBe('AC');
    });
  });

  it.concurrent.each([
    ['Kafka', true],
    ['the queue', false],
  ])('gets rising offsets with one handler, from %s', async (_, autoCommit) => {
    const keys = Array.from({ length: 300 }, (_each, at) => 'aabacdabbe'[(at * at + at) % 7]).join(
      '',
    );
    const { run, untilSeen } = await setUp(keys);
    const offsets: number[] = [];
    await run(({ message }) => offsets.push(Number(message.offset)), { autoCommit });
    await eventually(
      () => offsets.length,
      (count) => count === keys.length,
    );
    expect(offsets).toEqual([...offsets.keys()]);
    await untilSeen(keys.toUpperCase());
  });

  it.concurrent("replays after kafkajs's reset to the earliest offset", async () => {
    const { topic, groupId, consumer, run, untilSeen, untilCommitted } = await setUp('aa');
    await run();
    await untilCommitted(2);
    await consumer.stop();
    await services().withAdmin((admin) => admin.resetOffsets({ groupId, topic, earliest: true }));
    await run();
    expect(await untilSeen('AAAA')).toBe('AAAA');
  });

  it('asks the leader again when a follower lacks an offset, and skips nothing', async () => {
    const { prototype } = createRequire(import.meta.url)('kafkajs/src/consumer/consumerGroup.js');
    const fetch = jest.spyOn(prototype, 'fetch');
    const { topic, groupId, send, run, untilSeen } = await setUp('a');
    await run();
    await untilSeen('A');
    const group = (fetch.mock.contexts as (typeof prototype)[]).find(
      (each) => each.groupId === groupId,
    );
    fetch.mockRestore();
    await send('b');
    // With `rackId`, kafkajs notes a follower like this.
    const followers = (group.preferredReadReplicasPerTopicPartition[topic] = {
      0: { nodeId: 0, expireAt: Infinity },
    });
    await group.recoverFromOffsetOutOfRange({ topic, partition: 0 });
    await send('c');
    expect([followers, await untilSeen('ABC')]).toEqual([{}, 'ABC']);
  });

  it('waits in disconnect for a handler that runs', async () => {
    const { consumer, run, untilSeen, untilCommitted } = await setUp('a');
    const handler = Promise.withResolvers<void>();
    let stopping: AbortSignal;
    await run((payload) => ((stopping = jobOf(payload)!.work.stopping), handler.promise));
    await untilSeen('A');
    const disconnected = consumer.disconnect();
    await eventually(() => stopping.aborted, Boolean);
    handler.resolve();
    await disconnected;
    await untilCommitted(1);
  });

  it("leaves Millrace's own topics on Kafka if a pattern matches them", async () => {
    const { topic, logs, run, untilCommitted } = await setUp('a');
    const all = await services().withAdmin((admin) => admin.listTopics());
    const own = all.find(
      (name) =>
        name.endsWith('catalog.topics.v1') && name.startsWith(millrace().installation.kafka.prefix),
    )!;
    await run(undefined, {}, [new RegExp(`^(${topic}|${own})$`)]);
    await untilCommitted(1);
    expect(logs).toContain(`These stay on Kafka: ${own}.`);
  });

  it('creates no topic if the service forbids that', async () => {
    const { run } = await setUp('a');
    const missing = uniqueName('topic');
    await expect(run(undefined, {}, [missing])).rejects.toThrow('does not host this topic');
    expect((await millrace().call('GET', `/v1/topics/${missing}`)).status).toBe(404);
  });
});
