import { jest } from '@jest/globals';
import type { CloudEvent } from '@millrace/client';
import { KafkaEvent, type MillraceKafka } from '@millrace/nest/kafka';
import { Controller } from '@nestjs/common';
import { Ctx, EventPattern, KafkaContext, MessagePattern, Payload } from '@nestjs/microservices';
import kafkajs from 'kafkajs';
import { lastValueFrom } from 'rxjs';

import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { useMillrace } from '../../support/use-millrace.js';
import { failureOf, sendWith, useServices } from '../support/nest-clients.js';

const millrace = useMillrace();

describe('@millrace/nest/kafka', () => {
  const services = useServices(millrace);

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

  it('keeps the digits of a long integer in a reply', async () => {
    const [topic, data] = [await millrace().createTopic({ partitions: 1 }), { id: 2n ** 63n + 1n }];
    const id = await millrace().createQueue(topic);
    await millrace().publish(topic, data);
    const client = await services().connect({});
    const receive = () => lastValueFrom(client.send('queues.messages.receive.v1', { id }));
    const { messages } = await eventually(receive, (reply) => reply.messages.length > 0);
    expect(messages[0].event.data).toEqual(data);
  });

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
    const [asked, mayReply] = [Promise.withResolvers<void>(), Promise.withResolvers<object>()];
    const { prefix } = await standIn(() => (asked.resolve(), mayReply.promise));
    const client = await services().connect({ prefix, service: 'away' });
    const reply = sendWith(client)('catalog.topic.list.v1', {});
    await asked.promise;
    // The stop stands for an expired session. Only at a real stop should Nest fail open requests.
    jest.spyOn(client, 'handleClose').mockReturnValueOnce();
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
});
