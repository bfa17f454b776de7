import { Module } from '@nestjs/common';

import { ClusterController } from './http/cluster.controller.js';
import { ClusterMetrics } from './readings/cluster-metrics.js';
import { ClusterReadings } from './readings/cluster-readings.js';
import { CheckDisks } from './use-cases/check-disks.js';
import { CheckPermissions } from './use-cases/check-permissions.js';
import { CheckReplication } from './use-cases/check-replication.js';
import { DescribeCluster } from './use-cases/describe-cluster.js';
import { DescribeGroup } from './use-cases/describe-group.js';
import { ListGroups } from './use-cases/list-groups.js';
import { ListTopics } from './use-cases/list-topics.js';

/** Shows what Kafka is made of: brokers, the quorum, partitions, and groups. It stores nothing. */
@Module({
  controllers: [ClusterController],
  providers: [
    ClusterReadings,
    DescribeCluster,
    ListTopics,
    ListGroups,
    DescribeGroup,
    CheckDisks,
    CheckPermissions,
    CheckReplication,
    ClusterMetrics,
  ],
})
export class ClusterModule {}
