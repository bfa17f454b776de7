/** A partition returns to Kafka after this long without trouble. */
export const CALM_MS = 10_000;
/** It stays on the queue for as long again if its running jobs take longer than this to end. */
const LEAVE_WITHIN_MS = 250;
/** A fetch that waits for other partitions must have ended by the time of the return. */
const SOON_MS = 2_500;
/** A queue that has not followed a member's reports for this long has rows that only a move ends. */
const FOLLOW_WITHIN_MS = 5_000;

/**
 * Decides when a partition belongs on the queue. It goes by the time of the last heartbeat's
 * response, so a partition leaves Kafka only when Millrace has just shown that it is there. Pure.
 */
export class Calm {
  /** Whether the last response has found a reason to be on the queue. */
  wantsQueue = true;
  /** Whether the queue needs a move, after which the partition may return at once. */
  needsMove = false;
  #now = 0;
  #calmAt = -Infinity;
  #leavingSince: number | undefined;
  #stuck: { readonly offset: number; readonly since: number } | undefined;

  /** @param hasTrouble trouble that only the member knows of. It lasts until the queue serves. */
  constructor(public hasTrouble: boolean) {}

  get isLeaving(): boolean {
    return this.#leavingSince !== undefined;
  }

  /** Whether the time to leave the queue without waiting for anything has come. */
  get isOverdue(): boolean {
    return this.#now - (this.#leavingSince ?? Infinity) > LEAVE_WITHIN_MS;
  }

  get mayLeaveSoon(): boolean {
    return this.#calmAt - this.#now < SOON_MS;
  }

  /**
   * @param isTroubled whether Millrace knows a reason to be on the queue
   * @param stuckAt the queue's offset, if the member has reported a higher one that it should follow
   */
  answered(now: number, isTroubled: boolean, stuckAt: number | undefined): void {
    this.#now = now;
    this.wantsQueue = isTroubled || this.hasTrouble;
    if (this.wantsQueue) this.#calmAt = now + CALM_MS;
    if (stuckAt !== this.#stuck?.offset)
      this.#stuck = stuckAt === undefined ? undefined : { offset: stuckAt, since: now };
    this.needsMove ||= now - (this.#stuck?.since ?? now) > FOLLOW_WITHIN_MS;
  }

  /** Call it while the queue is ready to serve. @returns false if the partition should leave it */
  stays(isRunning: boolean): boolean {
    if (this.hasTrouble || (isRunning && this.isOverdue)) this.#calmAt = this.#now + CALM_MS;
    this.hasTrouble = this.needsMove = false;
    const stays = this.#now < this.#calmAt;
    this.#leavingSince = stays ? undefined : (this.#leavingSince ?? this.#now);
    return stays;
  }

  /** Call it when the partition is no longer leaving the queue, for whatever reason. */
  settled(): void {
    this.#leavingSince = undefined;
  }
}
