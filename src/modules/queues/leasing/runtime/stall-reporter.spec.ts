import type { Hold } from '#model/deliveries/lease-shapes.js';
import { StallReporter } from './stall-reporter.js';

const soon: Hold = { reason: 'too-many-waiting', message: 'Full.', stalledSince: null };
const stalled: Hold = { ...soon, stalledSince: '2026-12-26T10:00:00.000Z' };

/** The value that each report stores about one queue: a reason, null, or nothing. */
async function stored(holds: readonly (Hold | null)[], failsAt = -1): Promise<unknown[]> {
  const writes: unknown[] = [];
  const reporter = new StallReporter(async (stalls) => {
    writes.splice(-1, 1, stalls.get('q')?.stall?.reason ?? null);
    if (writes.length - 1 === failsAt) throw new Error('no database');
  });
  for (const hold of holds) {
    writes.push(undefined);
    await reporter.report([{ uid: 'q', hold, partitions: [0] }]).catch(() => undefined);
  }
  return writes;
}

describe('the reporter of stalls', () => {
  const { reason } = stalled;

  it("clears a former owner's stall, and then stores only changes", async () => {
    const writes = await stored([null, soon, stalled, stalled, null, null]);
    expect(writes).toEqual([null, undefined, reason, undefined, null, undefined]);
  });

  it("keeps a former owner's stall while it may go on", async () => {
    expect(await stored([soon, stalled])).toEqual([undefined, reason]);
  });

  it('clears a stall whose write may have succeeded', async () => {
    expect(await stored([null, stalled, null], 1)).toEqual([null, reason, null]);
  });

  it('renews a stall that goes on', async () => {
    expect((await stored(Array.from({ length: 20 }, () => stalled))).filter(Boolean)).toHaveLength(
      2,
    );
  });
});
