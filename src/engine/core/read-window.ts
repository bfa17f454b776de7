/** Limits on the records read beyond the stored floor. */
export interface WindowLimits {
  readonly records: number;
  readonly bytes: number;
}

interface Slice {
  readonly nextOffset: number;
  readonly records: number;
  readonly bytes: number;
}

/**
 * Counts the records that the partition's shared reader has read beyond the stored floor. When this
 * window is full, reading pauses, so an outage of Postgres causes back-pressure instead of using up
 * memory. Pure.
 */
export class ReadWindow {
  private slices: Slice[] = [];
  private records = 0;
  private bytes = 0;

  constructor(private readonly limits: WindowLimits) {}

  get full(): boolean {
    return this.records >= this.limits.records || this.bytes >= this.limits.bytes;
  }

  get size(): number {
    return this.records;
  }

  add(slice: Slice): void {
    this.slices.push(slice);
    this.records += slice.records;
    this.bytes += slice.bytes;
  }

  /**
   * Call it when a new floor is stored. Stops counting the slices (the records of one read) that
   * lie wholly before it, which lets the reader go on.
   */
  passed(floor: number): void {
    const kept = this.slices.findIndex(({ nextOffset }) => nextOffset > floor);
    const gone = this.slices.splice(0, kept === -1 ? this.slices.length : kept);
    for (const { records, bytes } of gone) {
      this.records -= records;
      this.bytes -= bytes;
    }
  }
}
