import { Delivery } from '../core/delivery.js';
import { entriesOfRequest, type AttemptEnd } from './attempt-entry.js';
import type { SubscriberLane } from './subscriber.js';

const deliveryAt = (offset: number, more: Partial<Delivery> = {}): Delivery =>
  Object.assign(
    new Delivery({ topicId: 't', offset, recordKey: null, ordered: false, readAt: 0 }),
    more,
  );

describe('the entries of an accepted batch', () => {
  it('are runs of neighbours that have the same facts', () => {
    const recorded: string[] = [];
    const end: AttemptEnd = {
      recorder: {
        record: (_, { status, number, trigger }, { offset, count }) =>
          recorded.push(`${offset}+${count} ${status} #${number} ${trigger}`),
      },
      subscription: { uid: 'u', topicUid: 't', tenant: null },
      owned: { owner: { name: { topic: 't', partition: 0 } } } as SubscriberLane,
      at: 0,
      tookMs: 1,
      isProbe: false,
    };
    const members = [
      ...[0, 1, 2, 4, 5, 6].map((offset) => deliveryAt(offset)),
      deliveryAt(7, { attempts: 1 }),
      deliveryAt(8, { attempts: 1, operationId: 'redrive' }),
    ];
    const rejected = { indexes: new Set([4]), error: { code: 'A.B', message: '' }, all: false };
    for (const entry of entriesOfRequest(end, members, { outcome: 'delivered', rejected }))
      entry.record();
    expect(recorded).toEqual([
      '0+3 delivered #1 schedule',
      '4+1 delivered #1 schedule',
      '5+1 failed #1 schedule',
      '6+1 delivered #1 schedule',
      '7+1 delivered #2 schedule',
      '8+1 delivered #2 operation',
    ]);
  });
});
