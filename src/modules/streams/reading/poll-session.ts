import type { Cursor } from '../domain/cursor.js';
import type {
  Budget,
  ControlItem,
  EndReason,
  FoundEvent,
  ItemSink,
  PullOptions,
} from './reader-items.js';
import type { Reader } from './reader.js';

/** The longest time for which a poll collects events that are already in the log. */
const GATHER_MS = 250;

/** The result of one poll. */
export interface PolledItems {
  readonly events: readonly FoundEvent[];
  /** Bodies of the reported gaps. */
  readonly gaps: readonly Readonly<Record<string, unknown>>[];
  readonly cursor: string;
  readonly ended: EndReason | undefined;
}

/**
 * A long-poll client's reader, which keeps its partitions between two polls for a limited time. A
 * poll that arrives while another one waits replaces it, because its client has aborted that one. A
 * client that disconnects while it waits frees its partitions at once. Its cursor shows where to
 * resume.
 */
export class PollSession {
  private timer: NodeJS.Timeout | undefined;
  private interrupt = new AbortController();
  private polling: Promise<unknown> = Promise.resolve();

  constructor(
    readonly reader: Reader,
    private readonly idleMs: number,
    /** Called when the client has disconnected, or has not polled for too long. */
    private readonly onLeft: (session: PollSession) => void,
  ) {}

  /** @param from the client's position; undefined: this is the reader's first poll */
  async poll(from: Cursor | undefined, options: PullOptions): Promise<PolledItems> {
    clearTimeout(this.timer);
    this.reader.client.idleSince = undefined;
    this.interrupt.abort();
    const { signal } = (this.interrupt = new AbortController());
    const former = this.polling;
    const mine = former.then(() => {
      if (from !== undefined) this.reader.rewindTo(from);
      const either = options.signal ? AbortSignal.any([signal, options.signal]) : signal;
      return this.pullEvents({ ...options, signal: either });
    });
    this.polling = mine.catch(() => undefined);
    try {
      const polled = await mine;
      if (polled.events.length > 0) this.reader.client.uncommitted = polled.cursor;
      return polled;
    } finally {
      if (!signal.aborted && options.signal?.aborted) this.onLeft(this);
      else if (!signal.aborted) this.idle();
    }
  }

  stop(): void {
    clearTimeout(this.timer);
    this.interrupt.abort();
  }

  private idle(): void {
    this.reader.client.idleSince = performance.now();
    this.timer = setTimeout(() => this.onLeft(this), this.idleMs);
    this.timer.unref();
  }

  /**
   * Waits for the first event or gap if there is time, and adds further events from the log while
   * the budget lasts. It skips messages that a poll does not report.
   */
  private async pullEvents(options: PullOptions): Promise<PolledItems> {
    const events: FoundEvent[] = [];
    const gaps: ControlItem['body'][] = [];
    const sink: ItemSink = {
      event: (event, position) => void events.push({ event, position }),
      control: ({ name, body }) => void (name === 'gap' && gaps.push(body)),
    };
    let budget: Budget = options;
    let storedOnly = options.waitMs === 0;
    let deadline = performance.now() + (storedOnly ? GATHER_MS : options.waitMs);
    for (;;) {
      const waitMs = Math.max(0, deadline - performance.now());
      const limits = { ...options, ...budget, waitMs, storedOnly };
      const { count, left, cursor, ended } = await this.reader.pull(sink, limits);
      budget = left;
      const full = budget.maxEvents <= 0 || budget.maxBytes <= 0;
      const over = count === 0 || ended !== undefined || waitMs === 0;
      if (full || over) return { events, gaps, cursor, ended };
      if (storedOnly || events.length + gaps.length === 0) continue;
      storedOnly = true;
      deadline = performance.now() + GATHER_MS;
    }
  }
}
