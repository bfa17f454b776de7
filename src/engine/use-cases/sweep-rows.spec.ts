import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import type { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import type { PeriodicTask } from '#lib/async/periodic-task.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import type { Clock } from '#lib/time/clock.js';
import type { DeliveryModuleOptions } from '../delivery-module.options.js';
import type { OrphanedRows, RowSweep } from '../persistence/row-sweep.js';
import { SweepRows } from './sweep-rows.js';

const HOUR = 3_600_000;

const rowsOf = (uid: string): OrphanedRows => ({
  uid,
  deadLetters: 3,
  otherPending: 2,
  lanes: 4,
  gaps: 1,
  operations: 0,
});

/** A sweep over the stored rows of some subscriptions. The process does not know all of them. */
class Simulation {
  stored: string[] = ['kept', 'orphan'];
  known: string[] = ['kept'];
  nowMs = 0;
  broken = false;
  readonly warnings: string[] = [];
  private readonly sweep: PeriodicTask;

  constructor() {
    const rows: Pick<RowSweep, keyof RowSweep> = {
      sweepDone: async () => {
        if (this.broken) throw new Error('no database');
      },
      sweepFloors: async () => undefined,
      sweepCounts: async () => undefined,
      sweepSeeks: async () => undefined,
      findOrphans: async (known) =>
        this.stored.filter((uid) => !known.includes(uid)).map((uid) => rowsOf(uid)),
      removeRows: async (uid) => {
        this.stored = this.stored.filter((other) => other !== uid);
      },
    };
    const directory = { values: () => this.known.map((uid) => ({ uid })).values() };
    const clock: Clock = { now: () => new Date(0), monotonicMs: () => this.nowMs };
    const tasks = new TaskRunner();
    const add = jest.spyOn(tasks, 'add');
    void new SweepRows(
      { module: 'webhooks' } as DeliveryModuleOptions,
      rows as RowSweep,
      directory as unknown as SubscriptionDirectory,
      clock,
      tasks,
    );
    this.sweep = add.mock.results[0]!.value as PeriodicTask;
    jest.spyOn(Logger.prototype, 'warn').mockImplementation((text) => {
      this.warnings.push(String(text));
    });
  }

  async sweepAt(nowMs: number): Promise<readonly string[]> {
    this.nowMs = nowMs;
    await this.sweep.run();
    return this.stored;
  }
}

describe('sweeping rows', () => {
  let simulation: Simulation;
  beforeEach(() => {
    simulation = new Simulation();
  });
  afterEach(() => jest.restoreAllMocks());

  it('deletes those of a subscription that was missing at every sweep for a day, and logs it', async () => {
    for (let hour = 0; hour < 24; hour += 1)
      expect(await simulation.sweepAt(hour * HOUR)).toEqual(['kept', 'orphan']);
    expect(simulation.warnings).toEqual([]);
    expect(await simulation.sweepAt(24 * HOUR)).toEqual(['kept']);
    expect(simulation.warnings).toEqual([
      'Subscription orphan has been missing for a day, so its rows are deleted: ' +
        '3 dead letters, 2 other pending records, 4 lanes, 1 gaps, 0 operations.',
    ]);
  });

  it('starts the day anew if the subscription was present in between', async () => {
    await simulation.sweepAt(0);
    simulation.known = ['kept', 'orphan'];
    await simulation.sweepAt(12 * HOUR);
    simulation.known = ['kept'];
    await simulation.sweepAt(13 * HOUR);
    expect(await simulation.sweepAt(36 * HOUR)).toEqual(['kept', 'orphan']);
    expect(await simulation.sweepAt(37 * HOUR)).toEqual(['kept']);
  });

  it('deletes nothing while no subscription is known, and then starts the day anew', async () => {
    simulation.known = [];
    for (let day = 0; day < 5; day += 1)
      expect(await simulation.sweepAt(day * 24 * HOUR)).toEqual(['kept', 'orphan']);
    simulation.known = ['kept'];
    expect(await simulation.sweepAt(120 * HOUR)).toEqual(['kept', 'orphan']);
    expect(await simulation.sweepAt(144 * HOUR)).toEqual(['kept']);
  });

  it('continues after a sweep that failed', async () => {
    await simulation.sweepAt(0);
    simulation.broken = true;
    await simulation.sweepAt(HOUR);
    expect(simulation.warnings).toEqual([expect.stringContaining('no database')]);
    simulation.broken = false;
    expect(await simulation.sweepAt(24 * HOUR)).toEqual(['kept']);
  });
});
