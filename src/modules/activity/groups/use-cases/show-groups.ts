import { Inject, Injectable } from '@nestjs/common';

import { LogUnavailable } from '#kafka/client/log.errors.js';
import {
  hasScope,
  isUnlimited,
  requireTopic,
  seesGroups,
  seesSubscription,
  seesTopic,
} from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import {
  contains,
  passes,
  sortedPage,
  type ColumnOf,
  type PageRequest,
} from '#lib/collections/sorted-page.js';
import { expecting } from '#lib/errors/error-code.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { EventPosition } from '#model/deliveries/delivery-status.js';
import type { GroupInfo, GroupsInfo } from '#model/log/cluster-info.js';
import { GetRates, type Rates } from '../../counters/use-cases/get-rates.js';
import { membersOf, positionList, positionsOf, topicViewsOf } from '../domain/group-positions.js';
import type { GroupState } from '../domain/group-progress.js';
import {
  groupList,
  groupViewOf,
  lineOf,
  lineRank,
  topicViewOf,
  unwatchedTopic,
  urgencyOf,
  withQueue,
  type GroupLine,
  type GroupTopicView,
  type GroupView,
} from '../domain/group-view.js';
import { GroupNotFound } from '../domain/group.errors.js';
import { isMuted } from '../domain/mutes.js';
import { GroupStore } from '../persistence/group.store.js';
import { GroupQueues } from '../reading/group-queues.js';
import { GroupReadings } from '../reading/group-readings.js';
import { omissionsOf, SampleGroups } from './sample-groups.js';

/** Selects a page of groups. All conditions must hold. */
export interface GroupListRequest extends PageRequest<ColumnOf<typeof groupList>> {
  readonly q?: string;
  /** The figures then count only this topic. */
  readonly topic?: string;
  readonly state?: GroupState;
  readonly owner: GroupView['owner'];
}

/** Groups with their topics, worst topic first, and what is missing. */
export interface ShownGroups {
  readonly rows: readonly {
    readonly view: GroupView;
    readonly topics: readonly GroupTopicView[];
  }[];
  readonly omissions: readonly string[];
  readonly mutedPatterns: readonly string[];
}

/** Narrows the groups down, and adds to what the samples know. */
interface Choice {
  readonly id?: string;
  readonly topic?: string | undefined;
  /** Kafka's present answer, for the topics in which Millrace does not watch a group. */
  readonly live?: GroupsInfo | undefined;
  readonly rates?: Rates;
}

const OUTDATED = 'Millrace cannot sample the consumer groups now, so these may be out of date.';
const NO_ANSWER = 'Kafka does not respond, so members and unregistered topics are missing.';
const OWN = 'It only divides the partitions. Each subscription has its own lag.';
const UNREGISTERED = 'The topic is not registered, so Millrace does not watch its groups.';
const NOT_SAMPLED = 'Millrace does not watch it in this topic yet.';
const ONLY_QUEUE = 'A queue names it, but Kafka shows no commit or member of it in this topic.';

/**
 * Shows consumer groups: their samples, their queues, and for an admin whatever else Kafka knows.
 * Other keys see only the registered topics within their limits, and no members' names.
 */
@Injectable()
export class ShowGroups {
  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly samples: SampleGroups,
    private readonly kafka: GroupReadings,
    private readonly queues: GroupQueues,
    private readonly rates: GetRates,
    private readonly store: GroupStore,
  ) {}

  /** @throws TopicForbidden, CursorInvalid, DatabaseUnavailable */
  async list(principal: Principal, request: GroupListRequest) {
    const { q, topic, state, owner } = request;
    if (topic !== undefined) requireTopic(principal, topic);
    const isWatched = topic !== undefined && this.kafka.isRegistered(topic);
    const needsKafka = owner === 'millrace' || (hasScope(principal, 'admin') && !isWatched);
    const { live, doubts } = await this.ask(needsKafka && seesGroups(principal));
    const { rows, omissions, mutedPatterns } = await this.all(principal, { topic, live });
    const views = rows
      .map(({ view }) => view)
      .filter((each) => each.owner === owner && contains(each.id, q) && passes(each.state, state));
    const lacking = [...new Set([...omissions, ...doubts])];
    return { ...sortedPage(views, groupList, request), omissions: lacking, mutedPatterns };
  }

  /** One group with its topics. @throws GroupNotFound, LogUnavailable, DatabaseUnavailable */
  async describe(principal: Principal, id: string) {
    const isAdmin = hasScope(principal, 'admin');
    const needsKafka = isAdmin || this.kafka.isOwn({ id });
    const [{ live, doubts }, rates] = await Promise.all([
      this.ask(needsKafka && seesGroups(principal)),
      this.rates.execute(),
    ]);
    const { rows, omissions } = await this.all(principal, { id, live, rates });
    if (rows[0] === undefined)
      throw doubts.includes(NO_ANSWER) ? new LogUnavailable(NO_ANSWER) : missing(id, live);
    const facts = isAdmin ? live?.groups.find((each) => each.id === id) : undefined;
    return {
      ...rows[0].view,
      topics: rows[0].topics,
      kafka: facts ? detailsOf(facts) : null,
      omissions: [...new Set([...omissions, ...doubts])],
    };
  }

  /** A page of a group's partitions, for an admin. @throws GroupNotFound, LogUnavailable, CursorInvalid */
  async partitions(id: string, request: PageRequest<ColumnOf<typeof positionList>>) {
    const live = await this.kafka.everything.get();
    const group = live.groups.find((each) => each.id === id);
    if (group === undefined) throw missing(id, live);
    const omissions = live.omissions.map(({ detail }) => detail);
    return { ...sortedPage(positionsOf(group, live.ends), positionList, request), omissions };
  }

  /** The groups that a key sees. While Kafka is away, it shows the stored ones. @throws DatabaseUnavailable */
  async all(principal: Principal, choice: Choice = {}): Promise<ShownGroups> {
    if (!seesGroups(principal)) return { rows: [], omissions: [], mutedPatterns: [] };
    const { live, rates } = choice;
    // A mute shows at once, also through another process.
    const [sample, mutes, allQueues] = await Promise.all([
      this.recent(),
      this.store.mutes(),
      this.queues.all(),
    ]);
    const now = this.clock.now().getTime();
    const seesAll = hasScope(principal, 'admin');
    const isShown = (topic: string) =>
      passes(topic, choice.topic) &&
      seesTopic(principal, topic) &&
      (seesAll || this.kafka.isRegistered(topic));
    const watched = new Map(sample.groups.map((group) => [group.id, group]));
    const listed = new Map(live?.groups.map((group) => [group.id, group]));
    const queues = Map.groupBy(
      allQueues.filter(({ subscription }) => seesSubscription(principal, subscription)),
      ({ group }) => group,
    );

    const topicsOf = (id: string): GroupTopicView[] => {
      const facts = listed.get(id);
      // A sample knows more than Kafka's present answer, so it comes later and replaces that.
      const views = [
        ...(facts ? topicViewsOf(facts, live!.ends, (topic) => this.whyUnwatched(id, topic)) : []),
        ...(watched.get(id)?.topics ?? []).map((each) =>
          topicViewOf(each, now, rates?.published(each.topic)),
        ),
      ];
      const byTopic = new Map(views.map((view) => [view.topic, view]));
      for (const queue of queues.get(id) ?? []) {
        const { topic, uid } = queue.subscription;
        const view = byTopic.get(topic) ?? unwatchedTopic(topic, ONLY_QUEUE);
        byTopic.set(topic, withQueue(view, queue, rates?.delivered.get(uid) ?? (rates && 0)));
      }
      return [...byTopic.values()]
        .filter(({ topic }) => isShown(topic))
        .sort((a, b) => urgencyOf(b) - urgencyOf(a) || a.topic.localeCompare(b.topic));
    };

    const ids = new Set([...watched.keys(), ...queues.keys(), ...listed.keys()]);
    const rows = [...ids]
      .filter((id) => passes(id, choice.id))
      .flatMap((id) => {
        const topics = topicsOf(id);
        // Only an admin sees a group without topics, such as the workers of Kafka Connect.
        if (topics.length === 0 && !(seesAll && listed.has(id) && !choice.topic)) return [];
        const owner = this.kafka.isOwn({ id }) ? 'millrace' : 'other';
        const view = groupViewOf({ id, owner, muted: isMuted(mutes, id) }, topics);
        const all = seesAll && !choice.topic ? listed.get(id)?.members?.length : undefined;
        return { view: { ...view, members: all ?? view.members }, topics };
      });
    const mutedPatterns = isUnlimited(principal) ? mutes.patterns : [];
    return { rows, omissions: sample.omissions, mutedPatterns };
  }

  /**
   * Returns a function that compares the groups of an event's topic with the event, trouble first.
   * The caller checks that the key sees the topic.
   * @throws DatabaseUnavailable
   */
  async lines(principal: Principal): Promise<(position: EventPosition) => readonly GroupLine[]> {
    const { groups } = seesGroups(principal) ? await this.recent() : { groups: [] };
    return (position) =>
      groups
        .flatMap((group) => lineOf(group, position) ?? [])
        .sort((one, other) => lineRank(one) - lineRank(other) || one.id.localeCompare(other.id));
  }

  private whyUnwatched(id: string, topic: string): string {
    if (this.kafka.isOwn({ id })) return OWN;
    return this.kafka.isRegistered(topic) ? NOT_SAMPLED : UNREGISTERED;
  }

  /** Asks Kafka for all groups. Without an answer, the samples are still worth showing. */
  private async ask(isNeeded: boolean): Promise<{ live?: GroupsInfo; doubts: readonly string[] }> {
    if (!isNeeded) return { doubts: [] };
    const live = await this.kafka.everything.get().catch(expecting(LogUnavailable));
    return live ? { live, doubts: omissionsOf(live) } : { doubts: [NO_ANSWER] };
  }

  private async recent() {
    const sample = await this.samples.reading.recent();
    if (sample !== undefined) return sample;
    return { groups: (await this.store.all()).map(({ group }) => group), omissions: [OUTDATED] };
  }
}

/** While a coordinator is away, nobody can say that a group does not exist. */
function missing(id: string, live: GroupsInfo | undefined): Error {
  const doubt = live?.omissions.find(
    ({ part, reason }) => part === 'groups' && reason !== 'forbidden',
  );
  return doubt === undefined ? new GroupNotFound(id) : new LogUnavailable(doubt.detail);
}

function detailsOf(group: GroupInfo) {
  const { type, protocol, state, coordinator } = group;
  return { type, protocol, state, coordinator, members: membersOf(group) };
}
