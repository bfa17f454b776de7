/** Reads the rows of binary-row.ts column by column. A cell is known by its position in the rows. */

/** The size of a length or a count. */
export const LENGTH_BYTES = 4;
/** The length of a cell that is null. */
export const NULL = -1;

/** The position after a row, or after a cell that is not null. */
export const endOf = (rows: Buffer, start: number): number =>
  start + LENGTH_BYTES + rows.readInt32LE(start);

/** The values of one field in all rows, with their levels as Parquet defines them. */
export class Leaf {
  readonly definitionLevels: Uint8Array;
  readonly repetitionLevels: Uint8Array;
  /** Of the cells that are not null, with their lengths. */
  bytes = 0;
  private readonly positions: Int32Array;
  private cellCount = 0;
  private levelCount = 0;

  constructor(
    size: number,
    readonly maxDefinitionLevel: number,
  ) {
    this.definitionLevels = new Uint8Array(size);
    this.repetitionLevels = new Uint8Array(size);
    this.positions = new Int32Array(size);
  }

  /** Those that are not null. */
  get cells(): Int32Array {
    return this.positions.subarray(0, this.cellCount);
  }

  /** Adds a map or a list without entries. Both its levels are 0. */
  addEmpty(): void {
    this.levelCount += 1;
  }

  /** @returns the position after the cell */
  add(rows: Buffer, cell: number, isFirstOfRow: boolean): number {
    const length = rows.readInt32LE(cell);
    const index = this.levelCount++;
    this.repetitionLevels[index] = isFirstOfRow ? 0 : 1;
    this.definitionLevels[index] = this.maxDefinitionLevel - (length === NULL ? 1 : 0);
    if (length === NULL) return cell + LENGTH_BYTES;
    this.positions[this.cellCount++] = cell;
    this.bytes += LENGTH_BYTES + length;
    return cell + LENGTH_BYTES + length;
  }
}

/** Hands out the columns of rows in the order of the schema. */
export class ColumnReader {
  /** The position of the next column in each row. */
  private readonly next: number[] = [];

  constructor(private readonly rows: Buffer) {
    for (let start = 0; start < rows.length; start = endOf(rows, start))
      this.next.push(start + LENGTH_BYTES);
  }

  get rowCount(): number {
    return this.next.length;
  }

  /** Reads a column that has one cell in each row. */
  readFlat(isOptional: boolean): Leaf {
    const { rows, next } = this;
    const leaf = new Leaf(next.length, isOptional ? 1 : 0);
    for (let row = 0; row < next.length; row += 1) next[row] = leaf.add(rows, next[row]!, true);
    return leaf;
  }

  /** Reads a map or a list. @param areOptional for each field of an entry */
  readRepeated(areOptional: readonly boolean[]): Leaf[] {
    const { rows, next } = this;
    const size = next.reduce((sum, at) => sum + Math.max(1, rows.readInt32LE(at)), 0);
    const leaves = areOptional.map((isOptional) => new Leaf(size, isOptional ? 2 : 1));
    for (let row = 0; row < next.length; row += 1) {
      const count = rows.readInt32LE(next[row]!);
      let at = next[row]! + LENGTH_BYTES;
      if (count === 0) for (const leaf of leaves) leaf.addEmpty();
      for (let entry = 0; entry < count; entry += 1)
        for (const leaf of leaves) at = leaf.add(rows, at, entry === 0);
      next[row] = at;
    }
    return leaves;
  }
}
