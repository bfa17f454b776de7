import { MillraceError, type CloudEvent } from '@millrace/client';
import {
  KafkaEvent,
  type CommandName,
  type DomainEventName,
  type MillraceKafka,
} from '@millrace/nest/kafka';
import { Controller } from '@nestjs/common';
import { Ctx, EventPattern, KafkaContext, MessagePattern, Payload } from '@nestjs/microservices';
import kafkajs from 'kafkajs';
import { startBroker } from 'millrace-broker';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pDefer from 'p-defer';
import { lastValueFrom, type Observable } from 'rxjs';

import { domainEvents, publicCommands } from '#kafka/contracts/index.js';
import { MillraceClient, uniqueName } from '../support/client.js';
import { eventually } from '../support/eventually.js';
import { startInstallation } from '../support/installation.js';
import { layout, useMillrace } from '../support/use-millrace.js';
import { commandCases, type CommandCase } from './support/command-cases.js';
import { NestServices, type Send } from './support/nest-kafka.js';

const millrace = useMillrace();

const commandNames = publicCommands.map(({ name }) => name);
const sendWith =
  (client: MillraceKafka): Send =>
  (command, request) =>
    lastValueFrom(client.send(command, request));
const failureOf = (sent: Observable<unknown>) =>
  lastValueFrom(sent).then(
    () => undefined,
    (error: MillraceError) => error,
  );

/** Gives each test, or with `afterAll` all of them, services that stop at the end. */
function useServices(after = afterEach, rest = millrace): () => NestServices {
  let services: NestServices | undefined;
  after(() => services?.stop());
  return () => (services ??= new NestServices(rest().installation));
}

type Client = [name: string, connect: (services: NestServices) => Promise<Send>];
const withOptions: Client = [
  "with the package's options",
  async (services) => sendWith(await services.connect()),
];
const plain: Client = ['without the package', (services) => services.connectWithoutPackage()];

/** Nest's client sends every public command. */
function testEveryCommand(rest: () => MillraceClient, clients: readonly Client[]): void {
  describe.each(clients)("from Nest's client %s", (_name, connect) => {
    const services = useServices(afterAll, rest);
    let send: Send;
    beforeAll(async () => {
      send = await connect(services());
    });

    // A command without a case fails here.
    it.each(commandNames)('%s', async (name) => {
      expect.hasAssertions();
      const run = commandCases[name as CommandName] as CommandCase<CommandName>;
      await run((request) => send(name, request) as Promise<never>, rest());
    });
  });
}

// test/kafka/run.mjs also runs these on Apache Kafka, with and without automatic topic creation.
describe('commands over Kafka', () => {
  testEveryCommand(millrace, layout === 'together' ? [withOptions, plain] : [withOptions]);

  describe('that Millrace refuses', () => {
    const services = useServices();

    it('fail with a MillraceError that has the code of REST', async () => {
      const id = await millrace().createStream(await millrace().createTopic({ partitions: 1 }));
      const apiKey = await millrace().createKey({ scopes: ['publish'] });
      const client = await services().connect({ apiKey });
      const pause = 'subscriptions.subscription.pause.v1';

      const error = await failureOf(client.send(pause, { id }));
      expect(error).toBeInstanceOf(MillraceError);
      expect(error).toMatchObject({ code: 'AUTH.SCOPE_MISSING', transient: false });
      expect(await millrace().must('GET', `/v1/subscriptions/${id}`)).toMatchObject({
        status: 'active',
      });
      const publish = client.send('ingest.events.publish.v1', { topic: 42 } as never);
      expect(await failureOf(publish)).toMatchObject({ code: 'REQUEST.INVALID' });
    });
  });

  describe('and domain events', () => {
    const services = useServices();

    it('@EventPattern makes its event the cause of an emit and a command that it does not await', async () => {
      const topic = uniqueName('orders');
      await services().createTopics(topic);
      await millrace().createTopic({}, topic);
      const kafka = await services().connect();
      const events: CloudEvent[] = [];
      let replied: Promise<unknown> | undefined;
      @Controller()
      class Listener {
        @EventPattern<string>(topic)
        onEvent(@Payload() event: CloudEvent): void {
          if (events.push(event) > 1) return;
          kafka.emit(topic, 'next');
          const next = { specversion: '1.0', id: '2', source: '/test', type: 'next' };
          replied = lastValueFrom(
            kafka.send('ingest.events.publish.v1', { topic, events: [next] }),
          );
        }
      }
      await lastValueFrom(kafka.emit(topic, new KafkaEvent({ id: 'ö', tenant: 'red', data: 1 })));
      await services().serve(Listener);

      await eventually(() => events[2], Boolean);
      await replied;
      const stored = millrace().library().tail(topic, { from: 'earliest' });
      const { messageId } = (await stored.next().finally(() => stored.return())).value!;
      for (const effect of events.slice(1))
        expect(effect).toMatchObject({ correlationid: messageId, causationid: messageId });
    });

    it('@EventPattern gets each change of a subscription as a CloudEvent', async () => {
      const events: CloudEvent<{ id?: string }>[] = [];
      @Controller()
      class Listener {
        @EventPattern(domainEvents.map(({ name }) => name))
        onEvent(@Payload() event: CloudEvent<{ id?: string }>): void {
          events.push(event);
        }
      }
      const topic = await millrace().createTopic({ partitions: 1 });
      const id = await millrace().createStream(topic);
      await services().serve(Listener);
      const path = `/v1/subscriptions/${id}`;
      await millrace().must('POST', `${path}/pause`);
      await millrace().must('POST', `${path}/resume`);
      await millrace().must('PATCH', path, { json: { filter: { exact: { type: 'x' } } } });
      await millrace().must('DELETE', path);

      const told = (name: DomainEventName) =>
        eventually(() => events.find(({ type, data }) => type === name && data.id === id), Boolean);
      expect(await told('subscriptions.subscription.created.v1')).toMatchObject({
        specversion: '1.0',
        data: { topic },
      });
      expect(await told('subscriptions.subscription.paused.v1')).toMatchObject({
        data: { status: 'paused' },
      });
      await told('subscriptions.subscription.resumed.v1');
      await told('subscriptions.subscription.updated.v1');
      await told('subscriptions.subscription.deleted.v1');
    });
  });
});

/** These tests are about the package and Kafka, so the layout of Millrace makes no difference. */
function testThePackage(): void {
  const services = useServices();

  /** A stand-in for Millrace under another prefix, and for another service. */
  async function standIn(reply: (context: KafkaContext) => unknown) {
    const prefix = `${uniqueName('stand-in')}.`;
    const [command, other] = [`${prefix}catalog.topic.list.v1`, `${prefix}other`];
    @Controller()
    class Replier {
      @MessagePattern([command, other])
      onRequest(@Ctx() context: KafkaContext): unknown {
        return reply(context);
      }
    }
    await services().createTopics(command, other, `${other}.reply`);
    await services().serve(Replier);
    return { prefix, other };
  }

  it('gives each instance of each service its own replies, while others come and go', async () => {
    const service = uniqueName('billing');
    const name = await millrace().createTopic({ partitions: 1 });
    const ask = async (client: MillraceKafka) => {
      const id = uniqueName('stream');
      const subscription = { topic: name, kind: 'stream' } as const;
      const put = client.send('subscriptions.subscription.put.v1', { id, subscription });
      expect(await lastValueFrom(put)).toMatchObject({ id });
    };
    const all = await Promise.all(
      [{ service }, { service }, { service }, {}].map((options) => services().connect(options)),
    );

    await Promise.all(all.map(ask));
    await Promise.all([all[0]!.close(), ...all.slice(1).map(ask)]);

    const topic = `${millrace().installation.kafka.prefix}reply.${service}`;
    const resource = { type: kafkajs.ConfigResourceTypes.TOPIC, name: topic };
    const { resources } = await services().withAdmin((admin) =>
      admin.describeConfigs({ includeSynonyms: false, resources: [resource] }),
    );
    expect(resources[0]!.configEntries).toContainEqual(
      expect.objectContaining({ configName: 'retention.ms', configValue: '3600000' }),
    );
  });

  it('adds key and deadline to commands, and to no other request', async () => {
    const { prefix, other } = await standIn((context) => ({ got: context.getMessage().headers }));
    const subscribe = { fromBeginning: true };
    const client = await services().connect({ prefix, subscribe, apiKey: 'mr_secret' });
    client.subscribeToResponseOf(other);
    const gotBy = async (pattern: string) =>
      ((await sendWith(client)(pattern, {})) as { got: Record<string, string> }).got;

    const sentAt = Date.now();
    const headers = await gotBy('catalog.topic.list.v1');
    expect(headers['authorization']).toBe('Bearer mr_secret');
    expect(Number(headers['millrace-deadline'])).toBeGreaterThanOrEqual(sentAt + 120_000);
    expect(Number(headers['millrace-deadline'])).toBeLessThanOrEqual(Date.now() + 120_000);
    expect(JSON.stringify(await gotBy(other))).not.toContain('mr_secret');
  });

  it('gets a reply that was written while its consumer was out of its group', async () => {
    const [asked, mayReply] = [pDefer<void>(), pDefer<object>()];
    const { prefix } = await standIn(() => (asked.resolve(), mayReply.promise));
    const client = await services().connect({ prefix, service: 'away' });
    const reply = sendWith(client)('catalog.topic.list.v1', {});
    await asked.promise;
    await client.consumer.stop();
    mayReply.resolve({ data: [] });
    await services().withAdmin((admin) =>
      eventually(
        () => admin.fetchTopicOffsets(`${prefix}reply.away`),
        ([offsets]) => offsets!.high !== '0',
      ),
    );

    await client.consumer.run({ autoCommit: false, eachMessage: client.createResponseCallback() });

    expect(await reply).toEqual({ data: [] });
  });

  it('creates nothing under a wrong prefix, connects later, and times out alone', async () => {
    const prefix = `${uniqueName('nobody')}.`;
    const client = await services().connect({ prefix, timeoutSeconds: 0.2 });
    await expect(client.connect()).rejects.toMatchObject({
      code: 'CLIENT.CONNECTION_FAILED',
      message: expect.stringContaining(prefix),
    });
    const topics = await services().withAdmin((admin) => admin.listTopics());
    expect(topics.filter((topic) => topic.startsWith(prefix))).toEqual([]);

    await services().createTopics(`${prefix}catalog.topic.list.v1`);
    await client.connect();

    expect(await failureOf(client.send('catalog.topic.list.v1', {}))).toMatchObject({
      code: 'TRANSPORT.REQUEST_TIMED_OUT',
      mayBeStored: true,
    });
  });

  it("emits any data unchanged, as CloudEvents in Millrace's streams", async () => {
    const topic = await millrace().createTopic({ partitions: 7 });
    const stream = await millrace().createStream(topic);
    const client = await services().connect({ service: 'shop', producerOnlyMode: true });
    const samples = [{ key: 'k', value: { a: 1 }, headers: {} }, [1], '{"a": 1}', '42', 42, false];
    const attributes = { id: 'e1', type: 'order.placed', subject: '[1, 2]', tenant: 'acme' };
    const bytes = Buffer.from([0, 0, 0, 0, 1, 0x7b, 0x7d]);
    const extensions = { region: '{"eu": 1}' };
    const event = new KafkaEvent({ ...attributes, key: 'order-7', extensions, data: bytes });
    const overRest = await millrace().publish(topic, {}, { key: 'order-7' });

    // `close` waits for events that nobody awaits.
    client.emitBatch(topic, { messages: samples });
    client.emit(topic, event);
    await client.close();

    const { events } = await eventually(
      () =>
        millrace().must<{ events: { partition: number; event: CloudEvent }[] }>(
          'GET',
          `/v1/streams/${stream}/events?waitSeconds=10`,
          { headers: { accept: 'application/json' } },
        ),
      (page) => page.events.length >= samples.length + 2,
    );
    const keyless = events.filter((read) => read.event.partitionkey === undefined);
    for (const data of samples)
      expect(keyless.map((read) => read.event)).toContainEqual(
        expect.objectContaining({ source: '/shop', type: topic, data }),
      );
    expect(events.find((read) => read.event.id === 'e1')).toMatchObject({
      partition: overRest.partition,
      event: { ...attributes, ...extensions, data_base64: bytes.toString('base64') },
    });
  });

  it('gives @EventPattern the events of REST and of emit, which carry no key', async () => {
    const topic = uniqueName('orders');
    await services().createTopics(topic);
    await millrace().createTopic({}, topic);
    const got = new Map<string, { event: CloudEvent; headers: unknown }>();
    @Controller()
    class Listener {
      @EventPattern<string>(topic)
      onEvent(@Payload() event: CloudEvent, @Ctx() context: KafkaContext): void {
        got.set(event.id, { event, headers: context.getMessage().headers });
      }
    }
    const samples = {
      json: { data: { key: 'k', value: 1, pattern: 'p' } },
      string: { data: '{"a": 1}' },
      number: { data: 42 },
      text: { data: '[1, 2]', extensions: { datacontenttype: 'text/plain' } },
      bytes: { data: Buffer.from([0xff, 0xfe, 0x7b]) },
      none: { data: undefined },
    };
    const attributes = { type: 'order.placed', subject: '[1, 2]', tenant: 'acme' };
    for (const [id, { data, ...more }] of Object.entries(samples)) {
      const extensions = { region: '{"eu": 1}', ...('extensions' in more ? more.extensions : {}) };
      await millrace().publish(topic, data, { ...attributes, id, key: '[7]', extensions });
    }
    const client = await services().connect({ producerOnlyMode: true });
    await lastValueFrom(client.emit(topic, new KafkaEvent({ id: 'emitted', data: { n: 1 } })));

    await services().serve(Listener);

    const emitted = await eventually(() => got.get('emitted'), Boolean);
    expect(emitted!.event.data).toEqual({ n: 1 });
    expect(JSON.stringify(emitted!.headers)).not.toContain(millrace().installation.adminKey);
    for (const [id, { data }] of Object.entries(samples)) {
      const { event } = got.get(id)!;
      expect(event).toMatchObject({ ...attributes, partitionkey: '[7]', region: '{"eu": 1}' });
      expect(event.data).toEqual(data);
    }
  });
}

/** Starts an embedded broker, so the passes on Apache Kafka leave these out. */
function testWithoutAutomaticTopics(): void {
  let rest: MillraceClient;
  const toStop: (() => Promise<unknown>)[] = [];
  beforeAll(async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'millrace-no-auto-'));
    toStop.push(() => rm(dataDir, { recursive: true, force: true }));
    const broker = await startBroker({ dataDir, autoCreateTopics: false });
    toStop.push(() => broker.stop());
    const installation = await startInstallation(layout, { kafka: `127.0.0.1:${broker.port}` });
    toStop.push(() => installation.stop());
    rest = new MillraceClient(installation);
  });
  afterAll(async () => {
    for (const stop of toStop.toReversed()) await stop();
  });
  testEveryCommand(() => rest, [withOptions]);
}

if (layout === 'together')
  describe('@millrace/nest/kafka', () => {
    testThePackage();
  });
/** There Millrace has a password, which the test's own broker does not know. */
const isOnGuardedKafka = process.env['MILLRACE_TEST_KAFKA_BROKERS'] !== undefined;
if (layout === 'together' && !isOnGuardedKafka)
  describe('commands on a broker that creates no topics', () => {
    testWithoutAutomaticTopics();
  });
