import { BatchJob } from '../../support/batch-job.js';
import type { MillraceClient } from '../../support/client.js';

/** Workers go through the past of a topic. */
export function batchJobsStory(millrace: () => MillraceClient): void {
  describe('a batch job', () => {
    it('works through the events before its creation, and retries a failed slice', async () => {
      const topic = await millrace().createTopic({ partitions: 2 });
      const ids = ['a', 'b', 'c', 'd', 'e'];
      for (const id of ids) await millrace().publish(topic, { id }, { id });
      const job = await BatchJob.create(millrace(), { topic, sliceEvents: 2 });
      await millrace().publish(topic, {}, { id: 'too-late' });
      const key = await millrace().createKey({ scopes: ['consume'], topics: [topic] });
      const worker = new BatchJob(millrace().as(key), job.id);

      const { lease } = await worker.claim();
      await worker.post('fail', { lease, error: 'The warehouse is down.' });
      await worker.work();
      expect(await job.get()).toMatchObject({ status: 'failed', slices: { failed: 1, done: 2 } });
      expect(await job.slices('&status=failed')).toMatchObject([
        { error: 'The warehouse is down.' },
      ]);
      expect(await millrace().must('GET', '/v1/batch-jobs?status=failed')).toMatchObject({
        data: [{ id: job.id }],
      });

      expect(await job.post('retry')).toMatchObject({ remainingSeconds: expect.any(Number) });
      await worker.work();
      expect(await job.get()).toMatchObject({ status: 'done', offsets: { total: 5, done: 5 } });
      expect(await job.workedIds()).toEqual(ids);
    });
  });
}
