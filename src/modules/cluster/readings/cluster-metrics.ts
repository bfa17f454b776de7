import { Injectable } from '@nestjs/common';
import { Gauge } from 'prom-client';

import type { CachedReading } from '#lib/async/cached-reading.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { brokerStates, type Disk } from '#model/log/cluster-info.js';
import { quorumOf } from '../domain/nodes.js';
import { sumOfKnown } from '../domain/numbers.js';
import { countIn, partitionStates } from '../domain/topics.js';
import { ClusterReadings } from './cluster-readings.js';

/** An unknown value has no series. */
type Series = readonly [label: string | number, value: number | null];

const MAX_AGE_MS = 10_000;
const WAIT_MS = 500;

/** The disk with the least free space; undefined: none is known. */
const fullestOf = (disks: readonly Disk[]): Disk | undefined =>
  disks
    .filter(({ freeBytes }) => freeBytes !== null)
    .toSorted((one, other) => one.freeBytes! - other.freeBytes!)[0];

/** The cluster's metrics. */
@Injectable()
export class ClusterMetrics {
  constructor(
    private readonly registry: MetricsRegistry,
    private readonly readings: ClusterReadings,
  ) {
    this.showLayout();
    this.showQuorum();
    this.showDisks();
  }

  private showLayout(): void {
    const show = this.gaugesOf(this.readings.layout, 'state');
    show('millrace_cluster_brokers', "Kafka's brokers.", ({ brokers }) =>
      brokerStates.map((state) => [state, brokers.filter((one) => one.state === state).length]),
    );
    show('millrace_cluster_partitions', "Kafka's partitions.", (layout) => {
      const topics = this.readings.topicsOf(layout);
      return partitionStates.map((state) => [state, countIn(topics, state)]);
    });
  }

  private showQuorum(): void {
    const show = this.gaugesOf(this.readings.quorum, 'node');
    show('millrace_cluster_quorum_lag', 'Records of the metadata log that a node lacks.', (facts) =>
      (quorumOf(facts)?.nodes ?? []).map(({ id, lag }) => [id, lag]),
    );
    show('millrace_cluster_quorum_behind', '1 if a node has not caught up for 5 s.', (facts) =>
      (quorumOf(facts)?.nodes ?? []).map(({ id, isBehind }) => [id, Number(isBehind)]),
    );
  }

  private showDisks(): void {
    const show = this.gaugesOf(this.readings.disks, 'broker');
    show('millrace_cluster_disk_used_bytes', "Size of a broker's replicas.", ({ byBroker }) =>
      [...byBroker].map(([id, disks]) => [id, sumOfKnown(disks.map((one) => one.usedBytes))]),
    );
    show('millrace_cluster_disk_free_bytes', "Least free space of a broker's disks.", (facts) =>
      [...facts.byBroker].map(([id, disks]) => [id, fullestOf(disks)?.freeBytes ?? null]),
    );
    show('millrace_cluster_disk_size_bytes', 'Size of the disk with that free space.', (facts) =>
      [...facts.byBroker].map(([id, disks]) => [id, fullestOf(disks)?.totalBytes ?? null]),
    );
  }

  /** Returns a function that adds a gauge of this reading. */
  private gaugesOf<T>(reading: CachedReading<T>, label: string) {
    return (name: string, help: string, seriesOf: (facts: T) => readonly Series[]): void => {
      const collect = async (): Promise<void> => {
        const facts = await reading.peek(MAX_AGE_MS, WAIT_MS);
        gauge.reset();
        for (const [key, value] of facts === undefined ? [] : seriesOf(facts))
          if (value !== null) gauge.set({ [label]: key }, value);
      };
      const registers = [this.registry];
      const gauge: Gauge = new Gauge({ name, help, labelNames: [label], registers, collect });
    };
  }
}
