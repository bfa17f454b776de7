import { Injectable } from '@nestjs/common';

import { describePermission, type Permission } from '#kafka/client/inspect/read-permissions.js';
import {
  contains,
  passes,
  sortedPage,
  type ColumnOf,
  type PageRequest,
} from '#lib/collections/sorted-page.js';
import { partitionList, topicList } from '../domain/lists.js';
import { brokersOf, quorumOf } from '../domain/nodes.js';
import { countIn } from '../domain/topics.js';
import { replicationWarnings } from '../domain/warnings.js';
import { ClusterReadings, observedOf } from '../readings/cluster-readings.js';

/** A permission that Kafka does not grant. */
export interface MissingPermission extends Permission {
  /** False for Write on an adopted topic, which only publishing needs. */
  readonly isRequired: boolean;
  readonly detail: string;
}

interface TopicFilter {
  readonly q?: string;
  readonly owner?: string;
  readonly state?: string;
}

interface PartitionFilter extends TopicFilter {
  readonly topic?: string;
  readonly broker?: number;
}

/** Describes Kafka's brokers, topics and partitions, and Millrace's permissions there. */
@Injectable()
export class InspectCluster {
  constructor(private readonly readings: ClusterReadings) {}

  /**
   * Describes the brokers and the quorum, and counts the partitions by state.
   * @throws LogUnavailable if no broker responds
   */
  async describe() {
    const { readings } = this;
    const [layout, quorum, disks] = await Promise.all([
      readings.layout.get(),
      readings.quorum.get(),
      readings.disks.get(),
    ]);
    const topics = readings.topicsOf(layout);
    return {
      id: layout.id,
      metadataStore: layout.metadataStore,
      controller: quorum.quorum?.leader ?? layout.controller,
      brokers: brokersOf(layout, disks),
      quorum: quorumOf(quorum),
      topicCount: topics.length,
      partitions: {
        healthy: countIn(topics, 'healthy'),
        underReplicated: countIn(topics, 'under-replicated'),
        belowMinimum: countIn(topics, 'below-minimum'),
        offline: countIn(topics, 'offline'),
      },
      warnings: replicationWarnings(layout.brokers.length, topics),
      ...observedOf(layout, quorum, disks),
    };
  }

  /**
   * Lists the permissions that Millrace's Kafka user lacks, for itself and for the catalog's topics.
   * @throws LogUnavailable
   */
  async permissions(): Promise<{ missing: MissingPermission[]; isComplete: boolean }> {
    const { missing, isComplete, adopted } = await this.readings.permissions.get();
    const described = missing.map((permission) => ({
      ...permission,
      isRequired: !adopted.has(permission.name) || permission.operations.join() !== 'Write',
      detail: describePermission(permission),
    }));
    return { missing: described, isComplete };
  }

  /** A page of topics. @throws LogUnavailable, CursorInvalid */
  async topics(query: TopicFilter & PageRequest<ColumnOf<typeof topicList>>) {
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
