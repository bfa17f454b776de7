import { jest } from '@jest/globals';

import { DeliveryCounts } from '#kits/subscriptions/domain/delivery-counts.js';
import type { FileEvent } from '../../domain/ports.js';
import { FileOffsets } from './file-events.js';

const SECONDS = 86_400;

describe('the times of the events in a file', () => {
  it.each([
    ['come one by one', (second: number) => second * 1_000],
    ['have two clocks', (second: number) => (second - (second % 2) * 60) * 1_000 + 60_000],
  ])('take little memory, and give the latency, if they %s for a day', (_, timeOf) => {
    const offsets = new FileOffsets();
    const now = timeOf(SECONDS);
    let latencySumMs = 0;
    for (let offset = 0; offset < SECONDS; offset += 1) {
      offsets.add([{ record: { offset, timestamp: timeOf(offset), bytes: 10 } } as FileEvent]);
      latencySumMs += now - timeOf(offset);
    }
    const counts = new DeliveryCounts();
    const delivered = jest.spyOn(counts, 'delivered');
    offsets.countIn(counts, now);
    expect(delivered.mock.calls.length).toBeLessThanOrEqual(256);
    expect(counts).toMatchObject({ events: SECONDS, bytes: 10 * SECONDS, succeededAttempts: 1 });
    expect(counts.latencySumMs / latencySumMs).toBeCloseTo(1, 1);
  });
});
