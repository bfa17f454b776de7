import { play } from './testing/queue-run.js';

const PLAIN = { key: 'k', type: 'a', delayMs: 0, bytes: 100 };

describe('a queue whose worker answers after its lease has ended', () => {
  it('takes the ack of a lease that a crash has ended, although an earlier one goes on', async () => {
    const played = play({ ordered: false, maxOutstanding: 1_000 }, async (run) => {
      await run.publish([PLAIN, PLAIN]);
      await run.receive(2);
      await run.settle(1, { verb: 'nack', delayMs: 0 });
      await run.ackSlowly(0, 'stored', true);
      await run.settle(2, { verb: 'extend', leaseMs: 5_000 });
      await run.settle(0, { verb: 'ack' });
    });
    await expect(played).resolves.toBeUndefined();
  });

  it('keeps the time of the first delivery if its late nack follows a crash', async () => {
    await play({ ordered: false, maxOutstanding: 1_000, maxLostLeases: 3 }, async (run) => {
      const { now: firstDeliveredAt } = run.simulation;
      run.simulation.saveOnlyOnRequest();
      await run.publish([PLAIN]);
      await run.receive(1);
      await run.wait(3_000, null);
      await run.receive(1);
      await run.crash();
      await run.settle(1, { verb: 'nack', delayMs: 0 });
      expect(await run.receive(1)).toMatchObject([{ deliveryCount: 2, firstDeliveredAt }]);
    });
  });

  it.each([
    ['at once', 'after', [1]],
    ['later', 'before', []],
  ])(
    "runs a released job's delayed duplicate %s if a late ack comes %s the duplicate",
    async (_, when, offsets) => {
      await play({ ordered: false, maxOutstanding: 1_000, resultSeconds: 60 }, async (run) => {
        await run.publish([{ ...PLAIN, isUnique: true }]);
        await run.receive(1);
        await run.settle(0, { verb: 'release' });
        if (when === 'before') await run.settle(0, { verb: 'ack' });
        await run.publish([{ ...PLAIN, isUnique: true, delayMs: 12_000 }]);
        await run.wait(600, null);
        if (when === 'after') await run.settle(0, { verb: 'ack' });
        expect((await run.receive(1)).map(({ offset }) => offset)).toEqual(offsets);
      });
    },
  );
});
