import { Millrace } from '@millrace/client';

import { eventually } from '../support/eventually.js';
import { RealMillrace } from './support/real-millrace.js';
import { canShiftClock, withClockAt } from './support/shifted-clock.js';

const KEYS = 20_000;
/** The queue must have read all duplicates before the first job is due, even on a busy machine. */
const DELAY_SECONDS = 3_600;
const pages = Array.from({ length: KEYS }, (_, page) => page);

const describeWithClock = canShiftClock() ? describe : describe.skip;

describeWithClock('20,000 unique jobs with a delay (needs Linux and cc)', () => {
  let server: RealMillrace;

  beforeAll(async () => {
    server = await RealMillrace.create();
  });
  afterAll(() => server.remove());

  const connect = () => {
    const client = new Millrace({ url: server.url, apiKey: server.adminKey });
    return client.queue<{ save: { page: number; edit: number } }>('versions');
  };

  async function editAll(some: readonly number[], edit: number, delaySeconds: number) {
    const queue = connect();
    const add = (page: number) =>
      queue.add('save', { page, edit }, { uniqueKey: `page-${page}`, delaySeconds });
    for (let at = 0; at < some.length; at += 1_000)
      await Promise.all(some.slice(at, at + 1_000).map(add));
  }

  it('run once, at their first time and with their last data, after kill -9', async () => {
    const runs: { page: number; edit: number; at: number }[] = [];
    const record = ({ data }: { data: { page: number; edit: number } }) =>
      void runs.push({ ...data, at: Date.now() });
    // Each start of Millrace has another port, and so needs another worker.
    async function whileWorking(action: () => Promise<unknown>): Promise<void> {
      const worker = connect().work({ save: record }, { concurrency: 500 });
      await action().finally(() => worker.close());
    }
    const counts = () => connect().counts();

    const firstDue = Date.now() + DELAY_SECONDS * 1_000;
    await editAll(pages, 1, DELAY_SECONDS);
    await whileWorking(async () => {
      // One key has more duplicates than a search returns.
      await editAll(
        Array.from({ length: 600 }, () => 0),
        2,
        DELAY_SECONDS,
      );
      // These can run during the test only at the time of the first edit.
      await editAll(pages, 3, 86_400);
      await eventually(counts, ({ delayed }) => delayed >= KEYS, 60);
    });
    await server.kill('application');
    await server.start();
    await whileWorking(() =>
      eventually(counts, ({ waiting, delayed }) => waiting === 0 && delayed >= KEYS, 60),
    );
    await server.stop();

    // Shortly before the first job is due, so that a job which runs early shows.
    await withClockAt(firstDue - 20_000, async (clock) => {
      await server.start(clock);
      await whileWorking(() =>
        eventually(
          async () => runs.length,
          (count) => count >= KEYS,
          300,
        ),
      );
      expect(runs.filter(({ edit, at }) => edit !== 3 || at < firstDue)).toEqual([]);
      expect(runs.map(({ page }) => page).sort((one, other) => one - other)).toEqual(pages);
      expect(await counts()).toMatchObject({ delayed: 0, waiting: 0, running: 0 });
    });
  }, 600_000);
});
