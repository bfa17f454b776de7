import { jest } from '@jest/globals';

import { PARTITION } from '#engine/core/testing/store-model.js';
import { TOPIC_ID } from '#engine/runtime/testing/engine-simulation.js';
import type { LeasingLane } from '../core/leasing-lane.js';
import { QueueRun } from './testing/queue-run.js';

it('a purge leaves the jobs alone that a worker has got since they were listed', async () => {
  const run = new QueueRun({ ordered: false, concurrency: 1_000 });
  await run.simulation.takeOver();
  await run.publish(
    [0, 1, 2, 3, 4].map(() => ({ key: undefined, type: 't', delayMs: 0, bytes: 100 })),
  );
  await run.receive(4);
  // One retry stays in memory, and the others become rows.
  await run.settleMany([2, 1, 0], { verb: 'nack', delayMs: 60_000 });
  for (const _ of [1, 2]) await run.wait(600, null);
  const { cancellations } = run.simulation.owner.subscriber;
  const purge = (seenAttempts: number) =>
    Promise.all(
      [0, 1, 2, 3, 4].map((offset) =>
        cancellations.apply({
          topicId: TOPIC_ID,
          partition: 0,
          offset,
          filterRevision: 1,
          seenAttempts,
        }),
      ),
    );
  expect(await purge(0)).toEqual(['absent', 'absent', 'absent', 'absent', 'cancelled']);
  expect(await purge(1)).toEqual(['absent', 'cancelled', 'cancelled', 'cancelled', 'absent']);
  await run.simulation.kill();
});

it('a purge cancels the rows behind a job before that job, and stops at a failure', async () => {
  const run = new QueueRun({ ordered: true, concurrency: 1_000 });
  await run.simulation.takeOver();
  await run.publish([0, 1, 2, 3].map(() => ({ key: 'k', type: 't', delayMs: 0, bytes: 100 })));
  await run.receive(1);
  await run.settleMany([0], { verb: 'nack', delayMs: 60_000 });
  const { subscriber } = run.simulation.owner;
  const lane = subscriber.laneIn(PARTITION)!.lane as LeasingLane;
  lane.delays.deferLine(lane.find({ topicId: TOPIC_ID, offset: 2 })!);
  await run.simulation.owner.save();
  const cancel = jest.spyOn(lane.jobs, 'cancel');
  const job = { topicId: TOPIC_ID, partition: 0, filterRevision: 1, seenAttempts: 1 };
  const jobs = [3, 2, 1, 0].map((offset) => ({ ...job, offset }));
  await subscriber.cancellations.applyInOrder([
    jobs[0]!,
    { ...jobs[1]!, topicId: 'other' },
    jobs[2]!,
  ]);
  expect(await subscriber.cancellations.applyInOrder(jobs)).toEqual([
    'absent',
    'cancelled',
    'cancelled',
    'cancelled',
  ]);
  expect(cancel.mock.calls.map(([{ offset }]) => offset)).toEqual([3, 2, 1, 0]);
  await run.simulation.kill();
});
