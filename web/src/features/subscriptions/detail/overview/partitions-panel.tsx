import { Button, Panel, Table, type Column } from '../../../../components';
import { useParam } from '../../../../hooks/use-param';
import { formatCount } from '../../../../lib/format';
import { partitionName } from '../partition-name';
import { useStats, type SubscriptionStats } from '../use-subscription';

type Partition = NonNullable<Exclude<SubscriptionStats, { backlog: number }>['partitions']>[number];

const SHOWN_AT_FIRST = 12;
const BEHIND = {
  start: 'Catching up from its start position',
  full: 'Too many events were waiting',
  member: 'Healthy, so its member reads Kafka itself',
  halted: 'Behind since it was paused or disabled',
  breaker: 'Behind since its circuit breaker opened',
  filter: 'Rereading after a filter change',
  seek: 'Behind since a replay',
  batch: 'Collecting a batch',
  kafka: 'Read from Kafka',
  registry: 'Behind since it waited for the schema registry',
};

function stateOf(row: Partition): string {
  if ('leased' in row) return row.leased ? 'Has a reader' : 'No reader';
  if (row.lag === 0) return 'Read to the end';
  if (!('behind' in row)) return 'Not in a file yet';
  return row.behind ? BEHIND[row.behind.reason] : 'Following the topic';
}

const columns: Column<Partition>[] = [
  { header: 'Partition', cell: partitionName },
  { header: 'State', cell: stateOf },
  { header: 'Position', numeric: true, cell: (row) => formatCount(row.committedOffset) },
  { header: 'End', numeric: true, cell: ({ endOffset }) => formatCount(endOffset) },
  { header: 'Lag', numeric: true, cell: ({ lag }) => formatCount(lag) },
];

/** The position in each partition. A queue has none: it counts jobs. */
export function PartitionsPanel() {
  const { data: stats } = useStats();
  const [all, setAll] = useParam('partitions');
  if (!stats || !('partitions' in stats) || !stats.partitions?.length) return null;
  const rows = [...stats.partitions].sort((a, b) => a.partition - b.partition);
  const worst = rows.reduce((a, b) => (b.lag > a.lag ? b : a));
  const furthest =
    rows.length > 1 && worst.lag > 0
      ? ` Partition ${partitionName(worst)} is furthest behind.`
      : '';
  const more = rows.length > SHOWN_AT_FIRST && (
    <Button small onClick={() => setAll(all ? undefined : 'all')}>
      {all ? 'Show fewer' : `Show all ${formatCount(rows.length)}`}
    </Button>
  );
  return (
    <Panel
      title="Partitions"
      description={`Lag also counts events that the subscription does not match.${furthest}`}
      actions={more}
    >
      <Table
        label="Partitions"
        columns={columns}
        rows={all ? rows : rows.slice(0, SHOWN_AT_FIRST)}
        rowKey={partitionName}
      />
    </Panel>
  );
}
