import { Injectable } from '@nestjs/common';

import {
  contains,
  passes,
  sortedPage,
  type ColumnOf,
  type PageRequest,
} from '#common/collections/sorted-page.js';
import { partitionList, topicList } from '../domain/lists.js';
import { ClusterReadings, observedOf } from '../readings/cluster-readings.js';

interface TopicFilter {
  readonly q?: string;
  readonly owner?: string;
  readonly state?: string;
}

interface PartitionFilter extends TopicFilter {
  readonly topic?: string;
  readonly broker?: number;
}

/** Lists Kafka's topics, whole or by partition. */
@Injectable()
export class ListTopics {
  constructor(private readonly readings: ClusterReadings) {}

  /** A page of topics. @throws LogUnavailable, CursorInvalid */
  async execute(query: TopicFilter & PageRequest<ColumnOf<typeof topicList>>) {
    const { topics, observed } = await this.read(query);
    const rows = topics.filter(({ state }) => passes(state, query.state));
    const page = sortedPage(rows, topicList, query);
    const data = page.data.map(({ partitions, ...topic }) => ({
      ...topic,
      partitionCount: partitions.length,
      adoptable: this.readings.isAdoptable(topic),
    }));
    return { ...page, data, ...observed };
  }

  /** A page of partitions. @throws LogUnavailable, CursorInvalid */
  async partitions(query: PartitionFilter & PageRequest<ColumnOf<typeof partitionList>>) {
    const { topics, observed } = await this.read(query);
    const rows = topics
      .filter(({ name }) => passes(name, query.topic))
      .flatMap(({ partitions }) => partitions)
      .filter(({ state }) => passes(state, query.state))
      .filter(({ replicas }) => query.broker === undefined || replicas.includes(query.broker));
    return { ...sortedPage(rows, partitionList, query), ...observed };
  }

  private async read(filter: TopicFilter) {
    const { readings } = this;
    const [layout, disks] = await Promise.all([readings.layout.get(), readings.disks.get()]);
    const topics = readings
      .topicsOf(layout, disks)
      .filter(({ name, owner }) => contains(name, filter.q) && passes(owner, filter.owner));
    return { topics, observed: observedOf(layout, disks) };
  }
}
