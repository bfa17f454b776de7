import type { KeptRecord } from '../checkpoint.js';
import type { LogBounds } from '../reconcile.js';

/** A published event. The model uses the same object everywhere. */
export interface ModelEvent {
  readonly id: number;
  readonly topicId: string;
  readonly offset: number;
  readonly epoch: number;
  readonly key: string | null;
  readonly record: KeptRecord;
  /** Why the log no longer has it. */
  gone?: 'expired' | 'compacted' | 'damaged' | 'cut' | 'deleted';
}

/** One partition's log in memory. Offsets have gaps, and the log can lose events anywhere. */
export class LogModel {
  /** All events of all incarnations, by id. */
  readonly published: ModelEvent[] = [];
  topicId = 'topic0';
  start = 0;
  end = 0;
  private events: ModelEvent[] = [];
  private epochs = [{ epoch: 0, start: 0 }];
  /** Unreadable offsets. */
  private damaged = new Set<number>();

  /** @param skipped offsets without a record: markers, aborted records */
  publish(key: string | null, skipped: number): void {
    const id = this.published.length;
    const record = { key: asBytes(key), value: Buffer.from(`${id}`), headers: [], timestamp: 0 };
    const { topicId, end: offset, epoch } = this;
    const event: ModelEvent = { id, topicId, offset, epoch, key, record };
    this.published.push(event);
    this.events.push(event);
    this.end = offset + 1 + skipped;
  }

  /** Reads up to `count` events, but stops before unreadable ones. `nextOffset` continues. */
  read(from: number, count: number): { events: readonly ModelEvent[]; nextOffset: number } {
    const end = Math.min(this.end, ...[...this.damaged].filter((offset) => offset >= from));
    const inReach = this.events.filter(({ offset }) => offset >= from && offset < end);
    const events = inReach.slice(0, count);
    const last = events.length === count ? events.at(-1) : undefined;
    return { events, nextOffset: last === undefined ? Math.max(from, end) : last.offset + 1 };
  }

  /** Why an offset cannot be read, and where reading can continue; undefined: it can be read. */
  lossAt(offset: number): { reason: 'expired' | 'unreadable'; to: number } | undefined {
    if (offset < this.start) return { reason: 'expired', to: this.start };
    return this.damaged.has(offset) ? { reason: 'unreadable', to: offset + 1 } : undefined;
  }

  at(topicId: string, offset: number): ModelEvent | undefined {
    return topicId === this.topicId
      ? this.events.find((event) => event.offset === offset)
      : undefined;
  }

  /** One of the present events. */
  nth(index: number): ModelEvent | undefined {
    return this.events[index % Math.max(1, this.events.length)];
  }

  eventOf(record: KeptRecord): ModelEvent | undefined {
    return this.published[Number(record.value)];
  }

  /** Retention deletes everything before the offset. */
  expire(offset: number): void {
    this.start = Math.max(this.start, Math.min(offset, this.end));
    this.lose('expired', ({ offset: of }) => of < this.start);
  }

  damage(event: ModelEvent): void {
    this.damaged.add(event.offset);
    this.lose('damaged', (each) => each === event);
  }

  compact(event: ModelEvent): void {
    this.lose('compacted', (each) => each === event);
  }

  /** Truncates the log, and starts a new epoch there. */
  cut(offset: number): void {
    this.end = Math.min(this.end, Math.max(offset, this.start));
    this.lose('cut', ({ offset: of }) => of >= this.end);
    this.damaged = new Set([...this.damaged].filter((of) => of < this.end));
    const epoch = this.epoch + 1;
    this.epochs = [
      ...this.epochs.filter(({ start }) => start < this.end),
      { epoch, start: this.end },
    ];
  }

  /** Recreates the topic. */
  remake(): void {
    this.lose('deleted', () => true);
    this.damaged.clear();
    this.topicId = `topic${this.epoch + 1}`;
    this.start = 0;
    this.end = 0;
    this.epochs = [{ epoch: this.epoch + 1, start: 0 }];
  }

  /** Kafka's response at an acquisition. */
  bounds(leaderEpoch: number): LogBounds {
    const { topicId, start: startOffset, end: endOffset } = this;
    const next = this.epochs.find(({ epoch }) => epoch > leaderEpoch);
    const epochEnd = leaderEpoch < 0 ? undefined : (next?.start ?? endOffset);
    return { topicId, startOffset, endOffset, epochEnd };
  }

  get epoch(): number {
    return this.epochs.at(-1)?.epoch ?? 0;
  }

  private lose(why: ModelEvent['gone'], isLost: (event: ModelEvent) => boolean): void {
    for (const event of this.events) if (isLost(event)) event.gone = why;
    this.events = this.events.filter(({ gone }) => gone === undefined);
  }
}

const asBytes = (text: string | null): Buffer | null => (text === null ? null : Buffer.from(text));
