import {
  recordedSpans,
  SAMPLED,
  UNSAMPLED,
} from '#kits/telemetry/tracing/testing/recorded-spans.js';
import type { Settlement, SettleResult } from '#model/deliveries/lease-shapes.js';
import type { LeasedRun } from '../runtime/lane-leases.js';
import { MOST_TRACED_LEASES, QueueSpans } from './queue-spans.js';

const queue = { uid: 'uid-1', id: 'payments', topic: 'orders' };
const lease = { incarnation: 't', topicId: 't', partition: 0, seek: 0, ownerEpoch: 1 };

/** A run whose offsets count from 0, with a message for each context. */
const runOf = (number: number, ...traceparents: string[]) =>
  ({
    name: { ...lease, number },
    deliveryCount: 1,
    events: traceparents.map((traceparent, offset) => ({
      offset,
      messageId: `${number}/${offset}`,
      event: { type: 'a', extensions: { traceparent } },
    })),
  }) as unknown as LeasedRun;

function setUp() {
  const { events, ended } = recordedSpans();
  const spans = new QueueSpans(events);
  /** @param results by the number of a run, for its offsets from 0 */
  const settle = async (verb: string, results: Record<number, SettleResult[]>): Promise<void> => {
    const leases = Object.entries(results).map(([number, ofRun]) => ({
      lease: { ...lease, number: Number(number) },
      offsets: [...ofRun.keys()],
      marks: [],
    }));
    const settled = Promise.resolve(Object.values(results).flat());
    spans.settling(queue, leases, { verb } as Settlement, settled);
    await settled;
  };
  const lines = () =>
    ended().map(({ name, attributes }) =>
      [name, attributes['messaging.message.id'], attributes['error.type']].join(' ').trim(),
    );
  return { spans, settle, lines };
}

describe('the spans of a queue', () => {
  it('follow each sampled message that a worker gets until its lease ends', async () => {
    const { spans, settle, lines } = setUp();
    spans.received(queue, [runOf(1, UNSAMPLED, SAMPLED), runOf(2, SAMPLED, SAMPLED)], 3);
    await settle('extend', { 1: ['done', 'done'] });
    await settle('ack', { 1: ['done', 'not-saved'], 2: ['done', 'done'] });
    await settle('ack', { 1: ['done', 'done'], 2: ['done'] });
    expect(lines()).toEqual([
      'receive orders 1/1',
      'receive orders 2/0',
      'extend orders 1/1',
      'ack orders 1/1 not-saved',
      'ack orders 2/0',
      'ack orders 1/1',
    ]);
  });

  it('forget the oldest leases that nobody settles', async () => {
    const { spans, settle, lines } = setUp();
    for (let number = 0; number <= MOST_TRACED_LEASES; number += 1)
      spans.received(queue, [runOf(number, SAMPLED)], 1);
    await settle('ack', { 0: ['ended'], 1: ['ended'] });
    expect(lines().filter((line) => line.startsWith('ack'))).toEqual(['ack orders 1/0 ended']);
  });
});
