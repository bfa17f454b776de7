import type { RefreshNote } from '../wire/refresh-note.js';

/**
 * Tracks what a table lacks because a part of its topic is unreadable, until the owner has
 * published everything again. Pure.
 */
export class Completeness {
  /** End of the last unreadable part; 0: there is none. */
  private lostBefore = 0;
  /** Entities that an unreadable record may have deleted. */
  private readonly unconfirmed = new Set<string>();
  /** Entities whose last record has a state that this release cannot read. */
  private readonly missed = new Set<string>();
  private missedBefore = 0;
  private wantedBefore = 0;
  private restoredBefore = 0;
  private refreshedSince = 0;

  private get lacksBefore(): number {
    const missedBefore = this.missed.size > 0 ? this.missedBefore : 0;
    return Math.max(this.lostBefore, this.restoredBefore, missedBefore);
  }

  /** Whether the table contains the whole topic. */
  get isComplete(): boolean {
    return this.lacksBefore <= this.refreshedSince;
  }

  /** The note to send to the owner; undefined: none, or it was already sent. */
  get toAsk(): RefreshNote | undefined {
    if (this.isComplete || this.wantedBefore >= this.lacksBefore) return undefined;
    return { kind: 'wanted', offset: this.lacksBefore };
  }

  /** Whether this or another process waits until the owner publishes everything again. */
  get refreshIsDue(): boolean {
    return Math.max(this.lacksBefore, this.wantedBefore) > this.refreshedSince;
  }

  /** Whether the topic comes from a backup, and the owner has not published everything since. */
  get isRestored(): boolean {
    return this.restoredBefore > this.refreshedSince;
  }

  /** The part before the offset is unreadable. @param uids the entities known so far */
  lose(before: number, uids: Iterable<string>): void {
    this.lostBefore = before;
    for (const uid of uids) this.unconfirmed.add(uid);
  }

  /** The entity's record at this offset is unreadable. Its next record makes up for that. */
  miss(uid: string, offset: number): void {
    this.missed.add(uid);
    this.missedBefore = offset + 1;
  }

  /** A readable record of the entity arrived. */
  confirm(uid: string): void {
    this.unconfirmed.delete(uid);
    this.missed.delete(uid);
  }

  /** Applies a note. @returns entities that no longer exist */
  hear({ kind, offset }: RefreshNote): readonly string[] {
    if (kind === 'wanted') this.wantedBefore = Math.max(this.wantedBefore, offset);
    if (kind === 'restored') this.restoredBefore = Math.max(this.restoredBefore, offset);
    if (kind !== 'done') return [];
    this.refreshedSince = Math.max(this.refreshedSince, offset);
    if (!this.isComplete) return [];
    const gone = [...this.unconfirmed];
    this.unconfirmed.clear();
    return gone;
  }

  /** The topic was recreated, so its offsets mean other records. */
  reset(): void {
    this.lostBefore = 0;
    this.wantedBefore = 0;
    this.restoredBefore = 0;
    this.refreshedSince = 0;
    this.unconfirmed.clear();
    this.missed.clear();
  }
}
