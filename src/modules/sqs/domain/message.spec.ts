import type { Message } from '@aws-sdk/client-sqs';
import { randomUUID } from 'node:crypto';

import { attachedEventOf } from '#kits/publishing/attached-events.js';
import type { LeasedJob } from '#model/deliveries/lease-shapes.js';
import { outgoingMessage, receivedMessage } from './message.js';
import { MAX_MESSAGE_BYTES } from './queue-attributes.js';
import { idOf, type Queue } from './queue.js';
import { MESSAGE_ID, requireBatch, type MessageInput } from './requests.js';

const queueNamed = (name: string, tenant: string | null = null) =>
  ({
    name,
    isFifo: name.endsWith('.fifo'),
    subscription: { topic: idOf(name), tenant, filters: [{ filter: null }] },
  }) as unknown as Queue;
const [jobs, fifo, ofAcme] = [queueNamed('Jobs'), queueNamed('a.fifo'), queueNamed('a', 'acme')];

const texts = (values: Record<string, string>) =>
  Object.fromEntries(
    Object.entries(values).map(([name, StringValue]) => [
      name,
      { DataType: 'String', StringValue },
    ]),
  );

const send = (queue: Queue, MessageBody: string, attributes: Record<string, string> = {}) =>
  outgoingMessage(queue, { MessageBody, MessageAttributes: texts(attributes) }, randomUUID()).event;

function receive(queue: Queue, given: object, more: Partial<LeasedJob> = {}): Message {
  const attributes = { id: '1', source: '/shop', type: 'paid', ...given };
  const leased = { attributes, partition: 0, offset: 0, data: '{}', encoding: 'utf8', ...more };
  const view = { queue, systemNames: ['All'], attributeNames: ['All'], arnOfId: () => undefined };
  return receivedMessage(leased as LeasedJob, view);
}

function sendOn(queue: Queue, { Body, MessageAttributes, Attributes }: Message) {
  const input = { MessageBody: Body, MessageAttributes, ...Attributes } as MessageInput;
  return outgoingMessage(queue, input, randomUUID()).event;
}

describe('a MessageId', () => {
  const { attributes: sent } = attachedEventOf(send(jobs, 'a'));

  it.each([
    ['an event', {}],
    ["another topic's message", sent],
    ['the dead letter of a second queue on a topic', { ...sent, deadlettersource: 'copy' }],
  ])('differs for each stored copy of %s, and stays over deliveries', (_, event) => {
    const [again, ...ids] = [{ deliveryCount: 2 }, {}, { offset: 1 }, { partition: 1 }].map(
      (more) => receive(fifo, event, more).MessageId,
    );
    expect(again).toMatch(MESSAGE_ID);
    expect([ids[0], new Set(ids).size]).toEqual([again, 3]);
  });

  it('is the one of SendMessage in its queue, beside it, and in its dead-letter queue', () => {
    for (const { MessageId } of [
      receive(jobs, sent),
      receive({ ...jobs, name: 'copy' }, sent),
      receive(queueNamed('failed'), { ...sent, deadlettersource: idOf('Jobs') }),
    ])
      expect(MessageId).toBe(sent['id']);
  });

  it('may name two deliveries in a batch', () => {
    const check =
      (Id: string, ...handles: string[]) =>
      () =>
        requireBatch(
          'DeleteMessageBatch',
          handles.map((ReceiptHandle) => ({ Id, ReceiptHandle })),
        );
    expect(check(randomUUID(), 'a', 'b')).not.toThrow();
    expect(check(randomUUID(), 'a', 'a')).toThrow('repeated');
    expect(check('1', 'a', 'b')).toThrow('repeated');
  });
});

describe('a received message can be sent on', () => {
  it.each([undefined, 'order-1', 'Zoë Smith', 'k'.repeat(129)])(
    'to a FIFO queue, with the key %s',
    (partitionkey) => {
      const [one, other] = [0, 1].map(
        (offset) => sendOn(fifo, receive(fifo, { partitionkey }, { offset })).partitionkey,
      );
      expect(one === other).toBe(partitionkey !== undefined);
    },
  );

  it("with ten attributes and the largest size, from a tenant's queue", () => {
    const ten = Object.fromEntries([...Array(10).keys()].map((name) => [name, 'x']));
    const data = 'x'.repeat(MAX_MESSAGE_BYTES - 10 * '0Stringx'.length);
    const first = receive(ofAcme, attachedEventOf(send(ofAcme, data, ten)).attributes, { data });
    for (const queue of [ofAcme, jobs]) {
      const { attributes } = attachedEventOf(sendOn(queue, first));
      expect(receive(queue, attributes).MessageAttributes).toEqual(
        texts({ ...ten, 'ce-tenant': 'acme' }),
      );
    }
    expect(() => send(jobs, 'x', { ...ten, more: 'x' })).toThrow('[11]');
    expect(() => send(jobs, data, { 'ce-id': 'x'.repeat(2_000) })).toThrow('shorter');
  });

  it.each([
    ['application/json', '{"a":1}', 'utf8', { a: 1 }],
    ['text/csv', 'a,1', 'utf8', 'a,1'],
    ['image/png', 'AP8=', 'base64', Buffer.of(0, 255)],
  ] as const)('as %s', (datacontenttype, data, encoding, value) => {
    const event = sendOn(jobs, receive(jobs, { datacontenttype }, { data, encoding }));
    expect([event.datacontenttype, event.data!.value]).toEqual([datacontenttype, value]);
  });

  it('as JSON, if its event has JSON without a content type', () => {
    expect(sendOn(jobs, receive(jobs, {})).data!.value).toEqual({});
  });

  it.each([
    ['/shop', '/shop'],
    ['/sources/stripe', '/sqs/Jobs'],
    ['%2Fsources%2Fstripe', '/sqs/Jobs'],
  ])('from %s, and then shows the source %s', (source, shown) => {
    const { attributes } = attachedEventOf(sendOn(jobs, receive(jobs, { source })));
    expect(attributes['source']).toBe('/sqs/Jobs');
    expect(receive(jobs, attributes).MessageAttributes).toMatchObject(
      texts({ 'ce-source': shown }),
    );
  });
});

it('shows the id by which its event was scheduled', () => {
  const { MessageAttributes } = receive(jobs, { id: 'renew-7~a', scheduledid: 'renew-7' });
  expect(MessageAttributes).toMatchObject(texts({ 'ce-scheduledid': 'renew-7' }));
});

describe('a sent message', () => {
  it('may have a percent-encoded content type', () => {
    const event = send(jobs, '{}', { 'ce-datacontenttype': 'application%2Fjson' });
    expect([event.datacontenttype, event.data!.value]).toEqual(['application/json', {}]);
  });

  it('may have a percent-encoded tenant only in a queue of that tenant', () => {
    const attributes = { 'ce-tenant': 'org%7CZo%C3%AB' };
    for (const tenant of ['org|Zoë', attributes['ce-tenant']])
      expect(send(queueNamed('a', tenant), 'x', attributes).tenant).toBe(tenant);
    expect(() => send(ofAcme, 'x', attributes)).toThrow('another tenant');
    expect(() => send(jobs, 'x', attributes)).toThrow('two tenants');
  });

  it.each([
    ['{', 'application/json', '8bit'],
    ['e30=', 'application/json', 'base64'],
    ['AP8=', 'image/png', '8bit'],
    ['AP8!', 'image/png', 'base64'],
  ])('is refused with the body %s as %s in %s', (body, type, encoding) => {
    const attributes = { 'ce-datacontenttype': type, 'content-transfer-encoding': encoding };
    expect(() => send(jobs, body, attributes)).toThrow('does not fit');
  });
});
