import type { ReportLists } from '#model/deliveries/attempt-report.js';
import type { AttemptFacts } from '#model/deliveries/attempt-report.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { AttemptRange } from './attempt-ranges.js';

/** What a report says about a subscription. */
export type ReportedSubscription = Pick<
  SubscriptionState,
  'uid' | 'topicUid' | 'topics' | 'tenant'
>;

/** Records attempts for the attempt log. It never waits and never throws. */
export interface AttemptRecorder {
  record(subscription: ReportedSubscription, facts: AttemptFacts, range: AttemptRange): void;
}

/** Collects items for reports in memory. See `Reporter.expect`. */
export interface ReportSource {
  /** How many rows its items will take. A source with many rows is asked less often. */
  readonly rows: number;
  /** Returns its items and forgets them. The reporter reads the lists bit by bit. */
  take(): {
    readonly [List in keyof ReportLists]?: Iterable<NonNullable<ReportLists[List]>[number]>;
  };
}
