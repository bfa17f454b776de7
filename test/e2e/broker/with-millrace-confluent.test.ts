import { jobOf, withMillrace, type WithMillraceOptions } from '@millrace/client/kafka';
import type { Consumer, EachBatchPayload, EachMessagePayload, Kafka } from 'kafkajs';
import type { EventEmitter } from 'node:events';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';

import { confluentClient } from '../../kafka/confluent.mjs';
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { produce } from '../../support/produce.js';
import { untilMatches } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { useServices } from '../support/nest-clients.js';

const folder = await confluentClient();
const millrace = useMillrace();
const ASSIGN = -175;

type Handler = (payload: EachMessagePayload) => unknown;
type Assignment = { topic: string; partition: number }[];

// ../kafka-consumers.test.ts has the deployments and outages.
(folder ? describe : describe.skip)(
  "code that worked on Confluent's client, under withMillrace",
  () => {
    const services = useServices(millrace);
    const consumers: Consumer[] = [];
    const disconnect = () => Promise.all(consumers.splice(0).map((each) => each.disconnect()));
    afterEach(disconnect);

    interface Wishes {
      /** librdkafka's settings for the consumer, and for its client. */
      readonly config?: object;
      readonly common?: object;
      readonly options?: WithMillraceOptions;
      readonly change?: (kafka: Kafka) => void;
    }

    /** A consumer of a new topic with a record for each letter, which is also its key. */
    async function setUp(letters: string, { config, common, options, change }: Wishes = {}) {
      const [topic, groupId, logs] = [
        uniqueName('adopted'),
        uniqueName('replaced'),
        [] as string[],
      ];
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
      // Its types are close enough to those of kafkajs.
      const { KafkaJS } = createRequire(import.meta.url)(folder!);
      const plain: Kafka = new KafkaJS.Kafka({ kafkaJS: { brokers, logLevel: 0 }, ...common });
      change?.(plain);
      const kafka = withMillrace(plain, {
        ...millrace().connection(),
        adoptTopics: true,
        startCheckSeconds: 600,
        queue: { retry: { backoffSeconds: [3_600] } },
        logger: { log, warn: log, error: log },
        ...options,
      });
      const kafkaJS = { groupId, fromBeginning: true, allowAutoTopicCreation: false };
      const consumer = kafka.consumer({ kafkaJS, ...config } as never);
      consumers.push(consumer);
      await consumer.connect();
      /** Each value, in capitals if it has come from the queue. */
      const seen: string[] = [];
      const run = async (handle: Handler = () => {}, topics: (string | RegExp)[] = [topic]) => {
        if (topics.length > 0) await consumer.subscribe({ topics });
        await consumer.run({
          async eachMessage(payload) {
            const value = String(payload.message.value);
            seen.push(jobOf(payload)?.source === 'queue' ? value.toUpperCase() : value);
            await handle(payload);
          },
        });
      };
      const commit = async (of = topic) => {
        const asked = { groupId, topics: [of] };
        const [found] = await services().withAdmin((admin) => admin.fetchOffsets(asked));
        return Number(found!.partitions[0]!.offset);
      };
      const untilCommitted = (offset: number, of = topic) =>
        eventually(
          () => commit(of),
          (found) => found === offset,
        );
      const untilSeen = (text: string) =>
        eventually(
          () => seen.join(''),
          (all) => all === text,
        );
      return {
        topic,
        groupId,
        kafka,
        consumer,
        logs,
        seen,
        send,
        run,
        commit,
        untilSeen,
        untilCommitted,
      };
    }

    type Service = Awaited<ReturnType<typeof setUp>>;

    it("names the job in the records that its handler's producer sends", async () => {
      const { kafka, topic, groupId, run, untilSeen } = await setUp('a');
      const producer = kafka.producer();
      await producer.connect();
      let cause: unknown;
      await run(({ message: { offset, headers } }) => {
        cause = headers?.['millrace-causationsubscription']?.toString();
        return offset === '0' && producer.send({ topic, messages: [{ key: 'b', value: 'b' }] });
      });
      await untilSeen('AB').finally(() => producer.disconnect());
      expect(cause).toBe(`${groupId}.${topic}`);
    });

    it('gives a handler what the client does, and has its admin', async () => {
      const got: object[][] = [];
      for (const forTopic of [() => undefined, () => false as const]) {
        const { kafka, topic, run, untilSeen } = await setUp('a', { options: { forTopic } });
        const record = {
          value: 'b',
          headers: { twice: ['x', 'y'], once: 'z' },
        };
        await produce(millrace().installation.kafka.brokers, topic, [record]);
        const messages: object[] = [];
        await run(({ message: { key, value, headers, offset, size } }) =>
          messages.push({ key, value, headers, offset, size }),
        );
        await untilSeen(got.push(messages) === 1 ? 'AB' : 'ab');
        expect(kafka.admin()).toHaveProperty('listTopics');
      }
      expect(got[0]).toEqual(got[1]);
    });

    it('starts before its topic exists, and does not create it', async () => {
      const { run, kafka } = await setUp('a');
      const missing = uniqueName('adopted');
      await run(undefined, [missing]);
      expect(kafka.millrace.status()).toEqual({ ok: true, topics: [], withoutQueue: [] });
      expect((await millrace().call('GET', `/v1/topics/${missing}`)).status).toBe(404);
    });

    it('pauses and resumes, and sees only its own pauses', async () => {
      const { topic, consumer, run, untilSeen, untilCommitted } = await setUp('abc');
      await run(({ message }) => message.offset === '0' && consumer.pause([{ topic }]));
      await untilCommitted(1);
      await untilSeen('A');
      expect(consumer.paused()).toEqual([{ topic, partitions: [0] }]);
      consumer.resume([{ topic }]);
      await untilSeen('ABC');
      expect(consumer.paused()).toEqual([]);
    });

    it.each([undefined, false] as const)(
      'commits with eachBatch, also the batch that runs at its stop (forTopic: %s)',
      async (own) => {
        const options = { forTopic: () => own };
        const { topic, consumer, send, commit, untilCommitted } = await setUp('ab', { options });
        const [began, stopped] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
        await consumer.subscribe({ topics: [topic] });
        await consumer.run({
          async eachBatch({ batch }: EachBatchPayload) {
            if (batch.lastOffset() !== '2') return;
            began.resolve();
            await stopped.promise;
          },
        });
        await untilCommitted(2);
        await send('c');
        await began.promise;
        const stopping = consumer.disconnect();
        await send('d');
        stopped.resolve();
        await stopping;
        expect(await commit()).toBe(3);
      },
    );

    describe('with eachBatch', () => {
      const runBatches = async (
        { topic, consumer, seen }: Service,
        handle: (payload: EachBatchPayload) => unknown,
        more = {},
      ) => {
        await consumer.subscribe({ topics: [topic] });
        const eachBatch = async (payload: EachBatchPayload) => {
          seen.push(payload.batch.messages.map(({ value }) => value).join(''));
          await handle(payload);
        };
        await consumer.run({ eachBatch, ...more });
      };

      it('gets a batch again after it has paused and returned', async () => {
        const service = await setUp('a');
        await runBatches(service, ({ pause }) => service.seen.length === 1 && pause()());
        await service.untilCommitted(1);
        expect(service.seen).toEqual(['a', 'a']);
      });

      it('commits its highest resolved offset by hand', async () => {
        const service = await setUp('abc', { config: { 'enable.auto.commit': false } });
        const handle = async ({
          batch,
          resolveOffset,
          commitOffsetsIfNecessary,
        }: EachBatchPayload) => {
          for (const { offset } of batch.messages.toReversed()) resolveOffset(offset);
          await commitOffsetsIfNecessary();
        };
        await runBatches(service, handle, { eachBatchAutoResolve: false });
        await service.untilCommitted(3);
        expect(service.seen.join('')).toBe('abc');
      });

      it('gets more records while it resolves none', async () => {
        const service = await setUp('a');
        const handle = ({ batch, resolveOffset }: EachBatchPayload) =>
          batch.messages.length > 1 && resolveOffset('1');
        await runBatches(service, handle, { eachBatchAutoResolve: false });
        await eventually(() => service.seen.length, Boolean);
        await service.send('b');
        await service.untilCommitted(2);
        expect(service.seen.at(-1)).toBe('ab');
      });
    });

    it('obeys an enable.auto.commit of the client, and commits what is handled if it is given no offsets', async () => {
      const common = { 'enable.auto.commit': false };
      const { consumer, run, commit, untilSeen } = await setUp('abcd', { common });
      await run(
        ({ message }) => message.offset === '2' && consumer.commitOffsets(undefined as never),
      );
      await untilSeen('ABCD');
      await consumer.disconnect();
      expect(await commit()).toBe(2);
    });

    it("makes the commit of the service's own rebalance callback", async () => {
      const { topic, consumer, run, untilSeen, untilCommitted } = await setUp('ab', {
        config: {
          'enable.auto.commit': false,
          rebalance_cb: async ({ code }: { code: number }): Promise<void> => {
            if (code !== ASSIGN)
              await consumer.commitOffsets([{ topic, partition: 0, offset: '2' }]);
          },
        },
      });
      await run();
      await untilSeen('AB');
      await services().createTopics(`${topic}.other`);
      await consumer.subscribe({ topics: [`${topic}.other`], replace: true } as never);
      expect(await untilCommitted(2)).toBe(2);
    });

    it('returns to Kafka when it seeks, and skips no record that waits for its retry', async () => {
      const { topic, consumer, logs, run, untilSeen, untilCommitted } = await setUp('ab');
      await run((payload) => {
        if (!jobOf(payload)) return;
        if (payload.message.offset === '0') throw new Error('It is bad.');
        consumer.seek({ topic, partition: 0, offset: '2' });
      });
      await untilSeen('ABab');
      await untilCommitted(2);
      expect(logs).toContainEqual(expect.stringContaining('because it seeks'));
    });

    it.each(['before run', 'after run', 'in its rebalance callback'])(
      'starts at an offset that it chooses %s',
      async (when) => {
        const own = (_: unknown, all: Assignment) => all.map((each) => ({ ...each, offset: 2 }));
        const config = when.startsWith('in') ? { rebalance_cb: own } : {};
        const { topic, consumer, run, untilSeen, untilCommitted } = await setUp('abcd', { config });
        const seek = () => consumer.seek({ topic, partition: 0, offset: '2' });
        if (when === 'before run') seek();
        await run();
        if (when === 'after run') seek();
        await untilCommitted(4);
        expect(await untilSeen('cd')).toBe('cd');
      },
    );

    it('commits a seek in a topic on Kafka, so that a record which it holds back is not skipped', async () => {
      const options = { forTopic: () => false as const };
      const { topic, consumer, run, commit, untilSeen } = await setUp('abc', { options });
      await run(({ message: { offset }, pause }) => {
        if (offset !== '1') return;
        pause();
        consumer.seek({ topic, partition: 0, offset });
      });
      await untilSeen('ab');
      await consumer.disconnect();
      expect(await commit()).toBe(1);
    });

    it('shows its jobs to a tracer that wraps run', async () => {
      const traced: string[] = [];
      const change = (kafka: Kafka): void => {
        const create = kafka.consumer.bind(kafka);
        kafka.consumer = (config) => {
          const consumer = create(config);
          const { run } = consumer;
          const trace = (handle: Handler) => async (payload: EachMessagePayload) => {
            traced.push(String(payload.message.value));
            await handle(payload);
          };
          consumer.run = (given) => run.call(consumer, { eachMessage: trace(given!.eachMessage!) });
          return consumer;
        };
      };
      const { run, untilSeen } = await setUp('ab', { change });
      await run();
      await untilSeen('AB');
      expect(traced).toEqual(['a', 'b']);
    });

    // The client then drops the records that it has fetched for the other partition.
    it.each(['pauses its topic', 'outlasts the poll interval'])(
      'skips nothing without Millrace if a handler %s',
      async (what) => {
        const config = { 'max.poll.interval.ms': 6_000, 'session.timeout.ms': 6_000 };
        const options = { url: 'http://127.0.0.1:1', startCheckSeconds: 0.1 };
        const service = await setUp('a', { config, options });
        const { consumer, seen, send, run, untilCommitted } = service;
        const topics = [uniqueName('adopted'), uniqueName('adopted')];
        const all = topics.map((topic) => ({ topic }));
        await services().createTopics(...topics);
        await run(async () => {
          // While this one runs, the client fetches both backlogs.
          if (seen.length === 2)
            for (const topic of [...topics, service.topic])
              await send('abcdefghijklmnopqrst', topic);
          if (seen.length !== 12) return;
          if (what.startsWith('outlasts')) return sleep(7_000);
          consumer.pause(all);
          setImmediate(() => consumer.resume(all));
        }, [service.topic, ...topics]);
        await untilCommitted(1);
        await send('b');
        for (const topic of topics) await untilCommitted(20, topic);
        await untilCommitted(22);
        expect(seen).toHaveLength(62);
      },
    );

    // These mostly wait. A group has only three, because each consumer blocks one of Node's four threads.
    describe('over many commits', () => {
      afterAll(disconnect);

      it.concurrent('has its patterns, topics that it adds later, and topics that stay on Kafka', async () => {
        const forTopic = (name: string) => (name.endsWith('.left') ? false : undefined);
        const { topic, kafka, consumer, send, run, untilSeen, untilCommitted } = await setUp('ab', {
          options: { forTopic },
        });
        const later = uniqueName('adopted');
        await services().createTopics(`${topic}.left`, later);
        await run(undefined, [new RegExp(`^${topic}.*`)]);
        await untilCommitted(2);
        await send('c', `${topic}.left`);
        await untilCommitted(1, `${topic}.left`);
        await consumer.subscribe({ topics: [later] });
        // If its new queue takes long, the topic comes from Kafka meanwhile.
        await eventually(kafka.millrace.status, ({ ok, topics }) => ok && topics.length === 2);
        await untilCommitted(0, later);
        await send('d', later);
        expect(await untilSeen('ABcD')).toBe('ABcD');
      });

      it.concurrent('handles nothing, and says so, while Kafka refuses its commits unseen', async () => {
        let isRefused = false;
        const change = (kafka: Kafka): void => {
          const create = kafka.consumer.bind(kafka);
          kafka.consumer = (config) => {
            const consumer = create(config);
            const { commitOffsets } = consumer;
            consumer.commitOffsets = async (offsets) =>
              isRefused ? undefined : commitOffsets.call(consumer, offsets);
            return consumer;
          };
        };
        const { kafka, send, run, untilSeen, untilCommitted } = await setUp('a', { change });
        await run();
        await untilCommitted(1);
        isRefused = true;
        const reason = expect.stringContaining('has not stored the commit');
        await untilMatches(async () => kafka.millrace.status(), {
          topics: [{ state: 'waiting', reason }],
        });
        await send('b');
        isRefused = false;
        expect(await untilSeen('AB')).toBe('AB');
      });

      it.concurrent('goes on after one of its topics is deleted', async () => {
        const { topic, groupId, send, run, untilSeen, untilCommitted } = await setUp('a');
        const other = uniqueName('adopted');
        await services().createTopics(other);
        await send('a', other);
        await run(undefined, [topic, other]);
        await untilCommitted(1, other);
        await services().withAdmin((admin) => admin.deleteTopics({ topics: [other] }));
        // Each commit has another mark. Had they all counted as refused, it would have stopped by now.
        const marks = new Set<unknown>();
        await eventually(
          () => services().withAdmin((admin) => admin.fetchOffsets({ groupId, topics: [topic] })),
          ([found]) => marks.add(found!.partitions[0]!.metadata).size > 8,
        );
        await send('b');
        expect(await untilSeen('AAB')).toBe('AAB');
      });
    });

    describe('while Millrace is away', () => {
      afterAll(disconnect);

      it.concurrent('starts at the offset 0 after a reset, although it would otherwise start at the end', async () => {
        const config = { 'auto.offset.reset': 'latest' };
        // Without Millrace, only the commit says where to start.
        const options = { url: 'http://127.0.0.1:1', startCheckSeconds: 0.1 };
        const { topic, groupId, run, untilSeen } = await setUp('ab', { config, options });
        const partitions = [{ partition: 0, offset: '0' }];
        await services().withAdmin((admin) => admin.setOffsets({ groupId, topic, partitions }));
        await run();
        expect(await untilSeen('ab')).toBe('ab');
      });

      it.concurrent('skips nothing without Millrace if the client hides that a seek has failed', async () => {
        const change = (kafka: Kafka): void => {
          const create = kafka.consumer.bind(kafka);
          kafka.consumer = (config) => {
            const consumer = create(config);
            const { seek } = consumer;
            let seeks = 0;
            consumer.seek = (to) =>
              seek.call(consumer, (seeks += 1) > 1 ? to : { ...to, offset: '2' });
            return consumer;
          };
        };
        const options = { url: 'http://127.0.0.1:1', startCheckSeconds: 0.1 };
        const { seen, run, untilCommitted } = await setUp('abc', { change, options });
        await run();
        await untilCommitted(3);
        expect(seen).toEqual(['a', 'b', 'c']);
      });

      it.concurrent('goes on at the start of the log if its offset expires before the first fetch', async () => {
        let hasSought = false;
        const change = (kafka: Kafka): void => {
          const create = kafka.consumer.bind(kafka);
          kafka.consumer = (config) => {
            const consumer = create(config);
            const { seek } = consumer;
            consumer.seek = (to) => ((hasSought = true), seek.call(consumer, to));
            return consumer;
          };
        };
        const options = { url: 'http://127.0.0.1:1', startCheckSeconds: 0.1 };
        const config = { 'auto.offset.reset': 'latest' };
        const service = await setUp('abcd', { change, config, options });
        const { consumer, topic, groupId, seen } = service;
        const at = (offset: string) => ({ topic, partitions: [{ partition: 0, offset }] });
        await services().withAdmin((admin) => admin.setOffsets({ groupId, ...at('0') }));
        consumer.pause([{ topic, partitions: [0] }]);
        await service.run();
        await eventually(() => hasSought, Boolean);
        await services().withAdmin((admin) =>
          admin.fetchTopicOffsets(topic).then(() => admin.deleteTopicRecords(at('2'))),
        );
        consumer.resume([{ topic }]);
        await eventually(
          () => service.send('z'),
          () => seen.includes('z'),
        );
        expect(seen.slice(0, 2)).toEqual(['c', 'd']);
      });
    });

    it('refuses a second subscription to a topic, and a second run, and goes on', async () => {
      const { consumer, topic, run, untilSeen } = await setUp('a');
      await consumer.subscribe({ topic });
      await expect(consumer.subscribe({ topic })).rejects.toThrow('Invalid argument');
      const first = run(undefined, []);
      await expect(consumer.run({ eachMessage: async () => {} })).rejects.toThrow(
        'already running',
      );
      await first;
      await untilSeen('A');
    });

    it('commits no job without an argument after it has returned to Kafka', async () => {
      const config = { 'enable.auto.commit': false };
      const { topic, consumer, kafka, run, commit, untilSeen } = await setUp('ab', { config });
      await run(({ message }) => {
        if (message.offset === '0') throw new Error('It is bad.');
      });
      await untilSeen('AB');
      consumer.pause([{ topic }]);
      consumer.seek({ topic, partition: 1, offset: '0' });
      await eventually(kafka.millrace.status, ({ topics }) => topics.length === 0);
      await consumer.commitOffsets(undefined as never);
      await consumer.disconnect();
      expect(await commit()).toBe(0);
    });

    it('obeys a pause in a rebalance callback that is set on its client', async () => {
      const paused = Promise.withResolvers<void>();
      type Functions = { assign(all: Assignment): void };
      const rebalance = ({ code }: { code: number }, all: Assignment, { assign }: Functions) => {
        if (code !== ASSIGN) return;
        assign(all);
        consumer.pause([{ topic }]);
        paused.resolve();
      };
      const common = { rebalance_cb: rebalance };
      const { topic, consumer, seen, run, untilSeen, untilCommitted }: Service = await setUp('a', {
        common,
      });
      await run();
      await paused.promise;
      await untilCommitted(0);
      expect([consumer.paused(), seen]).toEqual([[{ topic, partitions: [0] }], []]);
      consumer.resume([{ topic }]);
      await untilSeen('A');
    });

    it.each(['A', 'a'])('can be disconnected by the handler of %s', async (expected) => {
      const options = { graceSeconds: 600, forTopic: () => expected === 'A' && {} };
      const { consumer, seen, run, commit, untilCommitted } = await setUp('aa', { options });
      const meanwhile = Promise.withResolvers<number>();
      await run(async () => {
        if (seen.length === 2) meanwhile.resolve(await consumer.disconnect().then(() => commit()));
      });
      // A job is committed only once its queue has confirmed it.
      expect(await meanwhile.promise).toBeGreaterThanOrEqual(expected === 'a' ? 1 : 0);
      await untilCommitted(2);
      expect(seen).toEqual([expected, expected]);
    });

    it.each([
      ['joins its group only after the checks of its start', {}, 1],
      ['never joins its group if Millrace refuses the key', { apiKey: 'mr_wrong' }, 0],
    ])('%s', async (_, options, joins) => {
      const { consumer, topic, run } = await setUp('a', { options });
      const subscriptions: unknown[] = [];
      const client: EventEmitter = Reflect.get(consumer, '_getInternalClient')();
      client.on('subscribed', (topics) => subscriptions.push(topics));
      await consumer.subscribe({ topics: [topic] });
      expect(subscriptions).toEqual([]);
      const error = await run(undefined, []).catch(String);
      expect([subscriptions.length, /cannot start/.test(error ?? '')]).toEqual([joins, !joins]);
    });
  },
);
