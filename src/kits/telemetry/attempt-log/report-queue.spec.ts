import { eventually } from '../../../../test/support/eventually.js';
import { ReportQueue } from './report-queue.js';

/** A queue with room for two reports, and a Kafka that is down at first. */
function simulation() {
  const kafka = { isUp: false, tried: [] as unknown[], stored: [] as unknown[], dropped: 0 };
  const queue = new ReportQueue({
    clock: { now: () => new Date(77), monotonicMs: () => 0 },
    maxLength: 10,
    retryMs: 1,
    send: async (text) => {
      kafka.tried.push(JSON.parse(text));
      if (!kafka.isUp) throw new Error('down');
      kafka.stored.push(JSON.parse(text));
    },
    onDropped: () => (kafka.dropped += 1),
    warn: () => undefined,
  });
  return { kafka, queue };
}

describe('the queue of reports', () => {
  it('repeats a report unchanged, and sends no later one before it', async () => {
    const { kafka, queue } = simulation();
    for (const n of [1, 2]) queue.add(0, `"n":${n}`);
    await eventually(() => kafka.tried.length > 2, Boolean);
    kafka.isUp = true;
    await queue.close();
    expect(kafka.stored).toMatchObject([1, 2].map((n) => ({ n, sequence: n })));
    for (const tried of kafka.tried.slice(0, -1)) expect(tried).toEqual(kafka.stored[0]);
  });

  it('drops the oldest reports when it is full, and says so in the next ones', async () => {
    const { kafka, queue } = simulation();
    for (const n of [1, 2, 3, 4, 5]) queue.add(0, `"n":${n}`);
    kafka.isUp = true;
    await eventually(() => kafka.stored.length === 2, Boolean);
    expect(kafka).toMatchObject({ dropped: 3, stored: [4, 5].map((n) => ({ n, droppedAt: 77 })) });
  });

  it('closes although Kafka is down', async () => {
    const { kafka, queue } = simulation();
    queue.add(0, '"n":1');
    await queue.close();
    expect(kafka.tried).toHaveLength(1);
  });
});
