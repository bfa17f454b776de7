import { Millrace, Queue } from '@millrace/client';
import { InjectQueue } from '@millrace/nest';
import { Injectable, type OnModuleInit } from '@nestjs/common';

import type { Jobs } from './jobs.js';

@Injectable()
export class Gallery implements OnModuleInit {
  constructor(
    private readonly millrace: Millrace<Jobs>,
    @InjectQueue('photos') private readonly photos: Queue<Jobs>,
  ) {}

  async onModuleInit() {
    await this.photos.ensure();
    await this.millrace.schedules.put('sweep', {
      everySeconds: 90,
      topic: 'photos',
      event: { type: 'sweep' },
    });
  }

  /** Callers who ask for the same photo share one job. */
  async thumbnail(photo: string) {
    const { id } = await this.photos.add('thumbnail', { photo }, { uniqueKey: photo });
    return this.photos.result<string>(id);
  }

  import(photos: string[]) {
    return this.photos.add('import', { photos });
  }

  invite(tenant: string, guests: string[]) {
    return Promise.all(
      guests.map((to) =>
        this.millrace.publish('bulk-mail', { type: 'mail', tenant, data: { to, attempts: 1 } }),
      ),
    );
  }

  remind(tenant: string, to: string, delaySeconds: number) {
    const data = { to, attempts: 2 };
    return this.millrace.schedule('urgent-mail', { type: 'mail', tenant, data }, { delaySeconds });
  }
}
