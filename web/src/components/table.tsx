import type { MouseEvent, ReactNode } from 'react';
import { classes } from '../lib/classes';
import { Icon } from './icon';

/** A column of a `Table`. */
export interface Column<Row> {
  header: string;
  cell: (row: Row) => ReactNode;
  /** Makes the header a button that sorts by `name` or `-name` (descending). */
  sort?: string;
  /** Aligns to the right, and sorts the largest first. */
  numeric?: boolean;
  /** Sorts the largest first, like `numeric`. */
  descending?: boolean;
  /** For a column of buttons or checkboxes. */
  hideHeader?: boolean;
  /** Takes the spare width, and cuts a longer text off. */
  wide?: boolean;
  /** Absent on a phone. */
  secondary?: boolean;
}

interface Sorting {
  sort?: string;
  onSort?: (sort: string) => void;
}

/** The properties of `Table`. */
export interface TableProps<Row> extends Sorting {
  label: string;
  columns: readonly Column<Row>[];
  /** In their final order: the server sorts them, or `sortRows`. */
  rows: readonly Row[];
  rowKey: (row: Row) => string | number;
  /** Replaces a table without rows; usually an `Empty`. */
  empty?: ReactNode;
  /** Makes the first cell a button. Without it, a click on a row follows the row's first link. */
  onRowClick?: (row: Row) => void;
  /** The row that a side panel shows. */
  selectedKey?: string | number;
}

const classOf = <Row,>({ numeric, hideHeader, wide, secondary }: Column<Row>) =>
  classes(numeric && 'numeric', hideHeader && 'controls', wide && 'wide', secondary && 'secondary');

function Header<Row>({ column, sort: current, onSort }: Sorting & { column: Column<Row> }) {
  const { header, sort, numeric, hideHeader } = column;
  if (!sort || !onSort)
    return (
      <th scope="col" className={classOf(column)} data-label={header}>
        <span className={hideHeader ? 'visually-hidden' : undefined}>{header}</span>
      </th>
    );
  const order = current === sort ? 'ascending' : current === `-${sort}` ? 'descending' : undefined;
  const descendNext = order ? order === 'ascending' : numeric || column.descending;
  return (
    <th scope="col" className={classOf(column)} aria-sort={order}>
      <button type="button" onClick={() => onSort(descendNext ? `-${sort}` : sort)}>
        {header}
        <Icon name={order ?? 'unsorted'} />
      </button>
    </th>
  );
}

/** Passes a click on a row's free space to its button or first link, which the keyboard uses. */
function openRow({ currentTarget: row, target, ctrlKey, metaKey }: MouseEvent<HTMLElement>): void {
  const clicked = target as Element;
  // React also passes on the clicks in a row's dialogs and menus.
  if (!row.contains(clicked) || clicked.closest('a, button, input, label, summary, pre')) return;
  if (getSelection()?.isCollapsed === false) return;
  const click = new PointerEvent('click', { bubbles: true, cancelable: true, ctrlKey, metaKey });
  const opener = row.querySelector<HTMLElement>('.row-button, a[href]');
  // A side panel returns the focus to where it was.
  opener?.focus({ preventScroll: true, focusVisible: false });
  opener?.dispatchEvent(click);
}

/** A dense table. On a phone, each row becomes a card. */
export function Table<Row>(props: TableProps<Row>) {
  const { label, columns, rows, rowKey, empty, onRowClick, selectedKey, sort, onSort } = props;
  if (rows.length === 0 && empty) return empty;
  return (
    <div className="table">
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map((column) => (
              <Header key={column.header} column={column} sort={sort} onSort={onSort} />
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr
              key={rowKey(row)}
              aria-current={rowKey(row) === selectedKey || undefined}
              onClick={openRow}
            >
              {columns.map((column, index) => (
                <td key={column.header} className={classOf(column)} data-label={column.header}>
                  {onRowClick && index === 0 ? (
                    <button type="button" className="row-button" onClick={() => onRowClick(row)}>
                      {column.cell(row)}
                    </button>
                  ) : (
                    column.cell(row)
                  )}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/**
 * The cell that names a row, with a muted id or address after it.
 * @param below such as its topic. Long names differ at their ends, so then both lines wrap.
 */
export function Name({
  title,
  detail,
  below,
}: Partial<Record<'title' | 'detail' | 'below', ReactNode>>) {
  const name = (
    <span className="name">
      <span>{title}</span> {detail && <span className="name-detail">{detail}</span>}
    </span>
  );
  if (below === undefined) return name;
  return (
    <div className="whole-text two-lines">
      {name}
      <div className="muted">{below}</div>
    </div>
  );
}
