import { jest } from '@jest/globals';
import { randomBytes } from 'node:crypto';

import { LogUnavailable } from '#kafka/client/log.errors.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { ADMIN } from '#kits/auth/principal.js';
import { Quotas } from '#lib/quota/quotas.js';
import { HOUR_MS } from '#lib/time/units.js';
import { folderOwnerOf } from '#modules/batches/domain/jobs/job.js';
import { folderOf } from '#modules/batches/domain/layout.js';
import { DESTINATIONS, type Destinations } from '#modules/batches/domain/ports.js';
import { JobStore } from '#modules/batches/persistence/jobs/job.store.js';
import { ExportWorker } from '#modules/batches/pipeline/exporting/export-runner.js';
import { BatchJob } from '../../../support/batch-job.js';
import { eventually } from '../../../support/eventually.js';
import { latch } from '../../../support/labelled-receiver.js';
import { S3StandIn } from '../../../support/s3-stand-in.js';
import { idsOf, type JobsApp } from './jobs-app.js';

type Write = () => Promise<number | undefined>;

const files = { url: 'file:lake', format: 'ndjson', successMarker: true, partitionBy: 'none' };

/** Waits for the end, and checks the job's list against the disk. @returns the ids on the disk */
async function exportedIds(job: BatchJob): Promise<string[]> {
  expect(await job.ended()).toMatchObject({ status: 'done', error: null });
  const disk = await job.onDisk();
  expect(disk).toMatchObject({ files: await job.listed(), isMarked: true });
  return disk.ids;
}

/** Exports to a directory, with faults around the writes. */
export function exportingCases(app: () => JobsApp): void {
  describe('an export', () => {
    const destinations = () => app().app.get<Destinations>(DESTINATIONS);

    const interceptWrites = (around: (write: Write) => ReturnType<Write>) => {
      const open = destinations().open.bind(destinations());
      jest.spyOn(destinations(), 'open').mockImplementation((...owner) => {
        const real = open(...owner);
        return {
          urlOf: (name) => real.urlOf(name),
          probe: () => real.probe(),
          // A frozen process notices no signal.
          write: (name, file) => around(() => real.write(name, file, new AbortController().signal)),
        };
      });
    };

    afterEach(() => {
      jest.restoreAllMocks();
    });

    it('ends while more exports than the process has slots wait for a silent store', async () => {
      const slots = app().app.get(Quotas).of('exports');
      const { capacity } = slots;
      slots.capacity = 4;
      const [silent, answer] = [await S3StandIn.start(), latch()];
      silent.script = (_, serve) => answer.opened.then(serve);
      const topic = await app().topicWith(1);
      const waiting: BatchJob[] = [];
      for (let count = 0; count < 5; count += 1)
        waiting.push(
          await app().createJob({ topic, files: { url: 's3://lake', s3: silent.settings } }),
        );
      await eventually(
        () => silent.calls.length,
        (calls) => calls >= 3,
      );
      expect(await exportedIds(await app().createJob({ topic, files }))).toEqual(['0']);
      for (const job of waiting) expect(await job.get()).toMatchObject({ error: null });
      answer.open();
      for (const job of waiting) expect(await job.ended()).toMatchObject({ status: 'done' });
      slots.capacity = capacity;
      await silent.stop();
    });

    it("writes each of its tenant's events once, into files of limited size", async () => {
      const more = (index: number) => ({
        value: randomBytes(index === 5 ? 30_000 : 3000).toString('base64'),
        headers: { ce_tenant: index < 20 ? 'acme' : 'other' },
      });
      const topic = await app().topicWith(30, more, 2);
      const job = await app().createJob({
        topic,
        files,
        tenant: 'acme',
        sliceEvents: 7,
        maxFileBytes: 12_000,
      });
      expect(await exportedIds(job)).toEqual(idsOf(0, 20));
      const odd = (await job.files()).filter(
        ({ sizeBytes, events }) => sizeBytes > 12_000 || events === 0,
      );
      expect(odd).toMatchObject([{ events: 1 }]);
      await expect(job.claim()).rejects.toThrow('BATCH_JOBS.IS_EXPORT');
    });

    it('reads nothing until the process knows that the topic ignores its headers', async () => {
      const topic = await app().topicWith(1, () => ({ headers: { ce_tenant: 'acme' } }));
      const table = app().tableOf(topicsState);
      const state = [...table.values()].find(({ name }) => name === topic)!;
      // Like a process that has just started, or has not made the job: its table is behind.
      jest
        .spyOn(table, 'caughtUp')
        .mockResolvedValueOnce(true)
        .mockResolvedValueOnce(false)
        .mockImplementation(async () => {
          app().apply(topicsState, state.uid, { ...state, cloudEventsHeaders: 'ignore' });
          return true;
        });
      const job = await app().createJob({ topic, files, tenant: 'acme' });
      expect(await job.ended()).toMatchObject({ status: 'done' });
      expect(await job.files()).toEqual([]);
    });

    it('starts a file for each later hour, but not for a late event', async () => {
      const start = Date.now() - 5 * HOUR_MS;
      const times = [0, 0, 1, 0, 1, 3].map((hours) => start + hours * HOUR_MS);
      const topic = await app().topicWith(6, (index) => ({ timestamp: `${times[index]}` }));
      const job = await app().createJob({ topic, files: { ...files, partitionBy: 'hour' } });
      expect(await exportedIds(job)).toEqual(idsOf(0, 6));
      expect(await job.files()).toMatchObject(
        [0, 2, 5].map((fromOffset) => ({
          fromOffset,
          name: expect.stringContaining(folderOf('hour', times[fromOffset]!).path),
        })),
      );
    });

    it('marks an empty range as complete', async () => {
      const job = await app().createJob({ topic: await app().topicWith(0), files });
      expect(await exportedIds(job)).toEqual([]);
    });

    it.each([
      ['a lost response', true],
      ['a failed write', false],
    ])(
      'shows %s as its error, and accounts for events that expire meanwhile',
      async (_, arrives) => {
        let isAway = true;
        interceptWrites(async (write) => {
          if (!isAway) return write();
          if (arrives) await write();
          throw new LogUnavailable('No response.');
        });
        const topic = await app().topicWith(6);
        const job = await app().createJob({ topic, files, maxAttempts: 1 });
        const { error } = await job.until((each) => each.error !== null);
        expect(error).toMatchObject({ code: 'LOG.UNAVAILABLE', message: 'No response.' });
        expect((await job.onDisk()).isMarked).toBe(false);
        await app().expireEvents(topic, 4);
        isAway = false;
        const ids = await exportedIds(job);
        // The process may still have the expired events in its cache.
        const lost = arrives ? 0 : 6 - ids.length;
        expect([ids, (await job.get()).gaps.offsets]).toEqual([idsOf(lost, 6), lost]);
      },
    );

    it('adds nothing when a frozen writer goes on after its successor', async () => {
      let thaw: (() => Promise<unknown>) | undefined;
      interceptWrites((write) => {
        if (thaw !== undefined) return write();
        return new Promise((resolve) => {
          thaw = () => write().then(resolve);
        });
      });
      const topic = await app().topicWith(6, () => ({ value: randomBytes(3000) }));
      const job = await app().createJob({ topic, files, maxFileBytes: 12_000 });
      await eventually(() => thaw, Boolean);
      const stored = await app().app.get(JobStore).require(ADMIN, job.id);
      const settings = stored.definition.files!;
      const successor = {
        // Without the seal, this limit would cut the first file elsewhere.
        job: { ...stored, definition: { ...stored.definition, maxFileBytes: 1_000_000 } },
        files: settings,
        destination: destinations().open(folderOwnerOf(stored), settings),
        signal: new AbortController().signal,
      };
      const takeOver = async () => {
        await app().expireLeases(job);
        return app().app.get(ExportWorker).step(successor);
      };
      await eventually(takeOver, Boolean);
      await thaw!();
      expect(await exportedIds(job)).toEqual(idsOf(0, 6));
      expect(await job.files()).toHaveLength(2);
    });

    it('shows a store that it cannot reach, and never its credentials', async () => {
      const s3 = { endpoint: 'http://127.0.0.1:9', accessKeyId: 'hush', secretAccessKey: 'hush' };
      const json = {
        id: 'away',
        topic: await app().topicWith(1),
        allTenants: true,
        files: { url: 's3://lake', s3 },
      };
      await app().createJob(json);
      const job = await app().createJob(json);
      const shown = await job.until(({ error }) => error !== null);
      expect(shown.error?.code).toMatch(/^FILES\./);
      expect(JSON.stringify(shown)).not.toMatch(/hush|encrypted/);
      expect(await job.post('cancel')).toMatchObject({ status: 'cancelled', error: null });
    });
  });
}
