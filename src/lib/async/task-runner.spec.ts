import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';

import { TaskRunner, type TaskDefinition } from './task-runner.js';

const pass = (ms: number) => jest.advanceTimersByTimeAsync(ms);
const take = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

describe('the task runner', () => {
  let tasks: TaskRunner;
  /** The name and the time of each run. */
  let runs: string[];
  let log: unknown[];

  const add = (name: string, more: Partial<TaskDefinition> = {}) =>
    tasks.add({ name, everyMs: 100, run: () => void runs.push(`${name} ${Date.now()}`), ...more });

  async function endOf(work: Promise<void>): Promise<number> {
    const end = work.then(() => Date.now());
    await pass(10_000);
    return end;
  }

  beforeEach(() => {
    jest.useFakeTimers({ now: 0 });
    [tasks, runs, log] = [new TaskRunner(), [], []];
    for (const level of ['warn', 'log'] as const)
      jest.spyOn(Logger.prototype, level).mockImplementation((text) => void log.push(text));
  });
  afterEach(() => {
    jest.useRealTimers();
    jest.restoreAllMocks();
  });

  it('starts tasks with the application, later ones at once, and none during a shutdown', async () => {
    add('pausing');
    add('eager', { runsAtStart: true, everyMs: 1_000 });
    await pass(500);
    tasks.onApplicationBootstrap();
    await pass(10);
    add('late');
    await pass(100);
    await tasks.stop();
    add('too late', { runsAtStart: true });
    await pass(5_000);
    expect(runs).toEqual(['eager 500', 'pausing 600', 'late 610']);
  });

  it('logs the first failure of a series, and the recovery', async () => {
    const errors = ['', 'one', 'two', '', '', 'three'];
    const run = () => {
      const error = errors.shift();
      if (error) throw new Error(error);
    };
    add('Sweeping', { run });
    tasks.onApplicationBootstrap();
    await pass(600);
    expect(log).toEqual([
      'Sweeping failed and will be retried: one',
      'Sweeping works again.',
      'Sweeping failed and will be retried: three',
    ]);
  });

  it('saves at the start of a shutdown, during it, and once at its end', async () => {
    add('save', { lastSaveMs: 50 });
    tasks.onApplicationBootstrap();
    await tasks.stop();
    await pass(130);
    await endOf(tasks.finish());
    await tasks.onApplicationShutdown();
    expect(runs).toEqual(['save 0', 'save 100', 'save 130']);
  });

  it('begins the last save after the present run', async () => {
    add('save', { lastSaveMs: 500, run: () => take(30) });
    tasks.onApplicationBootstrap();
    expect(await endOf(tasks.finish())).toBe(60);
  });

  it('limits its wait for runs that hang', async () => {
    for (const lastSaveMs of [undefined, undefined, 500, 1_000])
      add('hanging', { lastSaveMs, runsAtStart: true, run: () => new Promise(() => {}) });
    tasks.onApplicationBootstrap();
    expect(await endOf(tasks.finish())).toBe(1_200);
  });

  it('waits for each drain, even if another one fails', async () => {
    add('Failing', { drain: () => Promise.reject(new Error('down')) });
    add('Slow', { drain: () => take(3_000) });
    void tasks.stop();
    expect(await endOf(tasks.beforeApplicationShutdown())).toBe(3_000);
    expect(log).toEqual(['Failing did not finish: down']);
  });

  it('forgets a removed task', async () => {
    tasks.onApplicationBootstrap();
    await tasks.remove(add('removed', { lastSaveMs: 50 }));
    await endOf(tasks.finish());
    expect(runs).toEqual([]);
  });
});
