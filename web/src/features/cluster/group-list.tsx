import { getRouteApi, Link } from '@tanstack/react-router';
import { api, type ResponseOf } from '../../api/client';
import { ChoiceField, Empty, Panel, SearchField, type Column } from '../../components';
import { count, lagOf, State } from './cells';
import { OWNERS } from './filters';
import { LiveList } from './live-list';

type Group = ResponseOf<'GET', '/v1/cluster/groups'>['data'][number];

const route = getRouteApi('/app/cluster/groups');

const columns: Column<Group>[] = [
  {
    header: 'Group',
    sort: 'id',
    cell: ({ id }) => (
      <Link to="/cluster/groups/$group" params={{ group: id }}>
        {id}
      </Link>
    ),
  },
  {
    header: 'Belongs to',
    cell: ({ owner }) => <span className="muted nowrap">{OWNERS[owner]}</span>,
  },
  { header: 'Type', sort: 'type', cell: ({ type }) => type },
  { header: 'State', sort: 'state', cell: ({ state }) => <State state={state} /> },
  { header: 'Members', sort: 'memberCount', numeric: true, cell: (row) => count(row.memberCount) },
  {
    header: 'Partitions',
    sort: 'partitionCount',
    numeric: true,
    cell: (row) => count(row.partitionCount),
  },
  { header: 'Lag', sort: 'lag', numeric: true, cell: lagOf },
];

/** The consumer groups, the largest lag first. */
export function GroupList() {
  const { q, owner } = route.useSearch();
  return (
    <Panel
      title="Consumer groups"
      description="The members of a group share partitions. Its lag is how many offsets it is behind. A subscription has no group of its own: its page shows its lag."
    >
      <div className="toolbar">
        <SearchField label="Group name" />
        <ChoiceField
          label="Belongs to"
          param="owner"
          options={{ millrace: OWNERS.millrace, other: OWNERS.other }}
        />
      </div>
      <LiveList
        label="Groups"
        load={(request) => api('GET', '/v1/cluster/groups', request)}
        filters={{ q, owner }}
        columns={columns}
        rowKey={({ id }) => id}
        defaultSort="-lag"
        empty={
          <Empty title="No group matches.">
            Kafka lists only the groups that Millrace may see.
          </Empty>
        }
      />
    </Panel>
  );
}
