import { Inject, Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import {
  subscriptionsState,
  subscriptionUpdated,
} from '#kafka/contracts/subscriptions.contracts.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable, InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { TransportUnavailable } from '#kafka/transport/transport.errors.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { currentFilter } from '../domain/subscription.js';
import {
  differingTopics,
  entriesOf,
  hasTopic,
  isSubscribed,
  selectTopics,
  type TopicStart,
} from '../domain/webhook/webhook-topics.js';
import { startAt, SubscriptionTopics } from '../kinds/subscription-topics.js';
import { DeletedTopics } from '../persistence/deleted-topics.js';
import { SubscriptionWriter } from '../persistence/subscription-writer.js';
import { SubscriptionStore } from '../persistence/subscription.store.js';

const ROWS_PER_TRANSACTION = 100;
/** Changes wake the task, so this only repeats a run that has failed. */
const EVERY_MS = 10_000;

/**
 * Gives each webhook with `"topics": "portal"` the present topics of the portal. A topic joins or
 * leaves at the offsets that the catalog has recorded, so a late or interrupted run loses no event.
 */
@Injectable()
export class FollowPortal {
  private readonly byTopics = this.states.indexBy((state) =>
    state.followsPortal && state.status !== 'broken'
      ? entriesOf(state)
          .filter(isSubscribed)
          .map(({ topicUid }) => topicUid)
          .join()
      : undefined,
  );

  constructor(
    @InjectStateTable(topicsState) private readonly catalog: StateTable<TopicState>,
    @InjectStateTable(subscriptionsState) private readonly states: StateTable<SubscriptionState>,
    @InjectUnitOfWork('subscriptions') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly topics: SubscriptionTopics,
    private readonly deletedTopics: DeletedTopics,
    private readonly store: SubscriptionStore,
    private readonly writer: SubscriptionWriter,
    tasks: TaskRunner,
  ) {
    const task = tasks.add({
      name: "Updating the topics of customers' endpoints",
      everyMs: EVERY_MS,
      runsAtStart: true,
      run: (stopped) => this.execute(stopped),
    });
    catalog.onChange((_uid, topic, previous) => {
      if (topic?.portal || previous?.portal) task.wake();
    });
    states.onChange((_uid, state) => {
      if (state?.followsPortal) task.wakeSoon();
    });
  }

  /** Reads only memory, unless a webhook is outdated. @throws if Kafka or Postgres is unavailable */
  async execute(stopped: AbortSignal): Promise<void> {
    const wanted = this.topics.ofPortal();
    const outdated = this.byTopics
      .groups()
      .filter(({ first }) => differingTopics(first, wanted).length > 0)
      .flatMap(({ members }) => [...members.values()]);
    while (outdated.length > 0 && !stopped.aborted)
      await this.update(outdated.splice(0, ROWS_PER_TRANSACTION));
  }

  private async update(seen: readonly SubscriptionState[]): Promise<void> {
    // With an older table, this process would undo the work of another.
    if (!(await this.catalog.caughtUp()))
      throw new TransportUnavailable('Kafka cannot confirm now which topics the portal has.');
    const wanted = this.topics.ofPortal();
    const boundaries = new Map(
      [...this.catalog.values()].map((each) => [each.uid, each.portalBoundary]),
    );
    const atBoundary = (end: TopicStart): TopicStart => {
      const boundary = boundaries.get(end.topicUid);
      return boundary ? startAt(end, boundary) : end;
    };
    const ends = await this.topics.endsOf([...wanted, ...seen.flatMap(entriesOf)]);
    const revisions = new Map(seen.map(({ uid, filters }) => [uid, filters.at(-1)?.number]));
    await this.unitOfWork.run(async (tx) => {
      await this.deletedTopics.lockExisting(tx.manager, wanted);
      for (const present of await this.store.lockByUids(tx.manager, [...revisions.keys()])) {
        const differing = differingTopics(present, wanted);
        // The state record of a newer revision starts another run.
        const isAsSeen = present.filters.at(-1)?.number === revisions.get(present.uid);
        if (!isAsSeen || present.status === 'broken' || differing.length === 0) continue;
        const starts = ends.map((end) => (hasTopic(differing, end) ? atBoundary(end) : end));
        const selection = selectTopics(present, wanted, currentFilter(present), starts);
        await this.writer.update(
          tx,
          { ...present, ...selection },
          subscriptionUpdated,
          this.clock.now(),
        );
      }
    });
  }
}
