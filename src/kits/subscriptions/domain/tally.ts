/** The offsets from `from` on and before `to` have this many events of a subscription, the first at `from`. */
export type Span = readonly [from: number, to: number, events: number];

/** A position that moves into a span makes it useless, so a long range keeps about this many. */
const SPANS = 32;
const SHORT_SPAN = 1_000;
/** A longer range is only sampled, if each of its first offsets has an event. */
const LONG_RANGE = 10_000;
const SAMPLED_OFFSETS = 200;

const isFull = ([from, to, events]: Span): boolean => events === to - from;

/** Counts a subscription's events in a range of one partition, part by part. Pure. */
export class Tally {
  /** The counted parts, ascending. */
  spans: readonly Span[];

  /**
   * @param takesAll whether the subscription gets every event, so that a sample may be enough
   * @param known the spans of an earlier tally, which may have had another range
   */
  constructor(
    readonly from: number,
    readonly to: number,
    private readonly takesAll: boolean,
    known: readonly Span[] = [],
  ) {
    this.spans = known.flatMap((span): Span[] => {
      const [start, end] = [Math.max(span[0], from), Math.min(span[1], to)];
      if (start >= end) return [];
      if (isFull(span)) return [[start, end, end - start]];
      return span[2] === 0 || end - start === span[1] - span[0] ? [[start, end, span[2]]] : [];
    });
  }

  /** The events that are known so far. */
  get events(): number {
    if (this.isDense && this.missing === 0) return this.to - this.from;
    return this.spans.reduce((sum, [, , events]) => sum + events, 0);
  }

  /** Like `events`, but it does not wait for the sample, so it may include transaction markers. */
  get estimate(): number {
    return this.isDense ? this.to - this.from : this.events;
  }

  /** How many offsets must still be read; 0: `events` is complete. */
  get missing(): number {
    const length = this.to - this.from;
    const needed = this.isDense && length > LONG_RANGE ? SAMPLED_OFFSETS : length;
    return Math.max(0, needed - this.read);
  }

  /** Whether each offset was read. A sample can miss transaction markers and removed records. */
  get isExact(): boolean {
    return this.read === this.to - this.from;
  }

  /** The first offset that has an event, or was not read; `to`: there is none. */
  get firstOwn(): number {
    return this.spans.reduce(
      (at, [from, to, events]) => (from === at && events === 0 ? to : at),
      this.from,
    );
  }

  /** The first offsets to read at or after `start`; undefined: there are none. */
  nextRange(start = 0): { readonly from: number; readonly to: number } | undefined {
    let from = Math.max(start, this.from);
    for (const span of this.spans) if (span[0] <= from) from = Math.max(from, span[1]);
    const end = this.spans.find((span) => span[0] > from)?.[0] ?? this.to;
    const to = Math.min(end, from + this.missing);
    return from < to ? { from, to } : undefined;
  }

  /** Adds the count of offsets that `nextRange` has returned. */
  add(counted: Span): void {
    const longest = Math.max(SHORT_SPAN, (this.to - this.from) / SPANS);
    const spans: Span[] = [];
    for (const span of [...this.spans, counted].sort((a, b) => a[0] - b[0])) {
      const last = spans.at(-1);
      if (last?.[1] === span[0] && (last[2] === 0 ? span[2] === 0 : span[1] - last[0] <= longest))
        spans[spans.length - 1] = [last[0], span[1], last[2] + span[2]];
      else spans.push(span);
    }
    this.spans = spans;
  }

  private get read(): number {
    return this.spans.reduce((sum, [from, to]) => sum + to - from, 0);
  }

  private get isDense(): boolean {
    return this.takesAll && this.spans.every(isFull);
  }
}
