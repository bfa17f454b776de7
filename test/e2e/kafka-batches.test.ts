/**
 * The promises of docs/kafka/batches.md, with services in processes of their own, for each client.
 * The simulation in test/modules/queues/members/ tries many more orders of the same faults.
 */
import { confluentClient } from '../kafka/confluent.mjs';
import { eventually } from '../support/eventually.js';
import { startInstallation, type StartedInstallation } from '../support/installation.js';
import { untilMatches } from '../support/until-passes.js';
import { WatchedGroup, type ClientOptions } from './support/watched-group.js';

const EXACT = { repeats: [], faults: [] };
const folder = await confluentClient();
const CLIENTS: Record<string, ClientOptions> = {
  kafkajs: {},
  ...(folder && {
    Confluent: { confluent: { folder, config: { 'js.consumer.max.batch.size': 500 } } },
  }),
};

const service = (queue: object) => ({
  takesBatches: true,
  millrace: { startCheckSeconds: 600, queue },
});
const retrying = (maxAttempts: number, seconds: number) =>
  service({ retry: { maxAttempts, backoffSeconds: [seconds] } });
const records = (
  count: number,
  value = 'works',
  keyOf = (at: number): string | null => `key ${at % 7}`,
) => Array.from({ length: count }, (_, at) => [value, keyOf(at)] as const);

let installation: StartedInstallation;
beforeAll(async () => void (installation = await startInstallation('together')));
afterAll(() => installation.stop());

describe.each(Object.entries(CLIENTS))('eachBatch under withMillrace (%s)', (_, client) => {
  const withEach = (name: string, use: (group: WatchedGroup) => Promise<void>) =>
    it.concurrent(`${name}`, () => WatchedGroup.with(installation, 1, client, use), 400_000);

  withEach(
    'holds only the key of a bad record, whose dead letter can be retried',
    async (group) => {
      await group.sendAll([...records(200), ['fails', 'bad'], ['works', 'bad'], ...records(200)]);
      await group.start(retrying(2, 3_600));
      await group.until('handled', () => true, 400);
      const { subscriptions } = group.client.library();
      await untilMatches(() => subscriptions.stats(group.queue), { retrying: 1 });
      const before = group.lines('batch').length;
      await group.sendAll(records(2_000, 'works', () => null));
      await group.until('handled', () => true, 2_400);
      // A queue that gave one job of a key at a time would make 2,000 calls.
      expect(group.lines('batch').length - before).toBeLessThan(100);
      expect(group.lines('handled').filter(({ key }) => key === 'bad')).toEqual([]);

      const retry = (state: string) =>
        group.client.must('POST', `/v1/subscriptions/${group.queue}/retry`, { json: { state } });
      const dead = await eventually(
        () => retry('retrying').then(() => group.deadLetters()),
        ({ length }) => length > 0,
      );
      expect([dead, await group.finish()]).toMatchObject([[{ offset: 200, attempts: 2 }], EXACT]);
      group.mend();
      await retry('dead');
      await group.until('handled', ({ offset }) => offset === 200);
    },
  );

  withEach('makes no dead letters in an outage, even with one attempt', async (group) => {
    const { status } = await group.start(retrying(1, 1));
    await group.withoutDatabase(async () => {
      await group.sendAll(records(300));
      await untilMatches(status, { ok: false, topics: [{ state: 'failing' }] });
      await group.until('batch', ({ size }) => size === 1, 15);
    });
    expect([await group.finish(), await group.deadLetters()]).toEqual([EXACT, []]);
    await untilMatches(status, { ok: true });
  });

  withEach('lets an operator declare a record dead that no other can pass', async (group) => {
    await group.sendAll([
      ['works', null],
      ['fails', null],
      ['works', null],
    ]);
    const { status } = await group.start(retrying(1, 1));
    const reason = expect.stringContaining(`jobs reject ${group.queue} 0:1`);
    await untilMatches(status, { ok: false, topics: [{ state: 'failing', reason }] });
    expect(await group.deadLetters()).toEqual([]);
    const path = `/v1/queues/${group.queue}/jobs/-/reject?partition=0&offset=1`;
    await group.client.must('POST', path, { json: {} });
    expect([await group.finish(), await group.deadLetters()]).toMatchObject([
      EXACT,
      [{ offset: 1 }],
    ]);
    await untilMatches(status, { ok: true });
  });

  withEach('gets past a run of bad records', async (group) => {
    await group.sendAll([...records(200, 'fails', (at) => `bad ${at}`), ...records(100)]);
    await group.start(retrying(1, 1));
    group.keepSending();
    const stats = () => group.client.library().subscriptions.stats(group.queue);
    await eventually(stats, ({ dead }) => dead === 200, 200);
    expect(await group.finish()).toEqual(EXACT);
  });

  withEach('makes a dead letter of only the record that kills the process', async (group) => {
    await group.sendAll([...records(10), ['kills', 'bad'], ...records(10)]);
    const options = service({ leaseSeconds: 5, retry: { maxAttempts: 3, backoffSeconds: [0] } });
    const isPast = group.untilCommitted(21).then(() => true);
    while (!(await Promise.race([group.spawn(options).ended.then(() => false), isPast])));
    expect([await group.deadLetters(), await group.finish()]).toMatchObject([
      [{ offset: 10 }],
      { faults: [] },
    ]);
  });

  withEach('goes on without Millrace, and a revert loses nothing', async (group) => {
    await group.withoutMillrace('refuses', async () => {
      const moved = await group.start({ takesBatches: true, millrace: {} });
      await group.sendAll([...records(20), ['fails', 'bad'], ...records(20)]);
      expect(await group.finish()).toEqual(EXACT);
      await moved.stop();
      expect(await group.commits()).toEqual([20]);
      group.mend();
      await group.start({ takesBatches: true });
      await group.until('handled', ({ offset }) => offset === 20);
    });
  });
});
