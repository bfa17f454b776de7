import { Inject, Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { seesTopicFigures } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import type { Page } from '#lib/collections/paging.js';
import {
  contains,
  sortedPage,
  type ColumnOf,
  type PageRequest,
} from '#lib/collections/sorted-page.js';
import * as s from '#lib/json/schema.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { subscribedTopics, topicViews } from '#model/subscriptions/subscription-topics.js';
import { listedTopicSchema, type TopicState } from '#model/topics/topic-state.js';
import { countOf } from '../../reading/visible-subscriptions.js';
import { topicList, trendOf, type TopicRow } from '../domain/lists.js';
import { LIST_MINUTES, minuteOf, startOf, TREND_STEP_MINUTES } from '../domain/minutes.js';
import { CounterStore } from '../persistence/counter.store.js';
import { TopicSizes } from '../reading/topic-sizes.js';
import { SampleTopics } from './sample-topics.js';
import { SelectCounters } from './select-counters.js';

/** Selects a page of topics. */
export interface TopicListRequest extends PageRequest<ColumnOf<typeof topicList>> {
  readonly q?: string;
}

/** A topic with its figures. */
export interface TopicFigures extends TopicState, TopicRow {
  readonly trend: readonly number[];
}

/** A page of topics. */
export interface TopicList extends Page<TopicFigures> {
  readonly total: number;
  readonly since: string;
}

/** Lists the topics that a key sees with the figures of the last hour (docs/design/activity.md). */
@Injectable()
export class ListTopicFigures {
  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    @InjectStateTable(topicsState) private readonly table: StateTable<TopicState>,
    private readonly select: SelectCounters,
    private readonly sampleTopics: SampleTopics,
    private readonly sizes: TopicSizes,
    private readonly counters: CounterStore,
  ) {}

  /** @throws CursorInvalid, DatabaseUnavailable */
  async execute(principal: Principal, request: TopicListRequest): Promise<TopicList> {
    const seesAll = seesTopicFigures(principal);
    const [sizes] = await Promise.all([
      seesAll ? this.sizes.reading.recent() : undefined,
      seesAll ? this.sampleTopics.reading.recent() : undefined,
      // So that the list shows what its caller has just created or deleted.
      this.table.caughtUp(),
    ]);
    const { topics, subscriptions, perTopic } = this.select.execute(principal);
    const from = minuteOf(this.clock.now().getTime()) - LIST_MINUTES + 1;
    const flows = await this.counters.bySubject(perTopic, from);
    const subscribers = Map.groupBy(
      subscriptions.flatMap((group) =>
        topicViews(group.first)
          .filter((view) => subscribedTopics(view).includes(view.topic))
          .map(({ topicUid }) => ({ ...group, topicUid })),
      ),
      ({ topicUid }) => topicUid,
    );
    const rows = topics
      .filter(({ name }) => contains(name, request.q))
      .map((topic) => ({
        ...s.pick(listedTopicSchema, topic),
        published: flows.get(topic.uid)?.published ?? 0,
        sizeBytes: sizes?.get(topic.name) ?? null,
        subscriptions: countOf(subscribers.get(topic.uid) ?? []),
        ...(!seesAll && {
          portalBoundary: null,
          customerTransform: null,
          copiedHeaders: null,
          tenantFrom: null,
          typeFrom: null,
        }),
      }));
    const page = sortedPage<(typeof rows)[number], TopicListRequest['sort']>(
      rows,
      topicList,
      request,
    );
    const shown = { ...perTopic, subjects: page.data.map(({ uid }) => uid) };
    const steps = await this.counters.bySteps(shown, from, TREND_STEP_MINUTES);
    const data = page.data.map((row) => ({
      ...row,
      trend: trendOf(steps.get(row.uid), 'published').trend,
    }));
    return { ...page, data, since: startOf(from) };
  }
}
