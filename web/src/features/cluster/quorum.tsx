import { Badge, ListChanged, Panel, Table, Time, type Column } from '../../components';
import { useParam } from '../../hooks/use-param';
import { useSteadyRows } from '../../hooks/use-steady-rows';
import { sortRows } from '../../lib/sort-rows';
import { count, Omissions, State } from './cells';
import type { Cluster } from './queries';

type QuorumNode = NonNullable<Cluster['quorum']>['nodes'][number];

/** A controller with a new disk observes under the id of the voter that it replaces. */
const keyOf = ({ id, role }: QuorumNode) => `${id} ${role === 'observer'}`;

const columns: Column<QuorumNode>[] = [
  { header: 'Node', sort: 'id', cell: ({ id }) => <strong>{id}</strong> },
  {
    header: 'Role',
    cell: ({ role }) => <Badge tone={role === 'leader' ? 'info' : 'neutral'}>{role}</Badge>,
  },
  { header: 'State', cell: ({ isBehind }) => <State state={isBehind ? 'behind' : 'current'} /> },
  { header: 'Last caught up', cell: ({ caughtUpAt }) => <Time value={caughtUpAt} /> },
  { header: 'Records behind', sort: 'lag', numeric: true, cell: ({ lag }) => count(lag) },
];

/** Replaces the quorum in a cluster with ZooKeeper. */
export function Controller({ controller }: Cluster) {
  return (
    <Panel
      title="Controller"
      description="ZooKeeper keeps the metadata of this cluster. One broker is the controller, and chooses the leader of each partition. Millrace does not monitor ZooKeeper."
    >
      <p>
        {controller === null
          ? 'Kafka reports no active controller.'
          : `Broker ${controller} is the controller.`}
      </p>
    </Panel>
  );
}

/** The controllers: who leads, and who lags. */
export function Quorum({ quorum, omissions }: Cluster) {
  const [sort = 'id'] = useParam('quorumSort');
  const sorted = sortRows(quorum?.nodes ?? [], sort, {
    id: ({ id }) => id,
    lag: ({ lag }) => lag ?? Number.MAX_SAFE_INTEGER,
  });
  const { rows, ...changes } = useSteadyRows(sorted, keyOf, sort);
  return (
    <Panel
      title="Quorum"
      description="The controllers choose the leader of each partition. More than half of them must be running. Observers do not vote."
      actions={quorum && <ListChanged {...changes} />}
    >
      {quorum && (
        <Table
          label="Quorum"
          columns={columns}
          rows={rows}
          rowKey={keyOf}
          sortParam="quorumSort"
          defaultSort="id"
        />
      )}
      <Omissions omissions={omissions.filter(({ part }) => part === 'quorum')} />
    </Panel>
  );
}
