import { eventually } from '../../support/eventually.js';
import { lostEvents, type Acknowledged, type Arrived } from '../checker/check-delivery.js';
import type { Target } from './load.js';

interface Line {
  readonly messageId: string;
  readonly partition: number;
  readonly offset: number;
  readonly event: { readonly data: { readonly key: string; readonly sequence: number } };
}

interface Poll {
  readonly events: readonly Line[];
  readonly cursor: string;
}

interface Stats {
  readonly partitions: readonly { readonly partition: number; readonly endOffset: number }[];
}

const toArrived = ({ messageId, partition, offset, event }: Line): Arrived => ({
  messageId,
  partition,
  offset,
  ...event.data,
});

const pause = (ms: number): Promise<void> =>
  new Promise((resolve) => {
    setTimeout(resolve, ms);
  });

/** Sends a GET, and repeats it while Millrace is unavailable. */
async function get<Body>(target: Target, path: string): Promise<Body> {
  const headers = { authorization: `Bearer ${target.adminKey}`, accept: 'application/json' };
  for (;;) {
    const answer = await fetch(target.url + path, { headers });
    if (answer.ok) return (await answer.json()) as Body;
    const text = await answer.text();
    if (answer.status !== 503) throw new Error(`${path} answered ${answer.status}: ${text}`);
    await pause(50);
  }
}

/** A minute of them. Then the checker reports what is missing. */
const MAX_EMPTY_POLLS = 30;

/**
 * Reads a stream without a filter from its first event to the end of its topic. An empty poll alone
 * does not prove the end, because a slow Millrace may need longer for its first events.
 */
export async function readAll(target: Target, stream: string): Promise<readonly Arrived[]> {
  const arrived: Arrived[] = [];
  const hasLastEvent = ({ partition, endOffset }: Stats['partitions'][number]) =>
    endOffset === 0 ||
    arrived.some((each) => each.partition === partition && each.offset >= endOffset - 1);
  for (let position = 'from=earliest', empty = 0; empty < MAX_EMPTY_POLLS;) {
    const path = `/v1/streams/${stream}/events?${position}&limit=1000&waitSeconds=2`;
    const { events, cursor } = await get<Poll>(target, path);
    arrived.push(...events.map(toArrived));
    if (events.length > 0) position = `cursor=${encodeURIComponent(cursor)}`;
    else {
      const { partitions } = await get<Stats>(target, `/v1/subscriptions/${stream}/stats`);
      if (partitions.every(hasLastEvent)) break;
      empty += 1;
    }
  }
  return arrived;
}

/** Reads live through crashes. After each one it continues after the last event. */
export class LiveReader {
  /** In the order of arrival. */
  readonly arrived: Arrived[] = [];
  private readonly hangUp = new AbortController();
  private readonly reading: Promise<void>;
  /** The cursor of the last event that has arrived. */
  lastEventId: string | undefined;

  constructor(
    private readonly target: Target,
    private readonly stream: string,
  ) {
    this.reading = this.readOn();
  }

  /** Number of different events so far. */
  get count(): number {
    return new Set(this.arrived.map(({ messageId }) => messageId)).size;
  }

  /**
   * Reads until it has all acknowledged events at their places. An event that was sent twice
   * arrives twice. Then it closes the connection. @returns the events in the order of arrival
   */
  async readUntil(acknowledged: readonly Acknowledged[]): Promise<readonly Arrived[]> {
    await eventually(
      () => lostEvents(acknowledged, this.arrived),
      ({ length }) => length === 0,
    );
    this.hangUp.abort();
    await this.reading;
    return this.arrived;
  }

  private async readOn(): Promise<void> {
    while (!this.hangUp.signal.aborted) {
      // This reader exists to survive lost connections: it connects again.
      await this.readConnection().catch(() => undefined);
      await pause(100);
    }
  }

  private async readConnection(): Promise<void> {
    const answer = await fetch(`${this.target.url}/v1/streams/${this.stream}/events`, {
      signal: this.hangUp.signal,
      headers: {
        accept: 'text/event-stream',
        authorization: `Bearer ${this.target.adminKey}`,
        ...(this.lastEventId === undefined ? {} : { 'last-event-id': this.lastEventId }),
      },
    });
    if (!answer.ok) return;
    const decoder = new TextDecoder();
    let buffered = '';
    for await (const chunk of answer.body!) {
      buffered += decoder.decode(chunk, { stream: true });
      const blocks = buffered.split('\n\n');
      buffered = blocks.pop()!;
      for (const block of blocks) this.take(block);
    }
  }

  private take(block: string): void {
    const field = (name: string): string | undefined =>
      new RegExp(`^${name}: ?(.*)$`, 'm').exec(block)?.[1];
    const [id, data, event] = [field('id'), field('data'), field('event')];
    if (id === undefined || data === undefined || event !== undefined) return;
    this.lastEventId = id;
    this.arrived.push(toArrived(JSON.parse(data) as Line));
  }
}
