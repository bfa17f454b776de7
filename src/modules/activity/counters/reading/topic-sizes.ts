import { Inject, Injectable, Logger, type OnModuleDestroy } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { ClusterInspector } from '#kafka/client/inspect/cluster-inspector.js';
import { CachedReading } from '#lib/async/cached-reading.js';
import { kafkaConfig } from '#lib/config/kafka.config.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { partitionName } from '#model/log/cluster-info.js';

/** Asks the brokers how large the topics are. */
@Injectable()
export class TopicSizes implements OnModuleDestroy {
  /** The bytes of one replica, by name. It lacks a topic with a partition of unknown size. */
  readonly reading: CachedReading<ReadonlyMap<string, number>>;
  private readonly logger = new Logger('Counters');
  private readonly inspector: ClusterInspector;

  constructor(
    @Inject(CLOCK) clock: Clock,
    @Inject(kafkaConfig.KEY) kafka: ConfigType<typeof kafkaConfig>,
  ) {
    this.inspector = new ClusterInspector(kafka);
    this.reading = new CachedReading(() => this.read(), {
      clock,
      onError: (error) => this.logger.warn(`The sizes of topics are unknown: ${String(error)}`),
    });
  }

  onModuleDestroy(): void {
    this.inspector.close();
  }

  private async read(): Promise<ReadonlyMap<string, number>> {
    const layout = await this.inspector.layout();
    const { partitionBytes } = await this.inspector.disks(layout);
    const sizes = new Map<string, number>();
    for (const { name, partitions } of layout.topics) {
      const known = partitions.flatMap((each) => partitionBytes.get(partitionName(each)) ?? []);
      const bytes = known.reduce((sum, more) => sum + more, 0);
      if (known.length === partitions.length) sizes.set(name, bytes);
    }
    return sizes;
  }
}
