import { Injectable } from '@nestjs/common';

import { messageOf } from '#lib/errors/message-of.js';
import { SUCCESS_MARKER } from '../domain/layout.js';
import { FileStore } from '../persistence/file.store.js';
import type { WriterServices } from '../pipeline/writing/writer-ports.js';

/** Writes the marker into folders that will get no more files. */
@Injectable()
export class MarkFolders {
  private readonly running = new Set<string>();

  constructor(private readonly files: FileStore) {}

  /** Never rejects: it logs a failure, and the next call tries again. */
  async execute(services: WriterServices, signal: AbortSignal): Promise<void> {
    const { uid, settings } = services.subscription;
    if (!settings.files.successMarker || this.running.has(uid)) return;
    this.running.add(uid);
    try {
      await this.mark(services, signal);
    } catch (error) {
      if (!signal.aborted) services.warn(`Marking folders will be retried: ${messageOf(error)}`);
    } finally {
      this.running.delete(uid);
    }
  }

  private async mark(
    { subscription: { uid, topic }, destination, eventLog }: WriterServices,
    signal: AbortSignal,
  ): Promise<void> {
    const described = await eventLog.admin.describeTopic(topic);
    if (described === undefined) return;
    for (const path of await this.files.completeFolders(uid, described.partitions.length)) {
      await destination.probe();
      await destination.write(path + SUCCESS_MARKER, null, signal);
      await this.files.marked(uid, path);
    }
  }
}
