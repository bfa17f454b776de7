import { setImmediate as nextTurn } from 'node:timers/promises';
import { BulkPace } from './bulk-pace.js';

/**
 * Runs steps that take some time each, partly after further promises.
 * @param othersMs the time of other work in each turn of the event loop
 * @returns how many steps ran in each turn
 */
async function stepsByTurn(steps: number, stepMs: number, othersMs = 0): Promise<number[]> {
  let nowMs = 0;
  const pace = new BulkPace({ monotonicMs: () => nowMs });
  const order: number[] = [];
  const turns: number[] = [];
  const run = async (step: number): Promise<void> => {
    await pace.turn();
    for (let depth = 0; depth < 10; depth += 1) await Promise.resolve();
    nowMs += stepMs;
    order.push(step);
  };
  for (let step = 0; step < steps; step += 1) void run(step);
  while (order.length < steps) {
    const before = order.length;
    nowMs += othersMs;
    await nextTurn();
    turns.push(order.length - before);
  }
  expect(order).toEqual(order.toSorted((one, other) => one - other));
  return turns;
}

describe('bulk work', () => {
  it('runs in one turn if it is little', async () => {
    expect(await stepsByTurn(100, 0.001)).toEqual([100]);
  });

  it('runs for a moment, and then leaves some turns to others', async () => {
    expect(await stepsByTurn(10, 0.125)).toEqual([4, 0, 0, 0, 4, 0, 0, 0, 2]);
  });

  it('goes on with steps that are longer than that moment', async () => {
    expect(await stepsByTurn(2, 50)).toEqual([1, 0, 0, 0, 1]);
  });

  it('gets its share of every turn in a busy process', async () => {
    expect(await stepsByTurn(12, 1, 20)).toEqual([5, 5, 2]);
  });
});
