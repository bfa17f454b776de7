import type { PendingRecord, PendingWrite } from './checkpoint.js';
import type { LaneChanges } from './lane/lane-journal.js';
import type { LaneOptions } from './lane/lane-options.js';
import type { LanePosition } from './lane/lane-position.js';
import type { LaneRule } from './lane/lane-rules.js';
import { isIn } from './stored-states.js';

/**
 * A lane rule for a subscription that has used up its share of the storage for failures. It takes
 * the lane off the partition's shared reader and stops it from reading, so that new events stay in
 * the log. Pure.
 */
export class FailureBound implements LaneRule {
  private highestRow = -1;

  constructor(
    private readonly options: LaneOptions,
    private readonly position: LanePosition,
  ) {}

  get overflows(): boolean {
    return this.options.failureShare?.()?.level === 'full';
  }

  /**
   * The lane still reads up to its last undelivered pending record. An ordered retry may have to
   * wait until the lane has read that far, and storage is only freed when retries end.
   */
  get stopsReading(): boolean {
    return this.overflows && this.position.nextOffset > this.highestRow;
  }

  collect(changes: LaneChanges): LaneChanges {
    for (const write of changes.writes) this.note(write);
    return changes;
  }

  /**
   * Tracks the highest offset with an undelivered pending record. Resends and manual retries do not
   * count: they may lie far ahead, and only the resend of an unread event waits for the reader.
   */
  note({ topicId, offset, state, operationId }: PendingRecord | PendingWrite): void {
    if (topicId === this.options.topicId && operationId === null && isIn('undelivered', state))
      this.highestRow = Math.max(this.highestRow, offset);
  }
}
