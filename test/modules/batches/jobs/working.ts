import { idsOf, type JobsApp } from './jobs-app.js';

const LOST = /409.*BATCH_JOBS.LEASE_LOST/;

/** Leases, progress and pages. */
export function workingCases(app: () => JobsApp): void {
  describe('the workers of a job', () => {
    let topic: string;
    const leased = async (more: object = {}) => {
      const job = await app().createJob({ topic, leaseSeconds: 3600, ...more });
      return { job, lease: (await job.claim()).lease };
    };

    beforeAll(async () => {
      topic = await app().topicWith(6);
    });

    it('never hold the same slice', async () => {
      const { job } = await leased({ sliceEvents: 2 });
      const claims = await Promise.all([1, 2, 3, 4].map(() => job.claim()));
      expect(claims.map(({ slice }) => slice?.number ?? 0).sort()).toEqual([0, 0, 2, 3]);
    });

    it('resume at the saved progress, and fence the former lease', async () => {
      const { job, lease } = await leased();
      await app().expireLeases(job);
      await job.post('progress', { lease, nextOffset: 2, result: ['0', '1'] });
      expect(await job.claim()).toEqual({ status: 'running', lease: null, slice: null });
      await job.post('progress', { lease, nextOffset: 1, result: 'delayed' });
      await app().expireLeases(job);
      expect((await job.get()).slices).toMatchObject({ pending: 1, leased: 0 });
      const next = await job.claim();
      expect(next.slice).toMatchObject({ nextOffset: 2, result: ['0', '1'], epoch: 2 });
      await expect(job.read(lease)).rejects.toThrow(LOST);
      for (const verb of ['progress', 'complete', 'fail'])
        await expect(job.post(verb, { lease })).rejects.toThrow(LOST);
      expect((await job.read(next.lease)).events.map(({ offset }) => offset)).toEqual([2, 3, 4, 5]);
      await job.post('complete', { lease: next.lease });
      await expect(job.post('complete', { lease })).rejects.toThrow(LOST);
    });

    it.each([
      ['complete', 'result', 'fail'],
      ['fail', 'error', 'complete'],
    ])('may repeat %s, but not change the outcome', async (verb, field, opposite) => {
      const { job, lease } = await leased();
      await job.post(verb, { lease, [field]: 'first' });
      expect(await job.post(verb, { lease, [field]: 'second' })).toMatchObject({
        [field]: 'first',
      });
      await expect(job.post(opposite, { lease })).rejects.toThrow(LOST);
    });

    it('read from the saved progress if `from` is empty', async () => {
      const { job, lease } = await leased();
      await job.post('progress', { lease, nextOffset: 5 });
      expect((await job.read(lease, '&from=')).events).toMatchObject([{ offset: 5 }]);
    });

    it('keep all digits of a saved result', async () => {
      const { job, lease } = await leased();
      const path = `/v1/batch-jobs/${job.id}`;
      const member = '"result":[1234567890123456789]';
      await app().client.must('POST', `${path}/progress`, {
        headers: { 'content-type': 'application/json' },
        body: `{"lease":"${lease}","nextOffset":1,${member}}`,
      });
      await job.post('complete', { lease });
      expect(await app().client.text(`${path}/slices`)).toContain(member);
    });

    it('get any result back as they sent it', async () => {
      const { job, lease } = await leased();
      const result = { constructor: 1, toString: 2, text: '\0' };
      for (const [verb, more] of Object.entries({ progress: { nextOffset: 1 }, complete: {} }))
        expect(JSON.stringify((await job.post(verb, { lease, result, ...more })).result)).toBe(
          JSON.stringify(result),
        );
    });

    it('fail a slice whose leases run out without progress, until a retry', async () => {
      const { job, lease } = await leased({ maxAttempts: 2 });
      await job.post('progress', { lease, nextOffset: 1, result: ['0'] });
      for (const status of ['running', 'running', 'failed']) {
        await app().expireLeases(job);
        expect((await job.claim()).status).toBe(status);
      }
      expect((await job.get()).offsets).toEqual({ total: 6, done: 1, failed: 5 });
      expect(await job.post('retry')).toMatchObject({ status: 'running', endedAt: null });
      await job.work();
      expect(await job.workedIds()).toEqual(idsOf(0, 6));
    });

    it('lose their leases when the job is cancelled, or deleted and created again', async () => {
      const { job, lease } = await leased();
      expect(await job.post('cancel')).toMatchObject({
        status: 'cancelled',
        slices: { leased: 0 },
      });
      expect(await job.claim()).toMatchObject({ status: 'cancelled', slice: null });
      await expect(job.post('complete', { lease })).rejects.toThrow('BATCH_JOBS.CANCELLED');
      await expect(job.post('retry')).rejects.toThrow('BATCH_JOBS.CANCELLED');
      await app().client.must('DELETE', job.path);
      await leased({ id: job.id });
      await expect(job.post('complete', { lease })).rejects.toThrow(LOST);
    });

    it('get a code for each bad request', async () => {
      const { job, lease } = await leased({ from: { offsets: { 0: 2 } } });
      await expect(job.read(lease, '&from=1')).rejects.toThrow('BATCH_JOBS.OFFSET_OUTSIDE_SLICE');
      for (const [fault, code] of [
        [{ lease: 'none' }, 'REQUEST.INVALID'],
        [{ nextOffset: 7 }, 'BATCH_JOBS.OFFSET_OUTSIDE_SLICE'],
        [{ offset: 3 }, 'REQUEST.UNKNOWN_FIELD'],
        [{ result: 0 }, 'REQUEST.INVALID'],
        [{ nextOffset: 3, result: 'x'.repeat(17_000) }, 'BATCH_JOBS.RESULT_TOO_LARGE'],
      ] as const)
        await expect(job.post('progress', { lease, ...fault })).rejects.toThrow(code);
    });

    it('see expired events as a gap, which the job counts once', async () => {
      const expiring = await app().topicWith(6);
      const { job, lease } = await leased({ topic: expiring });
      await app().expireEvents(expiring, 4);
      const gaps = [{ fromOffset: 0, toOffset: 4, reason: 'expired' }];
      await job.read(lease);
      expect(await job.read(lease)).toMatchObject({ gaps, events: [{ offset: 4 }, { offset: 5 }] });
      expect(await job.slices()).toMatchObject([{ gaps }]);
      expect((await job.get()).gaps).toEqual({ count: 1, offsets: 4 });
    });

    it('get pages of limited size, from a limited part of the log', async () => {
      const large = await app().topicWith(24, () => ({ value: 'x'.repeat(900_000) }));
      const all = await leased({ topic: large });
      const page = await all.job.read(all.lease);
      expect([page.events.length, page.nextOffset, page.done]).toEqual([4, 4, false]);
      const rare = await leased({ topic: large, filter: { exact: { id: '23' } } });
      expect(await rare.job.read(rare.lease)).toMatchObject({
        events: [],
        nextOffset: 19,
        done: false,
      });
    });
  });
}
