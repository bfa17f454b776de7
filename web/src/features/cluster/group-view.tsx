import { useQuery } from '@tanstack/react-query';
import { getRouteApi, Link } from '@tanstack/react-router';
import { api, type ResponseOf } from '../../api/client';
import { Empty, Facts, ListChanged, Loaded, Panel, Table, type Column } from '../../components';
import { useSteadyRows } from '../../hooks/use-steady-rows';
import { count, lagOf, none, Omissions, State } from './cells';
import { LiveList } from './live-list';
import { groupQuery } from './queries';

type Group = ResponseOf<'GET', '/v1/cluster/groups/{group}'>;
type Member = NonNullable<Group['members']>[number];
type Position = ResponseOf<'GET', '/v1/cluster/groups/{group}/partitions'>['data'][number];

const route = getRouteApi('/app/cluster/groups/$group');

const memberColumns: Column<Member>[] = [
  { header: 'Member', cell: ({ id }) => <span className="mono">{id}</span> },
  { header: 'Client', cell: ({ clientId }) => clientId },
  { header: 'Host', cell: ({ host }) => <span className="mono nowrap">{host}</span> },
  { header: 'Partitions', numeric: true, cell: (row) => count(row.partitionCount) },
];

const positionColumns = (isShared: boolean): Column<Position>[] => [
  {
    header: 'Topic',
    sort: 'topic',
    cell: ({ topic }) => (
      <Link to="/cluster/partitions" search={{ topic }}>
        {topic}
      </Link>
    ),
  },
  { header: 'Partition', numeric: true, cell: ({ partition }) => partition },
  {
    header: isShared ? 'Members' : 'Member',
    sort: 'members',
    cell: ({ members }) =>
      members.length === 0 ? none : <span className="mono">{members.join(', ')}</span>,
  },
  {
    header: isShared ? 'Start' : 'Committed',
    numeric: true,
    cell: (row) => count(row.committedOffset),
  },
  { header: 'End', numeric: true, cell: (row) => count(row.endOffset) },
  { header: 'Lag', sort: 'lag', numeric: true, cell: (row) => count(row.lag) },
];

function Members({ members, omissions }: Group) {
  const { rows, ...changes } = useSteadyRows(members ?? [], ({ id }) => id);
  const empty = (
    <Empty title="The group has no members.">
      Its program is stopped, or only stores its offsets here.
    </Empty>
  );
  return (
    <Panel title="Members" actions={members && <ListChanged {...changes} />}>
      {members ? (
        <Table
          label="Members"
          columns={memberColumns}
          rows={rows}
          rowKey={({ id }) => id}
          empty={empty}
        />
      ) : (
        <Omissions omissions={omissions.filter(({ part }) => part === 'members')} />
      )}
    </Panel>
  );
}

function Positions({ group, isShared }: { group: string; isShared: boolean }) {
  return (
    <Panel
      title="Lag by partition"
      description={
        isShared
          ? 'Members share a partition. All records before the start are done, and the lag counts the later ones that are not.'
          : 'The group resumes at its committed offset. Without a commit, the lag is unknown.'
      }
    >
      <LiveList
        label={`Partitions of ${group}`}
        load={(request) =>
          api('GET', '/v1/cluster/groups/{group}/partitions', { params: { group }, ...request })
        }
        columns={positionColumns(isShared)}
        rowKey={({ topic, partition }) => `${topic}/${partition}`}
        defaultSort="-lag"
        empty={<Empty title="The group has no known commits or partitions." />}
      />
    </Panel>
  );
}

/** One group: its members, and its lag in each partition. */
export function GroupView() {
  const { group: id } = route.useParams();
  return (
    <Loaded query={useQuery(groupQuery(id))} what="the group">
      {(group) => (
        <>
          <Panel title={`Group ${id}`}>
            <Facts
              facts={{
                State: <State state={group.state} />,
                Lag: lagOf(group),
                Type: group.type,
                Protocol: group.protocol || null,
                Coordinator: `Broker ${group.coordinator}`,
              }}
            />
          </Panel>
          <Members {...group} />
          <Positions group={id} isShared={group.type === 'share'} />
        </>
      )}
    </Loaded>
  );
}
