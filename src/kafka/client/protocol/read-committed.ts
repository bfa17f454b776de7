import {
  BATCH_HEADER_BYTES,
  isControl,
  isTransactional,
} from '@millrace/kafka-protocol/records/batch-header.js';
import type { BatchView } from '@millrace/kafka-protocol/records/batches.js';
import { decodeRecords } from './decode-records.js';
import type { FetchResult } from './fetch.js';
import type { PartitionAddress } from './partition-address.js';

type AbortedTransactions = NonNullable<FetchResult['aborted']>;

const ABORT_MARKER = 0;
const nowhere: PartitionAddress = { topic: '', topicId: '', partition: 0 };

const isAbortMarker = (batch: BatchView): boolean => {
  const marker = decodeRecords(batch, nowhere).records[0];
  return marker?.key?.readInt16BE(2) === ABORT_MARKER;
};

/**
 * The content of a record with which `millrace migrate` fills an unused offset (ADR 248): a key of
 * 15 bytes, no value and no header.
 */
export const FILLER = Buffer.from('\x1emillrace.filler\x01\x00', 'latin1');
/** After the first record's length, attributes, time and offset. */
const FILLER_AT = BATCH_HEADER_BYTES + 4;

const hasFillers = ({ bytes }: BatchView): boolean =>
  FILLER.equals(bytes.subarray(FILLER_AT, FILLER_AT + FILLER.length));

/** Selects the batches of one response that are visible under READ_COMMITTED. */
export class CommittedBatches {
  private readonly waiting: AbortedTransactions[number][];
  private readonly aborting = new Set<number>();

  constructor(private readonly aborted: AbortedTransactions | null) {
    this.waiting = (aborted ?? []).toSorted((a, b) => a.firstOffset - b.firstOffset);
  }

  /**
   * Whether the batch has committed records: no markers, and none of an aborted transaction. Call
   * it for each batch, in order.
   */
  includes(batch: BatchView): boolean {
    const { header } = batch;
    const { producerId, lastOffset } = header;
    while (this.waiting[0] !== undefined && this.waiting[0].firstOffset <= lastOffset) {
      const begun = this.waiting.shift();
      if (begun !== undefined) this.aborting.add(begun.producerId);
    }
    if (isControl(header)) {
      if (this.aborting.has(producerId) && isAbortMarker(batch)) this.aborting.delete(producerId);
      return false;
    }
    if (!isTransactional(header)) return true;
    // Any producer can use a filler's key. So it counts only under READ_UNCOMMITTED, where the
    // response names no aborted transaction. Millrace reads only its own topics that way.
    return this.aborted === null ? !hasFillers(batch) : !this.aborting.has(producerId);
  }
}
