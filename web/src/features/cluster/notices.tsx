import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { Notice } from '../../components';
import { plural } from '../../lib/format';
import { offlineText } from './offline-text';
import { clusterQuery } from './queries';

/** Says that a list of events lacks some partitions. */
export const OfflineNotice = ({ partitions }: { partitions?: readonly number[] }) =>
  partitions && (
    <Notice tone="warn">
      {offlineText(partitions)} Events stored there are missing from this list.
    </Notice>
  );

/** Explains why partitions look healthy although Millrace cannot reach their broker. */
export function UnreachableNotice() {
  const brokers = useQuery(clusterQuery).data?.brokers ?? [];
  return brokers
    .filter(({ state }) => state === 'unreachable')
    .map(({ id }) => (
      <Notice key={id} tone="warn" title={`Broker ${id} does not respond.`}>
        Kafka still lists it as running, so its partitions may look healthy while publishing to them
        waits. After a crash, followers take over within seconds. If this lasts, check the
        controller and the network.
      </Notice>
    ));
}

/** Leads an admin to the cluster if a broker or a leader is missing. That page explains failures. */
export function ClusterNotice() {
  const { data } = useQuery({ ...clusterQuery, refetchInterval: 30_000 });
  const down = data?.brokers.filter(({ state }) => state === 'down').length ?? 0;
  const offline = data?.partitions.offline ?? 0;
  if (down + offline === 0) return null;
  return (
    <Notice
      tone={offline > 0 ? 'bad' : 'warn'}
      title="Kafka needs attention."
      action={
        <Link className="button" to="/cluster">
          See the cluster
        </Link>
      }
    >
      {down > 0 && `${plural(down, 'broker is', 'brokers are')} down. `}
      {offline > 0 &&
        `${plural(offline, 'partition has', 'partitions have')} no leader, so these figures may be too low.`}
    </Notice>
  );
}
