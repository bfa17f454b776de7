import type { ReactNode } from 'react';
import { ListChanged, Panel, Table, type Column } from '../../components';
import { useSteadyRows } from '../../hooks/use-steady-rows';
import { formatCount } from '../../lib/format';

interface TopListProps<Row> {
  /** The anchor that the figures link to. */
  id: string;
  title: string;
  actions?: ReactNode;
  /** `listed`: how many of `total` the rows cover, if some of them sum up several. */
  list: { total: number; data: readonly Row[]; listed?: number };
  columns: readonly Column<Row>[];
  rowKey: (row: Row) => string;
  /** What an empty list means. Without it, an empty list is absent. */
  empty?: string;
}

/** A panel with the first entries of a list. Their order holds while the figures refresh. */
export function TopList<Row>(props: TopListProps<Row>) {
  const { id, title, actions, list, empty, columns, rowKey } = props;
  const steady = useSteadyRows(list.data, rowKey);
  const { total, data, listed = data.length } = list;
  // A row that has left the list keeps its place and its name, but its figures are out of date.
  const current = columns.map((column, index) => ({
    ...column,
    cell: (row: Row) =>
      index === 0 || data.includes(row) ? (
        column.cell(row)
      ) : (
        <span className="muted">{index === 1 ? 'No longer listed' : '–'}</span>
      ),
  }));
  if (!empty && steady.rows.length === 0) return null;
  return (
    <div id={id} className="start-list">
      <Panel
        title={title}
        actions={
          <>
            <ListChanged {...steady} />
            {actions}
          </>
        }
      >
        <Table
          label={title}
          rows={steady.rows}
          empty={<p className="muted small">{empty}</p>}
          columns={current}
          rowKey={rowKey}
        />
        {total > listed && (
          <p className="muted small">
            The top {listed} of {formatCount(total)}
            {listed > data.length && ', summed up by service'}.
          </p>
        )}
      </Panel>
    </div>
  );
}
