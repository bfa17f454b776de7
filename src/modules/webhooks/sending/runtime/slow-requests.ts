import type { PushSubscriber } from './push-subscriber.js';

/**
 * Only requests that take this long are marked as running. Their events get pending records anyway,
 * and quicker requests cause no write.
 */
export const SLOW_MS = 1_000;

/** A mark on a pending record, which says that its event's request is in flight. */
export interface RequestMark {
  readonly uid: string;
  readonly topicId: string;
  readonly partition: number;
  readonly offset: number;
  /** The number of failed attempts before this request. Null removes the mark. */
  readonly attempts: number | null;
  readonly ageMs: number;
  /** If this process dies, the mark ends with the request's timeout. */
  readonly timeoutMs: number;
}

/** Stores the marks of running requests. */
export interface RequestMarks {
  /**
   * Sets or removes marks on pending records.
   * @returns the marks that were skipped because their pending records are locked
   */
  put<Mark extends RequestMark>(marks: readonly Mark[]): Promise<ReadonlySet<Mark>>;
}

type KnownMark = RequestMark & { readonly startedAt: number };

/**
 * Marks the pending records of slow requests, so that every process can report those deliveries as
 * `running`. It only observes deliveries, and has no effect on them
 * (docs/design/activity.md#a-webhooks-deliveries).
 */
export class SlowRequests {
  private readonly stored = new Map<string, KnownMark>();

  constructor(private readonly store: RequestMarks) {}

  /**
   * Marks the pending records of requests that have become slow since the last call, and removes
   * the marks of requests that have ended.
   * @param mono monotonic milliseconds
   */
  async report(subscribers: Iterable<PushSubscriber>, mono: number): Promise<void> {
    const changes = new Map<string, KnownMark>();
    for (const [name, mark] of this.stored) changes.set(name, { ...mark, attempts: null });
    for (const mark of marksOf(subscribers, mono)) {
      const name = `${mark.uid} ${mark.topicId} ${mark.partition} ${mark.offset}`;
      if (this.stored.get(name)?.startedAt === mark.startedAt) changes.delete(name);
      else changes.set(name, mark);
    }
    if (changes.size === 0) return;
    const skipped = await this.store.put([...changes.values()]);
    for (const [name, mark] of changes) {
      if (skipped.has(mark)) continue;
      if (mark.attempts === null) this.stored.delete(name);
      else this.stored.set(name, mark);
    }
  }
}

function* marksOf(subscribers: Iterable<PushSubscriber>, mono: number): Iterable<KnownMark> {
  for (const subscriber of subscribers) {
    if (subscriber.busy === 0) continue;
    const {
      state: { uid },
      attemptTimeoutMs: timeoutMs,
    } = subscriber;
    for (const { partition, startedAt, members } of subscriber.requestsBetween(
      mono - timeoutMs,
      mono - SLOW_MS,
    ))
      for (const { topicId, offset, attempts, rowState } of members)
        if (rowState === 'stored')
          yield {
            uid,
            topicId,
            partition,
            offset,
            attempts,
            startedAt,
            ageMs: mono - startedAt,
            timeoutMs,
          };
  }
}
