import { Inject, Injectable, type OnModuleDestroy } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { ClusterInspector } from '#kafka/client/inspect/cluster-inspector.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TransportUnavailable } from '#kafka/transport/transport.errors.js';
import { boundsOfTopics } from '#kits/subscriptions/positions/topic-ends.js';
import { CachedReading } from '#lib/async/cached-reading.js';
import { kafkaConfig } from '#lib/config/kafka.config.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { ChosenGroups, GroupInfo, ListedGroup } from '#model/log/cluster-info.js';
import type { TopicState } from '#model/topics/topic-state.js';
import type { TopicReading } from '../domain/topic-reading.js';
import { topicsOf } from '../domain/watched-group.js';

/** Consumer groups as Kafka describes them now. */
export interface GroupsReading extends Omit<ChosenGroups, 'groups'> {
  readonly now: number;
  /** Each chosen group, by its registered topics. Undefined: Kafka has returned no offsets for one. */
  readonly groups: readonly {
    readonly group: GroupInfo;
    readonly topics: ReadonlyMap<string, Omit<TopicReading, 'queues'> | undefined>;
  }[];
}

/** Whether all brokers have listed their groups. */
export const listsAll = ({ omissions }: Pick<ChosenGroups, 'omissions'>): boolean =>
  omissions.every(({ part }) => part !== 'groups');

const EMPTY = { type: 'classic', protocol: '', state: 'Empty', coordinator: -1 };
const emptyGroup = (id: string): GroupInfo => ({ id, ...EMPTY, members: [], commits: [] });

/** Asks Kafka for consumer groups, and for the bounds of the registered topics that they read. */
@Injectable()
export class GroupReadings implements OnModuleDestroy {
  /** When this process last learnt of a new topic, in Unix milliseconds. */
  registeredAt = 0;
  /** All groups of the cluster with the ends of their partitions, also in unregistered topics. */
  readonly everything = new CachedReading(async () =>
    this.inspector.groups(await this.inspector.layout()),
  );
  private readonly inspector: ClusterInspector;
  private readonly byName: StateIndex<TopicState>;

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(kafkaConfig.KEY) private readonly kafka: ConfigType<typeof kafkaConfig>,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
  ) {
    this.inspector = new ClusterInspector(kafka);
    this.byName = topics.indexBy(({ name }) => name);
    topics.onChange((_, topic, previous) => {
      if (topic && !previous) this.registeredAt = clock.now().getTime();
    });
  }

  /** Whether a group is one of this installation's. */
  isOwn({ id }: Pick<ListedGroup, 'id'>): boolean {
    return id.startsWith(this.kafka.prefix);
  }

  isRegistered(topic: string): boolean {
    return this.byName.get(topic) !== undefined;
  }

  /**
   * @param choose picks the groups to read
   * @param formerTopics those of a group to read although it shows no sign of them now
   * @param uncommitted the ids of groups that count as empty if Kafka has dropped them
   * @throws LogUnavailable, TransportUnavailable
   */
  async read(
    choose: (listed: readonly ListedGroup[]) => readonly ListedGroup[],
    formerTopics: (id: string) => readonly string[],
    uncommitted: readonly string[],
  ): Promise<GroupsReading> {
    // Otherwise this process could forget the groups of a new topic that another one has found.
    if (!(await this.topics.caughtUp()))
      throw new TransportUnavailable('The table of topics is behind.');
    const found = await this.inspector.someGroups(choose);
    const isListed = new Set(found.listed.map(({ id }) => id));
    const dropped = listsAll(found) ? uncommitted.filter((id) => !isListed.has(id)) : [];
    const registered = [...found.groups, ...dropped.map(emptyGroup)].map((group) => {
      const names = new Set([...topicsOf(group), ...formerTopics(group.id)]);
      return { group, names: [...names].filter((name) => this.isRegistered(name)).sort() };
    });
    // After the commits, so that no commit is newer than its partition's end.
    const all = [...new Set(registered.flatMap(({ names }) => names))];
    const boundsIn = await boundsOfTopics(this.log, all);
    const now = this.clock.now().getTime();
    const groups = registered.map(({ group, names }) => {
      const readings = names.map((topic) => {
        const { starts, ends, hiddenUntil } = boundsIn(topic);
        const isKnown = ends !== undefined && starts?.topicId === ends.topicId;
        return [
          topic,
          isKnown ? { group, topic, starts, ends, hiddenUntil, now } : undefined,
        ] as const;
      });
      return { group, topics: new Map(readings) };
    });
    return { ...found, groups, now };
  }

  /** Closes early, so that the shutdown does not wait for a request to a frozen broker. */
  onModuleDestroy(): void {
    this.inspector.close();
  }
}
