import { MillraceModule } from '@millrace/nest';
import { Module } from '@nestjs/common';

import { Admin } from './admin.js';
import { Backend } from './backend.js';
import { Gallery } from './gallery.js';
import { Customer, MailWorker } from './mail.worker.js';
import { PhotosWorker } from './photos.worker.js';

@Module({
  imports: [
    MillraceModule.forRoot(),
    MillraceModule.registerQueue('photos', {
      retry: { maxAttempts: 2 },
      outcomeTopic: 'photo-ends',
    }),
  ],
  providers: [Admin, Backend, Customer, Gallery, MailWorker, PhotosWorker],
})
export class AppModule {}
