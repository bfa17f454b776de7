import { eventually } from '../../support/eventually.js';
import { retryAfter } from '../../support/retry-after.js';
import type { Target } from './load.js';
import { call } from './rest.js';

/** The delivery settings that differ from the defaults. */
export interface WebhookSettings {
  readonly ordering?: 'none' | 'key';
  readonly concurrency?: number;
  readonly perKey?: { readonly concurrency: 1; readonly maxPerSecond: number };
  readonly perTenant?: { readonly concurrency: 1 };
  readonly debounce?: { readonly seconds: number; readonly maxSeconds: number };
  readonly timeoutSeconds?: number;
  readonly batch?: { readonly maxEvents: number; readonly maxSeconds: number };
  /** The seconds before each retry. Default: six pauses of a second. */
  readonly pauses?: readonly number[];
}

/** The used part of the response to GET …/stats. */
export interface WebhookStats {
  readonly partitions: readonly {
    readonly topic?: string;
    readonly partition: number;
    readonly committedOffset: number;
    readonly endOffset: number;
    readonly lag: number;
    readonly behind: object | null;
  }[];
  readonly pending: number;
  readonly waitingInOrder: number;
}

/** Whether all events so far are delivered, or are dead letters. */
export const isDrained = ({ partitions, pending }: WebhookStats): boolean =>
  pending === 0 && partitions.every(({ lag }) => lag === 0);

/**
 * Whether everything that was delivered before `earlier` is saved. Each partition has its own floor
 * and repeats the events above it. Rows below it are saved with any floor that moves.
 */
const isWrittenSince = (now: WebhookStats, earlier: WebhookStats): boolean => {
  const nameOf = (each: WebhookStats['partitions'][number]) => `${each.topic}/${each.partition}`;
  const ends = new Map(earlier.partitions.map((each) => [nameOf(each), each.endOffset]));
  const passed = now.partitions.map((each) => each.committedOffset - (ends.get(nameOf(each)) ?? 0));
  return passed.every((offsets) => offsets >= 0) && passed.some((offsets) => offsets > 0);
};

interface DeadLetterPage {
  readonly data: readonly { readonly messageId: string }[];
  readonly nextCursor: string | null;
}

type Selection =
  | { readonly topic: string }
  | { readonly topics: readonly string[]; readonly transform?: object; readonly tenant?: string };

const PAUSES = [1, 1, 1, 1, 1, 1];

/** A webhook subscription, used through REST. */
export class Webhook {
  private constructor(
    private readonly target: Target,
    readonly id: string,
  ) {}

  /** Creates one that starts at the topic's first event. */
  static async create(
    target: Target,
    id: string,
    endpoint: Selection & { readonly url: string; readonly settings: WebhookSettings },
  ): Promise<Webhook> {
    const { url, settings, ...selection } = endpoint;
    const { pauses = PAUSES, ...more } = settings;
    const webhook = { ...more, url, retry: retryAfter(pauses) };
    const definition = {
      id,
      allTenants: !selection.tenant,
      ...selection,
      kind: 'webhook',
      start: 'earliest',
      webhook,
    };
    const create = () =>
      call(target, 'POST', '/v1/subscriptions', definition).then(
        () => true,
        // On a slow machine, a topic may become known a moment after the response to its PUT.
        (error: unknown) => {
          if (String(error).includes('CATALOG.TOPIC_NOT_FOUND')) return false;
          throw error;
        },
      );
    await eventually(create, (created) => created);
    return new Webhook(target, id);
  }

  stats(): Promise<WebhookStats> {
    return call<WebhookStats>(this.target, 'GET', `/v1/subscriptions/${this.id}/stats`);
  }

  /** Waits until all events so far are delivered, or are dead letters. */
  async drained(boundSeconds?: number): Promise<void> {
    await this.shows(isDrained, boundSeconds);
  }

  /** Waits, while events are published, until all present deliveries are saved. */
  async writesDown(): Promise<void> {
    const earlier = await this.shows(() => true);
    await this.shows((stats) => isWrittenSince(stats, earlier));
  }

  /** Waits until the stats are as wanted, and retries while a part of Millrace is down. */
  private async shows(
    wanted: (stats: WebhookStats) => boolean,
    boundSeconds?: number,
  ): Promise<WebhookStats> {
    const stats = await eventually(
      () => this.stats().catch((error: unknown) => String(error)),
      (answer) => typeof answer === 'object' && wanted(answer),
      boundSeconds,
    );
    return stats as WebhookStats;
  }

  /** Message ids of all its dead letters. */
  async deadLetters(): Promise<readonly string[]> {
    const found: string[] = [];
    let cursor: string | null = '';
    while (cursor !== null) {
      const page: DeadLetterPage = await call<DeadLetterPage>(
        this.target,
        'GET',
        `/v1/subscriptions/${this.id}/dead-letters?limit=500${cursor}`,
      );
      found.push(...page.data.map(({ messageId }) => messageId));
      cursor = page.nextCursor && `&cursor=${encodeURIComponent(page.nextCursor)}`;
    }
    return found;
  }
}
