import { Module } from '@nestjs/common';

/** Shows what Kafka is made of: brokers, the quorum, partitions, and consumer groups. */
@Module({})
export class ClusterModule {}
