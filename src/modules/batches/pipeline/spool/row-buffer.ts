import { JsonWriter } from '#lib/json/json-writer.js';
import type { DraftOptions, FileEvent } from '../../domain/ports.js';
import { writeBinaryRow } from '../formats/binary-row.js';
import { writeJsonRow } from '../formats/json-row.js';

/** A draft writes about this much in one turn. It bounds the event loop's delay. */
const PIECE_BYTES = 448 * 1024;
/** Memory that a huge event needed is not kept. */
const MAX_KEPT_BYTES = 1024 * 1024;

const rowWriters = { ndjson: writeJsonRow, parquet: writeBinaryRow };

/** Memory for rows on their way to the disk. It is used again, so rows leave no garbage. */
export class RowBuffer {
  private out = new JsonWriter();

  /**
   * Writes the rows of the first events: at least one, and none after the piece is full.
   * @returns `rows`: valid until the next call
   */
  write(
    events: readonly FileEvent[],
    { format, recordHeaders }: Pick<DraftOptions, 'format' | 'recordHeaders'>,
  ): { readonly rows: Buffer; readonly count: number } {
    const { out } = this;
    const writeRow = rowWriters[format];
    let count = 0;
    out.truncate(0);
    while (count < events.length && out.length < PIECE_BYTES)
      writeRow(out, events[count++]!, recordHeaders);
    if (out.length > MAX_KEPT_BYTES) this.out = new JsonWriter();
    return { rows: out.view(), count };
  }
}
