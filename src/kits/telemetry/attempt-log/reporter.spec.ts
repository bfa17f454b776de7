import { setImmediate as turn } from 'node:timers/promises';
import { Registry } from 'prom-client';

import type { TaskDefinition } from '#lib/async/task-runner.js';
import { attemptsConfig } from '#lib/config/attempts.config.js';
import type { ActivityReport, AttemptFacts } from '#model/deliveries/attempt-report.js';
import { isDue, Reporter } from './reporter.js';

/** A reporter with one success in each of these partitions. */
function reporterWith(partitions: number) {
  let now = 0;
  let task!: TaskDefinition;
  const sent: ActivityReport[] = [];
  const add = (definition: TaskDefinition) => {
    task = definition;
    return { start: () => undefined };
  };
  const reporter = new Reporter(
    attemptsConfig({}),
    { now: () => new Date(now), monotonicMs: () => now },
    { send: async (text: string) => sent.push(JSON.parse(text)) } as never,
    new Registry() as never,
    { add } as never,
  );
  for (let partition = 0; partition < partitions; partition += 1)
    reporter.record(
      { uid: 'u', topicUid: 't', tenant: null },
      { partition, status: 'delivered' } as AttemptFacts,
      { offset: 0, count: 1, at: 0, durationMs: 1 },
    );
  /** Runs the task. @returns for each new report, the number of its rows and its `nextBy` */
  const at = async (ms: number) => {
    now = ms;
    await task.run(new AbortController().signal);
    await reporter['packing'].then(() => turn());
    return sent.splice(0).map(({ attempts, nextBy }) => [attempts?.length, nextBy]);
  };
  return { at, task };
}

describe('a reporter', () => {
  it('announces a further report from its first attempt until it has reported all', async () => {
    const { at, task } = reporterWith(610);
    expect(await at(0)).toEqual([[0, 10_000]]);
    expect(await at(5_000)).toEqual([[0, 15_000]]);
    expect(await at(6_000)).toEqual([[610, 16_000]]);
    expect([await at(10_000), task.isNeeded!()]).toEqual([[], true]);
    expect([await at(11_000), task.isNeeded!()]).toEqual([[[0, undefined]], false]);
  });

  it('announces none after a shutdown', async () => {
    const { at, task } = reporterWith(1);
    await task.drain!();
    expect(await at(0)).toEqual([
      [0, 10_000],
      [1, 10_000],
      [0, undefined],
    ]);
  });
});

describe('a source of reports', () => {
  it.each([
    ['is due at the first tick with few rows', 100, 1_000, 1_001, true],
    ['waits with many rows', 2_000, 1_000, 9_000, false],
    ['waits no longer than 30 s', 1_000_000, 1_000, 30_000, true],
    ['does not wait past its minute', 2_000, 59_500, 60_500, true],
  ])('%s', (_, rows, since, now, due) => {
    expect(isDue(rows, since, now)).toBe(due);
  });
});
