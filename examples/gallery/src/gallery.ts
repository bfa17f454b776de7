import { Millrace } from '@millrace/client';
import { Injectable, type OnModuleInit } from '@nestjs/common';

import type { Jobs } from './jobs.js';

@Injectable()
export class Gallery implements OnModuleInit {
  constructor(private readonly millrace: Millrace<Jobs>) {}

  async onModuleInit() {
    await this.millrace.topics.put('photos');
    await this.millrace.schedules.put('sweep', {
      everySeconds: 90,
      topic: 'photos',
      event: { type: 'sweep' },
    });
  }

  /** Callers who ask for the same photo share one job. */
  async thumbnail(photo: string) {
    const job = await this.millrace.publish('photos', {
      type: 'thumbnail',
      uniqueKey: photo,
      data: { photo },
    });
    const { handled, result, error } = await this.millrace.waitFor<string>(job);
    if (!handled) throw new Error(error?.message);
    return result;
  }

  import(photos: string[]) {
    return this.millrace.publish('photos', { type: 'import', data: { photos } });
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
