import { Inject, Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { StateTables } from '#kafka/transport/state/state-tables.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { MINUTE_MS } from '#lib/time/units.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { topicViews } from '#model/subscriptions/subscription-topics.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { firstsOf, VisibleSubscriptions } from '../../reading/visible-subscriptions.js';
import { Increments } from '../domain/counts.js';
import { KEPT_MINUTES, minuteOf } from '../domain/minutes.js';
import { CounterStore } from '../persistence/counter.store.js';
import { LastDeliveryStore } from '../persistence/last-delivery.store.js';
import { SampleStore } from '../persistence/sample.store.js';
import { SampleTopics } from './sample-topics.js';
import { notableIn, SurveyBacklogs } from './survey-backlogs.js';

/** A timer may fire early, and must not land in the minute before. */
const MARGIN_MS = 50;
/** Pruning the last deliveries sends all uids to Postgres. */
const PRUNE_EVERY_MINUTES = 60;

/** At the start of each minute, samples topics and backlog, and deletes old counters. */
@Injectable()
export class SampleEachMinute {
  private prunedAt = -Infinity;
  private readonly task = this.tasks.add({
    name: 'Sampling the counters',
    run: (stopped) => this.execute(stopped),
    pauseMs: () => MINUTE_MS - (this.clock.now().getTime() % MINUTE_MS) + MARGIN_MS,
  });

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
    @InjectStateTable(subscriptionsState) private readonly table: StateTable<SubscriptionState>,
    private readonly subscriptions: VisibleSubscriptions,
    private readonly tables: StateTables,
    private readonly sampleTopics: SampleTopics,
    private readonly survey: SurveyBacklogs,
    private readonly samples: SampleStore,
    private readonly counters: CounterStore,
    private readonly lastDeliveries: LastDeliveryStore,
    private readonly tasks: TaskRunner,
  ) {
    // An adopted topic counts from its first sample.
    topics.onChange((_, topic, previous) => {
      if (topic?.managed === false && previous === undefined) this.task.wakeSoon();
    });
  }

  /** @throws DatabaseUnavailable */
  async execute(stopped?: AbortSignal): Promise<void> {
    await this.tables.complete();
    const minute = minuteOf(this.clock.now().getTime());
    await this.sampleTopics.reading.fresh();
    if ((await this.samples.backlogMinutes(minute)).has(minute) || stopped?.aborted) return;
    await this.sampleBacklog(minute);
    await this.counters.prune(minute - KEPT_MINUTES);
    if (Math.abs(minute - this.prunedAt) < PRUNE_EVERY_MINUTES) return;
    const existing = [...this.table.uids()];
    await this.lastDeliveries.prune(existing, (minute - KEPT_MINUTES) * MINUTE_MS);
    this.prunedAt = minute;
  }

  private async sampleBacklog(minute: number): Promise<void> {
    const groups = this.subscriptions.allGroups();
    const { backlogs, unavailable } = await this.survey.execute(firstsOf(groups), 'fresh');
    const increments = new Increments();
    for (const subscription of notableIn(groups, { backlogs })) {
      const { byTopic = [] } = backlogs.get(subscription.uid) ?? {};
      for (const [index, view] of topicViews(subscription).entries())
        if (byTopic[index]) increments.toSubscription(view, minute, { backlog: byTopic[index] });
    }
    await this.samples.saveBacklog(minute, unavailable, increments);
  }
}
