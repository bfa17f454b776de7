import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { LogPositions } from '#kits/subscriptions/positions/log-positions.js';
import type { StartPosition } from '#kits/subscriptions/positions/start-position.js';
import { kafkaConfig } from '#lib/config/kafka.config.js';
import { PositionInvalid, TopicNotFound } from '#model/events/topic.errors.js';
import type { GroupStart } from '#model/subscriptions/event-shapes.js';
import type { TopicState } from '#model/topics/topic-state.js';

type Definition = { readonly topic?: string; readonly tenant: string | null };

/** Turns the committed offsets of a consumer group into the start of a subscription. */
@Injectable()
export class GroupStarts {
  private readonly topics: StateIndex<TopicState>;

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(kafkaConfig.KEY) private readonly kafka: ConfigType<typeof kafkaConfig>,
    @InjectStateTable(topicsState) table: StateTable<TopicState>,
    private readonly positions: LogPositions,
  ) {
    this.topics = table.indexBy(({ name }) => name);
  }

  /** @throws PositionInvalid, TopicNotFound, LogGroupForbidden, LogUnavailable */
  async resolve(definition: Definition, start: StartPosition | GroupStart): Promise<StartPosition> {
    return typeof start === 'object' && 'group' in start
      ? this.offsetsOf(definition, start)
      : start;
  }

  /**
   * The commits that the log can serve. One beyond the end belongs to a former topic of that name,
   * and a consumer would ignore it too. @throws TopicNotFound, LogGroupForbidden, LogUnavailable
   */
  private async commits(group: string, topic: string): Promise<ReadonlyMap<number, number>> {
    const described = await this.log.admin.describeTopic(topic);
    if (described === undefined) throw new TopicNotFound(topic);
    const partitions = described.partitions.map(({ partition }) => partition);
    const commits = await this.log.groups.commits(group, topic, partitions);
    const ends = await this.log.admin.offsets(topic, 'highWatermark');
    return new Map([...commits].filter(([partition, at]) => at <= (ends.get(partition) ?? 0)));
  }

  private async offsetsOf(
    { topic, tenant }: Definition,
    { group, otherwise }: GroupStart,
  ): Promise<StartPosition> {
    if (topic === undefined || tenant !== null)
      throw new PositionInvalid('A start at a consumer group needs one `topic`, and no tenant.');
    if (group.startsWith(this.kafka.prefix))
      throw new PositionInvalid(`The group "${group}" is one of Millrace's own.`);
    if ((await this.topics.lookup(topic)) === undefined) throw new TopicNotFound(topic);
    const { offsets } = await this.positions.fixStart(topic, otherwise ?? 'earliest');
    const commits = await this.commits(group, topic);
    // Kafka answers for a share group as if it had committed nothing.
    if (commits.size === 0 && (await this.log.groups.isShareGroup(group)))
      throw new PositionInvalid(
        `"${group}" is a share group. It finishes records out of order, so it has no offsets to start at. Choose another start.`,
      );
    if (commits.size === 0 && otherwise === undefined)
      throw new PositionInvalid(
        `The group "${group}" has committed nothing in ${topic}. Check its id, to which Nest adds "-server", or choose another start.`,
      );
    return { offsets: { ...offsets, ...Object.fromEntries(commits) } };
  }
}
