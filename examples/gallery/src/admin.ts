import { Millrace, Queue, type ListOptions } from '@millrace/client';
import { InjectQueue, QueueWorkers } from '@millrace/nest';
import { Injectable } from '@nestjs/common';

/** The actions of a page for administrators. */
@Injectable()
export class Admin {
  constructor(
    private readonly millrace: Millrace,
    private readonly workers: QueueWorkers,
    @InjectQueue('photos') private readonly photos: Queue,
  ) {}

  list = (options: ListOptions & { key?: string }) => this.photos.list(options);
  counts = () => this.photos.counts();
  cancel = (job: { id: string }) => this.photos.cancel(job);
  pause = () => this.photos.pause();
  resume = () => this.photos.resume();
  purge = () => this.photos.purge();
  clearFailed = () => this.millrace.subscriptions.deleteDeadLetters('photos', { all: true });
  untilEmpty = () => this.millrace.waitUntilEmpty('photos');

  async setConcurrency(inThisProcess: number, overall: number) {
    this.workers.setConcurrency('photos', inThisProcess);
    await this.millrace.subscriptions.update('photos', { queue: { concurrency: overall } });
  }
}
