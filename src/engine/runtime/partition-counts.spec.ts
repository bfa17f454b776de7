import { setImmediate as nextTurn } from 'node:timers/promises';

import { partitionCounts } from './partition-counts.js';

it('asks Kafka once about a topic that the process does not read, and gives a missing one 0', async () => {
  const asked: string[] = [];
  const eventLog = {
    partitionCount: (topic: string) =>
      topic === 'orders' && asked.includes(topic) ? 3 : undefined,
    admin: { describeTopic: async (topic: string) => asked.push(topic) },
  };
  const countOf = partitionCounts(eventLog as never, { monotonicMs: () => 0 } as never, console);
  expect(['orders', 'gone'].map(countOf)).toEqual([undefined, undefined]);
  await nextTurn();
  expect(['orders', 'gone'].map(countOf)).toEqual([3, 0]);
  expect(asked).toEqual(['orders', 'gone']);
});
