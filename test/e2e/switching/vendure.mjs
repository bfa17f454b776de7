/** The example's shop with one more queue, whose jobs fail or go on as the test tells them. */
import { setTimeout as pause } from 'node:timers/promises';
import { JobQueueService } from '@vendure/core';
import { app } from './dist/shop.js';

const queue = await app.get(JobQueueService).createQueue({
  name: 'export',
  async process(job) {
    const { attempts, retries, progress, data } = job;
    if (attempts <= data.failures) throw new Error(`Attempt ${attempts} has failed.`);
    if (data.ms) await pause(data.ms);
    // A long job ends by itself only in a run that has the progress of an earlier one.
    if (data.isLong && progress === 0) {
      job.setProgress(40);
      while (job.state !== 'CANCELLED') await pause(20);
    }
    return { attempts, retries, progress };
  },
});

process.on('message', ({ data, retries }) => {
  // A rejection ends the process, and so fails the test.
  void queue.add(data, { retries }).then(({ id }) => process.send(id));
});
process.send(process.argv[2] === 'worker' ? 'ready' : await app.getUrl());
