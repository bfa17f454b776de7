import type { PendingRecord, PendingWrite } from './checkpoint.js';
import type { LaneChanges } from './lane/lane-journal.js';
import type { LaneOptions } from './lane/lane-options.js';
import type { LanePosition } from './lane/lane-position.js';
import type { LaneRule } from './lane/lane-rules.js';
import { isIn } from './stored-states.js';

/** Keeps a lane behind while its subscription has no room for further failures. Pure. */
export class FailureBound implements LaneRule {
  private highestRow = -1;

  constructor(
    private readonly options: LaneOptions,
    private readonly position: LanePosition,
  ) {}

  get overflows(): boolean {
    return this.options.failureShare?.()?.level === 'full';
  }

  /** An ordered retry may wait until the lane has read up to it, and only its end makes room. */
  get stopsReading(): boolean {
    return this.overflows && this.position.nextOffset > this.highestRow;
  }

  collect(changes: LaneChanges): LaneChanges {
    for (const write of changes.writes) this.note(write);
    return changes;
  }

  /** Notes a row of the lane. A resend may lie far ahead, and does not wait for the reader. */
  note({ topicId, offset, state, operationId }: PendingRecord | PendingWrite): void {
    if (topicId === this.options.topicId && operationId === null && isIn('undelivered', state))
      this.highestRow = Math.max(this.highestRow, offset);
  }
}
