import { jest } from '@jest/globals';

import { Calm } from '../../../../packages/client/src/kafka/calm.js';
import { FetchedRecords } from '../../../../packages/client/src/kafka/fetched-records.js';
import type { Handover } from '../../../../packages/client/src/kafka/handover.js';
import { KafkaReader } from '../../../../packages/client/src/kafka/kafka-reader.js';
import { LocalFailures } from '../../../../packages/client/src/kafka/local-failures.js';
import { Partition } from '../../../../packages/client/src/kafka/partition.js';
import { cases, SEED } from '../../../support/property-cases.js';
import { GroupRun, type Conditions, type Tally } from './group-run.js';
import { SimulatedQueue } from './simulated-queue.js';

const STEPS = 1_200;
const hasFaults = true;

/** @returns the sum of all runs */
async function runSeeds(count: number, conditions: Conditions): Promise<Tally> {
  const sum = { repeats: 0, fromKafka: 0, fromQueue: 0, switches: 0, batches: 0 };
  for (let number = 0; number < count; number += 1) {
    const seed = SEED * 100_000 + number;
    const run = new GroupRun(seed, conditions);
    await run.run(STEPS).catch((error: Error) => {
      error.message = `Seed ${seed}: ${error.message}`;
      throw error;
    });
    for (const name of Object.keys(sum) as (keyof Tally)[]) sum[name] += run.tally[name];
  }
  return sum;
}

describe('the members of a consumer group, with their queue', () => {
  afterEach(() => jest.restoreAllMocks());

  it('take nothing from the queue while they are healthy', async () => {
    expect(await runSeeds(cases(5), { isHealthy: true })).toMatchObject({
      fromQueue: 0,
      repeats: 0,
    });
  });

  it.each([false, true])(
    'repeat nothing in deployments and switches (hectic: %s)',
    async (isHectic) => {
      const { repeats, switches } = await runSeeds(cases(10), { isHectic });
      expect([repeats, switches > 0]).toEqual([0, true]);
    },
  );

  it('repeat nothing in deployments if they stay on the queue', async () => {
    const tally = await runSeeds(cases(5), { staysOnQueue: true });
    expect(tally).toMatchObject({ fromKafka: 0, repeats: 0 });
  });

  it('get rising offsets from the queue, with one handler and no failure', async () => {
    const tally = await runSeeds(cases(10), { isHealthy: true, staysOnQueue: true });
    expect(tally).toMatchObject({ fromKafka: 0, repeats: 0 });
  });

  it('make a dead letter of a record that kills its process', async () => {
    expect((await runSeeds(cases(10), { hasKillers: true })).switches).toBeGreaterThan(0);
  });

  it.each<[string, Conditions]>([
    ['by themselves', { hasFaults }],
    ['beside the old version, and in pauses', { hasFaults, hasOldVersion: true }],
    ['on a hectic day', { hasFaults, isHectic: true }],
    ['beside the former release', { hasFaults, hasFormerRelease: true }],
    ['if they stay on the queue', { hasFaults, staysOnQueue: true }],
    ['in resets and replays', { hasFaults, hasReplays: true }],
    ['if the service buffers', { hasFaults, buffers: true }],
    ['if the commits expire', { hasFaults, losesCommits: true }],
  ])('keep their promises through faults %s', async (_, conditions) => {
    expect((await runSeeds(cases(20), conditions)).switches).toBeGreaterThan(0);
  });
});

describe('members with eachBatch', () => {
  const takesBatches = true;

  it.each([false, true])(
    'get rising batches on a good day (from the queue: %s)',
    async (staysOnQueue) => {
      const tally = await runSeeds(cases(3), { takesBatches, isHealthy: true, staysOnQueue });
      expect(tally).toMatchObject({ [staysOnQueue ? 'fromKafka' : 'fromQueue']: 0, repeats: 0 });
      expect(tally.fromKafka + tally.fromQueue).toBeGreaterThan(tally.batches * 1.5);
    },
  );

  it.each<[string, Conditions]>([
    ['and repeat no success in deployments', {}],
    ['and repeat no success on a hectic day', { isHectic: true }],
    ['beside records that kill their process', { hasKillers: true }],
    ['through faults', { hasFaults, isHectic: true }],
    ['beside the old version, and in pauses', { hasFaults, hasOldVersion: true }],
    ['in resets and replays', { hasFaults, hasReplays: true }],
    ['if the service buffers', { hasFaults, buffers: true }],
  ])('blame no good record, keep their promises %s', async (_, conditions) => {
    const { switches } = await runSeeds(cases(8), { ...conditions, takesBatches });
    expect(switches).toBeGreaterThan(0);
  });
});

describe('the simulation of members', () => {
  afterEach(() => jest.restoreAllMocks());

  const { commit } = Partition.prototype;
  const { heartbeat, want } = SimulatedQueue.prototype;
  const committing = (change: (mark: Handover) => Partial<Handover>) => () =>
    jest.spyOn(Partition.prototype, 'commit').mockImplementation(function (this: Partition, now) {
      const made = commit.call(this, now);
      return { ...made, mark: { ...made.mark!, ...change(made.mark!) } };
    });

  it.each<[string, Conditions, RegExp, () => unknown]>([
    [
      'a commit past a retrying record',
      {},
      /: skip/,
      committing(({ until }) => ({ offset: until })),
    ],
    [
      'a mark that forgets which keys are blocked',
      { hasFaults },
      /: (skip|order)/,
      committing(({ unfinished }) => ({ unfinished: unfinished.map(([offset]) => [offset!]) })),
    ],
    [
      'a mark that forgets the pause',
      { hasFaults, hasOldVersion: true },
      /: pause/,
      committing(() => ({ mustWait: false })),
    ],
    [
      "a successor that does not start at the service's own commit",
      { buffers: true },
      /: (skip|lost)/,
      committing(() => ({ source: 'queue' })),
    ],
    [
      'a member that goes on although its commits fail',
      { hasFaults, isHectic: true },
      // Such a member may also move the queue past a retrying record, which resets its attempts.
      /: (overlap|order|attempts)/,
      () => jest.spyOn(Partition.prototype, 'isConfirmedAt').mockReturnValue(true),
    ],
    [
      'a change of the source under running handlers',
      { hasFaults, isHectic: true },
      /: (overlap|order|skip)/,
      () => jest.spyOn(Partition.prototype, 'isRunning', 'get').mockReturnValue(false),
    ],
    [
      'a job that does not wait for the record of its key from Kafka',
      {},
      /: (overlap|order|repeat|attempts)/,
      () => jest.spyOn(KafkaReader.prototype, 'takeOver').mockReturnValue(undefined),
    ],
    [
      'a failure on Kafka that the queue never hears of',
      {},
      /: attempts/,
      () => jest.spyOn(LocalFailures.prototype, 'take').mockReturnValue(undefined),
    ],
    [
      'a move that passes unfinished records',
      {},
      /: (skip|order|lost)/,
      () =>
        jest.spyOn(FetchedRecords.prototype, 'finished').mockImplementation(function (
          this: FetchedRecords,
        ) {
          return { until: this.admittedUntil, except: [this.offset] };
        }),
    ],
    [
      'a last mark without the successes that came too late for the move',
      { isHectic: true },
      /: repeat/,
      committing(() => ({ alsoFinished: [] })),
    ],
    [
      'a crash that looks like a clean end',
      { hasKillers: true },
      /: crashes/,
      committing(() => ({ isClean: true })),
    ],
    [
      'a partition that never returns to Kafka',
      {},
      /: stuck/,
      () =>
        jest.spyOn(Calm.prototype, 'mayLeaveSoon', 'get').mockImplementation(function (this: Calm) {
          return !(this.hasTrouble = true);
        }),
    ],
    [
      'a late move that is still carried out',
      { hasFaults, hasReplays: true },
      /: (lost|order|overlap|skip)/,
      () =>
        jest.spyOn(SimulatedQueue.prototype, 'heartbeat').mockImplementation(function (
          this: SimulatedQueue,
          report,
        ) {
          return heartbeat.call(this, {
            ...report,
            move: report.move && { ...report.move, epoch: this.epoch },
          });
        }),
    ],
    [
      'a move that restarts the attempts, like a seek',
      { hasFaults },
      /: (attempts|stuck)/,
      () =>
        jest.spyOn(SimulatedQueue.prototype, 'want').mockImplementation(function (
          this: SimulatedQueue,
          offset,
        ) {
          want.call(this, offset);
        }),
    ],
  ])('finds %s', async (_, conditions, fault, plant) => {
    plant();
    await expect(runSeeds(200, conditions)).rejects.toThrow(fault);
  });
});
