import { Module } from '@nestjs/common';

import { ClusterController } from './http/cluster.controller.js';
import { ClusterMetrics } from './readings/cluster-metrics.js';
import { ClusterReadings } from './readings/cluster-readings.js';
import { CheckCluster } from './use-cases/check-cluster.js';
import { InspectCluster } from './use-cases/inspect-cluster.js';
import { InspectGroups } from './use-cases/inspect-groups.js';

/** Shows what Kafka is made of: brokers, the quorum, partitions, and groups. It stores nothing. */
@Module({
  controllers: [ClusterController],
  providers: [ClusterReadings, InspectCluster, InspectGroups, CheckCluster, ClusterMetrics],
})
export class ClusterModule {}
