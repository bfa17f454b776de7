import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';

import { TaskRunner } from '#lib/async/task-runner.js';
import type { HealthAlert } from '#model/subscriptions/health.js';
import { HealthSignals } from './health-signals.js';

describe('the log of health alerts', () => {
  let lines: string[];
  let tasks: TaskRunner;
  let signals: HealthSignals;

  function announce(alert: HealthAlert, count: number): void {
    const report = { alerts: [alert], health: { message: '' }, error: { status: 503 } };
    for (let at = 0; at < count; at += 1)
      signals.announce({ kind: 'webhook', id: `w${at}`, topic: 't' } as never, report as never, []);
  }

  beforeEach(() => {
    jest.useFakeTimers();
    lines = [];
    for (const level of ['warn', 'log'] as const)
      jest
        .spyOn(Logger.prototype, level)
        .mockImplementation((text) => void lines.push(`${level}: ${text}`));
    tasks = new TaskRunner();
    signals = new HealthSignals({} as never, { kind: 'webhook' } as never, tasks);
    tasks.onApplicationBootstrap();
  });
  afterEach(() => {
    jest.useRealTimers();
    jest.restoreAllMocks();
  });

  it('has 20 lines and a sum for 1,000 failures, in each minute anew', async () => {
    for (let minute = 0; minute < 2; minute += 1) {
      announce('failing', 1_000);
      await jest.advanceTimersByTimeAsync(60_000);
      expect(lines.splice(0).slice(19)).toEqual([
        expect.stringContaining('w19 (topic t) is failing: HTTP 503.'),
        'warn: 980 more webhook subscriptions began to fail in the last minute: w20, w21, w22, w23, w24, …',
      ]);
    }
  });

  it('hides no alert behind those of another type', async () => {
    announce('failing', 20);
    announce('stalled', 1);
    await tasks.finish();
    expect(lines.slice(20)).toEqual([expect.stringContaining('w0 (topic t) is stalled.')]);
  });

  it('gets the sum at a shutdown', async () => {
    announce('recovered', 21);
    await tasks.finish();
    expect(lines.slice(20)).toEqual([
      'log: 1 more webhook subscription recovered in the last minute: w20',
    ]);
  });
});
