import { lastValueFrom } from 'rxjs';

import { MillraceKafka } from './client.js';
import { CloudEventSerializer, KafkaEvent } from './cloud-event-serializer.js';
import { errorOf } from './errors.js';

/** A client on a stand-in for kafkajs, which notes what happens to its connections. */
class OnFakeKafka extends MillraceKafka {
  readonly groups: string[] = [];
  readonly steps: string[] = [];
  crash = (): void => {};

  override async createClient<Client>(): Promise<Client> {
    const done = async () => {};
    const note = (step: string) => async () => void this.steps.push(step);
    const events = { CRASH: 'crash' };
    const common = { connect: done, disconnect: done, events, on: done };
    const on = (event: string, listener: (crash: object) => void) => {
      if (event === events.CRASH) this.crash = () => listener({ payload: { error: new Error() } });
    };
    return {
      admin: () => ({
        ...common,
        listTopics: async () => ['millrace.catalog.topic.list.v1', 'millrace.reply.shop'],
        fetchTopicOffsets: async () => [{ partition: 0, high: '0' }],
      }),
      consumer: ({ groupId }: { groupId: string }) => {
        this.groups.push(groupId);
        return { ...common, on, subscribe: done, run: done };
      },
      producer: () => ({ ...common, send: note('send'), disconnect: note('disconnect') }),
    } as Client;
  }
}

describe('the Kafka client', () => {
  it('joins a new group after an outage, where no former member holds it up', async () => {
    const client = new OnFakeKafka({ service: 'shop' });
    await client.connect();
    client.crash();
    await client.connect();
    expect(new Set(client.groups).size).toBe(2);
  });

  it('sends its events and disconnects at a stop just after an outage', async () => {
    const client = new OnFakeKafka({ service: 'shop' });
    await client.connect();
    client.crash();
    client.emit('orders', 1);
    await client.close();
    expect(client.steps).toEqual(['disconnect', 'send', 'disconnect']);
  });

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

  it('takes a key that reaches the environment after the client was made', async () => {
    const before = process.env['MILLRACE_API_KEY'];
    delete process.env['MILLRACE_API_KEY'];
    const client = new MillraceKafka({ service: 'shop' });
    client.connect = () => Promise.reject(new Error('No Kafka'));
    process.env['MILLRACE_API_KEY'] = 'mr_late';
    const reply = lastValueFrom(client.send('catalog.topic.list.v1', {}));
    if (before === undefined) delete process.env['MILLRACE_API_KEY'];
    else process.env['MILLRACE_API_KEY'] = before;
    await expect(reply).rejects.toThrow('No Kafka');
  });

  it('names a misspelt command, and lets the pattern of another service pass', async () => {
    const client = new MillraceKafka({ service: 'shop' });
    client.connect = () => Promise.reject(new Error('No Kafka'));
    client.subscribeToResponseOf('stock.reserve');
    const send = (pattern: string) => lastValueFrom(client.send(pattern, {}));
    await expect(send('catalog.topic.get')).rejects.toThrow('"catalog.topic.get" is no command');
    await expect(send('stock.reserve')).rejects.toThrow('No Kafka');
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
    [{ retriable: true }, true, true],
    [{ retriable: false }, false, true],
    [{ retriable: true, type: 'UNKNOWN_TOPIC_OR_PARTITION' }, false, false],
  ])('assesses a failure of kafkajs by its first cause, %j', (facts, transient, mayBeStored) => {
    const cause = Object.assign(new Error('First'), facts);
    const wrapped = Object.assign(new Error('Gave up', { cause }), { retriable: false });
    expect(errorOf('topic', wrapped)).toMatchObject({
      code: 'CLIENT.CONNECTION_FAILED',
      transient,
      mayBeStored,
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
