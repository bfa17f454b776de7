import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { Page } from '#lib/collections/paging.js';
import { newUid } from '#lib/entities/ids.js';
import type { JobView } from '#modules/batches/http/job.dto.js';
import { ExpireJobs } from '#modules/batches/use-cases/jobs/expire-jobs.js';
import { BatchJob } from '../../../support/batch-job.js';
import type { JobsApp } from './jobs-app.js';

/** The range, the identity and the visibility of jobs. */
export function creatingCases(app: () => JobsApp): void {
  describe('a new job', () => {
    const start = Date.now() - 60_000;
    const at = (index: number) => ({ time: new Date(start + index).toISOString() });
    let topic: string;

    beforeAll(async () => {
      const more = (index: number) => ({
        timestamp: `${start + index}`,
        headers: {
          ce_type: `t${index % 3}`,
          ...(index < 4 && { ce_tenant: index < 2 ? 'acme' : 'other' }),
        },
      });
      topic = await app().topicWith(8, more, 2);
    });

    it('frees a slice that was leased while the clock was ahead', async () => {
      const job = await app().createJob({ topic });
      await app().sql(
        `UPDATE batches.job_slices SET status = 'leased', lease_expires_at = now() + interval '1 hour'
         FROM batches.jobs WHERE job_uid = uid AND id = $1`,
        [job.id],
      );
      await job.work();
      expect(await job.workedIds()).toHaveLength(8);
    });

    it('is hidden from a key for a later topic with the same name', async () => {
      const state = await app().createTopic();
      const job = await app().createJob({ topic: state.name });
      const limited = app().client.as(app().createKey({ topics: [state.name] }).key);
      await new BatchJob(limited, job.id).get();
      const uid = newUid();
      app().apply(topicsState, state.uid, null);
      app().apply(topicsState, uid, { ...state, uid });
      await expect(new BatchJob(limited, job.id).get()).rejects.toThrow('BATCH_JOBS.NOT_FOUND');
      await job.get();
    });

    it.each([
      ['everything by default', {}, '01234567'],
      ['a period', { from: at(2), to: at(5) }, '234'],
      ['offsets', { from: { offsets: { 0: 1 } }, to: { offsets: { 0: 2 } } }, '12357'],
      ['the events of a filter', { filter: { exact: { type: 't0' } } }, '036'],
      ['nothing', { from: 'latest' }, ''],
    ])('covers %s', async (_, range, ids) => {
      const job = await app().createJob({ topic, sliceEvents: 3, ...range });
      await Promise.all([job.work(), job.work(), job.work()]);
      expect((await job.workedIds()).join('')).toBe(ids);
      expect((await job.get()).status).toBe('done');
    });

    it.each([
      [{ topic: 'none' }, 'CATALOG.TOPIC_NOT_FOUND'],
      [{ from: 'yesterday' }, 'EVENTS.POSITION_INVALID'],
      [{ from: 'latest', to: 'earliest' }, 'EVENTS.POSITION_INVALID'],
      [{ to: { offsets: { 0: 5 } } }, 'EVENTS.POSITION_INVALID'],
      [{ tenant: '\0' }, 'REQUEST.INVALID'],
      [{ sliceEvents: 0 }, 'REQUEST.INVALID'],
      [{ filter: { like: 1 } }, 'FILTER.'],
      [{ files: { url: 'ftp://lake' } }, 'FILES.SCHEME_UNSUPPORTED'],
    ])('rejects %j', async (fault, code) => {
      await expect(app().createJob({ topic, ...fault })).rejects.toThrow(code);
    });

    it('is created once by repeats with an id', async () => {
      const json = { id: 'once', topic };
      const answers = await Promise.all(
        [1, 2, 3].map(() => app().client.call('POST', '/v1/batch-jobs', { json })),
      );
      expect(answers.map(({ status }) => status).sort()).toEqual([200, 200, 201]);
      expect(new Set(answers.map(({ body }) => body['uid'])).size).toBe(1);
      await expect(app().createJob({ ...json, sliceEvents: 1 })).rejects.toThrow(
        'BATCH_JOBS.ID_TAKEN',
      );
    });

    it("belongs to its key's tenant, and sees only that tenant's events", async () => {
      const as = (rights: object) => app().client.as(app().createKey(rights).key);
      const [acme, other] = [as({ tenant: 'acme' }), as({ tenant: 'other' })];
      const job = await BatchJob.create(acme, { topic });
      await job.work();
      expect(await job.workedIds()).toEqual(['0', '1']);
      expect((await acme.must<Page<JobView>>('GET', '/v1/batch-jobs')).data).toMatchObject([
        { id: job.id },
      ]);
      for (const stranger of [other, as({ topics: ['else'] }), as({ subscriptions: [job.id] })]) {
        expect(await stranger.must('GET', '/v1/batch-jobs')).toMatchObject({ data: [] });
        await expect(new BatchJob(stranger, job.id).get()).rejects.toThrow('BATCH_JOBS.NOT_FOUND');
      }
      await expect(BatchJob.create(other, { id: job.id, topic })).rejects.toThrow(
        'AUTH.ID_FORBIDDEN',
      );
      const named = async (client: typeof acme) =>
        (await BatchJob.create(client, { name: 'nightly', topic })).id;
      expect(await named(acme)).toBe(await named(acme));
      expect(await named(other)).not.toBe(await named(acme));
      await expect(BatchJob.create(other, { topic, tenant: 'acme' })).rejects.toThrow(
        'AUTH.TENANT_FORBIDDEN',
      );
    });

    it('is deleted 30 days after its end', async () => {
      const aged = async (days: number, from: string) => {
        const job = await app().createJob({ topic, from });
        await app().sql(
          `UPDATE batches.jobs SET created_at = created_at - $2::interval, ended_at = ended_at - $2
           WHERE id = $1`,
          [job.id, `${days} days`],
        );
        return job;
      };
      const jobs = [await aged(31, 'latest'), await aged(29, 'latest'), await aged(31, 'earliest')];
      await app().app.get(ExpireJobs).execute();
      const answers = await Promise.all(jobs.map(({ path }) => app().client.call('GET', path)));
      expect(answers.map(({ status }) => status)).toEqual([404, 200, 200]);
    });
  });
}
