import { createHmac, hash, timingSafeEqual } from 'node:crypto';

import type { LeasedOffsets } from '#kafka/contracts/lease-shapes.js';

/** 132 bits in base64url. */
const SIGNATURE_LENGTH = 22;
const FORMAT = /^[!-~]{30,512}$/;

/** The contents of a receipt. */
export interface Receipt {
  readonly lease: LeasedOffsets;
  /** Kafka timestamp of the event, Unix milliseconds; undefined: unknown, or its age does not matter. */
  readonly timestamp: number | undefined;
}

/**
 * Converts between the names of leases and receipts. A receipt is signed for its queue, so a
 * worker cannot finish an offset that it has never received.
 */
export class Receipts {
  private readonly key: string;

  /** @param installationKey the same in all processes */
  constructor(installationKey: Buffer) {
    this.key = createHmac('sha256', installationKey).update('millrace.receipt.v1').digest('hex');
  }

  /** @param timestamp of the event's Kafka record; -1, as in Kafka: none */
  write(queueUid: string, name: LeasedOffsets, timestamp: number): string {
    const { incarnation, partition, seek, ownerEpoch, number } = name.lease;
    const [[offset], [mark]] = [name.offsets, name.marks];
    const topicId = name.lease.topicId === incarnation ? '' : name.lease.topicId;
    const text = `${incarnation}~${topicId}~${mark}~${partition}~${offset}~${seek}~${ownerEpoch}~${number}~${timestamp}~`;
    return text + this.sign(queueUid, text);
  }

  /** @returns undefined for any text that `write` has not returned for this queue */
  read(queueUid: string, receipt: string): Receipt | undefined {
    if (!FORMAT.test(receipt)) return undefined;
    const text = receipt.slice(0, -SIGNATURE_LENGTH);
    const signature = Buffer.from(receipt.slice(-SIGNATURE_LENGTH));
    if (!timingSafeEqual(signature, Buffer.from(this.sign(queueUid, text)))) return undefined;
    const [incarnation = '', topicId, mark = '', ...numbers] = text.slice(0, -1).split('~');
    const [partition = 0, offset = 0, seek = 0, ownerEpoch = 0, number = 0, timestamp = -1] =
      numbers.map(Number);
    const lease = {
      incarnation,
      topicId: topicId || incarnation,
      partition,
      seek,
      ownerEpoch,
      number,
    };
    return {
      lease: { lease, offsets: [offset], marks: [mark] },
      timestamp: timestamp < 0 ? undefined : timestamp,
    };
  }

  /**
   * SHA-3 of key and text is a MAC, because SHA-3 has no length extension. An HMAC needs a native
   * object for each receipt, which took an eighth of a busy queue's time.
   */
  private sign(queueUid: string, text: string): string {
    return hash('sha3-256', `${this.key}${queueUid}~${text}`, 'base64url').slice(
      0,
      SIGNATURE_LENGTH,
    );
  }
}
