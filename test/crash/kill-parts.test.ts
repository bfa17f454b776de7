import { untilPasses } from '../support/until-passes.js';
import { RealMillrace, type Part } from './support/real-millrace.js';
import { call } from './support/rest.js';
import { scheduledThroughKill } from './support/scheduler-kills.js';
import { faultsOfStreams } from './support/stream-kills.js';
import { WatchedQueue } from './support/watched-queue.js';
import { faultsOfQueues } from './support/workers.js';

describe('kill -9 under load', () => {
  let millrace: RealMillrace;

  beforeAll(async () => {
    millrace = await RealMillrace.create();
  });
  afterAll(() => millrace.remove());

  it.each<Part>(['application', 'broker', 'postgres'])(
    'of %s loses no acknowledged event, and keeps the order of each key',
    async (part) => {
      expect(await faultsOfStreams(millrace, part)).toEqual([]);
      await untilPasses(() => call(millrace, 'GET', '/readyz'));
    },
    240_000,
  );

  it('loses no message of a queue, returns no acknowledged one, and keeps the order', async () => {
    const faults = await faultsOfQueues(millrace, 'jobs', async (flow) => {
      for (const part of ['broker', 'postgres'] as const) {
        await millrace.kill(part);
        await flow();
      }
      const perTenant = { concurrency: 1, maxPerSecond: null };
      const held = await WatchedQueue.create(millrace, 'jobs', {
        ordering: 'key',
        leaseSeconds: 600,
        perTenant,
      });
      // These leases are too young for pending records, and outlast the restart.
      await untilPasses(async () =>
        expect((await held.receive(millrace, 3)).messages).not.toEqual([]),
      );
      await millrace.kill('application');
      await millrace.start();
      await flow();
      await untilPasses(async () =>
        expect((await held.receive(millrace, 100)).messages).not.toEqual([]),
      );
      expect(held.faults([]).filter((fault) => fault.includes('concurrency'))).toEqual([]);
      await millrace.kill('everything');
      await millrace.start();
    });
    expect(faults).toEqual([]);
  }, 600_000);

  it('publishes each scheduled event and each run exactly once, in the order of its key', async () => {
    const { scheduled, stored } = await scheduledThroughKill(millrace);
    expect(stored).toEqual(scheduled);
  });

  it('is not needed after a SIGTERM to all processes, which restarts and loses nothing', async () => {
    const faults = await faultsOfQueues(millrace, 'terminated', async () => {
      const starts = await millrace.serverStarts();
      expect(await millrace.terminateAll()).toBe(0);
      expect(await millrace.serverStarts()).toEqual(starts);
      await millrace.start();
    });
    expect(faults).toEqual([]);
  });

  it('leaves a Millrace that stops with exit code 0', async () => {
    expect(await millrace.stop()).toBe(0);
  });
});
