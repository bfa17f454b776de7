import { Injectable } from '@nestjs/common';

import { TaskRunner } from '#lib/async/task-runner.js';
import { JobStore } from '../../persistence/jobs/job.store.js';

const KEEP_DAYS = 30;
const EVERY_MS = 600_000;

/** Regularly deletes the jobs that ended more than 30 days ago. */
@Injectable()
export class ExpireJobs {
  constructor(
    private readonly jobs: JobStore,
    tasks: TaskRunner,
  ) {
    tasks.add({
      name: 'Deleting old batch jobs',
      everyMs: EVERY_MS,
      run: () => this.execute(),
    });
  }

  /** @throws DatabaseUnavailable */
  async execute(): Promise<void> {
    while ((await this.jobs.deleteOld(KEEP_DAYS)) > 0) continue;
  }
}
