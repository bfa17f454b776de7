import { Millrace, type JobRef, type ListJobsOptions } from '@millrace/client';
import { QueueWorkers } from '@millrace/nest';
import { Injectable } from '@nestjs/common';

/** The actions of a page for administrators. */
@Injectable()
export class Admin {
  constructor(
    private readonly millrace: Millrace,
    private readonly workers: QueueWorkers,
  ) {}

  list = (options: ListJobsOptions) => this.millrace.jobPage('photos', options);
  counts = () => this.millrace.subscriptions.stats('photos');
  cancel = (job: JobRef) => this.millrace.cancelJob('photos', job);
  pause = () => this.millrace.subscriptions.pause('photos');
  resume = () => this.millrace.subscriptions.resume('photos');
  purge = () => this.millrace.subscriptions.purge('photos');
  clearFailed = () => this.millrace.subscriptions.deleteDeadLetters('photos', { all: true });
  untilEmpty = () => this.millrace.waitUntilEmpty('photos');

  async setConcurrency(inThisProcess: number, overall: number) {
    this.workers.setConcurrency('photos', inThisProcess);
    await this.millrace.subscriptions.update('photos', { queue: { concurrency: overall } });
  }
}
