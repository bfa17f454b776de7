import { RejectMessage, SnoozeMessage } from '@millrace/client';
import { MillraceContext, MillraceServer, type MillraceServerOptions } from '@millrace/nest/kafka';
import {
  Catch,
  Controller,
  Inject,
  Module,
  Scope,
  UseFilters,
  UseGuards,
  UseInterceptors,
  type ArgumentsHost,
  type Type,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  CONTEXT,
  Ctx,
  EventPattern,
  KafkaContext,
  KafkaRetriableException,
  MessagePattern,
  Payload,
  Transport,
  type RequestContext,
} from '@nestjs/microservices';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import type { Consumer, Kafka, Message } from 'kafkajs';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { EMPTY, lastValueFrom, map, mergeMap, of, tap, throwError, timer } from 'rxjs';

import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { produce } from '../../support/produce.js';
import { untilMatches } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { useServices } from '../support/nest-clients.js';

const millrace = useMillrace();

const STRUCTURED = { specversion: '1.0', id: 'e1', source: '/shop', type: 'paid', tenant: 'acme' };
const BINARY = { ce_specversion: '1.0', ce_id: 'e2', ce_source: '/shop', ce_type: 'paid' };
const FORMS: Message[] = [
  { key: 'k', value: '{"total": 1e2,\n "long": 12345678901234567890}' },
  { value: '[1]' },
  { value: '{no JSON' },
  { value: '42' },
  { key: '', value: '' },
  { key: 'deleted', value: null },
  { key: Buffer.from([0, 255]), value: Buffer.from([0, 0, 0, 0, 7, 2, 97]) },
  { key: '{"id":1}', value: Buffer.from([255, 254, 0]), timestamp: '1700000000000' },
  { value: JSON.stringify({ ...STRUCTURED, data: { total: 1 } }) },
  { value: '{}', headers: { 'content-type': 'application/cloudevents+json' } },
  { value: '{"total":2}', headers: { ...BINARY, 'content-type': 'text/plain', ce_time: 'no' } },
  {
    value: 'x',
    headers: { Twice: ['a', 'b'], empty: '', json: '{"a":1}', bytes: Buffer.from([0, 1]), ü: 'ü' },
  },
  { value: 'x'.repeat(100_000) },
];

describe('MillraceServer', () => {
  const services = useServices(millrace);
  // Jest runs no `afterEach` for concurrent tests.
  afterAll(() => services().stop());
  const client = () => millrace().library();
  /** On a busy machine, a start with the default would go on without its queue. */
  const connection = () => ({ ...millrace().connection(), startCheckSeconds: 600 });
  const send = (topic: string, ...messages: Message[]) =>
    produce(millrace().installation.kafka.brokers, topic, messages);
  const untilLength = (list: readonly unknown[], length: number) =>
    eventually(
      () => list.length,
      (count) => count >= length,
    );

  async function newTopic(): Promise<string> {
    const topic = uniqueName('adopted');
    await services().createTopics(topic);
    return topic;
  }

  const optionsOf = (group: string) => ({
    ...services().optionsOf(group),
    subscribe: { fromBeginning: true },
  });

  const onKafka = (controller: Type, more = {}) =>
    services().start(
      { controllers: [controller] },
      { transport: Transport.KAFKA, options: { ...optionsOf(uniqueName('plain')), ...more } },
    );

  async function commitOf(groupId: string, topic: string): Promise<number> {
    const [found] = await services().withAdmin((admin) =>
      admin.fetchOffsets({ groupId, topics: [topic] }),
    );
    return Number(found!.partitions[0]!.offset);
  }

  async function onMillrace(controller: Type, own: MillraceServerOptions = {}, more = {}) {
    const group = uniqueName('replaced');
    const options = { ...connection(), adoptTopics: true, ...own };
    const strategy = new MillraceServer({ ...optionsOf(group), ...more }, options);
    const service = await services().start({ controllers: [controller] }, { strategy });
    return {
      ...service,
      strategy,
      group,
      untilCommitted: (topic: string, offset: number) =>
        eventually(
          () => commitOf(group, topic),
          (committed) => committed === offset,
        ),
      queueOf: (topic: string) => client().queue(`${group}.${topic}`),
    };
  }

  const deadJobs = async (queue: ReturnType<ReturnType<typeof client>['queue']>, count: number) =>
    (
      await eventually(
        () =>
          client().request('GET', '/v1/subscriptions/{id}/dead-letters', {
            params: { id: queue.id },
          }),
        ({ data }) => data.length === count,
      )
    ).data.toSorted((a, b) => a.offset - b.offset);

  it.concurrent.each([
    ['its parser', {}],
    ['keepBinary', { parser: { keepBinary: true } }],
  ])(
    "gives a handler what Nest's transport does with %s, also from a dead letter",
    async (_, more) => {
      const topic = await newTopic();
      const got = { kafka: [] as unknown[], first: [] as unknown[], retried: [] as unknown[] };
      const ids: string[][] = [[], []];
      let isMended = false;
      @Controller()
      class Handlers {
        @EventPattern<string>(topic)
        handle(@Payload() data: unknown, @Ctx() context: KafkaContext): void {
          // kafkajs adds the facts of the record's batch.
          const shown = JSON.stringify([data, context.getMessage()], (name, value) =>
            name === 'batchContext' ? undefined : value,
          );
          const list =
            context instanceof MillraceContext ? (isMended ? 'retried' : 'first') : 'kafka';
          got[list].push([JSON.parse(shown), context.getTopic(), context.getPartition()]);
          if (!(context instanceof MillraceContext)) return;
          const { id, offset } = context.getJob();
          ids[isMended ? 1 : 0]![offset] = id;
          if (!isMended) throw new RejectMessage('Not yet.');
        }
      }
      await send(topic, ...FORMS);
      const [, { queueOf }] = await Promise.all([
        onKafka(Handlers, more),
        onMillrace(Handlers, {}, more),
      ]);
      await deadJobs(queueOf(topic), FORMS.length);
      isMended = true;
      await client().subscriptions.retry(queueOf(topic).id, { state: 'dead' });
      await Promise.all(Object.values(got).map((list) => untilLength(list, FORMS.length)));

      for (const list of [got.first, got.retried])
        expect(list).toEqual(expect.arrayContaining(got.kafka));
      expect(ids[0]).toEqual(ids[1]);
    },
  );

  it('runs guards, interceptors, pipes, request scope, Observables and the deserializer', async () => {
    const topic = await newTopic();
    const steps: unknown[] = [];
    @Controller({ scope: Scope.REQUEST })
    class Handlers {
      constructor(@Inject(CONTEXT) private readonly request: RequestContext) {}

      @EventPattern<string>(topic)
      @UseGuards({ canActivate: () => steps.push('guard') > 0 })
      @UseInterceptors({
        intercept: (_, next) => next.handle().pipe(tap(() => steps.push('after'))),
      })
      handle(@Payload({ transform: (text: string) => `${text} piped` }) data: string) {
        return timer(20).pipe(map(() => steps.push(data, this.request.getData())));
      }
    }
    const deserializer = {
      deserialize: ({ value }: { value: string }) => ({ pattern: topic, data: `read ${value}` }),
    };
    const { queueOf } = await onMillrace(Handlers, {}, { deserializer });
    await send(topic, { value: 'a' });
    await client().waitUntilEmpty(queueOf(topic).id);
    expect(steps).toEqual(['guard', 'read a piped', 'read a', 'after']);
  });

  it("keeps the handler's own error, and obeys its verdict whatever a filter does", async () => {
    const topic = await newTopic();
    const attempts: string[] = [];
    @Catch()
    class Hiding {
      catch(error: Error) {
        if (error.message === 'Ignore it.') return EMPTY;
        return throwError(() => ({ status: 'error' }));
      }
    }
    @Controller()
    @UseFilters(Hiding)
    class Handlers {
      @EventPattern<string>(topic, { millrace: { queue: { retry: { maxAttempts: 2 } } } })
      chargeCard(@Payload() what: string, @Ctx() context: MillraceContext): unknown {
        const isAgain = attempts.includes(`${what} 1`);
        attempts.push(`${what} ${context.getJob().attempts}`);
        if (what === 'throw') throw new RangeError('No amount.');
        if (what === 'stream')
          return of(1).pipe(mergeMap(() => throwError(() => new Error('Late.'))));
        if (what === 'reject') throw new RejectMessage('Never.');
        if (what === 'snooze' && !isAgain) throw new SnoozeMessage(0);
        if (what === 'ignored') throw new Error('Ignore it.');
        return what === 'commit' && context.getConsumer().commitOffsets([]);
      }
    }
    const all = ['throw', 'stream', 'reject', 'commit', 'snooze', 'ignored'];
    await send(topic, ...all.map((value) => ({ key: value, value })));
    const retry = { backoffSeconds: [] };
    const queue = (await onMillrace(Handlers, { queue: { retry } })).queueOf(topic);

    const dead = await deadJobs(queue, 3);
    await client().waitUntilEmpty(queue.id);
    expect(dead.map(({ error }) => error.message)).toEqual([
      'RangeError: No amount.',
      'Late.',
      'Never.',
    ]);
    const letter = await millrace().must(
      'GET',
      `/v1/subscriptions/${queue.id}/dead-letters/${dead[0]!.id}`,
    );
    expect(letter).toMatchObject({ debug: { stack: expect.stringContaining('chargeCard') } });
    expect(attempts.toSorted().join()).toBe(
      'commit 1,ignored 1,reject 1,snooze 1,snooze 1,stream 1,stream 2,throw 1,throw 2',
    );
  });

  it("goes on past a bad record with a key, where Nest's transport stops the partition", async () => {
    const topic = await newTopic();
    const seen = { kafka: [] as string[], millrace: [] as string[] };
    @Controller()
    class Handlers {
      @EventPattern<string>(topic)
      handle(@Payload() value: string, @Ctx() context: KafkaContext): void {
        seen[context instanceof MillraceContext ? 'millrace' : 'kafka'].push(value);
        if (value.startsWith('bad')) throw new Error('It is bad.');
      }
    }
    const keys = { bad: 'a', 'behind it': 'a', 'bad too': null, 'no key': null, good: 'b' };
    await send(topic, ...Object.entries(keys).map(([value, key]) => ({ key, value })));
    const retry = { backoffSeconds: [3_600] };
    const [, { queueOf }] = await Promise.all([
      onKafka(Handlers),
      onMillrace(Handlers, { queue: { retry } }),
    ]);
    await untilLength(seen.kafka, 3);
    await eventually(
      () => client().subscriptions.stats(queueOf(topic).id),
      (stats) => 'retrying' in stats && stats.retrying === 2 && seen.millrace.includes('good'),
    );
    expect(new Set(seen.kafka)).toEqual(new Set(['bad']));
    expect(seen.millrace).toEqual(['bad', 'bad too', 'good']);
  });

  it('runs one handler at a time over all topics, and leaves one on Kafka', async () => {
    const [one, other, wide, left] = await Promise.all([
      newTopic(),
      newTopic(),
      newTopic(),
      newTopic(),
    ]);
    const [ended, together] = [[] as string[], Promise.withResolvers<void>()];
    let [running, most, arrived] = [0, 0, 0];
    @Controller()
    class Handlers {
      @EventPattern([one, other])
      async shared(@Payload() value: string): Promise<void> {
        most = Math.max(most, (running += 1));
        // It takes some time, so that another handler could overlap.
        await sleep(10);
        running -= 1;
        ended.push(value);
      }

      @EventPattern<string>(wide, { millrace: { concurrency: 2 } })
      async wide(): Promise<void> {
        if ((arrived += 1) === 2) together.resolve();
        await together.promise;
      }

      @EventPattern<string>(left, { millrace: false })
      left(@Ctx() context: KafkaContext): void {
        ended.push(context.constructor.name);
      }
    }
    const some = Array.from('abcde', (key) => ({ key, value: key }));
    await Promise.all([one, other, wide].map((topic) => send(topic, ...some)));
    await send(left, { value: 'x' });
    await onMillrace(Handlers);
    await Promise.all([untilLength(ended, 11), together.promise]);
    expect([most, ended.includes('KafkaContext')]).toEqual([1, true]);
  });

  it('finishes and acknowledges its running job when a microservice closes', async () => {
    const [topic, started] = [await newTopic(), Promise.withResolvers<void>()];
    @Controller()
    class Handlers {
      @EventPattern<string>(topic)
      async handle(@Ctx() context: MillraceContext): Promise<void> {
        const stopping = once(context.getWorkContext().stopping, 'abort');
        started.resolve();
        await stopping;
      }
    }
    await send(topic, { value: 'last' });
    const { close, group } = await onMillrace(Handlers);
    await started.promise;
    await close();
    expect(await commitOf(group, topic)).toBe(1);
  });

  it("lets its jobs end before a hybrid application's modules close", async () => {
    const [topic, group] = [await newTopic(), uniqueName('replaced')];
    const [steps, started] = [[] as string[], Promise.withResolvers<void>()];
    @Controller()
    class Handlers {
      @EventPattern<string>(topic)
      async handle(@Ctx() context: MillraceContext): Promise<void> {
        const stopping = once(context.getWorkContext().stopping, 'abort');
        started.resolve();
        await stopping;
        steps.push('handled');
      }

      onModuleDestroy(): void {
        steps.push('destroyed');
      }
    }
    @Module({ controllers: [Handlers] })
    class App {}
    await send(topic, { value: 'a' }, { value: 'b' });
    const app = await NestFactory.create(App, new FastifyAdapter(), { logger: false });
    const strategy = new MillraceServer(optionsOf(group), { ...connection(), adoptTopics: true });
    app.connectMicroservice({ strategy });
    try {
      await app.init();
      await app.startAllMicroservices();
      await started.promise;
    } finally {
      await app.close();
    }
    expect(steps).toEqual(['handled', 'destroyed']);
    expect(await commitOf(group, topic)).toBe(1);
    // Without a member, the backlog is the group's lag, which Millrace learns a little later.
    await untilMatches(() => client().subscriptions.stats(`${group}.${topic}`), {
      backlog: 1,
      retrying: 0,
    });
  });

  it('lets a handler with its own timeout run while the shared slot is taken', async () => {
    const [one, other, timed] = await Promise.all([newTopic(), newTopic(), newTopic()]);
    const [taken, ran, ended] = [
      Promise.withResolvers<void>(),
      Promise.withResolvers<void>(),
      [] as string[],
    ];
    @Controller()
    class Handlers {
      @EventPattern([one, other])
      shared(): Promise<unknown> {
        taken.resolve();
        return ran.promise.then(() => ended.push('shared'));
      }

      @EventPattern<string>(timed, { millrace: { timeoutSeconds: 60 } })
      timed(): void {
        ended.push('timed');
        ran.resolve();
      }
    }
    const { queueOf } = await onMillrace(Handlers);
    await send(one, { value: 'x' });
    await taken.promise;
    await send(timed, { value: 'x' });
    await client().waitUntilEmpty(queueOf(one).id);
    expect(ended).toEqual(['timed', 'shared']);
  });

  it("names an emit's cause in headers that change nothing else", async () => {
    const [topic, next] = await Promise.all([newTopic(), newTopic()]);
    const kafka = await services().plainClient();
    const causes: string[] = [];
    @Controller()
    class Handlers {
      @EventPattern<string>(topic)
      handle(@Ctx() context: MillraceContext): void {
        causes.push(context.getJob().id);
        // It does not wait, so Nest serializes after the handler's end.
        kafka.emit(next, { ...STRUCTURED, data: { total: 1 } });
      }
    }
    await client().topics.put(next, {}, { adopt: true });
    const queue = await millrace().createQueue(next, { start: 'earliest' });
    const { queueOf } = await onMillrace(Handlers);
    await send(topic, { value: '{}' });
    await untilLength(causes, 1);
    const peek = (count: number) =>
      eventually(
        () =>
          client().request('GET', '/v1/queues/{id}/peek', {
            params: { id: queue },
            query: { limit: 2 },
          }),
        ({ messages }) => messages.length === count,
      );
    await peek(1);
    await lastValueFrom(kafka.emit(next, { ...STRUCTURED, data: { total: 1 } }));

    const [inside, outside] = (await peek(2)).messages.map(({ event }) => event);
    expect(outside).toMatchObject({ id: 'e1', tenant: 'acme', data: { total: 1 } });
    expect(inside).toEqual({
      ...outside,
      correlationid: causes[0],
      causationid: causes[0],
      causationsubscription: queueOf(topic).id,
    });
    const timeline = await client().timeline(causes[0]!);
    expect(JSON.stringify(timeline)).toContain(next);
  });

  it('reads a topic without its queue until somebody adopts it, and says so to a health check', async () => {
    const [topic, sources] = [await newTopic(), [] as string[]];
    @Controller()
    class Handlers {
      @EventPattern<string>(topic)
      handle(@Ctx() context: KafkaContext): void {
        sources.push(context.constructor.name);
      }
    }
    const { strategy } = await onMillrace(Handlers, { adoptTopics: false });
    await send(topic, { value: 'first' });
    await untilLength(sources, 1);
    expect(strategy.millraceStatus()).toMatchObject({
      ok: false,
      topics: [{ state: 'kafka', reason: expect.stringContaining('millrace topics adopt') }],
    });
    await client().topics.put(topic, {}, { adopt: true });
    await eventually(
      () => strategy.millraceStatus(),
      ({ ok }) => ok,
    );
    await send(topic, { value: 'second' });
    await untilLength(sources, 2);
    expect(sources).toEqual(['MillraceContext', 'MillraceContext']);
  });

  it('takes no record for handled that has missed a handler', async () => {
    const topic = await newTopic();
    @Controller()
    class Handlers {
      @EventPattern<string>(topic)
      first(): unknown {
        return EMPTY;
      }

      @EventPattern<string>(topic)
      second(): unknown {
        // It fails after the first has ended.
        return timer(0).pipe(mergeMap(() => throwError(() => new Error('The second has failed.'))));
      }
    }
    const deserialize = ({ value }: { value: string }) => ({ pattern: value, data: {} });
    await send(topic, { value: topic }, { value: 'unknown' });
    const own = { queue: { retry: { maxAttempts: 1 } } };
    const { queueOf } = await onMillrace(Handlers, own, { deserializer: { deserialize } });
    const errors = (await deadJobs(queueOf(topic), 2)).map(({ error }) => error.message);
    expect(errors).toHaveLength(2);
    expect(errors).toEqual(
      expect.arrayContaining([
        expect.stringContaining('The second has failed.'),
        expect.stringContaining('has no handler for its pattern'),
      ]),
    );
  });

  it.concurrent.each(['bindEvents', 'handleEvent', 'handleMessage'] as const)(
    'serves a subclass that replaces %s',
    async (method) => {
      const [topic, seen] = [await newTopic(), [] as string[]];
      const handle = async (value: unknown): Promise<void> => {
        if (value === 'bad') throw new Error('It is bad.');
        seen.push(String(value));
      };
      @Controller()
      class Handlers {
        @EventPattern<string>(method === 'bindEvents' ? 'by-type' : topic)
        handle(@Payload() value: string): Promise<void> {
          return handle(value);
        }
      }
      class OwnServer extends MillraceServer {}
      const methods = {
        async bindEvents(this: OwnServer, consumer: Consumer) {
          await consumer.subscribe({ topics: [topic], fromBeginning: true });
          await consumer.run({ eachMessage: this.getMessageHandler() });
        },
        handleEvent: (_: string, { data }: { data: string }) => handle(data),
        // Its context lacks the heartbeat, as in code that was written for Nest 8.
        handleMessage(this: OwnServer, { message }: { message: Message }) {
          const context = new KafkaContext([message, 0, topic] as never);
          return this.handleEvent(topic, { pattern: topic, data: String(message.value) }, context);
        },
      };
      Object.assign(OwnServer.prototype, { [method]: methods[method] });
      const deserialize = ({ value }: { value: string }) => ({ pattern: 'by-type', data: value });
      const group = uniqueName('replaced');
      const strategy = new OwnServer(
        { ...optionsOf(group), deserializer: { deserialize } },
        { ...connection(), adoptTopics: true, queue: { retry: { maxAttempts: 1 } } },
      );
      await send(topic, { value: 'bad' }, { value: 'good' });
      await services().start({ controllers: [Handlers] }, { strategy });
      await eventually(
        () => commitOf(group, topic),
        (committed) => committed === 2,
      );
      const dead = await deadJobs(client().queue(`${group}.${topic}`), 1);
      expect([seen, dead[0]!.error.message]).toEqual([
        ['good'],
        expect.stringContaining('It is bad.'),
      ]);
    },
  );

  describe("with the examples of Nest's page on Kafka", () => {
    const commit = (context: KafkaContext) =>
      context.getConsumer().commitOffsets([
        {
          topic: context.getTopic(),
          partition: context.getPartition(),
          offset: String(Number(context.getMessage().offset) + 1),
        },
      ]);
    const attemptOf = (context: MillraceContext) =>
      `${String(context.getMessage().value)} ${context.getJob().attempts}`;

    it.concurrent('commits by hand, after a heartbeat and a KafkaRetriableException', async () => {
      const [topic, attempts] = [await newTopic(), [] as string[]];
      @Controller()
      class Handlers {
        @EventPattern<string>(topic)
        async handle(@Payload() value: string, @Ctx() context: MillraceContext): Promise<void> {
          await context.getHeartbeat()();
          if (attempts.push(attemptOf(context)) === 1) throw new KafkaRetriableException('Again.');
          if (value === 'commits') await commit(context);
        }
      }
      await send(topic, { value: 'commits' }, { value: 'buffers' });
      const own = { queue: { retry: { backoffSeconds: [] } } };
      const service = await onMillrace(Handlers, own, { run: { autoCommit: false } });
      await client().waitUntilEmpty(service.queueOf(topic).id);
      // The last commit comes after both records.
      await service.close();
      await service.untilCommitted(topic, 1);
      expect(attempts).toEqual(['commits 1', 'commits 2', 'buffers 1']);
    });

    it.concurrent.each([true, false])(
      'lets a filter republish and commit, with autoCommit: %s',
      async (autoCommit) => {
        const [topic, tries] = [await newTopic(), [] as string[]];
        const countOf = (context: KafkaContext) =>
          Number(context.getMessage().headers?.['retry-count'] ?? 0);
        @Catch()
        class MaxRetries {
          async catch(_: unknown, host: ArgumentsHost): Promise<void> {
            const context = host.switchToRpc().getContext<KafkaContext>();
            const { key, value, headers } = context.getMessage();
            const next = { ...headers, 'retry-count': String(countOf(context) + 1) };
            if (countOf(context) < 2)
              await context
                .getProducer()
                .send({ topic, messages: [{ key, value, headers: next }] });
            await commit(context);
          }
        }
        @Controller()
        class Handlers {
          @EventPattern<string>(topic)
          @UseFilters(MaxRetries)
          handle(@Ctx() context: MillraceContext): void {
            tries.push(`${countOf(context)}: ${attemptOf(context)}`);
            throw new Error('It is bad.');
          }
        }
        await send(topic, { key: 'k', value: 'bad' });
        const { queueOf, untilCommitted } = await onMillrace(Handlers, {}, { run: { autoCommit } });
        await untilCommitted(topic, 3);
        expect(tries).toEqual(['0: bad 1', '1: bad 1', '2: bad 1']);
        await deadJobs(queueOf(topic), 0);
      },
    );

    it.concurrent('pauses and resumes a topic through its consumer', async () => {
      const [topic, other] = await Promise.all([newTopic(), newTopic()]);
      const attempts: string[] = [];
      @Controller()
      class Handlers {
        @EventPattern([topic, other])
        handle(@Payload() value: string, @Ctx() context: MillraceContext): void {
          attempts.push(attemptOf(context));
          if (value === 'pause') context.getConsumer().pause([{ topic }]);
          if (value === 'resume') context.getConsumer().resume([{ topic }]);
        }
      }
      await send(topic, { value: 'pause' }, { value: 'held' });
      const { untilCommitted } = await onMillrace(Handlers);
      await untilCommitted(topic, 1);
      await send(other, { value: 'resume' });
      await untilCommitted(topic, 2);
      expect(attempts).toEqual(['pause 1', 'resume 1', 'held 1']);
    });

    it.concurrent('answers and commits requests on Kafka, beside the queues of a RegExp', async () => {
      const [asked, events] = [await newTopic(), await Promise.all([newTopic(), newTopic()])];
      await services().createTopics(`${asked}.reply`);
      const attempts: string[] = [];
      let requests = 0;
      @Controller()
      class Handlers {
        @MessagePattern(asked)
        answer(@Payload() name: string, @Ctx() context: KafkaContext) {
          if ((requests += 1) === 1) throw new KafkaRetriableException('Again.');
          return { key: name, headers: { realm: 'Nest' }, value: [name, context.constructor.name] };
        }

        @EventPattern(new RegExp(`^(${events.join('|')})$`))
        handle(@Ctx() context: MillraceContext): void {
          attempts.push(attemptOf(context));
        }
      }
      const [kafka, { untilCommitted }] = await Promise.all([
        services().plainClient(asked),
        onMillrace(Handlers),
      ]);
      expect(await lastValueFrom(kafka.send(asked, 'ada'))).toEqual(['ada', 'KafkaContext']);
      for (const topic of events) await lastValueFrom(kafka.emit(topic, 'event'));
      await Promise.all([asked, ...events].map((topic) => untilCommitted(topic, 1)));
      expect([requests, attempts]).toEqual([2, ['event 1', 'event 1']]);
    });

    it('has a status, and unwraps its client and consumer', async () => {
      const [topic, statuses] = [await newTopic(), [] as string[]];
      @Controller()
      class Handlers {
        @EventPattern<string>(topic)
        handle(): void {}
      }
      const { strategy, close } = await onMillrace(Handlers);
      strategy.status.subscribe((status) => statuses.push(status));
      const [kafka, consumer] = strategy.unwrap<[Kafka, Consumer]>();
      const admin = kafka.admin();
      await admin.connect();
      expect(await admin.listTopics().finally(() => admin.disconnect())).toContain(topic);
      expect((await consumer.describeGroup()).members).toHaveLength(1);
      await close();
      expect(statuses).toEqual(['connected', 'stopped', 'disconnected']);
    });
  });

  it("does not start on a queue that is not its group's", async () => {
    const [topic, group] = [await millrace().createTopic(), uniqueName('replaced')];
    @Controller()
    class Handlers {
      @EventPattern<string>(topic)
      handle(): void {}
    }
    await client().queue(`${group}.${topic}`, { topic }).ensure();
    const strategy = new MillraceServer(optionsOf(group), connection());
    await expect(services().start({ controllers: [Handlers] }, { strategy })).rejects.toThrow(
      /cannot start.*QUEUES.GROUP_MISMATCH/,
    );
  });

  it('refuses the whole record for a tenant, and with a transform', async () => {
    const topic = await millrace().createTopic();
    const queue = { payload: 'record' };
    const create = (more: object, by = millrace()) =>
      by.call('POST', '/v1/subscriptions', { json: { topic, kind: 'queue', queue, ...more } });
    const tenant = millrace().as(
      await millrace().createKey({ scopes: ['manage'], tenant: 'acme' }),
    );
    const transform = { omit: ['secret'] };
    const id = await millrace().createQueue(topic, { queue });
    const answers = [
      await create({}, tenant),
      await create({ transform }),
      await millrace().call('PATCH', `/v1/subscriptions/${id}`, { json: { transform } }),
    ];
    for (const { body } of answers) expect(body['code']).toBe('SUBSCRIPTIONS.SETTING_FORBIDDEN');
  });
});
