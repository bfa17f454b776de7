import { getRouteApi, Link } from '@tanstack/react-router';
import { api, type ResponseOf } from '../../api/client';
import { Empty, Panel, type Column } from '../../components';
import { bytes, count, State } from './cells';
import { OWNERS, TopicFilters } from './filters';
import { LiveList } from './live-list';

type Topic = ResponseOf<'GET', '/v1/cluster/topics'>['data'][number];

const route = getRouteApi('/app/cluster/topics');

const ownerOf = ({ owner, name }: Topic) =>
  owner === 'catalog' ? (
    <Link to="/topics/$topic" params={{ topic: name }}>
      {OWNERS.catalog}
    </Link>
  ) : (
    <span className="muted nowrap">{OWNERS[owner]}</span>
  );

const columns: Column<Topic>[] = [
  {
    header: 'Topic',
    sort: 'name',
    wide: true,
    cell: ({ name }) => (
      <Link className="whole-text" to="/cluster/partitions" search={{ topic: name }}>
        {name}
      </Link>
    ),
  },
  { header: 'Belongs to', sort: 'owner', cell: ownerOf },
  { header: 'State', sort: 'state', cell: ({ state }) => <State state={state} /> },
  {
    header: 'Partitions',
    sort: 'partitionCount',
    numeric: true,
    cell: (row) => count(row.partitionCount),
  },
  {
    header: 'Replicas',
    sort: 'replicationFactor',
    numeric: true,
    cell: (row) => row.replicationFactor,
  },
  {
    header: 'Minimum in sync',
    sort: 'minInSyncReplicas',
    numeric: true,
    cell: (row) => count(row.minInSyncReplicas),
  },
  { header: 'Size', sort: 'sizeBytes', numeric: true, cell: (row) => bytes(row.sizeBytes) },
  {
    header: 'Actions',
    hideHeader: true,
    cell: ({ name, adoptable }) =>
      adoptable && (
        <Link
          className="button small"
          to="/topics/$topic"
          params={{ topic: name }}
          aria-label={`Adopt ${name}`}
        >
          Adopt
        </Link>
      ),
  },
];

/** All of Kafka's topics, with their replication and size. */
export function TopicList() {
  const { q, owner, state } = route.useSearch();
  return (
    <Panel
      title="Topics in Kafka"
      description="Kafka accepts an event only while the minimum number of replicas is in sync. Sizes are per replica."
    >
      <TopicFilters />
      <LiveList
        label="Topics"
        load={(request) => api('GET', '/v1/cluster/topics', request)}
        filters={{ q, owner, state }}
        columns={columns}
        rowKey={({ name }) => name}
        defaultSort="owner"
        empty={<Empty title="No topic matches.">Change the filters to see more.</Empty>}
      />
    </Panel>
  );
}
