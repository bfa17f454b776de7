import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { Loaded, Notice, Stat, Stats, Time } from '../../components';
import { formatCount, plural } from '../../lib/format';
import { Brokers } from './brokers';
import { clusterQuery, type Cluster } from './queries';
import { Controller, Quorum } from './quorum';

const COUNTS = [
  {
    field: 'healthy',
    state: 'healthy',
    label: 'Healthy partitions',
    hint: 'with all replicas in sync',
    tone: 'neutral',
  },
  {
    field: 'underReplicated',
    state: 'under-replicated',
    label: 'Under-replicated',
    hint: 'with a replica out of sync',
    tone: 'warn',
  },
  {
    field: 'belowMinimum',
    state: 'below-minimum',
    label: 'Below minimum',
    hint: 'too few replicas to publish',
    tone: 'bad',
  },
  { field: 'offline', state: 'offline', label: 'Offline', hint: 'without a leader', tone: 'bad' },
] as const;

function Health({ brokers, partitions, warnings }: Cluster) {
  const up = brokers.filter(({ state }) => state === 'up').length;
  return (
    <>
      <Stats>
        <Stat
          label="Brokers up"
          value={`${up} of ${brokers.length}`}
          tone={up < brokers.length ? 'bad' : 'good'}
          hint={brokers.length === 1 && 'the only copy of your events'}
        />
        {COUNTS.map(({ field, state, tone, ...texts }) =>
          partitions[field] === 0 ? (
            <Stat key={field} value="0" {...texts} />
          ) : (
            <Stat
              key={field}
              tone={tone}
              value={
                <Link to="/cluster/partitions" search={{ state }}>
                  {formatCount(partitions[field])}
                </Link>
              }
              {...texts}
            />
          ),
        )}
      </Stats>
      {warnings.length > 0 && (
        <Notice
          tone="warn"
          action={
            <Link className="button" to="/cluster/topics" search={{ sort: 'replicationFactor' }}>
              Show the topics
            </Link>
          }
        >
          <div className="stack">
            {warnings.map((warning) => (
              <div key={warning}>{warning}</div>
            ))}
          </div>
        </Notice>
      )}
    </>
  );
}

/** Whether the cluster is well: its partitions in numbers, its brokers and its quorum. */
export function Overview() {
  return (
    <Loaded query={useQuery(clusterQuery)} what="the cluster">
      {(cluster) => (
        <>
          <Health {...cluster} />
          <Brokers {...cluster} />
          {cluster.metadataStore === 'zookeeper' ? (
            <Controller {...cluster} />
          ) : (
            <Quorum {...cluster} />
          )}
          <p className="muted small">
            {plural(cluster.topicCount, 'topic')}, as of <Time value={cluster.observedAt} />
          </p>
        </>
      )}
    </Loaded>
  );
}
