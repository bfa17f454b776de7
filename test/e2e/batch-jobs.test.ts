import type { Message, Millrace, Night } from '@millrace/client';
import { MillraceModule, NightlyJob } from '@millrace/nest';
import { Injectable } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

import { uniqueName } from '../support/client.js';
import { startCommand } from '../support/command-line.js';
import { eventually } from '../support/eventually.js';
import { freshDatabase } from '../support/fresh-database.js';
import { foreignKafka } from '../support/kafka-groups.js';
import { latch } from '../support/labelled-receiver.js';
import { produce } from '../support/produce.js';
import { useMillrace } from '../support/use-millrace.js';

const millrace = useMillrace();

const DAY_MS = 86_400_000;
const dayAgo = (days: number): string =>
  new Date(Date.now() - days * DAY_MS).toISOString().slice(0, 10);
const idsOf = (messages: Message[]): string[] => messages.map(({ event }) => event.id);
const collect = (messages: Message[], ids: string[] = []): string[] => [...ids, ...idsOf(messages)];

describe('batch jobs in application code', () => {
  let client: Millrace;
  let topic: string;
  let id: string;
  const brokers = () => millrace().installation.kafka.brokers;
  /** Writes an event for each letter. */
  const write = (ids: string, time = Date.now()) =>
    produce(
      brokers(),
      topic,
      ids.split('').map((each) => ({
        value: JSON.stringify({ id: each, cents: 5 }),
        timestamp: String(time),
        headers: {
          ce_specversion: '1.0',
          ce_id: each,
          ce_source: '/',
          ce_type: 'order.paid',
          'content-type': 'application/json',
        },
      })),
    );
  const command = (line: string) => {
    const { url, apiKey, fetch } = millrace().connection();
    const env = { MILLRACE_URL: url, MILLRACE_API_KEY: apiKey };
    return startCommand(line, { env, fetch }).ended;
  };

  beforeEach(async () => {
    client = millrace().library();
    topic = await millrace().createTopic({ partitions: 1 });
    id = uniqueName('job');
  });

  describe('runBatchJob', () => {
    beforeEach(() => write('abcdef'));

    it('shares the slices among calls, and gives each call all results', async () => {
      const seen: string[] = [];
      const handler: typeof collect = (messages, ids) => {
        seen.push(...idsOf(messages));
        return collect(messages, ids);
      };
      const run = () =>
        client.runBatchJob({ id, topic, sliceEvents: 2 }, handler, {
          pageEvents: 1,
          concurrency: 2,
        });
      const all = [...(await Promise.all([run(), run()])), await run()];
      expect(all.map((results) => results.join(' '))).toEqual(Array(3).fill('a,b c,d e,f'));
      expect(seen.sort().join('')).toBe('abcdef');
      expect(await command(`batch-jobs show ${id} --wait`)).toMatchObject({
        code: 0,
        stdout: expect.stringContaining('100 %, 3 of 3 slices done'),
      });
    });

    it('saves the page in hand at a stop, and frees its slice without using an attempt', async () => {
      const job = { id, topic, leaseSeconds: 3600, maxAttempts: 1 };
      const stopIn = (handler: typeof collect) => {
        const stop = new AbortController();
        const stopping: typeof collect = (...all) => (stop.abort('stop'), handler(...all));
        return client.runBatchJob(job, stopping, { pageEvents: 2, signal: stop.signal });
      };
      await expect(stopIn(collect)).rejects.toBe('stop');
      await expect(stopIn(() => JSON.parse('broken off'))).rejects.toBe('stop');
      expect(await client.runBatchJob(job, (page, ids) => [ids, idsOf(page)].join('|'))).toEqual([
        'a,b|c,d,e,f',
      ]);
    });

    it('goes on after an error, and resumes only the failed slice at the next call', async () => {
      const job = { id, topic, sliceEvents: 3 };
      const cause = new Error('No currency.');
      const failing: typeof collect = (messages, ids) => {
        if (idsOf(messages).includes('b')) throw cause;
        return collect(messages, ids);
      };
      await expect(client.runBatchJob(job, failing, { pageEvents: 1 })).rejects.toMatchObject({
        code: 'CLIENT.BATCH_JOB_FAILED',
        cause,
      });
      expect(await command(`batch-jobs show ${id} --wait`)).toMatchObject({
        code: 1,
        stdout: expect.stringMatching(/1 of 2 slices done, 1 failed[^]*No currency/),
      });
      const results = await client.runBatchJob(job, (page, ids) => [ids, idsOf(page)].join('|'));
      expect(results).toEqual(['a|b,c', ['d', 'e', 'f']]);
    });

    it('fails the slice of a handler that hangs', async () => {
      const hanging = client.runBatchJob({ id, topic }, () => latch().opened, {
        timeoutSeconds: 0.05,
      });
      await expect(hanging).rejects.toMatchObject({ cause: { code: 'CLIENT.HANDLER_TIMEOUT' } });
    });

    it('renews the lease of a slow page, and aborts its signal at a cancellation', async () => {
      const expiry = async () => (await client.batchJobs.slices(id).next()).value!.leaseExpiresAt!;
      const running = client.runBatchJob(
        { id, topic, leaseSeconds: 1 },
        async (_, __, { signal }) => {
          const aborted = once(signal, 'abort');
          const first = await expiry();
          await eventually(expiry, (later) => later > first);
          await command(`batch-jobs cancel ${id}`);
          await aborted;
        },
      );
      await expect(running).rejects.toMatchObject({ code: 'BATCH_JOBS.CANCELLED' });
    });

    it('returns results that lack events only with onGap', async () => {
      await client.batchJobs.create({ id, topic });
      const admin = foreignKafka(brokers()).admin();
      await admin.connect();
      await admin.fetchTopicOffsets(topic);
      await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '4' }] });
      await admin.disconnect();
      await expect(client.runBatchJob({ id, topic }, collect)).rejects.toMatchObject({
        code: 'CLIENT.BATCH_JOB_INCOMPLETE',
      });
      const gaps: object[] = [];
      const onGap = (gap: object) => void gaps.push(gap);
      expect(await client.runBatchJob({ id, topic }, collect, { onGap })).toEqual([['e', 'f']]);
      expect(gaps).toEqual([{ partition: 0, fromOffset: 0, toOffset: 4, reason: 'expired' }]);
    });
  });

  describe('a nightly job', () => {
    const children: ChildProcess[] = [];
    function start(program: string, args: string[], more: object) {
      const env = {
        MILLRACE_URL: new URL(millrace().installation.url('GET', '/v1/topics')).origin,
        MILLRACE_API_KEY: millrace().installation.adminKey,
        ...more,
      };
      const child = spawn(process.execPath, [join(import.meta.dirname, program), ...args], { env });
      children.push(child);
      const replica = { child, output: '' };
      for (const stream of [child.stdout, child.stderr])
        stream.on('data', (text) => (replica.output += text));
      return replica;
    }

    afterEach(() => children.splice(0).forEach((child) => child.kill('SIGKILL')));

    it("runs yesterday's events once among three replicas, and survives a kill", async () => {
      // In this zone it is about noon, so the day cannot change during the test.
      const hours = 12 - new Date().getUTCHours();
      const timezone = `Etc/GMT${hours > 0 ? '-' : '+'}${Math.abs(hours)}`;
      const day = dayAgo(1 - hours / 24);
      const midnight = Date.parse(day) - hours * 3_600_000;
      await write('x', midnight - 1);
      await write('abc', midnight);
      await write('def', midnight + DAY_MS - 1);
      await write('y', midnight + DAY_MS);
      const settings = JSON.stringify({ topic, timezone, leaseSeconds: 3 });
      const replicas = [1, 2, 3].map(() =>
        start('./support/nightly-replica.mjs', [id, settings], { HANGS_AT: 'c' }),
      );
      const printing = (text: string) => replicas.filter(({ output }) => output.includes(text));
      await eventually(
        () => printing('ready').length,
        (count) => count === 3,
      );
      const name = `nightly-${id}`;
      const { cron, missed, event } = await client.schedules.get(name);
      expect([cron, missed]).toEqual(['0 1 * * *', 'all']);
      // Moves the night to a second that is about to come, and to no other this year.
      await eventually(
        () => {
          const at = new Date(Date.now() + 2_000);
          const time = `${at.getUTCSeconds()} ${at.getUTCMinutes()} ${at.getUTCHours()}`;
          const soon = `${time} ${at.getUTCDate()} ${at.getUTCMonth() + 1} *`;
          return client.schedules.put(name, { topic: name, cron: soon, event });
        },
        ({ nextRuns }) => Date.parse(nextRuns[0]!) < Date.now() + DAY_MS,
      );
      const [doomed] = await eventually(
        () => printing('page c,d'),
        (some) => some.length > 0,
      );
      for (const each of replicas) each.child.kill(each === doomed ? 'SIGKILL' : 'SIGUSR2');
      await eventually(() => printing('report').length, Boolean);
      await client.waitUntilEmpty(name);
      const lines = replicas.flatMap(({ output }) => output.match(/^(page|report).*/gm) ?? []);
      expect(lines.sort()).toEqual([
        ...['a,b', 'c,d', 'c,d', 'e,f'].map((page) => `page ${page}`),
        `report ${day} a,b,c,d,e,f`,
      ]);
    });

    it('runs a day afresh on request, unless its events may have expired', async () => {
      await client.topics.put(topic, { retentionSeconds: 7 * 86_400 });
      const job = client.nightly(id, { topic });
      const worker = job.work(({ run }) => run(collect), { onError: () => {} });
      const resultOf = async (day: string) => job.queue.result(await job.add(day));
      try {
        const day = dayAgo(1);
        await write('a', Date.parse(day));
        expect(await resultOf(day)).toEqual([['a']]);
        await write('b', Date.parse(day));
        expect(await resultOf(day)).toEqual([['a', 'b']]);
        await expect(resultOf(dayAgo(7))).rejects.toThrow('does not cover all of');
      } finally {
        await worker.close();
      }
    });

    it('is a method in Nest, whose shutdown hands the night to the next replica', async () => {
      const day = dayAgo(1);
      await write('ab', Date.parse(day));
      const began = latch();
      let hasStopped = false;
      @Injectable()
      class Reports {
        @NightlyJob(id, { topic, leaseSeconds: 3600 })
        report({ run }: Night) {
          return run<string[]>(
            async (messages, ids, { signal }) => {
              began.open();
              if (!hasStopped) await once(signal, 'abort');
              return [...(ids ?? []), `${idsOf(messages).join()} ${hasStopped}`];
            },
            { pageEvents: 1 },
          );
        }
      }
      const boot = async () => {
        const imports = [MillraceModule.forRoot(millrace().connection())];
        return (await Test.createTestingModule({ imports, providers: [Reports] }).compile()).init();
      };
      const job = client.nightly(id, { topic });
      const first = await boot();
      const added = await job.add(day);
      await began.opened;
      await first.close();
      hasStopped = true;
      const second = await boot();
      expect(await job.queue.result(added).finally(() => second.close())).toEqual([
        ['a false', 'b true'],
      ]);
      expect(await job.queue.get(added)).toMatchObject({ attempts: 1 });
    });

    it('gives the shop a report in which an order counts once', async () => {
      const day = dayAgo(1);
      topic = (await client.topics.put('orders', { partitions: 1 })).name;
      await write('aba', Date.parse(day));
      const database = await freshDatabase();
      const shop = start('../../examples/shop/nightly/sales.js', [], {
        DATABASE_URL: database.url,
      });
      await client.nightly('sales', { topic }).add(day);
      await eventually(() => shop.output, Boolean);
      expect(shop.output).toBe(`sold on ${day}: 2 orders, 10 cents\n`);
      shop.child.kill('SIGKILL');
      await database.drop();
    });
  });
});
