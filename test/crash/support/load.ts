import type { Acknowledged } from '../checker/check-delivery.js';
import type { RealMillrace } from './real-millrace.js';

/** A server that has an address while it runs. */
export type Target = Pick<RealMillrace, 'url' | 'adminKey'>;

/** The events to publish. */
export interface LoadPlan {
  readonly topic: string;
  /** Each key has its own publisher. */
  readonly keys: number;
  /** Events per request; default 1. */
  readonly batch?: number;
  /** Pause between a response and the next request of a key; default none. */
  readonly pauseMs?: number;
  /** Publishers wait while this holds for the number of acknowledged events; default never. */
  readonly isAhead?: (count: number) => boolean;
  /** Length to which each event's data is padded; default none. */
  readonly bytes?: number;
  /** Each event has an `idempotencyKey` instead of an id, and fails alone. */
  readonly hasKeys?: boolean;
  /** Schedules each event with this delay. Its acknowledgement then has no place. */
  readonly delaySeconds?: number;
  /** Sends each acknowledged request again, as after a lost response. */
  readonly repeats?: boolean;
  /** The tenant of a key's events; default: none. */
  readonly tenantOf?: (key: string) => string;
  /** Replaces the request over REST. @returns undefined if the events must be sent again */
  readonly send?: (events: readonly Sent[]) => Promise<readonly Stored[] | undefined>;
}

interface Stored {
  readonly messageId: string;
  readonly partition: number;
  readonly offset: number;
}

/** An event, as its publisher knows it. */
export interface Sent {
  readonly key: string;
  readonly sequence: number;
}

/** Failing requests of many publishers would take the core that a restart needs. */
const FIRST_RETRY_MS = 20;
const LONGEST_RETRY_MS = 400;
const AHEAD_MS = 200;

const pause = (ms: number): Promise<void> =>
  new Promise((resolve) => {
    setTimeout(resolve, ms);
  });

const toEvent = ({ key, sequence }: Sent, { bytes, hasKeys, tenantOf }: LoadPlan) => ({
  specversion: '1.0',
  [hasKeys ? 'idempotencyKey' : 'id']: `${key}-${sequence}`,
  source: '/load',
  type: 'load',
  partitionkey: key,
  tenant: tenantOf?.(key),
  data: { key, sequence, ...(bytes === undefined ? {} : { padding: '.'.repeat(bytes) }) },
});

async function publishOnce(target: Target, plan: LoadPlan, events: readonly Sent[]) {
  const batch = events.length > 1;
  const bodies = events.map((event) => toEvent(event, plan));
  const route =
    plan.delaySeconds === undefined
      ? `events${plan.hasKeys ? '?partial=true' : ''}`
      : `scheduled-events?delaySeconds=${plan.delaySeconds}`;
  return fetch(`${target.url}/v1/topics/${plan.topic}/${route}`, {
    method: 'POST',
    headers: {
      authorization: `Bearer ${target.adminKey}`,
      'content-type': `application/cloudevents${batch ? '-batch' : ''}+json`,
    },
    body: JSON.stringify(batch ? bodies : bodies[0]),
    signal: AbortSignal.timeout(15_000),
  });
}

/** @returns undefined if an event has failed alone, and must be sent again */
async function storedOf(answer: Response): Promise<readonly Stored[] | undefined> {
  type Item = Stored & { readonly error?: { readonly status: number } };
  const body = (await answer.json()) as Item | { readonly events: readonly Item[] };
  const items = 'events' in body ? body.events : [body];
  const error = items.find((item) => item.error)?.error;
  if (error === undefined) return items;
  if (error.status === 503 || error.status === 429) return undefined;
  throw new RefusedPublish(error.status, JSON.stringify(error));
}

async function sendOverRest(target: Target, plan: LoadPlan, events: readonly Sent[]) {
  try {
    const answer = await publishOnce(target, plan, events);
    if (answer.status === 202) return await storedOf(answer);
    if (answer.status !== 503 && answer.status !== 429)
      throw new RefusedPublish(answer.status, await answer.text());
  } catch (error) {
    if (error instanceof RefusedPublish) throw error;
  }
  return undefined;
}

/**
 * Sends events of a key until all are acknowledged, always with the same ids, as a publisher must
 * after 503, 429 or a lost response. Any other error is a bug of the test.
 */
export async function publishUntilStored(target: Target, plan: LoadPlan, events: readonly Sent[]) {
  for (let sends = 1; ; sends += 1) {
    const stored = await (plan.send?.(events) ?? sendOverRest(target, plan, events));
    if (stored !== undefined) return { stored, sends };
    await pause(Math.min(FIRST_RETRY_MS * sends, LONGEST_RETRY_MS));
  }
}

class RefusedPublish extends Error {
  constructor(status: number, body: string) {
    super(`publish answered ${status}: ${body}`);
  }
}

/** Publishers that continue through crashes, with one request per key at a time. */
export class Load {
  /** In the order of the responses. */
  readonly acknowledged: Acknowledged[] = [];
  private stopping = false;
  private readonly publishers: Promise<void>[];

  constructor(
    private readonly target: Target,
    private readonly plan: LoadPlan,
  ) {
    const size = plan.batch ?? 1;
    this.publishers = Array.from({ length: plan.keys }, (_, index) =>
      this.publishKey(`key-${size}-${index}`, size),
    );
  }

  /** Number of acknowledged events so far. */
  get count(): number {
    return this.acknowledged.length;
  }

  /** Waits for running requests. @returns the acknowledged events */
  async stop(): Promise<readonly Acknowledged[]> {
    this.stopping = true;
    await Promise.all(this.publishers);
    return this.acknowledged;
  }

  private async publishKey(key: string, size: number): Promise<void> {
    for (let next = 0; !this.stopping; next += size) {
      const events = Array.from({ length: size }, (_, index) => ({ key, sequence: next + index }));
      const { stored, sends } = await publishUntilStored(this.target, this.plan, events);
      events.forEach(({ sequence }, index) => {
        const { messageId, partition, offset } = stored[index]!;
        this.acknowledged.push({ messageId, key, sequence, partition, offset, sends });
      });
      if (this.plan.pauseMs !== undefined) await pause(this.plan.pauseMs);
      if (this.plan.repeats) await publishUntilStored(this.target, this.plan, events);
      while (!this.stopping && this.plan.isAhead?.(this.count)) await pause(AHEAD_MS);
    }
  }
}
