import { Injectable, Logger } from '@nestjs/common';

/** Stands for storage, an image library and a mail server. */
@Injectable()
export class Backend {
  async do(action: string): Promise<void> {
    Logger.log(action, 'Gallery');
  }
}
