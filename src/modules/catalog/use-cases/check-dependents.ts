import { Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { findScheduled } from '#kafka/contracts/scheduler.contracts.js';
import { sourcesState } from '#kafka/contracts/sources.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { RequestClient } from '#kafka/transport/client/request-client.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectRequestClient, InjectStateTable } from '#kafka/transport/tokens.js';
import type { SourceState } from '#model/publishing/source-state.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { TopicInput, TopicState } from '#model/topics/topic-state.js';
import { TopicHasDependents } from '../domain/catalog.errors.js';
import { hidesAll, newFaultOf, type Catalog } from '../domain/dependents.js';
import { topicStateOf, type Topic } from '../domain/topic.js';
import { CheckTopicUsers } from './check-topic-users.js';

/** The settings of a topic on which those who publish to it depend. */
const RISKY = ['requireTenant', 'customerTransform', 'deduplicationSeconds'] as const;

const NOTHING_SCHEDULED = { schedules: [], waiting: 0 };
const NO_DATA = 'With "keep": [], customers would get every event with empty data.';

/** Refuses a change or a deletion of a topic that would break something else. `force` skips this. */
@Injectable()
export class CheckDependents {
  private readonly byName = this.topics.indexBy(({ name }) => name);

  constructor(
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    @InjectStateTable(subscriptionsState)
    private readonly subscriptions: StateTable<SubscriptionState>,
    @InjectStateTable(sourcesState) private readonly sources: StateTable<SourceState>,
    @InjectRequestClient('catalog') private readonly requests: RequestClient,
    private readonly users: CheckTopicUsers,
  ) {}

  /**
   * @param topic undefined: it is new
   * @throws TopicHasDependents, TransportUnavailable, RequestTimedOut
   */
  async beforeChange(name: string, topic: Topic | undefined, input: TopicInput): Promise<void> {
    const others = hidesAll(input) && !hidesAll(topic) ? [NO_DATA] : [];
    const changes = RISKY.flatMap((field) =>
      input[field] === undefined || input[field] === topic?.[field] ? [] : [[field, input[field]]],
    );
    if (topic === undefined || changes.length === 0) return this.refuse(name, { others });
    const before = topicStateOf(topic);
    const after: TopicState = { ...before, ...Object.fromEntries(changes) };
    const needsTenant = after.requireTenant && !before.requireTenant;
    const { schedules, waiting } = needsTenant
      ? await this.scheduled(topic, true)
      : NOTHING_SCHEDULED;
    if (waiting > 0) others.push(`${waiting} of its scheduled events have no tenant.`);
    const queues = await this.queuesHarmed(before, after);
    const ofSchedule = 'has no tenant, so its runs would fail';
    this.refuse(name, { queues, schedules, ofSchedule, others });
  }

  /** @throws like `beforeChange` */
  async beforeDeletion(topic: Topic): Promise<void> {
    const { name } = topic;
    const queues = await this.queuesHarmed(topicStateOf(topic), undefined);
    const sources = [...this.sources.values()].filter((each) => each.topic === name);
    const { schedules, waiting } = await this.scheduled(topic, false);
    const others = waiting > 0 ? [`${waiting} of its scheduled events would be deleted.`] : [];
    const ofSchedule = 'would be deleted';
    this.refuse(name, {
      queues,
      sources: sources.map(({ id }) => id),
      schedules,
      ofSchedule,
      others,
    });
  }

  private async scheduled({ name: topic, uid: topicUid }: Topic, withoutTenant: boolean) {
    return (await this.users.hasEverRun(findScheduled.owner))
      ? this.requests.request(findScheduled, { topic, topicUid, withoutTenant })
      : NOTHING_SCHEDULED;
  }

  /** @returns the fault of each, by its id */
  private async queuesHarmed(before: TopicState, after: TopicState | undefined) {
    await this.users.catchUp();
    const catalogWith =
      (topic: TopicState | undefined): Catalog =>
      (name) =>
        name === before.name ? topic : this.byName.get(name);
    const faults = new Map<string, string>();
    for (const each of this.subscriptions.values()) {
      if (each.kind !== 'queue' || each.status === 'broken') continue;
      // A customer must not be able to keep the operator from hiding a field.
      if (each.tenant !== null && after !== undefined) continue;
      const fault = newFaultOf(each, catalogWith(before), catalogWith(after));
      if (fault !== undefined) faults.set(each.id, fault);
    }
    return faults;
  }

  private refuse(
    topic: string,
    { queues = new Map(), sources = [], schedules = [], ofSchedule, others }: Harm,
  ): void {
    const harms = [
      ...others,
      ...Array.from(queues, ([id, fault]) => `The queue ${id}: ${fault}`),
      ...sources.map((id) => `The source ${id} would refuse its provider's requests.`),
      ...schedules.map((id) => `The schedule ${id} ${ofSchedule}.`),
    ];
    const subscriptions = [...queues.keys()];
    if (harms.length > 0)
      throw new TopicHasDependents(topic, harms, { subscriptions, sources, schedules, others });
  }
}

interface Harm {
  readonly queues?: ReadonlyMap<string, string>;
  readonly sources?: readonly string[];
  readonly schedules?: readonly string[];
  /** The end of the sentence about each schedule. */
  readonly ofSchedule?: string;
  readonly others: readonly string[];
}
