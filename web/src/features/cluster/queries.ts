import { queryOptions } from '@tanstack/react-query';
import { reading, type ResponseOf } from '../../api/client';

/** Brokers, quorum, and the numbers of partitions. */
export type Cluster = ResponseOf<'GET', '/v1/cluster'>;

/** How often the cluster's views refresh. */
export const REFRESH_MS = 3000;

/** The overview. */
export const clusterQuery = queryOptions({
  queryKey: ['cluster'],
  queryFn: reading('/v1/cluster'),
  refetchInterval: REFRESH_MS,
});
