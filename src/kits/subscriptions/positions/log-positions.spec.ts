import type { EventLog } from '#kafka/client/event-log.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import { LogPositions, type FixedStart } from './log-positions.js';

/** Each lookup finds the end one offset further. `beforeAnswer` runs after Kafka has read it. */
function positionsOfGrowingLog(beforeAnswer = (): unknown => undefined): LogPositions {
  let end = 0;
  const admin = {
    describeTopic: async (id: string) => (id === 'gone' ? undefined : { id, partitions: [] }),
    offsets: async (_: string, at: unknown) => {
      const offset = at === 'earliest' ? 0 : (end += 1);
      beforeAnswer();
      return new Map([[0, offset]]);
    },
  };
  return new LogPositions({ admin } as unknown as EventLog);
}

describe('LogPositions', () => {
  it('asks Kafka once for concurrent callers with the same topic and start', async () => {
    const positions = positionsOfGrowingLog();
    const results = await Promise.allSettled([
      positions.fixStart('gone', 'latest'),
      positions.fixStart('orders', 'latest'),
      positions.fixStart('orders', 'earliest'),
      positions.fixStart('orders', 'latest'),
    ]);
    expect(results).toMatchObject([
      { reason: expect.any(TopicNotFound) },
      ...[1, 0, 1].map((offset) => ({ value: { offsets: { 0: offset } } })),
    ]);
  });

  it('gives no caller an end that Kafka read before its call', async () => {
    let late: Promise<FixedStart> | undefined;
    const positions = positionsOfGrowingLog(() => {
      late ??= positions.fixStart('orders', 'latest');
    });
    expect(await positions.fixStart('orders', 'latest')).toMatchObject({ offsets: { 0: 1 } });
    expect(await late).toMatchObject({ offsets: { 0: 2 } });
  });
});
