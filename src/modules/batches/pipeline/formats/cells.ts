/** Reads the rows of binary-row.ts. */

/** The size of the length before a row or a cell. */
export const LENGTH_BYTES = 4;
/** The length of a cell that is null. */
export const NULL = -1;
const WORD_BYTES = 4;

/** Makes a value of the bytes of a cell. */
export type Decode<Value = unknown> = (rows: Buffer, start: number, end: number) => Value;

/** The position after a row or a cell. */
export const endOf = (rows: Buffer, start: number): number =>
  start + LENGTH_BYTES + Math.max(0, rows.readInt32LE(start));

const valueOf = <Value>(rows: Buffer, cell: number, decode: Decode<Value>): Value | null =>
  rows.readInt32LE(cell) === NULL ? null : decode(rows, cell + LENGTH_BYTES, endOf(rows, cell));

/** Decodes a cell that holds the entries of a map or a list. @param fields those of one entry */
export function entriesOf(fields: Readonly<Record<string, Decode>>): Decode<object[]> {
  const named = Object.entries(fields);
  return (rows, start, end) => {
    const entries: object[] = [];
    for (let cell = start; cell < end;) {
      const entry: Record<string, unknown> = {};
      for (const [name, decode] of named) {
        entry[name] = valueOf(rows, cell, decode);
        cell = endOf(rows, cell);
      }
      entries.push(entry);
    }
    return entries;
  };
}

/** Cells begin with their lengths, so those of different lengths differ at once. */
function areEqual(view: DataView, cell: number, end: number, other: number): boolean {
  const distance = cell - other;
  for (let at = cell; at < end; at += WORD_BYTES) {
    // The last word overlaps the one before.
    const word = Math.min(at, end - WORD_BYTES);
    if (view.getInt32(word) !== view.getInt32(word - distance)) return false;
  }
  return true;
}

/** Knows the position of each cell, and decodes a column when somebody asks for it. */
export class CellTable {
  private readonly rowCount: number = 0;
  /** Row after row. A cell that equals the one above it has the position of that one. */
  private readonly cells: Int32Array;

  constructor(
    private readonly rows: Buffer,
    private readonly columnCount: number,
  ) {
    for (let start = 0; start < rows.length; start = endOf(rows, start)) this.rowCount += 1;
    const view = new DataView(rows.buffer, rows.byteOffset, rows.length);
    const cells = (this.cells = new Int32Array(this.rowCount * columnCount));
    for (let index = 0, at = 0; index < cells.length;) {
      at += LENGTH_BYTES;
      for (const rowEnd = index + columnCount; index < rowEnd; index += 1) {
        const end = at + LENGTH_BYTES + Math.max(0, view.getInt32(at, true));
        const above = index < columnCount ? -1 : cells[index - columnCount]!;
        cells[index] = above >= 0 && areEqual(view, at, end, above) ? above : at;
        at = end;
      }
    }
  }

  /** The values of a column. Equal neighbours share one value. */
  column(index: number, decode: Decode): unknown[] {
    const { rows, cells, rowCount, columnCount } = this;
    // oxlint-disable-next-line unicorn/no-new-array -- an array that grows is copied many times
    const values = new Array<unknown>(rowCount);
    for (let row = 0, above = -1; row < rowCount; row += 1) {
      const cell = cells[row * columnCount + index]!;
      values[row] = cell === above ? values[row - 1] : valueOf(rows, cell, decode);
      above = cell;
    }
    return values;
  }
}
