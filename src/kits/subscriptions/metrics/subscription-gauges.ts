import { Inject, Injectable } from '@nestjs/common';

import {
  defineGauge,
  MetricsRegistry,
  type Labels,
  type MetricDefinition,
  type Sample,
} from '#lib/metrics/metrics-registry.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { healthStates, type Health, type HealthState } from '#model/subscriptions/health.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { subscribedTopics } from '#model/subscriptions/subscription-topics.js';
import type { Figures } from '../domain/figures.js';
import { healthOf } from '../domain/health.js';
import { worstOf } from '../domain/worst.js';
import { QuietSubscriptions } from '../health/quiet-subscriptions.js';
import { SubscriptionDirectory } from '../subscription-directory.js';

const RECENT_LOSS_MS = 3_600_000;

/** A stall comes first: it never ends by itself, and failing endpoints of tenants are common. */
const SEVERITY: Readonly<Record<HealthState, number>> = {
  stalled: 5,
  failing: 4,
  disabled: 3,
  behind: 2,
  paused: 1,
  healthy: 0,
};

/** A subscription with its last figures, and with the health that its present status gives it. */
interface Checked {
  readonly state: SubscriptionState;
  readonly tenant: string | null;
  readonly figures: Figures;
  readonly health: Health;
}

/** A gauge that names the worst subscriptions. */
interface NamingGauge {
  readonly metric: MetricDefinition;
  /** Undefined: the subscription has no series. @param now Unix milliseconds */
  readonly read: (checked: Checked, now: number) => number | undefined;
  /** Default: the value. */
  readonly badnessOf?: (value: number, checked: Checked) => number;
  readonly labelsOf?: (checked: Checked) => Labels;
}

const namingGauges: readonly NamingGauge[] = [
  {
    metric: defineGauge('millrace_subscription_health', '1 for its present health.'),
    read: () => 1,
    badnessOf: (_, { health }) => SEVERITY[health.state],
    labelsOf: ({ health: { state, reason } }) => ({ health: state, ...(reason && { reason }) }),
  },
  {
    metric: defineGauge('millrace_subscription_backlog_events', 'Its own undelivered events.'),
    read: ({ figures }) => figures.backlog,
  },
  {
    metric: defineGauge('millrace_subscription_oldest_age_seconds', 'Age of its oldest due event.'),
    read: ({ figures }) => figures.oldestAgeSeconds,
  },
  {
    metric: defineGauge(
      'millrace_subscription_expires_in_seconds',
      'Time until retention may delete a waiting event.',
    ),
    read: ({ health: { losesAt } }, now) =>
      losesAt === null ? undefined : Math.max(0, Date.parse(losesAt) - now) / 1_000,
    badnessOf: (seconds) => -seconds,
  },
  {
    metric: defineGauge('millrace_subscription_dead_letters', 'Its stored dead letters.'),
    read: ({ figures }) => figures.deadLetters,
  },
  {
    metric: defineGauge(
      'millrace_subscription_lost_events',
      'Offsets in its latest loss, for an hour; 0: their number is unknown.',
    ),
    read: ({ health: { lastGap } }, now) =>
      lastGap && now - Date.parse(lastGap.at) < RECENT_LOSS_MS ? lastGap.events : undefined,
  },
];

const subscriptions = defineGauge('millrace_subscriptions', 'Subscriptions by their health.');
const checkAge = defineGauge(
  'millrace_health_check_age_seconds',
  'Time since the last complete check of health, or since the start.',
);

/**
 * Shows the figures that the check of health has found for one kind. A scrape asks no server. While
 * checks fail, the figures stay, and their age rises.
 */
@Injectable()
export class SubscriptionGauges {
  private readonly figures = new Map<string, Figures>();
  private isComplete = false;
  private checkedAtMs: number;

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly directory: SubscriptionDirectory,
    private readonly quiet: QuietSubscriptions,
    registry: MetricsRegistry,
  ) {
    this.checkedAtMs = clock.monotonicMs();
    directory.onChange((uid, state) => state ?? this.figures.delete(uid));
    registry.addCollector(() => this.collect());
  }

  set(subscriptionUid: string, figures: Figures): void {
    if (this.directory.find(subscriptionUid)) this.figures.set(subscriptionUid, figures);
  }

  /** Call it when every subscription has had its turn without a failure. */
  checkCompleted(): void {
    this.isComplete = true;
    this.checkedAtMs = this.clock.monotonicMs();
  }

  private collect(): readonly Sample[] {
    const { kind } = this.directory;
    const all = this.checked();
    const now = this.clock.now().getTime();
    const ageSeconds = (this.clock.monotonicMs() - this.checkedAtMs) / 1_000;
    const unnamed = this.quiet.total - this.quiet.notable.size;
    // A count that lacks subscriptions would end alerts.
    const counts = (this.isComplete ? healthStates : []).map((state) => ({
      metric: subscriptions,
      labels: { kind, health: state },
      value:
        all.filter(({ health }) => health.state === state).length +
        (state === 'healthy' ? unnamed : 0),
    }));
    return [
      { metric: checkAge, labels: { kind }, value: ageSeconds },
      ...counts,
      ...namingGauges.flatMap((gauge) => samplesOf(gauge, all, now)),
    ];
  }

  /** Asks the directory, so that a deletion and a pause show at once. */
  private checked(): readonly Checked[] {
    const all: Checked[] = [];
    for (const uid of this.quiet.notable) {
      const [state, figures] = [this.directory.find(uid), this.figures.get(uid)];
      if (state === undefined || figures === undefined) continue;
      all.push({ state, tenant: state.tenant, figures, health: healthOf(state, figures.health) });
    }
    return all;
  }
}

function samplesOf(gauge: NamingGauge, all: readonly Checked[], now: number): readonly Sample[] {
  const { metric, read, badnessOf, labelsOf } = gauge;
  const worst = worstOf(all, (checked) => {
    const value = read(checked, now);
    return value !== undefined && badnessOf ? badnessOf(value, checked) : value;
  });
  return worst.map((checked) => {
    const { id: subscription, kind, tenant } = checked.state;
    const topic = subscribedTopics(checked.state).toSorted().join(',');
    const labels = { subscription, kind, topic, ...(tenant && { tenant }), ...labelsOf?.(checked) };
    return { metric, labels, value: read(checked, now)! };
  });
}
