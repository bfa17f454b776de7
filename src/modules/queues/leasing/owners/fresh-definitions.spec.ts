import { setImmediate as nextTurn } from 'node:timers/promises';

import { FreshDefinitions } from './fresh-definitions.js';

/** Polls at these times. Returns the times at which a poll has waited, and has asked Kafka. */
async function poll(times: readonly number[], responds = (_at: number) => true) {
  const [waited, asked]: [number[], number[]] = [[], []];
  let now = 0;
  const definitions = new FreshDefinitions(async () => asked.push(now) > 0 && responds(now));
  for (now of times) {
    if (definitions.wait(now) !== undefined) waited.push(now);
    await nextTurn();
  }
  return { waited, asked };
}

describe('FreshDefinitions', () => {
  it('lets a poll wait after a pause, but not while workers are busy', async () => {
    expect(await poll([0, 30, 60, 90, 120, 220])).toEqual({
      waited: [0, 220],
      asked: [0, 60, 120, 220],
    });
  });

  it('lets only the first poll of an outage wait', async () => {
    expect((await poll([0, 200, 400, 600], (at) => at >= 400)).waited).toEqual([0, 600]);
  });
});
