import type { ReactNode } from 'react';
import { useParam } from '../hooks/use-param';
import { Icon } from './icon';

/** A column of a `Table`. */
export interface Column<Row> {
  header: string;
  cell: (row: Row) => ReactNode;
  /** Makes the header a button that writes `name` or `-name` (descending) to the URL. */
  sort?: string;
  /** Aligns to the right, and sorts the largest first. */
  numeric?: boolean;
  /** For a column of buttons or checkboxes. */
  hideHeader?: boolean;
}

interface Sorting {
  /** Default: `sort`. */
  sortParam?: string;
  /** The order of the rows when the URL names none. */
  defaultSort?: string;
}

interface TableProps<Row> extends Sorting {
  label: string;
  columns: readonly Column<Row>[];
  /** In their final order: Millrace sorts them, or `sortRows`. */
  rows: readonly Row[];
  rowKey: (row: Row) => string | number;
  /** Replaces a table without rows; usually an `Empty`. */
  empty?: ReactNode;
}

const classOf = (column: { numeric?: boolean; hideHeader?: boolean }) =>
  column.numeric ? 'numeric' : column.hideHeader ? 'controls' : undefined;

function Header<Row>({
  column,
  sortParam = 'sort',
  defaultSort,
}: Sorting & { column: Column<Row> }) {
  const [current = defaultSort, setSort] = useParam(sortParam);
  const { header, sort, numeric, hideHeader } = column;
  if (!sort)
    return (
      <th scope="col" className={classOf(column)}>
        <span className={hideHeader ? 'visually-hidden' : undefined}>{header}</span>
      </th>
    );
  const order = current === sort ? 'ascending' : current === `-${sort}` ? 'descending' : undefined;
  const descendNext = order ? order === 'ascending' : numeric;
  return (
    <th scope="col" className={classOf(column)} aria-sort={order}>
      <button type="button" onClick={() => setSort(descendNext ? `-${sort}` : sort)}>
        {header}
        <Icon name={order ?? 'unsorted'} />
      </button>
    </th>
  );
}

/** A table. On a phone, each row becomes a card. */
export function Table<Row>({ label, columns, rows, rowKey, empty, ...sorting }: TableProps<Row>) {
  if (rows.length === 0 && empty) return empty;
  return (
    <div className="table">
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map((column) => (
              <Header key={column.header} column={column} {...sorting} />
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={rowKey(row)}>
              {columns.map((column) => (
                <td key={column.header} className={classOf(column)} data-label={column.header}>
                  {column.cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
