import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { seesGroups, seesTopicFigures } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { notificationsConfig } from '#lib/config/notifications.config.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { SubscriptionKind } from '#model/subscriptions/subscription-state.js';
import { isTrouble } from '../../groups/domain/group-progress.js';
import { weightOf, type GroupView } from '../../groups/domain/group-view.js';
import { ShowGroups } from '../../groups/use-cases/show-groups.js';
import { countOf, firstsOf, membersOf } from '../../reading/visible-subscriptions.js';
import { attentionOf, topOf, type Attention, type Top } from '../domain/attention.js';
import { addFlows, NO_FLOW, type Flow } from '../domain/counts.js';
import { minuteOf, OVERVIEW_MINUTES, startOf } from '../domain/minutes.js';
import { CounterStore } from '../persistence/counter.store.js';
import { SampleTopics } from './sample-topics.js';
import { SelectCounters, type Visible } from './select-counters.js';
import { notableIn, SurveyBacklogs } from './survey-backlogs.js';

type TopicFlow = Flow & { readonly topic: string };

/** What flows, fails and lags. */
export interface Overview extends Flow, Attention {
  readonly since: string;
  readonly topics: number;
  readonly subscriptions: number;
  readonly groups: number;
  readonly notificationsTopic: string | null;
  readonly unhealthyGroups: Top<GroupView>;
  readonly flows: Top<TopicFlow>;
  readonly unavailable: readonly (SubscriptionKind | 'kafka')[];
}

/** Returns the overview of everything that a key sees. */
@Injectable()
export class GetOverview {
  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly select: SelectCounters,
    private readonly sampleTopics: SampleTopics,
    private readonly survey: SurveyBacklogs,
    private readonly counters: CounterStore,
    private readonly groups: ShowGroups,
    @Inject(notificationsConfig.KEY)
    private readonly notifications: ConfigType<typeof notificationsConfig>,
  ) {}

  /** @throws DatabaseUnavailable */
  async execute(principal: Principal): Promise<Overview> {
    const visible = this.select.execute(principal);
    const { topics, subscriptions } = visible;
    const now = this.clock.now().getTime();
    const from = minuteOf(now) - OVERVIEW_MINUTES + 1;
    const sampling = this.sampleTopics.reading.recent();
    const [sampledAt, flows, failures, groups, { backlogs, unavailable }] = await Promise.all([
      sampling,
      sampling.then(() => this.flowsOf(visible, from)),
      this.counters.failures(from),
      this.groups.all(principal).then(({ rows }) => rows.map(({ view }) => view)),
      this.survey.execute(firstsOf(subscriptions), 'recent'),
    ]);
    // Otherwise the subscriptions of a module that is away would count as healthy.
    const known = subscriptions.filter(
      ({ first: { kind, status } }) => status !== 'active' || !unavailable.includes(kind),
    );
    const notable = notableIn(known, { backlogs });
    const attention = attentionOf(
      notable,
      backlogs,
      failures,
      now,
      seesTopicFigures(principal),
      seesGroups(principal),
    );
    const healthy = attention.health.healthy + countOf(known) - notable.length;
    return {
      since: startOf(from),
      topics: topics.length,
      notificationsTopic:
        topics.find(({ name }) => name === this.notifications.topic)?.name ?? null,
      subscriptions: countOf(subscriptions),
      groups: groups.length,
      unhealthyGroups: topOf(groups, (group) =>
        isTrouble(group.state) && !group.muted ? weightOf(group) : 0,
      ),
      ...flows.reduce<Flow>(addFlows, NO_FLOW),
      flows: topOf(flows, ({ published, delivered, failed }) => published + delivered + failed),
      ...attention,
      health: { ...attention.health, healthy },
      unavailable: sampledAt === undefined ? ['kafka', ...unavailable] : unavailable,
    };
  }

  private async flowsOf(
    { topics, subscriptions, perTopic, perSubscription }: Visible,
    from: number,
  ): Promise<readonly TopicFlow[]> {
    const flows = new Map<string, Flow>();
    const add = (topic: string, flow: Partial<Flow> = {}) =>
      flows.set(topic, addFlows(flows.get(topic) ?? NO_FLOW, flow));
    const ofTopics = await this.counters.bySubject(perTopic, from);
    for (const { uid, name } of topics)
      add(name, perSubscription ? { published: ofTopics.get(uid)?.published } : ofTopics.get(uid));
    if (perSubscription) {
      const ofSubscriptions = await this.counters.bySubject(perSubscription, from);
      for (const { uid, topic } of membersOf(subscriptions)) add(topic, ofSubscriptions.get(uid));
    }
    return Array.from(flows, ([topic, flow]) => ({ topic, ...flow }));
  }
}
