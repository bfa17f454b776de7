import { Millrace } from '@millrace/client';

import { eventually } from '../support/eventually.js';
import { RealMillrace } from './support/real-millrace.js';

const KEYS = 20_000;
const pages = Array.from({ length: KEYS }, (_, page) => page);

describe('20,000 unique jobs with a delay of 60 s', () => {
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
    const due = Date.now() + 60_000;
    await editAll(pages, 1, 60);
    const work = () =>
      connect().work(
        { save: ({ data }) => void runs.push({ ...data, at: Date.now() }) },
        { concurrency: 500 },
      );
    let worker = work();
    try {
      // One key has more duplicates than a search returns.
      await editAll(
        Array.from({ length: 600 }, () => 0),
        2,
        60,
      );
      // These can run during the test only at the time of the first edit.
      await editAll(pages, 3, 3_600);
      await eventually(
        () => connect().counts(),
        ({ delayed }) => delayed >= KEYS,
        60,
      );
      // Millrace starts again on another port.
      await worker.close();
      await server.kill('application');
      await server.start();
      worker = work();
      await eventually(
        async () => runs.length,
        (count) => count >= KEYS,
        300,
      );
    } finally {
      await worker.close();
    }
    expect(runs.filter(({ edit, at }) => edit !== 3 || at < due)).toEqual([]);
    expect(runs.map(({ page }) => page).sort((one, other) => one - other)).toEqual(pages);
    expect(await connect().counts()).toMatchObject({ delayed: 0, waiting: 0, running: 0 });
  }, 600_000);
});
