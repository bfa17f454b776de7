import { Injectable, Logger } from '@nestjs/common';

import { messageOf } from '#lib/errors/message-of.js';
import { commitOfSkipped } from '../domain/skipped.js';
import { PositionStore } from '../persistence/position.store.js';
import type { Reader } from './reader.js';

/**
 * Commits the offsets that a filter or a tenant has skipped. Otherwise they would count as lag, and
 * expire as a gap, if a client commits only the cursors of events.
 */
@Injectable()
export class SkipCommitter {
  private readonly logger = new Logger('StreamReader');
  private hasFailed = false;

  constructor(private readonly positions: PositionStore) {}

  /** Uses one connection at a time. Never rejects: the next call covers the same offsets. */
  async commit(readers: readonly Reader[], stopped?: AbortSignal): Promise<void> {
    const all = readers.map(({ skipped }) => skipped).filter(({ ranges }) => ranges.length > 0);
    if (all.length === 0) return;
    try {
      const stored = await this.positions.committed(
        all.map(({ subscription }) => subscription.uid),
      );
      for (const skipped of all) {
        const { uid } = skipped.subscription;
        const committed = stored.get(uid);
        if (committed === undefined || stopped?.aborted) continue;
        const commit = commitOfSkipped(skipped, committed);
        if (commit.positions.length > 0) await this.positions.commit(uid, commit);
      }
      this.hasFailed = false;
    } catch (error) {
      if (!this.hasFailed)
        this.logger.warn(`Skipped events are not committed: ${messageOf(error)}`);
      this.hasFailed = true;
    }
  }
}
