import type { ModelEvent } from './log-model.js';

interface Revision {
  readonly from: number;
  /** Rejects every fifth event, beginning with this one. */
  readonly rejected: number;
}

/**
 * The filters of the model's subscription. Each one is valid from an offset on. They belong to the
 * first incarnation of the topic; in the others, all events pass.
 */
export class FilterModel {
  private readonly revisions: Revision[] = [{ from: 0, rejected: 4 }];

  constructor(private readonly topicId: string) {}

  /** Number of the newest filter, from 1. */
  get newest(): number {
    return this.revisions.length;
  }

  change(from: number): void {
    const { from: last } = this.revisions.at(-1)!;
    this.revisions.push({ from: Math.max(last, from), rejected: this.newest % 5 });
  }

  /** Whether the subscription wants an event, for somebody who knows this many filters. */
  wants({ topicId, offset, id }: ModelEvent, known = this.newest): boolean {
    if (topicId !== this.topicId) return true;
    const valid = this.revisions.slice(0, known).findLast(({ from }) => offset >= from)!;
    return id % 5 !== valid.rejected;
  }

  /** Whether somebody who knew fewer filters may have rejected an event. */
  wasEverRejected(event: ModelEvent): boolean {
    return this.revisions.some((_, index) => !this.wants(event, index + 1));
  }

  /** Where to read again if only the first `known` filters were applied to the events before `offset`. */
  rematchFrom(topicId: string, offset: number, known: number): number {
    if (topicId !== this.topicId) return offset;
    return Math.min(offset, ...this.revisions.slice(known).map(({ from }) => from));
  }
}
