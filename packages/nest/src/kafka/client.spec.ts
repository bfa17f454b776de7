import { lastValueFrom } from 'rxjs';

import { MillraceKafka } from './client.js';
import { CloudEventSerializer, KafkaEvent } from './cloud-event-serializer.js';
import { errorOf } from './errors.js';

describe('the Kafka client', () => {
  it.each([
    [{ service: 'a b' }, 'service'],
    [{ service: undefined }, 'service'],
    [{ brokers: ['kafka:9092'] }, 'brokers'],
    [{ serializer: {} }, 'serializer'],
    [{ timeoutSeconds: 30_000 }, 'timeoutSeconds'],
    [{ consumer: { groupId: 'shared' } }, 'groupId'],
    [{ producer: { allowAutoTopicCreation: true } }, 'allowAutoTopicCreation'],
  ])('refuses the options %j', (options, name) => {
    expect(() => new MillraceKafka({ service: 'shop', ...options } as never)).toThrow(`"${name}"`);
  });

  it('sends no command without a key, or without a reader for the reply', async () => {
    const list = (options: object) =>
      lastValueFrom(
        new MillraceKafka({ service: 'shop', ...options }).send('catalog.topic.list.v1', {}),
      );
    await expect(list({ apiKey: '' })).rejects.toMatchObject({ code: 'AUTH.KEY_MISSING' });
    await expect(list({ producerOnlyMode: true })).rejects.toThrow('producerOnlyMode');
  });

  it('lets the compiler check the payload of a command', () => {
    const client = new MillraceKafka({ service: 'shop' });
    // @ts-expect-error The field is `name`.
    expect(client.send('catalog.topic.get.v1', { id: 'orders' })).toBeDefined();
  });

  it.each([
    ['not-found', { transient: false, mayBeStored: false }],
    ['overloaded', { transient: true, mayBeStored: false }],
    ['unavailable', { transient: true, mayBeStored: true }],
  ])('says what an error of the kind %s means', (kind, facts) => {
    const error = errorOf('topic', { code: 'A.B', kind, message: 'Why.', details: { n: 1 } });
    expect(error).toMatchObject({ code: 'A.B', message: 'Why.', problem: { n: 1 }, ...facts });
  });

  it('says that a repeated command may have had its effect', () => {
    const reply = { code: 'TRANSPORT.COMMAND_REPEATED', kind: 'conflict', message: 'Again.' };
    expect(errorOf('topic', reply)).toMatchObject({ transient: false, mayBeStored: true });
  });

  it.each([
    [{ retriable: true }, true],
    [{ retriable: false }, false],
    [{ retriable: true, type: 'UNKNOWN_TOPIC_OR_PARTITION' }, false],
  ])('judges a failure of kafkajs by its first cause, %j', (facts, transient) => {
    const cause = Object.assign(new Error('First'), facts);
    const wrapped = Object.assign(new Error('Gave up', { cause }), { retriable: false });
    expect(errorOf('topic', wrapped)).toMatchObject({
      code: 'CLIENT.CONNECTION_FAILED',
      transient,
    });
  });

  it.each([{ tenant: '' }, { extensions: { traceId: 'x' } }, { data: 1n }])(
    'writes no event that would arrive changed (%#)',
    (event) => {
      const write = () =>
        new CloudEventSerializer().serialize(new KafkaEvent<unknown>(event), { pattern: 'orders' });
      expect(write).toThrow(expect.objectContaining({ code: 'CLIENT.EVENT_INVALID' }));
    },
  );
});
