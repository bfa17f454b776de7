import { DURATION_BOUNDS_MS, type ActivityReport } from '#model/deliveries/attempt-report.js';
import { minuteOf } from './minutes.js';

/** The subject of the rows that add up all topics. */
export const ALL_TOPICS = '00000000-0000-0000-0000-000000000000';

/** Events in and out. */
export interface Flow {
  published: number;
  delivered: number;
  failed: number;
  deadLettered: number;
}

/** The figures of a minute. All of them can be added up over subjects. */
export interface Counts extends Flow {
  backlog: number;
  /** Attempts per bucket of DURATION_BOUNDS_MS. */
  durations: readonly number[];
}

/** Counts and the key of their row. */
export interface CounterRow extends Counts {
  /** The tenant whose share the row has; null: everything. */
  readonly tenant: string | null;
  /** The uid of a subscription or a topic, or ALL_TOPICS. */
  readonly subject: string;
  readonly minute: number;
}

/** Some rows of each minute. */
export interface Selection {
  readonly tenant: string | null;
  readonly subjects: readonly string[];
}

/** A tenant in the key of a row. Quoted, so that no name can stand for everything. */
export const tenantKey = (tenant: string | null): string =>
  tenant === null ? '' : JSON.stringify(tenant);

/** A flow without events. */
export const NO_FLOW: Readonly<Flow> = { published: 0, delivered: 0, failed: 0, deadLettered: 0 };

/** The sum of two flows. */
export const addFlows = (sum: Flow, more: Partial<Flow>): Flow => ({
  published: sum.published + (more.published ?? 0),
  delivered: sum.delivered + (more.delivered ?? 0),
  failed: sum.failed + (more.failed ?? 0),
  deadLettered: sum.deadLettered + (more.deadLettered ?? 0),
});

const addBuckets = (one: readonly number[], other: readonly number[]): readonly number[] =>
  one.length < other.length
    ? addBuckets(other, one)
    : one.map((count, bucket) => count + (other[bucket] ?? 0));

/** Additions to counters. Each one also goes to its totals, so that no query adds up many rows. */
export class Increments {
  private readonly byKey = new Map<string, CounterRow>();

  get rows(): readonly CounterRow[] {
    return [...this.byKey.values()];
  }

  /** Adds to one tenant's share of a topic, or with null to the whole topic. */
  toTopic(tenant: string | null, topicUid: string, minute: number, counts: Partial<Counts>): void {
    this.add(tenant, topicUid, minute, counts);
    this.add(tenant, ALL_TOPICS, minute, counts);
  }

  /** Adds to a subscription, its topic and its tenant. */
  toSubscription(
    { uid, topicUid, tenant }: { uid: string; topicUid: string; tenant: string | null },
    minute: number,
    counts: Partial<Counts>,
  ): void {
    this.add(null, uid, minute, counts);
    this.toTopic(null, topicUid, minute, counts);
    if (tenant !== null) this.toTopic(tenant, topicUid, minute, counts);
  }

  private add(
    tenant: string | null,
    subject: string,
    minute: number,
    counts: Partial<Counts>,
  ): void {
    const key = `${minute} ${subject} ${tenantKey(tenant)}`;
    const row = this.byKey.get(key) ?? {
      tenant,
      subject,
      minute,
      backlog: 0,
      durations: [],
      ...NO_FLOW,
    };
    row.backlog += counts.backlog ?? 0;
    row.durations = addBuckets(row.durations, counts.durations ?? []);
    this.byKey.set(key, Object.assign(row, addFlows(row, counts)));
  }
}

/** The additions that follow from reports. */
export function incrementsOf(reports: readonly ActivityReport[]): Increments {
  const increments = new Increments();
  for (const { at, subscriptions = [], published = [] } of reports) {
    for (const counts of subscriptions)
      increments.toSubscription({ ...counts, uid: counts.subscriptionUid }, minuteOf(at), counts);
    for (const { tenant, topicUid, events } of published)
      increments.toTopic(tenant, topicUid, minuteOf(at), { published: events });
  }
  return increments;
}

/**
 * Estimates the duration that a share of the attempts did not exceed, by interpolation in its bucket.
 * @param share above 0, up to 1
 * @returns null without attempts
 */
export function quantileSeconds(buckets: readonly number[], share: number): number | null {
  let rank = share * buckets.reduce((sum, count) => sum + count, 0);
  for (const [bucket, count] of buckets.entries()) {
    if (count > 0 && rank <= count) {
      const lower = DURATION_BOUNDS_MS[bucket - 1] ?? 0;
      const upper = DURATION_BOUNDS_MS[bucket] ?? lower;
      return Math.round(10 * (lower + ((upper - lower) * rank) / count)) / 10_000;
    }
    rank -= count;
  }
  return null;
}
