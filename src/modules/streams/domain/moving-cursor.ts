/** How a kind of cursor contains its offsets. A full stop follows each of them. */
export interface CursorLayout {
  readonly radix: number;
  /** The index of the first digit of a partition's offset; -1: the cursor does not contain it. */
  offsetIndex(cursor: string, partition: number): number;
}

const DIGITS = Buffer.from('0123456789abcdefghijklmnopqrstuvwxyz');
const NO_BYTES = Buffer.alloc(0);

/**
 * A reader's cursor as bytes, while the reader takes records from one partition after another.
 * Each event carries a cursor, and two neighbours differ in one offset. So this class overwrites
 * those digits instead of encoding all partitions again. Any other change needs a new instance.
 */
export class MovingCursor {
  private bytes = NO_BYTES;
  private partition = -1;
  private leaderEpoch: number | undefined;
  /** Where the partition's offset starts and ends in `bytes`. */
  private start = -1;
  private end = -1;

  constructor(
    private readonly reader: { readonly cursor: string },
    private readonly layout: CursorLayout,
  ) {}

  /**
   * The reader's cursor, after a partition has moved forward to the offset.
   * @returns bytes that the next call overwrites
   */
  at(partition: number, offset: number, leaderEpoch: number | undefined): Buffer {
    const isSameRun = partition === this.partition && leaderEpoch === this.leaderEpoch;
    if (isSameRun && this.overwrite(offset)) return this.bytes;
    const { cursor } = this.reader;
    this.partition = partition;
    this.leaderEpoch = leaderEpoch;
    this.start = this.layout.offsetIndex(cursor, partition);
    this.end = cursor.indexOf('.', this.start);
    return (this.bytes = Buffer.from(cursor, 'latin1'));
  }

  /** @returns false if the offset has no place, or needs more digits */
  private overwrite(offset: number): boolean {
    const { bytes, start } = this;
    const { radix } = this.layout;
    if (start < 0) return false;
    let rest = offset;
    for (let index = this.end - 1; index >= start; index -= 1) {
      const higher = Math.floor(rest / radix);
      bytes[index] = DIGITS[rest - higher * radix]!;
      rest = higher;
    }
    return rest === 0;
  }
}
