import type { QueueMessage, QueueOutcome, WorkContext } from '@millrace/client';
import { QueueWorker } from '@millrace/nest';
import { Injectable } from '@nestjs/common';

import { Backend } from './backend.js';
import type { Job } from './jobs.js';

@Injectable()
export class PhotosWorker {
  constructor(private readonly backend: Backend) {}

  // The three types share these options.
  @QueueWorker('photos', { type: 'thumbnail', concurrency: 2 })
  async thumbnail({ event }: Job<'thumbnail'>) {
    await this.backend.do(`resize ${event.data.photo}`);
    return `small/${event.data.photo}`;
  }

  @QueueWorker('photos', { type: 'import' })
  async import(job: Job<'import'>, { progress }: WorkContext) {
    const { photos } = job.event.data;
    const source = job.lastDelivery ? 'mirror' : 'origin';
    for (let row = Number(job.progress ?? 0); row < photos.length; row += 1) {
      await this.backend.do(`fetch ${photos[row]} from ${source}`);
      void progress(row + 1);
    }
  }

  @QueueWorker('photos', { type: 'sweep' })
  sweep() {
    return this.backend.do('empty the bin');
  }

  @QueueWorker('photo-ends', { topic: 'photo-ends' })
  async ended({ event: { data } }: QueueMessage<QueueOutcome>) {
    if (data.state === 'delivered') await this.backend.do(`announce ${data.type}`);
    if (data.state === 'dead') await this.backend.do(`alert ${data.type}: ${data.error.message}`);
  }
}
