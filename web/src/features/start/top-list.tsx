import { ListChanged, Panel, Table, type Column } from '../../components';
import { useSteadyRows } from '../../hooks/use-steady-rows';
import { formatCount } from '../../lib/format';

interface TopListProps<Row> {
  /** The anchor that the figures link to. */
  id: string;
  title: string;
  list: { total: number; data: readonly Row[] };
  columns: readonly Column<Row>[];
  rowKey: (row: Row) => string;
  /** What an empty list means. */
  empty: string;
}

/** A panel with the first entries of a list. Their order holds while the figures refresh. */
export function TopList<Row>({ id, title, list, empty, ...table }: TopListProps<Row>) {
  const steady = useSteadyRows(list.data, table.rowKey);
  const { total, data } = list;
  return (
    <div id={id} className="start-list">
      <Panel title={title} actions={<ListChanged {...steady} />}>
        <Table label={title} rows={steady.rows} empty={<p className="muted">{empty}</p>} {...table} />
        {total > data.length && <p className="muted small">The top {data.length} of {formatCount(total)}.</p>}
      </Panel>
    </div>
  );
}
